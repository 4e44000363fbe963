/** The searches behind notes share what does not depend on the search, and nothing else. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { CompiledSpec } from '../../../../checker/model/compiled-spec.ts';
import { EndlessClock } from '../../../../checker/model/endless-clock.ts';
import type { ExecutableModel } from '../../../../checker/model/executable-model.ts';
import type { State } from '../../../../checker/model/index.ts';
import { Alternatives } from '../../../../checker/model/machine/alternatives.ts';
import { programParameters } from '../../../../checker/model/plan/program-plan.ts';
import { CheckedProgram } from '../../../../checker/report/assumed/checked-program.ts';
import { modelOf } from '../../model/specs.ts';
import { reportOf, withSettings } from './specs.ts';

const tla = String.raw;

const algorithm = tla`archetype A(ref clock) variables n = 0; {
    try: while (n = 0) { (* @fair *) either { await clock >= 0; n := 1 } or { await clock >= 0; n := 2 } }
  }
  variables time = NewClock(2);
  fair process (P = 1) == instance A(ref time) mapping @1 via Clock;
  fair process (Q = 2) == instance A(ref time) mapping @1 via Clock;`;

function newModel(claims = ''): ExecutableModel {
  const spec = `---- MODULE Spec ----\nEXTENDS Resources\n(* --mpcal Spec {\n${algorithm}\n} *)\nLabels == pc\n====`;
  return modelOf({ spec, config: `SPECIFICATION Spec ${claims}` }) as ExecutableModel;
}

afterEach(() => {
  vi.restoreAllMocks();
});

it('compiles the code that notes choices once for all searches', async () => {
  const compile = vi.spyOn(CompiledSpec.prototype, 'program');
  const compare = vi.spyOn(Alternatives.prototype, 'of');
  const { result } = await reportOf({
    algorithm: tla`archetype A(ref clock) variables n = 0, start = 0; {
        try: while (n < 2) { start := clock; (* @fair *) either { n := 1 - n } or { n := 2 } }
      }
      variables time = NewClock(1);
      fair process (P = 1) == instance A(ref time) mapping @1 via Clock;`,
    options: { properties: ['Termination'] },
  });
  expect(result).toBe('ok');
  // The search with real times has a model of its own.
  expect(new Set(compare.mock.contexts).size).toBe(2);
  expect(compile.mock.calls.filter(([contents]) => contents?.notesChoices === true)).toHaveLength(1);
});

it('binds the parameters once for each file of settings', async () => {
  const { spec } = newModel();
  const { settings } = (await withSettings('leaveOut: [Q]')) ?? {};
  const all = programParameters(spec.bound.spec, spec.layout, undefined);
  expect(all).toHaveLength(2);
  expect(programParameters(spec.bound.spec, spec.layout, settings)).toHaveLength(1);
  expect(programParameters(spec.bound.spec, spec.layout, undefined)).toBe(all);
});

it('runs a step once for each time that it reads, to find its alternatives with an endless clock', () => {
  const model = newModel();
  const slot = model.slots.findIndex(({ variable }) => variable === 'time');
  const endless = new EndlessClock(model, [slot]).modelWith(
    newModel('PROPERTY Termination').properties,
    'steps',
  );
  const states: State[] = [];
  model.initialStates((state) => states.push(state.slice()));
  const start = states.pop() as State;
  model.successorsOf(start, 0, (next) => states.push(next.slice()));
  const compare = vi.spyOn(Alternatives.prototype, 'of');
  const among = endless.alternativesOf?.(start, 0);
  const taken = states.map((after) => among?.(after).taken.filter(({ step }) => step === 0).length);
  // Each of three times goes with each of two branches.
  expect(taken).toEqual([1, 1, 1, 1, 1, 1]);
  expect(compare).toHaveBeenCalledTimes(3);
});

describe('the first states', () => {
  it('are searched once for all variables of interest', () => {
    const program = new CheckedProgram(newModel());
    expect(program.firstStates(0)).toBe(program.firstStates());
  });

  it('are searched again with another limit', () => {
    const program = new CheckedProgram(newModel());
    expect(program.firstStates(0, 1).length).toBeLessThan(program.firstStates(0).length);
  });

  it('are searched again for a variable that a VIEW hides', () => {
    const program = new CheckedProgram(newModel('VIEW Labels'));
    const slot = program.model.slots.findIndex(({ variable }) => variable === 'time');
    expect(program.firstStates().length).toBeLessThan(program.firstStates(slot).length);
  });
});
