import type { Value } from '../../runtime/tla/index.ts';
import { TlaAssertionError, TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { TlcStatistics, Model, Possibility, Postcondition } from '../model/index.ts';
import { counterExampleValue, statisticOf, uses, withHooks } from '../model/index.ts';
import { note } from './notes.ts';
import type { Note } from './notes.ts';
import type { Finding } from './report.ts';
import { placeOf, placeText } from '../trace/index.ts';

/** Evaluates the postconditions after a search or simulation that found no violation. Reports the first that fails. */
export function withPostconditions(model: Model, finding: Finding, figures: TlcStatistics): Finding {
  return (model.postconditions ?? []).reduce(
    (judged, postcondition) =>
      judged === finding ? withPostcondition(model, finding, postcondition, figures) : judged,
    finding,
  );
}

/**
 * After a violation, evaluates the postconditions for what they do with `CounterExample`, such as writing it to a file.
 * One that fails is noted, but the violation stays the result.
 */
export function counterexampleNotes(model: Model, finding: Finding, figures: TlcStatistics): readonly Note[] {
  const { path } = finding;
  if (path === undefined || !uses(model, 'CounterExample')) return [];
  const lasso = path.end?.kind === 'lasso' ? path.end : undefined;
  const graph = counterExampleValue(
    model,
    path.states,
    lasso === undefined ? path.steps : [...path.steps, lasso.step],
    lasso?.backTo,
  );
  const statistics = (name: string): Value | undefined => (name === 'CounterExample' ? graph : undefined);
  const judged = withHooks(model, { statistics }, () => withPostconditions(model, finding, figures));
  return judged === finding ? [] : [note('counterexample', judged.message)];
}

function withPostcondition(
  model: Model,
  finding: Finding,
  postcondition: Postcondition,
  figures: TlcStatistics,
): Finding {
  const { name, span } = postcondition;
  const place = placeOf(span);
  const base = { ...finding, violated: name, place };
  try {
    const statistics = (asked: string): Value | undefined => statisticOf(model, figures, asked);
    if (withHooks(model, { statistics }, () => postcondition.holds())) return finding;
    return {
      ...base,
      result: 'assumption',
      message: `Postcondition ${name} is not TRUE (${placeText(place)})`,
    };
  } catch (error) {
    if (!(error instanceof TlaEvaluationError)) throw error;
    const isAssertion = error instanceof TlaAssertionError;
    const verb = isAssertion ? 'An assertion failed' : 'The evaluation failed';
    return {
      ...base,
      result: isAssertion ? 'assert' : 'error',
      message: `${verb} in postcondition ${name}: ${error.message}`,
    };
  }
}

/**
 * After an exhaustive search, reports the first `_POSSIBLE` predicate that no state satisfies. `reached` holds the
 * indices of the satisfied ones.
 */
export function withPossible(model: Model, finding: Finding, reached: readonly number[]): Finding {
  const never = neverReached(model, reached)[0];
  if (finding.result !== 'ok' || never === undefined) return finding;
  const { name, span, isAction } = never;
  const place = placeOf(span);
  const message = `No ${isAction === true ? 'step' : 'state'} satisfies ${name}, which must be possible (${placeText(place)})`;
  return { ...finding, result: 'property', violated: name, place, message };
}

export function neverReached({ possible = [] }: Model, reached: readonly number[]): readonly Possibility[] {
  return possible.filter((_, index) => !reached.includes(index));
}
