import type { Model } from '../model/index.ts';
import { checkedByReplay, checkedFormulas } from './checked.ts';
import type { CheckedFormulas } from './checked.ts';
import { noted } from './notes.ts';
import type { CheckReport } from './report.ts';
import { traceOf } from '../trace/index.ts';
import type { RecordedTrace, ReplayOutcome, TraceExpression } from '../trace/index.ts';

export type Replayed =
  | { readonly kind: 'reproduced'; readonly report: CheckReport }
  /** The spec no longer allows the trace, or the trace no longer violates anything. The message explains which. */
  | { readonly kind: 'refuted'; readonly message: string; readonly checked: CheckedFormulas };

/** Turns the outcome of a replay into a check report that covers this one behaviour. */
export function replayReport(
  model: Model,
  recorded: RecordedTrace,
  outcome: ReplayOutcome,
  expressions: readonly TraceExpression[],
): Replayed {
  if (outcome.kind === 'notABehaviour') {
    const message = `The trace is not a behaviour of the spec: at state ${outcome.state + 1}, ${outcome.reason}`;
    return { kind: 'refuted', message, checked: checkedFormulas(model, 'nothing') };
  }
  if (outcome.kind === 'harmless') {
    const message = `The trace is a behaviour of the spec, but shows no violation: ${outcome.reason}`;
    return { kind: 'refuted', message, checked: checkedByReplay(model, recorded) };
  }
  const { path } = outcome;
  const { result, violated } = recorded;
  const length = path.states.length;
  const what = violated === undefined ? result : `${result} ${violated}`;
  return {
    kind: 'reproduced',
    report: {
      spec: model.name,
      result,
      violated,
      isLiveness: result === 'property' && path.end !== undefined,
      message: `The trace is a behaviour of the spec and reproduces the violation: ${what}`,
      place: undefined,
      trace: traceOf(model, path, { result, violated }, expressions),
      path,
      distinct: length,
      generated: length,
      depth: length,
      initial: 1,
      statistics: undefined,
      walks: undefined,
      coverage: [],
      ...noted([]),
      seconds: 0,
      workers: 1,
      seed: undefined,
    },
  };
}
