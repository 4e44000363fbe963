import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import type { JsonDiagnostic } from '../../compiler/diagnostics/json.ts';
import { folderWith } from './check-spec.ts';
import { runIn } from './harness.ts';

const schema = z.fromJSONSchema(JSON.parse(readFileSync('docs/check-report.schema.json', 'utf8')));

async function reportOf(folder: string, ...args: string[]): Promise<Record<string, unknown>> {
  const { out } = await runIn(folder, ...args, '--json');
  return schema.parse(JSON.parse(out)) as Record<string, unknown>;
}

const purse = `---- MODULE Purse ----
EXTENDS Naturals
(* --algorithm Purse { variables coins = 0, seen = 0;
  define { Twice == 2 * coins }
  process (Owner = 1) { pay: coins := 1; seen := Twice; }
} *)
====`;

const count = String.raw`---- MODULE Count ----
EXTENDS Naturals, TLC, TLCExt
CONSTANT N
VARIABLE x
Init == x = 0
Next == x < N /\ x' = x + 1
Spec == Init /\ [][Next]_x /\ WF_x(Next)
====`;
const counting = { 'Count.tla': count, 'Count.cfg': 'SPECIFICATION Spec CHECK_DEADLOCK FALSE' };

describe('warnings in --json', () => {
  const warned = { diagnostics: expect.arrayContaining([expect.objectContaining({ code: 'MP906' })]) };

  it.each([['check'], ['simulate'], ['check', '--inv', 'coins = 0']])(
    'are in the report of %s %s',
    async (...args) => {
      expect(
        await reportOf(folderWith({ 'Purse.tla': purse }), args[0] as string, 'Purse.tla', ...args.slice(1)),
      ).toMatchObject(warned);
    },
  );

  it('are in the result of a replay', async () => {
    const broken = await reportOf(
      folderWith({ 'Purse.tla': purse }),
      'check',
      'Purse.tla',
      '--inv',
      'coins = 0',
    );
    const folder = folderWith({
      'Purse.tla': purse.replace('coins := 1', 'coins := 0'),
      't.json': JSON.stringify(broken),
    });
    expect(
      await reportOf(folder, 'check', 'Purse.tla', '--inv', 'coins = 0', '--replay', 't.json'),
    ).toMatchObject({ reproduced: false, ...warned });
  });

  it('include those that arise during the search', async () => {
    const args = ['check', 'Count.tla', '--const', 'N=2', '--inv', 'AssertError("no", x \\div 0 = 1)'];
    expect(await reportOf(folderWith(counting), ...args)).toMatchObject({
      warnings: [{ message: expect.stringContaining('AssertError'), place: { line: 1 } }],
    });
  });

  it('are left out with --no-warnings', async () => {
    const report = await reportOf(folderWith({ 'Purse.tla': purse }), 'check', 'Purse.tla', '--no-warnings');
    expect(report).toMatchObject({ diagnostics: [], warnings: [] });
  });
});

describe('fixes in --json', () => {
  const misspelt = purse.replace('pay: coins', 'pay: coin');

  it.each([
    ['check', 'Purse.tla'],
    ['parse', 'Purse.tla', '--resolve'],
    ['trace', 'validate', 'Purse.tla', 'a.jsonl'],
  ])('repair the spec when a script applies them: %s', async (...args) => {
    const folder = folderWith({ 'Purse.tla': misspelt, 'a.jsonl': '{"label":"pay"}\n' });
    const { code, out } = await runIn(folder, ...args, '--json');
    const { diagnostics } = JSON.parse(out) as { diagnostics: JsonDiagnostic[] };
    const lines = misspelt.split('\n');
    for (const { place, text } of diagnostics.flatMap(({ fix }) => fix ?? [])) {
      const line = lines[place.line - 1] as string;
      lines[place.line - 1] = line.slice(0, place.column - 1) + text + line.slice(place.endColumn - 1);
    }
    expect([code, lines.join('\n')]).toEqual([1, purse]);
  });

  it('parse checks names only with --resolve, which needs no constants', async () => {
    expect((await runIn(folderWith({ 'Purse.tla': misspelt }), 'parse', 'Purse.tla')).code).toBe(0);
    expect((await runIn(folderWith(counting), 'parse', 'Count.tla', '--resolve')).code).toBe(0);
  });
});

describe('--time-limit', () => {
  it('does not change a result that comes in time', async () => {
    const report = await reportOf(
      folderWith(counting),
      'check',
      'Count.tla',
      '--const',
      'N=9',
      '--time-limit',
      '1h',
    );
    expect([report['result'], report['distinct'], report['stoppedBy']]).toEqual(['ok', 10, undefined]);
  });

  it.each([
    ['check', [], 1],
    ['simulate', ['--num', '1e12'], 0],
  ])('%s %j exits with %i when the time is up', async (verb, more, code) => {
    const args = ['Count.tla', '--const', 'N=2000000000', '--time-limit', '0.05s', ...more];
    expect(await runIn(folderWith(counting), verb, ...args)).toMatchObject({ code });
  });

  it('saves the search, so that the next run gets further', async () => {
    const folder = folderWith(counting);
    const args = [
      'check',
      'Count.tla',
      '--const',
      'N=2000000000',
      '--time-limit',
      '0.05s',
      '--checkpoint',
      'saved',
    ];
    const first = await reportOf(folder, ...args);
    expect(first).toMatchObject({
      result: 'incomplete',
      stoppedBy: 'time-limit',
      notes: ['The time limit ran out'],
    });
    expect((await reportOf(folder, ...args, '--resume', 'saved'))['distinct']).toBeGreaterThan(
      first['distinct'] as number,
    );
  });

  it.each([
    ['1', '2'],
    ['2', '1'],
  ])('a search that has all its states resumes with the cycles: %s and %s workers', async (before, after) => {
    const folder = folderWith(counting);
    const args = ['check', 'Count.tla', '--const', 'N=9', '--prop', '<>(x = 10)', '--workers'];
    const { result, distinct, generated, depth, traceLength } = await reportOf(
      folder,
      ...args,
      before,
      '--checkpoint',
      'saved',
    );
    expect(result).toBe('property');
    expect(await reportOf(folder, ...args, after, '--resume', 'saved')).toMatchObject({
      result,
      distinct,
      generated,
      depth,
      traceLength,
    });
  });

  it.each([
    [['--time-limit', '5'], 'expected a time such as 30s'],
    [['--time-limit', '0s'], 'expected a time above 0s'],
    [['--time-limit', '9999h'], 'up to 500h'],
    [['--time-limit', '1s', '--watch'], 'cannot be combined'],
  ])('refuses %j', async (args, message) => {
    const { code, error } = await runIn(folderWith(counting), 'check', 'Count.tla', ...args);
    expect([code, error]).toEqual([2, expect.stringContaining(message)]);
  });
});
