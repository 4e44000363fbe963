/** A lazy value that cannot be computed in advance still sees a `ref` parameter as it was, or else it warns. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { newHashMap, newInputChannel, newLocalSharedVariable, toValue } from '../../../../runtime/index.ts';
import type { Resource } from '../../../../runtime/index.ts';
import { setWarningHook } from '../../../../runtime/tla/hooks.ts';
import { checked } from '../../../checker/checked.ts';
import { load, outcome, run, spec, typescriptOf } from '../harness.ts';

const tla = String.raw;

const parts = {
  extends: 'Integers, Sequences, FiniteSets, TLC, Functions',
  before: tla`Evens == {k \in Nat : k % 2 = 0}
  Twice(f) == <<f, f>>`,
};

/** Each is a value `old`, with an expression that gives 30 if `old` sees `bal[1] = 30`. */
const lazyValues: readonly (readonly [string, string])[] = [
  [tla`[k \in Nat |-> bal[k]]`, 'old[1]'],
  [tla`[k \in 1..5000000 |-> bal[k]]`, 'old[1]'],
  [tla`{k \in Nat : bal[k] = 30}`, tla`IF 1 \in old THEN 30 ELSE 0`],
  [tla`{k \in 1..70000 : bal[k] = 30}`, tla`IF 1 \in old THEN 30 ELSE 0`],
  [tla`LET f[k \in 1..50000] == IF k = 50000 THEN bal[1 + (k % 2)] ELSE f[k + 1] IN f`, 'old[49999]'],
  [tla`<<[k \in Nat |-> bal[k]]>>`, 'old[1][1]'],
  [tla`Seq({k \in Nat : bal[k] = 30})`, tla`IF <<1>> \in old THEN 30 ELSE 0`],
  [tla`[[k \in Nat |-> bal[k]] EXCEPT ![2] = 0]`, 'old[1]'],
  [tla`LET f[i \in 1..2] == [k \in Nat |-> IF i = 1 THEN bal[k] ELSE f[1][k]] IN f`, 'old[2][1]'],
  [tla`Pointwise([k \in Nat |-> k], [k \in Nat |-> 0], LAMBDA a, b : bal[a] + b)`, 'old[1]'],
];

function bank(statements: string, locals = 'kept = 0'): string {
  return spec(
    tla`procedure Clear(ref cells[_]) { clear: cells[1] := 0; return; }
    archetype A(ref bal[_], ref alias[_], ref paid) variables ${locals}; { pay: ${statements} }
    variables money = <<30, 12>>, payment = 0;
    process (P = 1) == instance A(ref money[_], ref money[_], ref payment);`,
    { ...parts, after: 'Paid == pc[1] = "Done" => payment = 30\nUnpaid == payment = 0' },
  );
}

const variable = (): Resource => newLocalSharedVariable([30, 12]);
const map = (): Resource =>
  newHashMap([
    [1, newLocalSharedVariable(30)],
    [2, newLocalSharedVariable(12)],
  ]);

/** The payment of a program, or its error. */
async function paymentOf(text: string, money: Resource): Promise<unknown> {
  const { refs, error } = await run(load(text), 'A', { refs: { bal: money, alias: money, paid: 0 } });
  return error ?? refs['paid'];
}

/** Collects the warnings until the end of the test, each with the text of its place. */
function collectWarnings(): readonly string[] {
  const warnings: string[] = [];
  setWarningHook((message, at) => warnings.push(`${at?.text}: ${message}`));
  onTestFinished(() => setWarningHook(undefined));
  return warnings;
}

describe('a lazy value that cannot be computed in advance', () => {
  it.each(lazyValues)('ignores a later write, in a model and in a program: %s', async (value, use) => {
    const text = bank(`with (old = ${value}) { bal[1] := 0; paid := ${use} }`);
    expect((await checked(text, 'INVARIANT Unpaid')).result).toBe('invariant');
    expect((await checked(text, 'INVARIANT Paid')).result).toBe('ok');
    expect(await paymentOf(text, variable())).toBe(30);
  });

  it.each([
    tla`kept := [k \in Nat |-> bal[k]]; alias[1] := 0; paid := kept[1]; kept := 0`,
    tla`bal[1] := 15; kept := [k \in Nat |-> bal[k]]; bal[1] := 0; paid := 2 * kept[1]; kept := 0`,
    tla`with (old = [k \in Nat |-> bal[k]]) { bal[1] := 0; if (bal[1] = 0) { paid := old[1] } }`,
    tla`with (old = [k \in Nat |-> bal[k]], n \in 1..2) { bal[1] := n; await n = 2; paid := old[1] }`,
    tla`with (old \in {[k \in Nat |-> bal[k]]}) { bal[1] := 0; paid := old[1] }`,
  ])('sees the parameter as it was in %s', async (statements) => {
    expect((await checked(bank(statements), 'INVARIANT Paid')).result).toBe('ok');
    expect(await paymentOf(bank(statements), variable())).toBe(30);
  });

  it.each([
    [tla`kept := [k \in Nat |-> bal[k]]; later: paid := kept[1]`, 'kept'],
    [tla`kept := [k \in Nat |-> bal[k]]; call Clear(ref bal[_]); later: paid := kept[1]`, 'kept'],
    ['bal[1] := 0; paid := kept[1]', tla`kept = [k \in Nat |-> bal[k]]`],
    ['bal[1] := 0; paid := kept[0]', tla`kept = [k \in Nat |-> bal[1] + k]`],
    ['paid := 1; paid := kept[30]', tla`before = paid, kept = [k \in Nat |-> before + k]`],
  ])('serves a later section of a program in %s, with %s', async (statements, locals) => {
    expect(await paymentOf(bank(statements, locals), variable())).toBe(30);
  });

  it('ignores a write to the whole variable through another parameter', async () => {
    const text = spec(
      tla`archetype A(ref bal[_], ref alias, ref paid) {
        pay: with (old = [k \in Nat |-> bal[k]]) { alias := <<0, 0>>; paid := old[1] }
      }
      variables money = <<30, 12>>, payment = 0;
      process (P = 1) == instance A(ref money[_], ref money, ref payment);`,
      { after: 'Paid == pc[1] = "Done" => payment = 30' },
    );
    expect((await checked(text, 'INVARIANT Paid')).result).toBe('ok');
    expect(await paymentOf(text, variable())).toBe(30);
  });

  it('is tested against the annotation of its parameter', async () => {
    const text = spec(
      tla`\* @reads A.bal: 0..20
      archetype A(ref bal[_], ref paid) { pay: with (old = [k \in Nat |-> bal[k]]) { bal[1] := 0; paid := old[1] } }
      variables money = <<30, 12>>, payment = 0;
      process (P = 1) == instance A(ref money[_], ref payment);`,
    );
    expect(JSON.stringify(await checked(text, ''))).toContain('a read of');
  });
});

describe('a lazy value that reads a map of resources', () => {
  it.each([
    tla`with (old = [k \in Nat |-> bal[k]]) { paid := 1; paid := old[1]; bal[1] := 0 }`,
    tla`with (old = [k \in Nat |-> bal[k]], pair = Twice(old)) { kept := pair; with (n \in 1..50) { paid := pair[1][IF n = 50 THEN 1 ELSE 2]; await n = 50 } }`,
    tla`bal[2] := 0; kept := [k \in Nat |-> bal[k]]; bal[2] := kept[1]; paid := bal[2]`,
    tla`kept := LET f[k \in 1..3] == IF k = 0 THEN f[1] ELSE bal[k] IN f; bal[1] := 0; later: paid := kept[1]`,
  ])('gives the right result in %s', async (statements) => {
    const warnings = collectWarnings();
    expect(await paymentOf(bank(statements), map())).toBe(30);
    expect(warnings).toEqual([]);
  });

  it.each(['bal[2] := 0;', 'alias[2] := 0;', 'later:'])('warns if it is used after %s', async (between) => {
    const warnings = collectWarnings();
    const text = bank(tla`kept := [k \in Nat |-> bal[k]]; ${between} paid := kept[1]`);
    expect(await paymentOf(text, map())).toBe(30);
    expect(warnings).toEqual([expect.stringMatching(/^bal\[k\]: .* may have changed .* into a local/u)]);
  });
});

describe('an initial value that stays lazy', () => {
  const fifo = tla`mapping macro Fifo {
    read { await $variable # <<>>; with (head = Head($variable)) { $variable := Tail($variable); yield head } }
    write { yield Append($variable, $value) }
  }`;

  it.each([
    tla`[first |-> inbox, table |-> [k \in Nat |-> bal[k]]]`,
    tla`LET m == inbox IN IF m > 0 THEN {k \in Nat : k > m} ELSE Nat`,
  ])('takes only one message from a channel: %s', async (value) => {
    const inbox = newInputChannel();
    for (const message of [1, 2, 3]) inbox.push(message);
    const block = tla`archetype A(ref inbox, ref bal[_], ref out) variables v = ${value}; { a: out := inbox; }`;
    expect(await outcome(block, { refs: { inbox, bal: variable() } })).toBe(2);
  });

  it.each([
    ['inbox', 'inbox', '<<1, 2, 3>>'],
    ['inbox[_]', 'inbox[1]', '<<<<1, 2, 3>>>>'],
  ])('runs the mapping macro of %s only once', async (parameter, read, messages) => {
    const text = spec(
      tla`${fifo}
      procedure Take(ref ${parameter}, ref bal[_], ref out)
      variables v = [first |-> ${read}, rich |-> {k \in 1..2 : bal[k] \in Above(20)}, ids |-> Nat]; {
        take: out := <<v.first, ${read}>>; return;
      }
      archetype A(ref ${parameter}, ref bal[_], ref out) { a: call Take(ref ${parameter}, ref bal[_], ref out); }
      variables inbox = ${messages}, money = <<30, 12>>, taken = <<>>;
      process (P = 1) == instance A(ref ${parameter}, ref money[_], ref taken) mapping ${parameter} via Fifo;`,
      {
        before: tla`Above(n) == {k \in Nat : k > n}`,
        after: 'InOrder == pc[1] = "Done" => taken = <<1, 2>>',
      },
    );
    expect((await checked(text, 'INVARIANT InOrder')).result).toBe('ok');
  });

  it('warns if it reads a parameter without indices later', async () => {
    const warnings = collectWarnings();
    await paymentOf(bank('paid := kept[30]', tla`kept = [k \in Nat |-> paid + k]`), variable());
    expect(warnings).toEqual([expect.stringMatching(/^paid: .* a parameter without indices/u)]);
  });
});

it('a value without lazy parts reads only its own elements, though it uses an infinite set', async () => {
  const block = tla`archetype A(ref bal[_], ref out) { a: out := {k \in 1..2 : bal[k] \in Evens} }`;
  const bal = Object.assign(variable(), { read: () => expect.unreachable('the whole variable was read') });
  expect(await outcome(block, { ...parts, refs: { bal } })).toEqual(toValue(new Set([1, 2])));
});

it('the set of a `with` is not built again for each element, after a filter that reads a parameter', async () => {
  const block = tla`archetype A(ref bal[_], ref out) variables rich = {}; {
    a: rich := {k \in 1..2 : bal[k] > 20};
       with (n \in {j \in 1..100 : IsFree(j)}) { await n = 0; out := n }
  }`;
  const IsFree = vi.fn((): boolean => true);
  await outcome(block, { before: 'CONSTANT IsFree(_)', refs: { bal: map() }, constantOperators: { IsFree } });
  expect(IsFree.mock.calls.length).toBeLessThan(1000);
});

it('a section without a lazy value has no code for late reads', () => {
  expect(typescriptOf(bank(tla`bal[1] := 0; await \E k \in 1..2 : bal[k] > 0`))).not.toContain('LateReads');
});
