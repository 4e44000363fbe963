import type { ModelLayout, NotedChoice, Span } from '../../../compiler/internals.ts';
import type { Stepping } from './section-runner.ts';
import type { Machine } from './machine.ts';
import type { ChoiceTaken, SlotValues } from '../model.ts';
import { StepFailure } from '../model.ts';
import type { Program } from './program.ts';
import { sameStates } from './step-oracle.ts';

/** Steps compiled as code that records its choices and guards, by number. */
export interface Recorder {
  readonly machine: Machine;
  readonly program: Program;
  readonly runner: Stepping;
  readonly choices: readonly NotedChoice[];
  readonly guards: readonly Span[];
  readonly layout: ModelLayout;
}

/** Runs a step again to find the choices that lead from one state to the other. */
export function recordChoices(
  { machine, runner, choices, layout }: Recorder,
  before: SlotValues,
  step: number,
  after: SlotValues,
): readonly ChoiceTaken[] {
  let found: readonly ChoiceTaken[] | undefined;
  try {
    runner.successorsOf(before, step, (next) => {
      if (found !== undefined || !sameStates(next, after, layout)) return;
      const { noted } = machine;
      found = noted.flatMap(({ number, value }, at) => {
        const choice = choices[number] as NotedChoice;
        // Each read of a clock in one step chooses the same time.
        const isRepeated = noted.slice(0, at).some((one) => one.number === number && one.value === value);
        return choice.isOfMacro === true && isRepeated ? [] : [{ ...choice, value }];
      });
    });
  } catch (error) {
    // Another branch of the step may fail. The trace does not take it.
    if (!(error instanceof StepFailure)) throw error;
  }
  return found ?? [];
}

/** The guard that stops the branch that gets furthest, among all branches of these steps. */
export function lastGuard(
  { machine, runner, guards }: Recorder,
  state: SlotValues,
  steps: readonly number[],
  isWanted: (guard: Span) => boolean = () => true,
): Span | undefined {
  let furthest: { readonly number: number; readonly passed: number } | undefined;
  machine.onWait = (number, [passed]) => {
    if (Number(passed) > (furthest?.passed ?? -1) && isWanted(guards[number] as Span))
      furthest = { number, passed: Number(passed) };
  };
  try {
    for (const step of steps) runner.successorsOf(state, step, () => undefined);
  } finally {
    machine.onWait = undefined;
  }
  return furthest && guards[furthest.number];
}
