import { describe, expect, it } from 'vitest';
import { both, countsOf, resultOf } from './cases.ts';

const tla = String.raw;

describe('invariants about one process at a time', () => {
  const body = tla`variables done = 0, mine = [p \in 1..3 |-> 0];
    process (P \in 1..3) variables m = 0; { a: with (v \in 1..2) m := v; b: mine[self] := IF m > 0 THEN 1 ELSE 0; c: done := done + 1; }`;
  const helpers = tla`Fits(p) == m[p] <= 2 /\ (pc[p] = "c" => mine[p] = 1)`;

  it.each([
    ['sets of functions', tla`m \in [1..3 -> 0..2] /\ mine \in [1..3 -> 0..1]`],
    ['a quantifier', tla`\A p \in DOMAIN m : m[p] <= 2 /\ mine[p] <= 1`],
    ['a definition', tla`\A p \in 1..3 : Fits(p)`],
    ['labels', tla`\A p \in 1..3 : pc[p] \in STRING`],
  ])('cost no states if they use %s', async (_, inv) => {
    expect(await countsOf({ body, helpers, inv: tla`done <= 3 /\ ${inv}` })).toEqual([343, 8]);
  });

  it.each([
    ['a value that is never read', 'a: done := 1; m := 3; b: m := 0;', tla`m \in [1..2 -> 0..2]`],
    ['a state between merged steps', 'a: f[self] := 3; b: f[self] := 0;', tla`\A p \in 1..2 : f[p] < 3`],
    [
      'the state before a merged step',
      'a: done := 1; f[self] := 3; b: f[self] := 0;',
      tla`done < 2 /\ f \in [1..2 -> 0..2]`,
    ],
    ['the state after a merged step', 'a: f[self] := 3;', tla`\A p \in 1..2 : f[p] < 3`],
    ['a label that is passed', 'a: skip; b: skip; c: skip;', tla`\A p \in 1..2 : pc[p] # "b"`],
  ])('find a violation in %s', async (_, steps, inv) => {
    const given = tla`variables done = 0, f = <<0, 0>>; process (P \in 1..2) variables m = 0; { ${steps} }`;
    expect(await resultOf({ body: given, inv })).toBe('invariant');
  });

  it('report an error in a skipped state, and a dead initial value that is wrong', async () => {
    const flips = tla`process (P \in 1..2) variables m \in {1, 2}; { a: m := 0; b: m := 1; }`;
    expect(await resultOf({ body: flips, inv: tla`\A p \in 1..2 : 2 \div m[p] > 0` })).toBe('error');
    expect(await resultOf({ body: flips, inv: tla`\A p \in 1..2 : m[p] < 2` })).toBe('invariant');
  });

  it('find no violation beyond a constraint', async () => {
    const { reduced } = await both({
      body: tla`variables n = 0, f = <<0, 0>>; process (P \in 1..2) { a: n := 1; b: f[self] := 1; }`,
      inv: tla`\A p \in 1..2 : f[p] = 0`,
      units: 'Zero == n = 0',
      config: 'CONSTRAINT Zero',
    });
    expect(reduced.result).toBe('ok');
    expect(reduced.notes.join()).toContain('nothing that invariants read was reduced');
  });
});

describe('other invariants', () => {
  const body = tla`variables g = 0, f = <<0, 0>>;
    process (P \in 1..2) variables m = 0, n = 0; { a: f[self] := 1; m := 1; b: f[self] := 0; n := 1; c: m := 0; n := 0; }
    process (Q = 3) { q: g := 1; r: g := 0; }`;

  it.each([
    ['in one conjunct', tla`\A p \in 1..2 : m[p] + n[p] < 2`],
    ['across processes', 'm[1] + m[2] < 2'],
    ['with a global', tla`\A p \in 1..2 : f[p] + g < 2`],
    ['under two names', tla`\A p, o \in 1..2 : p # o => f[p] + f[o] < 2`],
    ['by name and by number', tla`\A p \in {1} : f[p] + f[2] < 2`],
    ['through a bound', tla`\A z \in {g} : \A p \in 1..2 : f[p] + z < 2`],
    ['through an argument', tla`\A p \in 1..2 : Below(p, g)`],
    [
      'through the range of a set of functions',
      tla`\A p \in 1..2 : f \in [1..2 -> 0..(IF f[3 - p] = 1 /\ f[p] = 1 THEN 0 ELSE 1)]`,
    ],
  ])('see variables together %s', async (_, inv) => {
    expect(await resultOf({ body, inv, helpers: 'Below(p, z) == f[p] + z < 2' })).toBe('invariant');
  });

  it('see variables together if one is read by number, and another by name', async () => {
    const apart = tla`variables f = <<0, 0>>, u = <<0, 0>>;
      process (P \in {1}) { a: f[self] := 1; b: f[self] := 0; } process (Q \in {2}) { q: u[self] := 1; }`;
    expect(await resultOf({ body: apart, inv: tla`\A p \in 1..2 : f[1] + u[p] < 2` })).toBe('invariant');
  });

  it.each([
    ['a parameter', tla`Ends(p, n) == waits[p] = 0 \/ Follow(waits[p], n)`],
    ['a bound name', tla`Ends(p, n) == \A o \in {p} : waits[o] = 0 \/ Follow(waits[o], n)`],
    ['a label', tla`Ends(p, n) == pc[p] # "leave" \/ Follow(3 - p, n)`],
  ])('see all elements if a recursion comes back to %s', async (_, ends) => {
    const waiting = tla`process (P \in 1..2) variables waits = 0; { ask: waits := 3 - self; leave: waits := 0; }`;
    const helpers = tla`RECURSIVE Follow(_, _) ${ends} Follow(q, n) == n > 0 /\ Ends(q, n - 1)`;
    expect(await resultOf({ body: waiting, helpers, inv: tla`\A p \in 1..2 : Ends(p, 2)` })).toBe(
      'invariant',
    );
  });

  it.each([
    ['= 1', 'version'],
    [tla`\in {1}`, 'version[1]'],
  ])('see that a restart sets the value parameter of a process %s', async (id, version) => {
    const servers = `archetype AServer(version) { serve: skip; } variables installed = 1;
      process (Server ${id}) == instance AServer(installed);
      process (Installer = 2) { install: installed := 2; }
      process (Migration = 3) variables runs = FALSE; { open: runs := TRUE; close: runs := FALSE; }`;
    expect(await resultOf({ body: servers, inv: `runs => ${version} = 1`, restarts: 1 })).toBe('invariant');
  });
});
