import { assumptionsAboutRuns } from '../../../../checker/report/assumed/index.ts';
import { checkedFormulas, propertyNotes } from '../../../../checker/report/checked.ts';
import { note, noted, notesOfKind } from '../../../../checker/report/notes.ts';
import { explain } from '../../../../checker/report/explain.ts';
import { replay } from '../../../../checker/index.ts';
import { replayReport, traceExpressions } from '../../../../checker/internals.ts';
import type { CheckReport, PreparedModel, RecordedTrace, ReplayOutcome } from '../../../../checker/index.ts';
import type { Model } from '../../../../checker/internals.ts';
import { randomnessErrors, qualifyVerdict } from '../../../../checker/report/limits-of-verdict.ts';
import { withPossible } from '../../../../checker/report/postcondition.ts';
import { findingOf, hasPassed } from '../../../../checker/report/report.ts';
import type { Finding } from '../../../../checker/report/report.ts';
import { omissionOfTlc } from './omissions.ts';
import type { TlcOutput } from './output.ts';
import { agreementsWith } from './trace.ts';

interface ReportRequest {
  readonly traceExpr: readonly string[];
  readonly workers: number;
  readonly seconds: number;
}

/** Builds a report by replaying TLC's trace on our model, which knows the labels, positions and choices in the source. */
export function tlcReport(prepared: PreparedModel, output: TlcOutput, request: ReportRequest): CheckReport {
  const { model, config } = prepared;
  const followed = output.trace && follow(model, output.trace);
  const expressions = traceExpressions(model, config, request.traceExpr);
  const outcome = followed?.outcome;
  // TLC's integers overflow at 2^31, so it can fail on a behaviour that our engine accepts.
  const shown =
    followed === undefined || outcome === undefined || outcome.kind === 'notABehaviour'
      ? undefined
      : replayReport(model, followed.trace, { kind: 'reproduced', path: outcome.path }, expressions);
  const report = shown?.kind === 'reproduced' ? shown.report : undefined;
  const reproduced = outcome?.kind === 'reproduced' ? report : undefined;
  const { finding, notes } = qualifyVerdict(model, findingIn(prepared, output, reproduced), output);
  const { distinct, generated, depth, initial } = output;
  const hasTypes = prepared.recipe.lowered.bound.spec.annotations.length > 0;
  const untested = hasTypes
    ? ['TLC does not test the types in annotations. Check them without --engine tlc.']
    : [];
  const reach = output.result === 'ok' ? 'everything' : distinct === 0 ? 'nothing' : 'safety';
  return {
    spec: model.name,
    ...finding,
    explanation: reproduced && explain(prepared, reproduced),
    trace: report?.trace,
    path: report?.path,
    distinct,
    generated,
    depth,
    initial,
    statistics: undefined,
    walks: undefined,
    coverage: [],
    checked: hasPassed(finding) ? checkedFormulas(model, reach) : undefined,
    assumptions: hasPassed(finding) ? assumptionsAboutRuns(model) : undefined,
    ...noted([
      ...output.warnings.map((text) => note('search', `TLC warns: ${text}`)),
      ...notes,
      ...(hasPassed(finding) ? propertyNotes(model) : []),
      ...notesOfKind('scope', untested),
      ...notesOfKind('counterexample', notesOf(output, outcome)),
    ]),
    seconds: request.seconds,
    workers: request.workers,
    seed: undefined,
  };
}

interface Followed {
  readonly trace: RecordedTrace;
  readonly outcome: ReplayOutcome;
}

/** Returns the first interpretation of the trace that reproduces TLC's result, or else the closest one. */
function follow(model: Model, trace: RecordedTrace): Followed | undefined {
  const attempts: Followed[] = [];
  for (const agrees of agreementsWith(trace, model.variables)) {
    for (const attempt of readingsOf(model, trace)) {
      const outcome = replay(model, attempt, agrees);
      if (outcome.kind === 'reproduced') return { trace: attempt, outcome };
      attempts.push({ trace: attempt, outcome });
    }
  }
  return attempts.find(({ outcome }) => outcome.kind === 'harmless') ?? attempts[0];
}

/** TLC does not always name a property, or names a part of it. It also takes the P of a property []P for an invariant. */
function readingsOf({ invariants, properties }: Model, trace: RecordedTrace): readonly RecordedTrace[] {
  if (trace.result !== 'invariant' && trace.result !== 'property') return [trace];
  const formulas = trace.result === 'invariant' ? invariants : properties;
  if (formulas.some(({ name }) => name === trace.violated) || properties.length === 0) return [trace];
  return properties.map(({ name }) => ({ ...trace, result: 'property', violated: name }));
}

/** Words the result as our engine would. TLC's own words refer to the output of pcal.trans. */
function findingIn(prepared: PreparedModel, output: TlcOutput, reproduced: CheckReport | undefined): Finding {
  const { model } = prepared;
  const { result, violated } = reproduced ?? output;
  const end = reproduced?.path?.end;
  const base = { violated, isLiveness: output.isLiveness, place: undefined, path: undefined };
  const told = output.message ?? '';
  switch (result) {
    case undefined:
      return {
        ...base,
        result: 'incomplete',
        message: 'TLC was interrupted; it had found no violation so far',
      };
    case 'ok': {
      const omission = omissionOfTlc(prepared);
      const doubt =
        randomnessErrors(model).length > 0
          ? 'the spec draws values at random'
          : omission && `${omission}. Check without --engine tlc`;
      return doubt === undefined
        ? { ...base, result, message: 'TLC found nothing wrong' }
        : { ...base, result: 'incomplete', message: `TLC found nothing wrong, but ${doubt}` };
    }
    case 'incomplete':
      return findingOf(model, {
        kind: result,
        reason: output.generated > 0 ? 'constrained-away' : 'no-initial-state',
      });
    case 'deadlock':
      return findingOf(model, { kind: result, path: reproduced?.path ?? { states: [], steps: [] } });
    case 'invariant':
    case 'property': {
      const what = result === 'invariant' ? 'Invariant' : 'Property';
      return { ...base, result, message: violated === undefined ? told : `${what} ${violated} is violated` };
    }
    case 'assert':
    case 'error': {
      const verb = result === 'assert' ? 'An assertion failed' : 'The evaluation failed';
      return { ...base, result, message: end?.kind === 'failure' ? `${verb}: ${end.message}` : told };
    }
    case 'assumption': {
      const message = violated === undefined ? told : `Postcondition ${violated} is not TRUE`;
      // TLC turns _POSSIBLE into postconditions.
      const reached = (model.possible ?? []).flatMap(({ name }, index) => (name === violated ? [] : [index]));
      const impossible = withPossible(model, { ...base, result: 'ok', message }, reached);
      return impossible.result === 'ok' ? { ...base, result, message } : impossible;
    }
  }
}

function notesOf({ result, stateTexts }: TlcOutput, outcome: ReplayOutcome | undefined): readonly string[] {
  if (stateTexts.length === 0 || outcome?.kind === 'reproduced') return [];
  if (outcome?.kind === 'harmless')
    return result === 'error' || result === 'assert'
      ? ['The built-in engine can evaluate the expression that fails in TLC']
      : [`The built-in engine finds no violation in this behaviour: ${outcome.reason}`];
  const reason = outcome === undefined ? '' : ` (at state ${outcome.state + 1}, ${outcome.reason})`;
  return [
    `TLC's trace could not be replayed on the source${reason}; the original trace follows:`,
    ...stateTexts,
  ];
}
