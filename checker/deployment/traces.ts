/**
 * Joins the traces of the two models at the deployment, and splits them for a replay. Each format wants the same
 * variables in all states, so one that a spec lacks is `defaultInitValue` there.
 */
import { defaultInitValue } from '../../runtime/tla/index.ts';
import type { Model, State } from '../model/index.ts';
import { TraceFormatError, deploymentLabel, differences, placeOf, traceOf } from '../trace/index.ts';
import type { Path, RecordedTrace, Trace, TraceState, TraceStep } from '../trace/index.ts';
import type { Arrivals } from './arrivals.ts';
import type { Process } from './processes.ts';
import type { DeploymentStep } from './step.ts';

/** `trace` and `path` are a counterexample of the second search. */
export function wholeTrace(arrivals: Arrivals, trace: Trace, path: Path): Trace {
  const { step } = arrivals;
  const { model } = step.earlier;
  const { path: prefix, departure } = arrivals.prefixOf(path, trace.violated);
  const variables = [...new Set([...model.variables, ...trace.variables])];
  const filled = (state: TraceState): TraceState => ({
    ...state,
    values: new Map(variables.map((name) => [name, state.values.get(name) ?? defaultInitValue])),
  });
  const before = traceOf(model, prefix, trace).states.map(filled);
  const [first, ...after] = trace.states.map(filled) as [TraceState, ...TraceState[]];
  const [resumed, values] = [step.resumed(departure), step.later.model.valuesOf(path.states[0] as State)];
  const processes = step.pairs
    .filter(([, to]) => to.node !== undefined)
    .map(([from, to]) => ({
      ...{ process: to.declaration.name, self: to.self, isDurable: resumed.has(to) },
      ...{ label: from.labelIn(departure.values), nextLabel: to.labelIn(values) },
      ...(resumed.get(to)?.isMigrated === true && { isMigrated: true }),
    }));
  const lost = (model.unsentIn?.(prefix.states.at(-1) as State) ?? []).map(
    (name) => `the unsent writes to ${name}`,
  );
  const deployed: TraceState = {
    ...first,
    step: { ...traceStep(step), fault: { kind: 'deploy', processes, lost } },
    changes: differences((before.at(-1) as TraceState).values, first.values),
  };
  const end =
    trace.end?.kind === 'lasso' ? { ...trace.end, backTo: trace.end.backTo + before.length } : trace.end;
  return { ...trace, variables, states: [...before, deployed, ...after], end };
}

/** The trace of a deployment that fails after `prefix`. */
export function refusalTrace(step: DeploymentStep, prefix: Path, message: string): Trace {
  const trace = traceOf(step.earlier.model, prefix, { result: 'error', violated: undefined });
  return { ...trace, spec: step.later.model.name, end: { kind: 'failure', step: traceStep(step), message } };
}

function traceStep({ later }: DeploymentStep): TraceStep {
  const { span } = (later.processes.find(({ node }) => node) as Process).declaration;
  return {
    ...{ process: 'Deployment', self: undefined, label: deploymentLabel, owner: 'Deployment' },
    ...{ place: placeOf(span), choices: [], fault: { kind: 'deploy', processes: [], lost: [] } },
  };
}

/** The parts before and from the deployment. The second has no state if that failed. Throws TraceFormatError. */
export function splitTrace(
  trace: RecordedTrace,
  earlier: Model,
  later: Model,
): readonly [before: RecordedTrace, after: RecordedTrace] {
  const { states, end } = trace;
  const steps = [...states.map(({ step }) => step), end?.kind === 'failure' ? end.step : undefined];
  const at = steps.findIndex((step) => step?.label === deploymentLabel);
  if (at < 1) throw new TraceFormatError('this trace has no deployment. Replay it without --from.');
  if (end?.kind === 'lasso' && end.backTo < at)
    throw new TraceFormatError('its loop includes the deployment.');
  const part = ({ variables }: Model, from: number, to: number): RecordedTrace['states'] =>
    states.slice(from, to).map(({ step, values }, index) => ({
      step: index === 0 ? undefined : step,
      values: new Map([...values].filter(([name]) => variables.includes(name))),
    }));
  return [
    { result: 'invariant', violated: undefined, states: part(earlier, 0, at), end: undefined },
    {
      ...trace,
      states: part(later, at, states.length),
      end: end?.kind === 'lasso' ? { ...end, backTo: end.backTo - at } : end,
    },
  ];
}
