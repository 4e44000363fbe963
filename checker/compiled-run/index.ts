/**
 * Runs the module that `compile` emits, for the playground. Each archetype gets a context of the kernel, whose resources
 * are the spec's mapping macros. The model follows every step, so the run has states, and its invariants are checked.
 */
import { Frame } from '../../runtime/kernel/index.ts';
import { linkFactory, withConstants } from '../../runtime/kernel/setup/typed-bindings.ts';
import * as schema from '../../runtime/schema/builders.ts';
import { DID_NOT_RUN } from '../model/branches.ts';
import type { BuiltModel } from '../model/index.ts';
import { withHooks } from '../model/index.ts';
import { findingOf } from '../report/report.ts';
import { Simulation } from '../simulate/index.ts';
import type { Path } from '../trace/index.ts';
import { CompiledSteps } from './compiled-steps.ts';

export interface CompiledRunOptions {
  /** Evaluates the compiled module with these imports, and returns its exports. */
  load(runtime: object): Readonly<Record<string, unknown>>;
  readonly seed: number;
  readonly mostSteps: number;
  /** Receives a printed line, and the number of steps before it. */
  onPrint(line: string, steps: number): void;
}

export interface CompiledRun {
  /** Undefined if the model has no initial state, or an assumption fails. */
  readonly path: Path | undefined;
  /** The reason why the run ended. */
  readonly message: string;
  readonly isViolation: boolean;
}

/** Takes the steps of the processes in a random order. Throws a CheckerError if the module and the model disagree. */
export function runCompiled(
  model: BuiltModel,
  { load, seed, mostSteps, onPrint }: CompiledRunOptions,
): CompiledRun {
  const print = (line: string): void => onPrint(line, simulation.lastWalk.steps.length);
  const steps = new CompiledSteps(
    model,
    load({ ...model.spec.runtime, Frame, linkFactory, withConstants, schema }),
    seed,
    print,
  );
  const simulation: Simulation = new Simulation(model, { walks: 1, depth: mostSteps + 1, seed }, steps);
  withHooks(model, { output: () => undefined }, () => simulation.advance(2));
  const { result, message, path } = findingOf(model, simulation.outcome().verdict);
  const walk = simulation.lastWalk;
  const last = walk.states.at(-1);
  if (result !== 'ok') return { path: last && path, message, isViolation: true };
  if (last === undefined)
    return { path: undefined, message: 'The model has no initial state', isViolation: true };
  let isEnabled = false;
  withHooks(model, { output: () => undefined }, () =>
    model.successors(last, (_next, _step, branches) => (isEnabled ||= branches !== DID_NOT_RUN)),
  );
  const reason = model.isTerminated(last)
    ? 'Every process is done'
    : !isEnabled
      ? 'Every process is done or waiting'
      : walk.steps.length < mostSteps
        ? 'The next step would break a constraint of the configuration'
        : `The run stops after ${mostSteps} steps`;
  return { path: { ...walk, end: undefined }, message: reason, isViolation: false };
}
