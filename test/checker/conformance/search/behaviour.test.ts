/** Invariants see the events in the order of their times, as far as causes and conflicts allow. */
import { describe, expect, it } from 'vitest';
import { validateRun } from '../../../../checker/index.ts';
import type { TraceSpec } from '../../../../checker/index.ts';
import { specOf } from '../mail.ts';
import { end, recordings } from '../recordings.ts';

const text = `---- MODULE cells ----
EXTENDS Naturals
(* --mpcal cells {
  archetype A(ref cell[_], ref flag) {
    act: while (TRUE) { either { cell[self] := cell[self] + 1 } or { flag := self } or { await flag >= 0 } }
  }
  variables cells = <<0, 0>>, last = 0;
  process (P \\in 1..2) == instance A(ref cells[_], ref last);
} *)
OneLeads == cells[1] >= cells[2]
TwoLeads == cells[2] >= cells[1]
Begun == last > 0
StartsClear == last = 0
OnlyOnce == [][cells[1] = 1 => cells'[1] = 1]_cells
OneByOne == [][cells'[1] + cells'[2] = cells[1] + cells[2] + 1]_cells
====`;

/** The processes with their events, the one with the earlier times first. */
type Run = readonly (readonly [self: number, ...events: string[]])[];

function messageOn(spec: TraceSpec, run: Run): string {
  const contexts = run.map(([self, ...events]) => ({
    of: `A(${self})@p${self}`,
    lines: [...events.map((does) => `act -> act: ${does}`), end],
  }));
  const { result, message } = validateRun(spec, recordings(contexts), { strict: true });
  return result === 'conforms' ? result : message;
}

const raise = (self: number, from = 0): string =>
  `read cell[${self}] = ${from}; write cell[${self}] = ${from + 1}`;

describe.each([
  [1, 2, 'OneLeads'],
  [2, 1, 'TwoLeads'],
])('an invariant that needs the step of process %i before that of process %i', (leader, follower, name) => {
  const spec = specOf('cells', text, `INVARIANT ${name}`);
  const leads = raise(leader);
  const follows = raise(follower);

  it('holds if the times say so, and is violated otherwise', () => {
    expect(
      messageOn(spec, [
        [leader, leads],
        [follower, follows],
      ]),
    ).toBe('conforms');
    expect(
      messageOn(spec, [
        [follower, follows],
        [leader, leads],
      ]),
    ).toBe(`A(${follower})@p${follower}.log:2: the run violates the invariant ${name}`);
  });

  it.each([
    ['a clock', [], [`${follows} | A(${leader})@p${leader}:1`]],
    ['a read of its later write', [`write flag = ${leader}`], [`read flag = ${leader}`, follows]],
    ['a write after its later read', ['read flag = 0'], [`write flag = ${follower}`, follows]],
  ])('holds against the times if %s orders them', (_, ofLeader, ofFollower) => {
    expect(
      messageOn(spec, [
        [follower, ...ofFollower],
        [leader, leads, ...ofLeader],
      ]),
    ).toBe('conforms');
  });
});

it.each([
  ['INVARIANT Begun', '2: the run violates the invariant Begun'],
  ['PROPERTY Begun', '2: the run violates the property Begun'],
  ['PROPERTIES StartsClear OneByOne', 'conforms'],
  ['INVARIANTS OneLeads StartsClear', '2: the run violates the invariant StartsClear'],
  ['PROPERTIES OneByOne OnlyOnce', '4: the run violates the property OnlyOnce'],
])('%s is judged on the initial state, and on each step from the state before it', (config, verdict) => {
  const run: Run = [[1, 'write flag = 1', raise(1), raise(1, 1)]];
  expect(messageOn(specOf('cells', text, config), run)).toContain(verdict);
});
