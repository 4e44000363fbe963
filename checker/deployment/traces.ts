/**
 * Joins the traces of several models at their deployments, and splits them for a replay. Each format wants the same
 * variables in all states, so one that a spec lacks is `defaultInitValue` there.
 */
import { defaultInitValue } from '../../runtime/tla/index.ts';
import type { Model, State } from '../model/index.ts';
import {
  TraceFormatError,
  deploymentProcesses,
  deploymentLabel,
  differences,
  lostWritesTo,
  placeOf,
  traceOf,
} from '../trace/index.ts';
import type { Path, RecordedTrace, Trace, TraceState, TraceStep } from '../trace/index.ts';
import type { Arrivals, Failure, Leg } from './arrivals.ts';
import type { Process } from './processes.ts';
import type { DeploymentStep } from './step.ts';

/** `trace` and `path` are a counterexample of the last search. */
export function wholeTrace(arrivals: Arrivals, trace: Trace, path: Path): Trace {
  return joined(arrivals.legsBefore(path, trace.violated), trace, path);
}

/** The trace of a deployment that fails. */
export function failureTrace({ legs, error }: Failure): Trace {
  const { path, step } = legs.at(-1) as Leg;
  const last = traceOf(step.earlier.model, path, { result: 'error', violated: undefined });
  return {
    ...joined(legs.slice(0, -1), last, path),
    spec: step.later.model.name,
    end: { kind: 'failure', step: traceStep(step), message: error.message },
  };
}

/** `trace` and `path` follow the legs. */
function joined(legs: readonly Leg[], trace: Trace, path: Path): Trace {
  const earlier = legs.map((leg) => traceOf(leg.step.earlier.model, leg.path, trace));
  const variables = [...new Set([...earlier, trace].flatMap((part) => part.variables))];
  const filled = (state: TraceState): TraceState => ({
    ...state,
    values: new Map(variables.map((name) => [name, state.values.get(name) ?? defaultInitValue])),
  });
  const states: TraceState[] = [];
  for (const [number, part] of [...earlier, trace].entries()) {
    const [first, ...rest] = part.states.map(filled) as [TraceState, ...TraceState[]];
    const leg = legs[number - 1];
    if (leg === undefined) states.push(first);
    else {
      const arrival = (legs[number]?.path ?? path).states[0] as State;
      const step = takenStep(leg, arrival);
      states.push({
        ...first,
        step,
        changes: differences((states.at(-1) as TraceState).values, first.values),
      });
    }
    for (const state of rest) states.push(state);
  }
  const before = states.length - trace.states.length;
  const end = trace.end?.kind === 'lasso' ? { ...trace.end, backTo: trace.end.backTo + before } : trace.end;
  return { ...trace, variables, states, end };
}

function takenStep({ path, departure, step }: Leg, arrival: State): TraceStep {
  const resumed = step.resumed(departure);
  const values = step.later.model.valuesOf(arrival);
  const processes = step.pairs
    .filter(([, to]) => to.node !== undefined)
    .map(([from, to]) => ({
      process: to.declaration.name,
      self: to.self,
      isDurable: resumed.has(to),
      label: from.labelIn(departure.values),
      nextLabel: to.labelIn(values),
      ...(resumed.get(to)?.isMigrated === true && { isMigrated: true }),
    }));
  const lost = lostWritesTo(step.earlier.model.unsentIn?.(path.states.at(-1) as State) ?? []);
  return { ...traceStep(step), fault: { kind: 'deploy', processes, lost } };
}

function traceStep({ later, isRollback }: DeploymentStep): TraceStep {
  const { span } = (later.processes.find(({ node }) => node) as Process).declaration;
  const forward = later.isNew ? deploymentProcesses.newSpec : deploymentProcesses.earlierSpec;
  const process = isRollback ? deploymentProcesses.rollback : forward;
  return {
    process,
    self: undefined,
    label: deploymentLabel,
    owner: process,
    place: placeOf(span),
    choices: [],
    fault: { kind: 'deploy', processes: [], lost: [] },
  };
}

export interface SplitTrace {
  /** The parts between the deployments. The last has no state if its deployment failed. */
  readonly parts: readonly RecordedTrace[];
  readonly endsInRollback: boolean;
}

/** Throws TraceFormatError. */
export function splitTrace(trace: RecordedTrace): SplitTrace {
  const { states, end } = trace;
  const steps = [...states.map(({ step }) => step), end?.kind === 'failure' ? end.step : undefined];
  const cuts = steps.flatMap((step, at) => (at > 0 && step?.label === deploymentLabel ? at : []));
  const last = cuts.at(-1);
  if (last === undefined)
    throw new TraceFormatError('this trace has no deployment. Replay it without --from.');
  if (end?.kind === 'lasso' && end.backTo < last)
    throw new TraceFormatError('its loop includes the deployment.');
  const statesFrom = (from: number, to?: number): RecordedTrace['states'] =>
    states.slice(from, to).map((state, index) => (index === 0 ? { ...state, step: undefined } : state));
  const before = cuts.map((cut, number): RecordedTrace => ({
    result: 'invariant',
    violated: undefined,
    states: statesFrom(cuts[number - 1] ?? 0, cut),
    end: undefined,
  }));
  const after = {
    ...trace,
    states: statesFrom(last),
    end: end?.kind === 'lasso' ? { ...end, backTo: end.backTo - last } : end,
  };
  return { parts: [...before, after], endsInRollback: steps[last]?.process === deploymentProcesses.rollback };
}

/** A part of a trace without the variables of the other specs. */
export function partFor({ variables }: Model, part: RecordedTrace): RecordedTrace {
  const states = part.states.map(({ step, values }) => ({
    step,
    values: new Map([...values].filter(([name]) => variables.includes(name))),
  }));
  return { ...part, states };
}
