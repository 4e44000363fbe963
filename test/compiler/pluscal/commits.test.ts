import { describe, expect, test } from 'vitest';
import { foundInBoth } from './forms.ts';

/** A read gives the number of reads in its step so far. So a missing or early commit fails an assertion. */
function counting(body: string): string {
  return String.raw`--mpcal Test {
    define { Counted_Commit(c) == [c EXCEPT !.reads = 0] }
    mapping macro Counted { read { $variable.reads := @ + 1; yield $variable.reads } write { skip } }
    procedure Expect(ref r, got, wanted) { expect: assert got = wanted /\ r = 1; return }
    procedure Tail1(ref r) { tail: assert r = 1; call Expect(ref r, r, 2); return }
    archetype A(ref cell, ref cells[_]) variables n = 0; { ${body}; last: assert cell = 1 /\ cells[1] = 1 }
    variables x = [reads |-> 0], xs = [i \in 1..2 |-> [reads |-> 0]];
    process (P = 1) == instance A(ref x, ref xs[_]) mapping x via Counted mapping xs[_] via Counted;
}`;
}

describe("the PlusCal form applies a macro's commit operator once, at the end of each step", () => {
  test.each([
    ['before a label', 'a: assert cell = 1; assert cell = 2; b: assert cell = 1'],
    ['before a goto', 'a: assert cell = 1; goto last; b: assert FALSE'],
    ['before a label inside a branch', 'a: assert cell = 1; if (n = 0) { b: assert cell = 1 }'],
    ['where a missing else ends the step', 'a: assert cell = 1; if (n = 1) { b: skip }'],
    ['after a branch in the middle of a step', 'a: if (n = 0) { assert cell = 1 }; assert cell = 2'],
    ['after statements that do not read', 'a: assert cell = 1; n := 1; if (n = 1) { skip }; print n'],
    ['in each branch of an either', 'a: assert cell = 1; either { goto last } or { assert cell = 2 }'],
    ['inside a with', 'a: with (i \\in 1..2) { assert cell = 1; n := i }'],
    ['in each round of a loop', 'a: while (n < 2) { n := n + 1; assert cell = 1 }; assert cell = 1'],
    ['where the condition of a loop reads', 'a: while (cell + n < 3) { n := n + 1 }; assert cell = 2'],
    ['after the arguments of a call', 'a: assert cell = 1; call Expect(ref cell, cell, 2)'],
    ['before a call with fixed arguments', 'a: assert cell = 1; call Expect(ref cell, 1, 1); b: n := cell'],
    ['before a call and a goto', 'a: call Expect(ref cell, cell, 1); goto last; b: assert FALSE'],
    ['before a tail call', 'a: call Tail1(ref cell)'],
    ['to each element', 'a: assert cells[1] = 1 /\\ cells[2] = 1; b: assert cells[2] + cells[1] = 2'],
  ])('%s', async (_, body) => {
    const config = 'SPECIFICATION Spec\nINVARIANT Committed';
    const committed = 'Committed == x.reads = 0 /\\ xs[1].reads = 0 /\\ xs[2].reads = 0';
    expect(await foundInBoth(counting(body), committed, config)).toMatchObject({ result: 'ok' });
  });
});
