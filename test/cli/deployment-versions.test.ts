import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { StoredState } from '../../runtime/index.ts';
import { itInBulk } from '../bulk.ts';
import { checkIn, doubled, folderWith, from, labelsOf, one, steps } from './deployment-fixture.ts';
import { runIn } from './harness.ts';

const unchanged = (stored: StoredState): StoredState => stored;
const raised = { fromVersion: 1, version: 2, migrate: unchanged };
const withLastStep = ['await n = 2;', 'await n = 2; d: skip;'] as const;

describe('the versions in the check of a deployment', () => {
  it('fails a change that needs migrate, unless the earlier version is known to be lower', async () => {
    const folder = folderWith(steps, ...doubled);
    const migrate = (stored: StoredState): StoredState => ({
      ...stored,
      variables: { n: 2 * Number(stored.variables['n']) },
    });
    const unknown = await checkIn(folder, {}, { version: 3, migrate });
    expect([unknown.result, labelsOf(unknown)]).toEqual(['deadlock', 'a b (deploy)']);
    expect(unknown.message).toContain('has version 3 too, since migrate is not called');
    const after = async (version: number): Promise<string> =>
      (await checkIn(folder, {}, { version: 3, migrate, fromModule: { version } })).result;
    expect([await after(2), await after(3)]).toEqual(['ok', 'deadlock']);
  });

  it('passes without the earlier version if both possibilities are safe, and says which it has tried', async () => {
    expect(await checkIn(folderWith(steps), {}, { version: 2, migrate: unchanged })).toMatchObject({
      result: 'ok',
      message: expect.stringContaining('so 1 and 2 were tried'),
    });
  });

  it.each([
    ['a new label', 'it is at the label d', [withLastStep]],
    [
      'a new procedure',
      'it is in the procedure Q',
      [
        ['archetype', 'procedure Q() { q: return; } archetype'],
        ['await n = 2;', 'call Q();'],
      ],
    ],
    [
      'a wider type',
      'the variable n of A',
      [
        ['0..2', '0..3'],
        ['await n = 2;', 'n := 3; goto a;'],
      ],
    ],
  ] as const)('fails %s under one version', async (_, difference, edits) => {
    const folder = folderWith(`\\* @values A.n: 0..2\n${steps}`, ...edits);
    const { result, message } = await checkIn(folder);
    expect(result).toBe('error');
    expect(message).toMatch(
      new RegExp(`^The earlier program would refuse[^]*${difference}[^]*Raise version to 2`),
    );
    expect((await checkIn(folder, {}, raised)).result).toBe('ok');
  });

  it('fails a new variable under one version, even if migrate adds it', async () => {
    const folder = folderWith(steps, ['n = 0;', 'n = 0, m = 0;']);
    const migrate = (stored: StoredState): StoredState => ({
      ...stored,
      variables: { ...stored.variables, m: 0 },
    });
    expect((await checkIn(folder, {}, { fromVersion: 2, version: 2, migrate })).message).toMatch(
      /it has the variable m[^]*Raise version to 3/,
    );
    expect(await checkIn(folder, {}, { version: 2, migrate })).toMatchObject({
      result: 'ok',
      message: expect.stringContaining('It assumes a higher version than the earlier one'),
    });
  });

  it('fails a value that fits the earlier program, but means something else there', async () => {
    const folder = folderWith(
      `archetype A() variables paid = 0, shipped = FALSE; { a: paid := 1; b: shipped := paid # 0; } ${one}`,
      ['paid := 1;', 'either { paid := 1; } or { paid := 2; }'],
      ['paid # 0', 'paid = 1'],
    );
    const options = { invariants: ['shipped => paid = 1', 'OnlyInTheNewSpec'] };
    const text = readFileSync(join(folder, 's.tla'), 'utf8');
    writeFileSync(join(folder, 's.tla'), text.replace('====', 'OnlyInTheNewSpec == paid < 3\n===='));
    const report = await checkIn(folder, options);
    expect([report.result, labelsOf(report)]).toEqual(['invariant', 'a (deploy) b']);
    expect(report.message).toContain('Raise version to 2');
    expect((await checkIn(folder, options, raised)).result).toBe('ok');
  });

  it('says in its verdict that two specs share a version, unless only a comment differs', async () => {
    const changed = folderWith(steps, ['n + 1', '1 + n']);
    const caveat = 'The specs differ, but both have version 1';
    expect(await checkIn(changed)).toMatchObject({ result: 'ok', message: expect.stringContaining(caveat) });
    expect((await checkIn(changed, {}, raised)).message).not.toContain('The specs differ');
    expect((await checkIn(folderWith(steps, ['b:', '\\* Count.\n b:']))).message).not.toContain(caveat);
  });

  it('passes a release that mends a violation of the earlier spec', async () => {
    const folder = folderWith(steps.replace('await n = 2', 'await n = 3'), ['n = 3', 'n = 2']);
    expect(await checkIn(folder)).toMatchObject({
      result: 'ok',
      message: expect.stringContaining('its own states already violate its claims'),
    });
  });

  it('passes a new label of an archetype that only one program at a time runs', async () => {
    expect((await checkIn(folderWith(steps, withLastStep), {}, { single: ['A'] })).result).toBe('ok');
  });

  itInBulk('reads the earlier version from its module, and replays what it finds', async () => {
    const folder = folderWith(steps, ...doubled, ['await n = 4;', 'await n = 4; d: skip;']);
    const migrate = 'migrate = (s) => ({ ...s, variables: { n: 2 * s.variables.n } })';
    for (const version of [1, 2])
      writeFileSync(join(folder, `${version}.mjs`), `export const version = ${version}, ${migrate};`);
    writeFileSync(join(folder, 'empty.mjs'), '');
    const args = [...from, '--module', '2.mjs'];
    expect((await runIn(folder, ...args, '--from-module', '1.mjs')).code).toBe(0);
    expect((await runIn(folder, ...args, '--from-module', 'empty.mjs')).error).toContain(
      'give --from-version 1',
    );
    for (const [options, code] of [
      [[], 11],
      [['--from-module', '2.mjs', '--no-deadlock'], 75],
    ] as const) {
      const found = await runIn(folder, ...args, ...options, '--json');
      writeFileSync(join(folder, 't.json'), found.out);
      const replayed = await runIn(folder, ...args, ...options, '--replay', 't.json');
      const mended = await runIn(folder, ...args, '--from-version', '1', '--replay', 't.json');
      expect([found.code, replayed.code, mended.code]).toEqual([code, code, 0]);
    }
  });

  itInBulk('shows and replays the steps of the earlier program after a rollback', async () => {
    const folder = folderWith(steps, ['n := 1', 'either { n := 1; } or { n := 5; }'], ['n + 1', '2']);
    const found = await runIn(folder, ...from, '--itf', 't.itf');
    expect([found.code, found.out]).toEqual([
      11,
      expect.stringContaining('the earlier program takes over again'),
    ]);
    expect((await runIn(folder, ...from, '--replay', 't.itf')).code).toBe(11);
  });
});
