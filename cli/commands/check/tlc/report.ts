import type { CheckReport, PreparedModel, RecordedTrace, ReplayOutcome } from '../../../../checker/index.ts';
import type { TlcOutput } from './output.ts';

interface ReportRequest {
  readonly traceExpr: readonly string[];
  readonly workers: number;
  readonly seconds: number;
}

/** Builds a report by replaying TLC's trace on our model, which knows the labels, positions and choices in the source. */
export async function tlcReport(
  prepared: PreparedModel,
  output: TlcOutput,
  request: ReportRequest,
): Promise<CheckReport> {
  const { model, config } = prepared;
  const followed = output.trace === undefined ? undefined : await follow(prepared, output.trace);
  const { replayReport, traceExpressions } = await import('../../../../checker/index.ts');
  const expressions = traceExpressions(model, config, request.traceExpr);
  const outcome = followed?.outcome;
  // TLC's integers overflow at 2^31, so it can fail on a behaviour that our engine accepts.
  const shown =
    followed === undefined || outcome === undefined || outcome.kind === 'notABehaviour'
      ? undefined
      : replayReport(model, followed.trace, { kind: 'reproduced', path: outcome.path }, expressions);
  const report = shown?.kind === 'reproduced' ? shown.report : undefined;
  const { explain } = await import('../../../../checker/explain.ts');
  const failure = report?.path?.end?.kind === 'failure' ? report.path.end.message : undefined;
  return {
    spec: model.name,
    result: output.result ?? 'incomplete',
    violated: output.violated ?? report?.violated,
    isLiveness: output.isLiveness,
    message: messageOf(output, report?.violated, failure),
    place: undefined,
    explanation:
      report !== undefined && outcome?.kind === 'reproduced' ? explain(prepared, report) : undefined,
    trace: report?.trace,
    path: report?.path,
    distinct: output.distinct,
    generated: output.generated,
    depth: output.depth,
    initial: output.initial,
    statistics: undefined,
    walks: undefined,
    coverage: [],
    notes: notesOf(output, outcome),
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
async function follow({ model }: PreparedModel, trace: RecordedTrace): Promise<Followed | undefined> {
  const [{ replay }, { agreementsWith }] = await Promise.all([
    import('../../../../checker/index.ts'),
    import('./trace.ts'),
  ]);
  // TLC does not always name the property, or names a part of it.
  const properties = model.properties.map(({ name }) => name);
  const isNamed = trace.result !== 'property' || properties.includes(trace.violated ?? '');
  const attempts: Followed[] = [];
  for (const agrees of agreementsWith(trace, model.variables)) {
    for (const violated of isNamed ? [trace.violated] : properties) {
      const attempt = { ...trace, violated };
      const outcome = replay(model, attempt, agrees);
      if (outcome.kind === 'reproduced') return { trace: attempt, outcome };
      attempts.push({ trace: attempt, outcome });
    }
  }
  return attempts.find(({ outcome }) => outcome.kind === 'harmless') ?? attempts[0];
}

/**
 * Words the result as our engine would. Failures use our engine's message, because TLC's refers to the output of
 * pcal.trans.
 */
function messageOf(
  { result, message, violated }: TlcOutput,
  shown: string | undefined,
  failure: string | undefined,
): string {
  const name = violated ?? shown;
  switch (result) {
    case 'invariant':
      return name === undefined ? (message ?? '') : `Invariant ${name} is violated`;
    case 'property':
      return name === undefined ? (message ?? '') : `Property ${name} is violated`;
    case 'assert':
      return failure === undefined ? (message ?? '') : `An assertion failed: ${failure}`;
    case 'error':
      return failure === undefined ? (message ?? '') : `The evaluation failed: ${failure}`;
    case 'deadlock':
      return 'Deadlock: nothing can happen any more, and not every process is done';
    case 'assumption':
      return name === undefined ? (message ?? '') : `Postcondition ${name} is not TRUE`;
    default:
      return message ?? 'TLC found nothing wrong';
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
