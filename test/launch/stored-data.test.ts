/**
 * format-1.tar.gz has what 0.3.0 stored for specs/depot.tla. Its large values are in pages. Never replace that file.
 *
 * | path | contents |
 * | --- | --- |
 * | `depot.data/` | the folder of `mpcal-ts run`. The durable clerk `north` is large, `south` is small, and `shelf` is empty. |
 * | `variable/` | the directory of a host program that ran AShelf for rounds 1 to 6 of `changeOf`. The last five are in a journal. |
 * | `depot.ts` | the module as 0.3.0 compiled it |
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import * as rt from '../../runtime/index.ts';
import { unpack } from '../archive.ts';
import { itInBulk } from '../bulk.ts';
import { folderWith } from '../cli/check-spec.ts';
import { temporaryFolder } from '../cli/harness.ts';
import { root } from '../docs/pages.ts';
import { testNode } from '../runtime/node/fixtures.ts';
import type { Factory } from '../runtime/node/fixtures.ts';
import { loadCompiled, loadReleased } from '../specs/compiled-spec.ts';
import { hangMilliseconds } from '../waiting.ts';
import { Run } from './run.ts';
import { specOf } from './specs.ts';

const text = readFileSync(new URL('specs/depot.tla', import.meta.url), 'utf8');

function unpacked(): string {
  const folder = temporaryFolder();
  unpack(fileURLToPath(new URL('format-1.tar.gz', import.meta.url)), folder);
  writeFileSync(join(folder, 'depot.tla'), text);
  return folder;
}

const constants = 'constants: { Clerks: [north, south] }';
const durable = `${constants}\narchetypes: { AClerk: { durable: true } }`;

function run(folder: string, settings: string, calls: readonly object[]) {
  writeFileSync(join(folder, 'depot.yaml'), settings);
  const args = [join(root, 'dist/cli/main.js'), 'run', 'depot.tla', '--settings', 'depot.yaml'];
  const input = calls.map((call) => `${JSON.stringify(call)}\n`).join('');
  return spawnSync(process.execPath, args, {
    cwd: folder,
    input,
    encoding: 'utf8',
    timeout: hangMilliseconds,
  });
}

/** Each has the sizes of `stock`, `seen` and `orders`, and the stock at both ends of the range. */
function repliesTo(folder: string, calls: readonly object[]): unknown[] {
  const { status, stdout, stderr } = run(folder, durable, calls);
  expect(status, stderr).toBe(0);
  const lines = stdout.trim().split('\n');
  const answers = lines.map((line) => JSON.parse(line) as { id: number; reply: unknown });
  return answers.sort((a, b) => a.id - b.id).map(({ reply }) => reply);
}

const look = (clerk: string, from: number, to: number) => ({ to: clerk, call: { op: 'look', from, to } });

itInBulk('mpcal-ts run resumes a folder of 0.3.0, and stores further changes', () => {
  const folder = unpacked();
  const a = 'a'.repeat(300);
  const b = 'b'.repeat(300);
  const fill = { to: 'north', call: { op: 'fill', from: 3990, to: 4020, text: 'd' } };
  expect(
    repliesTo(folder, [look('north', 11, 4010), look('north', 500, 511), look('south', 5, 9), fill]),
  ).toEqual([
    [4000, 4021, 600, a, b],
    [4000, 4021, 600, 'c', a],
    [5, 5, 200, 'small', 'small'],
    [4010, 4052, 800, 'd', 'd'],
  ]);
  expect(repliesTo(folder, [look('north', 3989, 4020)])).toEqual([[4010, 4052, 800, b, 'd']]);
});

itInBulk('mpcal-ts run refuses to leave a durable archetype of 0.3.0 behind', () => {
  const { status, stderr } = run(unpacked(), constants, []);
  expect(stderr).toContain('would not resume the durable archetype AClerk("north")');
  expect(status).toBe(1);
});

describe('a large persistent variable of 0.3.0', () => {
  const upTo = (length: number): number[] => Array.from({ length }, (_, index) => index);
  const keyOf = (row: number): string => `${['', 'ü', '\uff5e', '😀'][row % 4]}row ${row}`;

  /** Each kind has sizes on both sides of a limit at which the pages divide an element. */
  function elementOf(row: number, round: number): rt.Plain {
    switch (row % 7) {
      case 0:
        return `${round} ${'é😀'.repeat(row % 40)}`;
      case 1:
        return { name: 'x'.repeat(960 + (row % 80)), round };
      case 2:
        return { name: 'y'.repeat(4030 + (row % 80)), round };
      case 3:
        return { name: 'z'.repeat(900 + (row % 160)), inner: { round } };
      case 4:
        return upTo(36 + (row % 12)).map((index) => index * round);
      case 5:
        return new Set(upTo(120 + (row % 16)).map((index) => index + round));
      default:
        return new Map(upTo(28 + (row % 9)).map((index) => [`field ${index}`, `${round}`.repeat(30)]));
    }
  }

  /** Round 1 fills the variable, rounds 2 to 6 change a few rows, and round 7 changes a third. */
  function changeOf(round: number) {
    const stride = round === 7 ? 3 : 97;
    const rows = upTo(2100).filter((row) => round === 1 || row % stride === round % 3);
    const dropped = round === 1 ? [] : upTo(20).map((index) => 101 * index + round);
    return {
      put: new Map(rows.map((row) => [keyOf(row), elementOf(row, round)])),
      drop: new Set(dropped.map(keyOf)),
    };
  }

  function valueAfter(lastRound: number): rt.Value {
    const rows = new Map<string, rt.Plain>();
    for (let round = 1; round <= lastRound; round += 1) {
      const { put, drop } = changeOf(round);
      for (const key of drop) rows.delete(key);
      for (const [key, element] of put) rows.set(key, element);
    }
    return rt.toValue(rows);
  }

  async function openShelf(folder: string, module: unknown) {
    const node = await testNode({ self: 'shelf', directory: join(folder, 'variable') });
    const { newAShelf } = module as { newAShelf: Factory };
    const { resources } = await node.start(newAShelf, { constants: { Clerks: new Set() } } as never);
    return { node, ...(resources as { api: rt.Endpoint; rows: rt.PersistentVariable }) };
  }

  it('opens whole with the module of 0.3.0, takes changes, and opens again with a new module', async () => {
    const folder = unpacked();
    const first = await openShelf(folder, await loadReleased('depot', folder));
    expect(rt.sameValue(first.rows.value, valueAfter(6))).toBe(true);
    await first.api.call(changeOf(7));
    await first.node.close();
    const second = await openShelf(folder, await loadCompiled('depot', text));
    expect(rt.sameValue(second.rows.value, valueAfter(7))).toBe(true);
    await second.node.close();
  });
});

itInBulk('validation judges an invariant on stored data that the run does not touch', async () => {
  const { 's.tla': text } = specOf(`archetype A(ref api, ref disk[_]) {
      a: while (TRUE) with (c = api) { disk[self] := c.request; api := [id |-> c.id, reply |-> TRUE] } }
    variables d = [n \\in 1..2 |-> 0];
    process (P \\in 1..2) == instance A(NewEndpoint({0}, 1), ref d[_]) mapping @1 via Endpoint mapping d[_] via Persistent;`);
  const folder = folderWith({
    's.tla': text.replace('====', 'Inv == d[1] + d[2] <= 3 /\\ d[2] <= d[1]\n===='),
    's.cfg': 'INVARIANT Inv',
  });
  const put = async (to: number, call: number, code: number): Promise<string> =>
    (await new Run(folder, 's.tla --validate').ends(code, JSON.stringify({ to, call }))).error;
  await put(1, 2, 0);
  expect(await put(2, 1, 0)).toContain('The run satisfies Inv');
  expect(await put(2, 2, 12)).toContain('is FALSE where d[1] = 2, d[2] = 2');
});
