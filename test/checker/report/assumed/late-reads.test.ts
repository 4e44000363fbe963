/** A check names the reads of lazy values at which a program may warn, and give another value than the model. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { check } from '../../../../checker/index.ts';
import { Counters } from '../../../../checker/search/statistics.ts';
import type { CounterData } from '../../../../checker/search/statistics.ts';
import { folderWith } from '../../../cli/check-spec.ts';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

const withModule = 'module: resources.ts';

function bank(statements: string): string {
  return tla`archetype A(ref bal[_], ref net[_]) variables paid = 0, n = 0; { a: ${statements} }
    variables money = <<30, 12>>, network = <<0>>;
    process (P = 1) == instance A(ref money[_], ref network[_]);`;
}

function payingAfter(write: string): string {
  return tla`with (old = [k \in Nat |-> bal[k]]) { ${write}; paid := old[1] }`;
}

const stalePayment = bank(payingAfter('bal[1] := 0'));

/** The notes on late reads, each after its kind. */
async function lateReadsOf(given: Case): Promise<readonly string[]> {
  const { result, noteDetails } = await reportOf(given);
  expect(result).toBe('ok');
  return noteDetails
    .filter(({ text }) => text.includes('the lazy '))
    .map(({ kind, text }) => `${kind}: ${text}`);
}

describe('a lazy value that a map of resources would make read late', () => {
  it.each(['bal[1] := 0', 'bal[2] := 0'])('gets a host note if it is used after %s', async (write) => {
    expect(await lateReadsOf({ algorithm: bank(payingAfter(write)) })).toEqual([
      expect.stringMatching(/^host: Assumed: A\.bal is bound to one variable.* bal\[k\] \(Spec\.tla:4:\d+\)/),
    ]);
  });

  it('fails the required coverage if a module may bind the map', async () => {
    const options = { ...(await withSettings(withModule)), requireCoverage: true };
    expect(await reportOf({ algorithm: stalePayment, options })).toMatchObject({
      result: 'incomplete',
      message: expect.stringContaining('--accept late-read'),
    });
  });

  it('gets that note if the spec is in another folder', async () => {
    const text = `---- MODULE Spec ----\nEXTENDS Naturals\n(* --mpcal Spec {\n${stalePayment}\n} *)\n====`;
    const { notes } = await check({ spec: join(folderWith({ 'Spec.tla': text }), 'Spec.tla') });
    expect(notes).toContainEqual(expect.stringContaining('A.bal is bound to one variable'));
  });

  it('gets no note if run binds a variable', async () => {
    expect(await lateReadsOf({ algorithm: stalePayment, options: await withSettings('{}') })).toEqual([]);
  });

  it.each([
    ['is used before the write', tla`with (old = [k \in Nat |-> bal[k]]) { paid := old[1]; bal[1] := 0 }`],
    ['is computed at once', tla`with (old = [k \in 1..2 |-> bal[k]]) { bal[1] := 0; paid := old[1] }`],
    ['reads a variable that never changes', payingAfter('net[1] := 1')],
  ])('gets no note if it %s', async (_, statements) => {
    const options = await withSettings(withModule);
    expect(await lateReadsOf({ algorithm: bank(statements), options })).toEqual([]);
  });

  it.each([
    [
      'in a step that then blocks',
      tla`with (old = [k \in Nat |-> bal[k]]) { bal[1] := 0; await old[1] = 0 }`,
    ],
    ['late in the search', `while (n < 2000) { n := n + 1 }; b: ${payingAfter('bal[1] := 0')}`],
  ])('is found %s', async (_, statements) => {
    expect(await lateReadsOf({ algorithm: bank(statements) })).toHaveLength(1);
  });

  it.each([{ reduce: true }, { optimize: false }])('is found with %o', async (options) => {
    const algorithm = bank(`n := 1; b: ${payingAfter('bal[1] := 0')}`);
    expect(await lateReadsOf({ algorithm, options })).toHaveLength(1);
  });
});

describe('an initial value that is too large to compute, and has no copy of its parameter', () => {
  const large = (read: string): string => tla`{k \in 1..4200000 : k = 1 /\ ${read} = 30}`;

  const whole = (statement: string): string => tla`
    archetype A(ref bal) variables rich = ${large('bal')}; { a: ${statement} }
    variables money = 30;
    process (P = 1) == instance A(ref money);`;

  const mapped = tla`
    archetype A(ref bal[_]) variables rich = ${large('bal[1]')}; { a: bal[1] := 0 }
    variables money = <<30>>;
    process (P = 1) == instance A(ref money[_]) mapping money[_] via SharedVariable;`;

  const inProcedure = tla`
    procedure Clear(ref cell) variables rich = ${large('cell')}; { clear: cell := 0; return; }
    archetype A() variables own = 30; { a: call Clear(ref own) }
    process (P = 1) == instance A();`;

  it.each([
    ['without indices', whole('bal := 0')],
    ['with a mapping macro', mapped],
    ["that is the caller's local", inProcedure],
  ])('gets a doubt for a parameter %s', async (_, algorithm) => {
    expect(await notesOf('late-read', { algorithm, options: await withSettings('{}') })).toEqual([
      expect.stringContaining('reads the parameter at each use'),
    ]);
  });

  it('gets no note if the variable never changes', async () => {
    expect(await lateReadsOf({ algorithm: whole('skip'), options: await withSettings('{}') })).toEqual([]);
  });
});

it('the late reads of a thread or a checkpoint reach the model of the report', () => {
  const earlier = new Counters(1, new Set(), new Map([['Spec.tla:4:7', true]]));
  const ofModel = new Map<string, boolean>();
  new Counters(1, new Set(), ofModel).add(JSON.parse(JSON.stringify(earlier.toData())) as CounterData);
  expect([...ofModel]).toEqual([['Spec.tla:4:7', true]]);
});

it.each([
  [true, false],
  [false, true],
])('a place counts as without a copy if any search has found that: %s, then %s', (...hasCopies) => {
  const total = new Counters(0);
  for (const hasCopy of hasCopies)
    total.add(new Counters(0, new Set(), new Map([['Spec.tla:4:9', hasCopy]])).toData());
  expect([...total.lateReads]).toEqual([['Spec.tla:4:9', false]]);
});
