/** A value whose elements are computed on demand is still the value that its expression had. */
import { describe, expect, it } from 'vitest';
import { newHashMap, newInputChannel, toValue } from '../../../../runtime/index.ts';
import { checked } from '../../../checker/checked.ts';
import { load, outcome, run, spec } from '../harness.ts';

const tla = String.raw;

const before = tla`
  Ramp(first) == LET f[k \in 1..3] == IF k = 1 THEN first ELSE f[k - 1] + 1 IN f
  Recursed(Op(_)) == LET f[k \in 1..3] == IF k > 3 THEN f[1] ELSE Op(k) IN f
  Above(low) == {k \in 1..70000 : k > low}`;

describe('a lazy value ignores later statements', () => {
  it.each([
    tla`kept := Ramp(n); n := 0; paid := kept[3]`,
    tla`kept := Ramp(n); next: n := 0; paid := kept[3]`,
    tla`with (first = 80 \div (n - 38)) { kept := Ramp(first) }; n := 0; paid := kept[3]`,
    tla`with (f \in {Ramp(n)}) { n := 0; paid := f[3] }`,
    tla`kept := Recursed(LAMBDA k : bal[k]); bal[1] := 0; paid := kept[1] + kept[2]`,
    tla`kept := <<Recursed(LAMBDA k : bal[k])>>; next: bal[1] := 0; paid := kept[1][1] + kept[1][2]`,
    tla`kept := Above(n); n := 0; paid := IF 40 \in kept THEN 0 ELSE 42`,
    tla`kept := {k \in 1..70000 : k > bal[1 + (k % 2)]}; bal[1] := 0; paid := IF 30 \in kept THEN 0 ELSE 42`,
    tla`kept := LET f[i \in 1..2] == [j \in 1..70 |-> IF j = 1 THEN bal[i] ELSE f[i][1]] IN f; bal[1] := 0; paid := kept[1][1] + kept[2][9]`,
    tla`kept := LET f[i \in 1..2] == [j \in 1..3 |-> IF j = 1 THEN bal[i] ELSE f[i][1]] IN f[1]; next: bal[1] := 0; paid := kept[3] + 12`,
    tla`n := 0; paid := initial[3]`,
  ])('in %s', async (statements) => {
    const text = spec(
      `archetype A(ref bal[_], ref paid) variables kept = 0, n = 40, initial = Ramp(n); { pay: ${statements} }
      variables money = <<30, 12, 0>>, payment = 0;
      process (P = 1) == instance A(ref money[_], ref payment);`,
      { before, after: 'Paid == pc[1] = "Done" => payment = 42' },
    );
    const { refs, error } = await run(load(text), 'A', { refs: { bal: toValue([30, 12, 0]), paid: 0 } });
    expect([error, refs['paid']]).toEqual([undefined, 42]);
    expect((await checked(text, 'INVARIANT Paid')).result).toBe('ok');
  });
});

it('a with takes its messages before the reads of its body', async () => {
  const inbox = newInputChannel();
  for (const message of [1, 2]) inbox.push(message);
  const block = tla`archetype A(ref inbox[_], ref out) variables second; {
    a: with (first = LET Take(k) == inbox[k] IN Take(0)) {
      second := inbox[0];
      out := IF second > 0 THEN <<first, second>> ELSE <<>>;
    };
  }`;
  expect(await outcome(block, { refs: { inbox: newHashMap([[0, inbox]]) } })).toEqual(toValue([1, 2]));
});

describe('completing a value', () => {
  it.each(['<<f[1]>>', 'LET At(g, k) == g[k] IN At(f, 1)'])(
    'leaves alone a recursive function that is no part of %s',
    async (result) => {
      // Each element but the first would print.
      const block = tla`archetype A(ref cells[_], ref out) {
      a: out := LET f[k \in 1..3] == IF k = 1 THEN cells[k] ELSE Print(k, f[k - 1]) IN ${result};
    }`;
      const { error, printed } = await run(load(spec(block)), 'A', { refs: { cells: toValue([7]), out: 0 } });
      expect([error, printed]).toEqual([undefined, []]);
    },
  );

  it('does not fail on an element that is too deep, and is never used', async () => {
    const block = tla`archetype A(ref cells[_], ref out) variables kept; {
      a: kept := LET f[k \in 1..50000] == IF k = 50000 THEN cells[1 + (k % 2)] ELSE f[k + 1] + 1 IN f;
      out := kept[49990];
    }`;
    expect(await outcome(block, { refs: { cells: toValue([3, 0]) } })).toBe(13);
  });
});

it('a chain of removals does not list a huge set', async () => {
  const block = tla`archetype A(ref out) variables free = 1..60000000, n = 0; {
    a: while (n < 300) { n := n + 1; free := free \ {n}; };
    b: out := free;
  }`;
  expect(await outcome(block)).toHaveProperty('isDeferred', true);
});

it('a loop may remove thousands of elements from a large set, one by one', async () => {
  const block = tla`archetype A(ref out) variables free = 1..80000, n = 0; {
    a: while (n < 12000) { n := n + 1; free := free \ {n}; };
    b: out := <<12000 \in free, 12001 \in free, Cardinality(free)>>;
  }`;
  expect(await outcome(block)).toEqual(toValue([false, true, 68000]));
});

it('a procedure may have a variable named calledFrom', async () => {
  const block = tla`procedure Last(ref out, calledFrom) { l: out := calledFrom; return; }
    procedure First(ref out) { f: call Last(ref out, "home"); return; }
    archetype A(ref out) { a: call First(ref out); }`;
  expect(await outcome(block)).toBe('home');
});
