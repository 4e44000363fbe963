import { describe, expect, it } from 'vitest';
import { checkModel, reportToJson } from '../../../checker/index.ts';
import type { Case } from './cases.ts';
import { both, countsOf, modelOf, resultOf } from './cases.ts';
import { prepared } from './compare.ts';

const tla = String.raw;

/** Three counters with private variables, which meet only in `done`. */
const counters: Case = {
  body: tla`variables done = 0, mine = [p \in 1..3 |-> 0];
    process (P \in 1..3) { a: mine[self] := 1; b: mine[self] := 2; c: done := done + 1; d: mine[self] := 3; }`,
  inv: 'done <= 3',
};

describe('dead variables', () => {
  it('are reset where they are written before they are read', async () => {
    const body = tla`variables seen = 0;
      process (P = 1) variables m = 0; { a: while (TRUE) { with (v \in 1..5) m := v; b: seen := m % 2; } }`;
    expect(await countsOf({ body, inv: 'seen < 2' })).toEqual([16, 6]);
  });

  it('include a global that only one process uses, and all locals at the end', async () => {
    const body = tla`variables x \in 1..4, y = 0; { a: y := x % 2; b: skip; }`;
    expect(await countsOf({ body, inv: 'y < 2' })).toEqual([12, 6]);
  });

  it.each([
    ['on one branch only', 'a: m := 1; b: if (x = 1) m := 2; c: x := m;'],
    ['in one alternative only', 'a: m := 1; b: either m := 2 or skip; c: x := m;'],
    ['in the next round of a loop', 'a: while (x = 0) { b: x := m; c: m := 1; d: skip; }'],
    ['after a call', 'a: m := 1; b: call F(); c: x := m;'],
    ['as an argument', 'a: m := 1; b: call G(m);'],
    ['in an element only', 'a: s[1] := 1; b: s[2] := 0; c: x := s[1];'],
    ['in the body of a with', tla`a: m := 1; b: with (v \in {0}) x := m + v;`],
  ])('stay if they are written or read %s', async (_, steps) => {
    const body = `variables x = 0;
      procedure F() { f: return; }
      procedure G(v) { g: skip; h: x := v; i: return; }
      process (P = 1) variables m = 0, s = <<0, 0>>; { ${steps} }`;
    expect(await resultOf({ body, inv: 'x # 1' })).toBe('invariant');
  });

  it('stay if a constraint reads them, and the report names it', async () => {
    const body = 'process (P = 1) variables m = 0; { a: m := 1; b: m := 2; c: assert FALSE; }';
    const { reduced } = await both({ body, units: 'Even == m # 1', config: 'CONSTRAINT Even' });
    expect(reduced.result).toBe('ok');
    expect(reduced.notes).toContain('Some dead variables were not reset: constraint Even can see m');
  });

  it('are not reported if only an endless loop keeps them alive', async () => {
    const body = 'process (P = 1) variables m = 0; { a: while (TRUE) { m := 1 - m; } }';
    expect((await both({ body })).reduced.isReduced).toBe(false);
  });

  it.each([
    ['another process', 'process (Q = 2) { q: await x = 1; y := 1; }'],
    ['a definition', 'process (Q = 2) { q: await IsSet; y := 1; }'],
  ])('stay if %s reads them', async (_, reader) => {
    const body = `variables x = 0, y = 0; define { IsSet == x = 1 } process (P = 1) { a: x := 1; } ${reader}`;
    expect(await resultOf({ body, inv: 'y = 0' })).toBe('invariant');
  });

  it('stay if two processes of one declaration share them', async () => {
    const body = tla`variables x = 0, y = 0; process (P \in 1..2) { a: y := x; b: x := 1; }`;
    expect(await resultOf({ body, inv: 'y = 0' })).toBe('invariant');
  });

  it('stay if an instance gets them', async () => {
    const body = `variables x = 0, y = 0; archetype A(ref i, ref o) { a: await i = 1; o := 1; }
      process (P = 1) { p: x := 1; } process (Q = 2) == instance A(ref x, ref y);`;
    expect(await resultOf({ body, inv: 'y = 0' })).toBe('invariant');
  });

  it('stay if they are passed by reference', async () => {
    const body = `variables y = 0; procedure Set(ref r) { s: r := 1; t: return; }
      archetype A(ref o) variables m = 0; { a: m := 0; b: call Set(ref m); c: o := m; }
      procedure Get(ref r, ref o) { g: o := r + 1; h: return; }
      archetype B(ref o) variables n = 0; { d: n := 1; e: call Get(ref n, ref o); }
      process (P = 1) == instance A(ref y); process (Q = 2) == instance B(ref y);`;
    expect(await resultOf({ body, inv: 'y # 2' })).toBe('invariant');
  });

  it('of procedures stay if a formula reads the stack', async () => {
    const body =
      'procedure F(n) variables t = 0; { f: t := 7; g: if (n = 1) { call F(0); }; h: return; } { a: call F(1); }';
    expect(await resultOf({ body, inv: 'Len(stack) < 2 \\/ stack[1].t # 7' })).toBe('invariant');
  });

  it('include no parameter that a tail call leaves to an outer activation', async () => {
    const body = `variables y = 0; procedure G() { g: return; }
      procedure F(n) { f: if (n = 2) { call F(1); i: y := n; j: return; } else { k: call G(); return; } }
      { a: call F(2); }`;
    expect(await resultOf({ body, inv: 'y # 1' })).toBe('invariant');
  });
});

describe('merging', () => {
  it('stores no state between independent steps that no formula can see', async () => {
    expect(await countsOf(counters)).toEqual([125, 8]);
  });

  it('works through the references and mapping macros of archetypes', async () => {
    const body = tla`variables done = 0, mine = [p \in 1..3 |-> 0];
      mapping macro Twice { read { yield $variable; } write { yield 2 * $value; } }
      archetype A(ref own[_], ref all) { a: own[self] := 1; b: own[self] := own[self]; c: all := all + 1; }
      process (P \in 1..3) == instance A(ref mine[_], ref done) mapping mine[_] via Twice;`;
    expect(await countsOf({ body, inv: 'done <= 3' })).toEqual([64, 8]);
  });

  it('counts merged steps in the coverage', async () => {
    const { reduced } = await both(counters);
    expect(reduced.coverage.filter(({ taken }) => taken === 0)).toEqual([]);
  });

  it('hides no state from an invariant', async () => {
    const body =
      'variables x = 0; process (P = 1) { a: skip; b: x := 1; c: x := 2; d: x := 0; } process (Q = 2) { q: skip; }';
    expect(await resultOf({ body, inv: 'x # 1' })).toBe('invariant');
  });

  it('hides no state from a constraint', async () => {
    const body = `variables x = 0; process (P = 1) { a: x := 1; b: x := 0; c: assert FALSE; } process (Q = 2) { q: skip; }`;
    expect(await resultOf({ body, units: 'Zero == x = 0', config: 'CONSTRAINT Zero' })).toBe('ok');
  });

  it('hides no step from an action property, or from _POSSIBLE', async () => {
    const body =
      'variables x = 0; process (P = 1) { a: skip; b: x := 1; c: x := 0; } process (Q = 2) { q: skip; }';
    const units = "Grows == [][x' >= x]_x  One == x = 1  Still == x = 1 /\\ x' = 1";
    expect(await resultOf({ body, units, config: 'PROPERTY Grows' })).toBe('property');
    expect(await resultOf({ body, units, config: '_POSSIBLE One' })).toBe('ok');
    expect(await resultOf({ body, units, config: '_POSSIBLE Still' })).toBe('ok');
  });

  it('keeps the labels that a formula names, and merges the others', async () => {
    const body = tla`process (P \in 1..2) { a: skip; b: skip; cs: skip; c: skip; d: skip; }`;
    const inside = tla`{p \in DOMAIN pc : pc[p] \in Inside}`;
    const units = 'Unused == TRUE';
    const inv = `LET Inside == {"cs"} IN Cardinality(${inside}) < 2`;
    expect(await resultOf({ body, inv, units })).toBe('invariant');
    expect(await countsOf({ body, inv: 'pc[1] = "cs" => "nowhere" # pc[2]' })).toEqual([36, 9]);
    expect(
      await countsOf({ body, inv: tla`pc \in [1..2 -> {"a", "b", "cs"} \cup {"c", "d", "Done"}]` }),
    ).toEqual([36, 1]);
  });

  it('merges nothing if a formula does more with pc', async () => {
    const body = tla`process (P \in 1..2) { a: skip; b: skip; }`;
    const { reduced } = await both({ body, inv: 'pc[1] = pc[2]' });
    expect(reduced.result).toBe('invariant');
    expect(reduced.notes).toContain(
      'No steps were merged: invariant Inv does more with pc than compare it with fixed labels',
    );
  });

  describe.each([
    [
      'PlusCal',
      (steps: string, id: number): string => `process (P${id} \\in {${id}}) variables m = 0; { ${steps} }`,
    ],
    [
      'archetypes',
      (steps: string, id: number): string =>
        `archetype A${id}(ref x, ref f[_]) variables m = 0; { ${steps} } process (P${id} = ${id}) == instance A${id}(ref x, ref f[_]);`,
    ],
  ])('in %s', (_, processOf) => {
    /** The rival comes late, so the search must start again. */
    const withRival = (steps: string, rival: string): Case => {
      const first = processOf(steps, 1);
      const second = processOf(`wait: while (m < 70) { m := m + 1; }; ${rival}`, 2);
      const [archetypes, processes] = [/archetype.*(?=process)/, /process.*/].map((part) =>
        [first, second].map((text) => part.exec(text)?.[0] ?? '').join(' '),
      );
      return { body: `variables x = 0, f = <<0, 0>>; ${archetypes} ${processes}` };
    };

    it.each([
      ['writes what the step reads', 'a: assert x = 0;', 'q: x := 1;'],
      ['reads what the step writes', 'a: x := 1;', 'q: assert x = 1;'],
      ['writes what the step writes', 'a: x := 1; b: await f[2] = 1; assert x = 2;', 'q: x := 2; f[2] := 1;'],
      [
        'writes the value that was there',
        'a: x := 1; b: await f[2] = 1; assert x = 0;',
        'q: x := 0; f[2] := 1;',
      ],
      ['writes an element that the step reads', 'a: assert f[1] = 0;', 'q: f[1] := 1;'],
      ['reads an element that the step writes', 'a: f[self] := 1;', 'q: assert f[1] = 1;'],
      [
        'enables another branch of the step',
        'a: either skip or { await x = 1; assert FALSE; };',
        'q: x := 1;',
      ],
    ])('takes no step alone if another process later %s', async (_, steps, rival) => {
      expect(await resultOf(withRival(steps, rival))).toBe('assert');
    });
  });

  it('takes no step alone if another process reads its label', async () => {
    const body = 'process (P = 1) { a: skip; b: skip; } process (Q = 2) { q: assert pc[1] # "b"; }';
    expect(await resultOf({ body })).toBe('assert');
  });

  it('takes no step alone if a procedure of another process uses its variable', async () => {
    const body = `variables x = 0; procedure F() { f: assert x = 1; return; }
      process (P = 1) { a: x := 1; } process (Q = 2) { q: call F(); }`;
    expect(await resultOf({ body })).toBe('assert');
  });

  it('follows every outcome of a merged step', async () => {
    const body = tla`variables x = 0; process (P = 1) variables m = 0; { a: with (v \in 1..3) m := v; b: x := m; }
      process (Q = 2) { q: skip; }`;
    expect(await resultOf({ body, inv: 'x # 3' })).toBe('invariant');
  });

  it.each([
    ['short', 'm := 1 - m'],
    ['long', 'm := (m + 1) % 200'],
  ])('lets other processes move beside a %s endless loop', async (_, step) => {
    const body = `variables x = 0; process (P = 1) variables m = 0; { a: while (TRUE) { ${step}; } } process (Q = 2) { q: x := 1; }`;
    expect(await resultOf({ body, inv: 'x = 0' })).toBe('invariant');
  });

  it('visits equal outcomes once', async () => {
    const body = tla`process (P \in 1..3) variables m = 0; { a: with (v \in 1..20) m := v % 2; b: await m = 2; }`;
    const { reduced } = await both({ body, config: 'CHECK_DEADLOCK FALSE' });
    expect(reduced.generated).toBe(20 + 40 + 80 + 8);
    expect(reduced.notes.join()).not.toContain('Only initial states');
  });

  it('copes with no process, and with many long chains', async () => {
    expect(await resultOf({ body: tla`process (P \in {}) { a: skip; }` })).toBe('ok');
    const body = tla`process (P \in 1..100) variables m = 0; { a: while (m < 60) { m := m + 1; } }`;
    const checked = checkModel(modelOf({ body }), { reduce: true, maximumDepth: 1 });
    await expect(checked).resolves.toMatchObject({ report: { result: 'incomplete', isReduced: true } });
  });

  it('gives up a step that is seldom independent, without changing the verdict', async () => {
    const body = `variables x = 0; process (Q = 2) { q: await x = 200; }
      process (P = 1) variables m = 0; { a: while (m < 100) { m := m + 1; x := m; }; b: x := 200; }`;
    expect((await both({ body, inv: 'x # 200' })).reduced.notes.join()).toContain('No steps were merged');
  });

  it('keeps deadlocks', async () => {
    const body = 'variables x = 0; process (P = 1) { a: skip; b: await x = 1; } process (Q = 2) { q: skip; }';
    expect(await resultOf({ body })).toBe('deadlock');
  });

  it('merges no step that an action constraint forbids', async () => {
    const body = `variables x = 0; process (P = 1) { a: x := 1; b: skip; c: assert FALSE; } process (Q = 2) { q: await x = 2; }`;
    const config = 'ACTION_CONSTRAINT Moves CHECK_DEADLOCK FALSE';
    const { reduced } = await both({ body, units: "Moves == x = 0 \\/ x' # x", config });
    expect(reduced.result).toBe('ok');
    expect(reduced.notes).toContain(
      'No steps were merged: an action constraint forbids steps that change nothing that it reads',
    );
  });

  it('merges no step that the specification leaves out', async () => {
    const body = 'process (P = 1) { a: skip; b: skip; c: assert FALSE; } process (Q = 2) { q: skip; }';
    const checked = checkModel(
      prepared({
        spec: `---- MODULE Spec ----\nEXTENDS TLC\n(* --algorithm Spec { ${body} } *)\nSome == a \\/ c \\/ q\n====`,
        config: 'INIT Init NEXT Some CHECK_DEADLOCK FALSE',
      }),
      { reduce: true },
    );
    await expect(checked).resolves.toMatchObject({ report: { result: 'ok', isReduced: true } });
  });

  it('counts the accesses that a SYMMETRY hides', async () => {
    // The reader is `one` and the writer `two`, until the read leads to an image of a known state, where `one` writes.
    const body = tla`variables f = [p \in Ids |-> 0], chosen = {}, open = FALSE;
      archetype A(ref own[_], ref writer, ref isOpen) {
        a: if (writer = {}) { either { writer := {self}; goto a; } or { writer := Ids \ {self}; }; }
           else if (writer = {self}) { await isOpen; with (other \in Ids \ {self}) own[other] := 1; goto Done; }
           else { isOpen := TRUE; goto Done; };
        b: isOpen := TRUE;
        c: assert own[self] = 0; }
      process (P \in Ids) == instance A(ref f[_], ref chosen, ref open);`;
    expect(
      await resultOf({
        body,
        units: 'Alike == Permutations(Ids)',
        config: 'SYMMETRY Alike CHECK_DEADLOCK FALSE',
      }),
    ).toBe('assert');
  });

  it('prints nothing that the full search does not', async () => {
    const lines: string[] = [];
    const body = 'process (P = 1) { a: skip; b: print "once"; } process (Q = 2) { q: await FALSE; }';
    await checkModel(modelOf({ body, config: 'CHECK_DEADLOCK FALSE' }), {
      reduce: true,
      onPrint: (line) => lines.push(line),
    });
    expect(lines).toEqual(['"once"']);
  });
});

describe('with restarts', () => {
  const twoOf = (steps: string): string => tla`variables disk = [p \in 1..2 |-> 0], out = 0;
    archetype A(ref d[_], ref o) variables m = 0; { ${steps} }
    process (P \in 1..2) == instance A(ref disk[_], ref out);`;

  it('still merges the steps that a crash would undo', async () => {
    const [full, reduced] = await countsOf({
      body: twoOf('a: m := 1; b: m := m + 1; c: o := m;'),
      restarts: 1,
      inv: 'out < 3',
    });
    expect(reduced).toBeLessThan((full as number) / 3);
  });

  it('lets a crash come between two durable writes', async () => {
    const body = twoOf('a: assert d[self] # 1; b: d[self] := 1; c: d[self] := 2;');
    expect(await resultOf({ body, restarts: 1, durable: ['disk'] })).toBe('assert');
  });

  it('lets a crash reset a variable of a durable archetype between two steps', async () => {
    const body = twoOf('a: d[self] := 1; b: assert d[self] = 1;');
    expect(await resultOf({ body, restarts: 1, durable: ['A'] })).toBe('assert');
    expect(
      await resultOf({
        body: twoOf('a: d[self] := 1; b: m := d[self]; c: o := 1 - m;'),
        inv: 'out = 0',
        restarts: 1,
        durable: ['A'],
      }),
    ).toBe('invariant');
  });

  it('lets a backup come between two steps of a durable archetype', async () => {
    // The sum lies outside the node. It is 31 only if `a` runs once, and `b` twice.
    const body = `variables out = 0;
      archetype A(ref o) variables m = 0; { a: o := o + 1; b: either m := 1 or m := 2; c: o := o + 10 * m; }
      process (P = 1) == instance A(ref out); process (Outside = 2) { q: out := out; }`;
    const given = { body, inv: 'out # 31', restarts: 1, durable: ['A'] };
    expect(await resultOf(given)).toBe('ok');
    expect(await resultOf({ ...given, assumptions: { restarts: { rollback: true } } })).toBe('invariant');
  });

  it('lets a restart see each value of a global in the arguments of an instance', async () => {
    const body = `variables out = 0, g = 0; archetype A(ref o, given) { a: o := given; b: await FALSE; }
      process (P = 1) == instance A(ref out, g); process (Q = 2) { q: g := 1; r: g := 0; }`;
    const config = 'CHECK_DEADLOCK FALSE';
    expect(await resultOf({ body, inv: 'out # 1', restarts: 1, config })).toBe('invariant');
  });
});

describe('the report', () => {
  it("says that the counts differ from TLC's", async () => {
    const { full, reduced } = await both(counters);
    expect(reduced.notes).toContain(
      "The counts differ from TLC's, because the search merged independent steps",
    );
    expect(reportToJson(reduced).reduced).toBe(true);
    expect(reportToJson(full)).not.toHaveProperty('reduced');
  });

  it('says that nothing was reduced if no step is independent', async () => {
    const body = tla`variables x = 0; process (P \in 1..2) { a: x := x + 1; }`;
    expect((await both({ body })).reduced.isReduced).toBe(false);
  });

  it('has a trace with every step and the real values, which ends at the violation', async () => {
    const body = `variables x = 0; process (P = 1) variables m = 5; { a: m := 6; b: x := m; c: m := 7; }
      process (Q = 2) { q: await x = 1; }`;
    const { full, reduced } = await both({ body, inv: 'x = 0' });
    expect(reportToJson(reduced).trace).toEqual(reportToJson(full).trace);
  });

  it.each([
    ['the temporal property Ends needs every behaviour', 'Ends == <>(done = 3)', 'PROPERTY Ends'],
    ['a POSTCONDITION can read the counts of states', 'Many == TLCGet("distinct") > 8', 'POSTCONDITION Many'],
    ['the VIEW decides which states are equal', 'Look == <<pc, done>>', 'VIEW Look'],
    ['TLCGet and TLCSet could see the difference', 'Noted == TLCSet(1, done)', 'INVARIANT Noted'],
    ['TLCGet and TLCSet could see the difference', 'Near == TLCGet("level") < 5', 'CONSTRAINT Near'],
    [
      'invariant Alive may read any variable, through ENABLED, vars or an action of the algorithm',
      'Alive == ENABLED Next',
      'INVARIANT Alive',
    ],
  ])('says that nothing was reduced if %s', async (reason, units, config) => {
    const { full, reduced } = await both({ ...counters, units, config });
    expect([reduced.isReduced, reduced.distinct]).toEqual([false, full.distinct]);
    expect(reduced.notes).toContain(`Not reduced: ${reason}`);
  });

  it.each([
    ['a plain spec', "VARIABLE x Init == x = 0 Step == x' = 1 - x", 'only the processes of PlusCal'],
    [
      'an action beside the algorithm',
      "(* --algorithm A { variables x = 0; { a: x := 1; } } *) Step == Next \\/ (x' = 0 /\\ pc' = pc)",
      'the specification adds',
    ],
    [
      'a condition on its steps',
      "(* --algorithm A { variables x = 0; { a: x := 1; } } *) Step == Next /\\ x' < 2",
      'the specification adds',
    ],
  ])('says that %s was not reduced', async (_, units, reason) => {
    const spec = `---- MODULE Spec ----\nEXTENDS Integers\n${units}\n====`;
    const { report } = await checkModel(prepared({ spec, config: 'INIT Init NEXT Step' }), { reduce: true });
    expect(report.notes).toContainEqual(expect.stringContaining(`Not reduced: ${reason}`));
  });

  it('gives the whole graph if that is asked for', async () => {
    const { graph, report } = await checkModel(modelOf(counters), { reduce: true, keepGraph: true });
    expect([graph?.stateCount, report.isReduced]).toEqual([125, false]);
  });
});

it('a depth-first search is reduced to the same states', async () => {
  expect((await both(counters, { order: 'depth-first' })).reduced.distinct).toBe(8);
});
