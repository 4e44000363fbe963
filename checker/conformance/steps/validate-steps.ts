import type { PhaseResult } from '../../../compiler/internals.ts';
import { emptyConfig } from '../../config/index.ts';
import { buildModel } from '../../model/index.ts';
import type { BuiltModel } from '../../model/index.ts';
import { Reasons } from '../../model/internals.ts';
import type { SpecToCompile } from '../logged-spec.ts';
import type { Log } from '../logs/log.ts';
import { LogProblem } from '../logs/log.ts';
import { fileNotes, limitNote, truncationNote } from '../report/notes.ts';
import type { ValidationOptions } from '../options.ts';
import { attemptLimit, unloggedLimit } from '../options.ts';
import type { ConformanceReport, ExplainedEvent } from '../report/report.ts';
import { counted, mergedDifferences, reportOf } from '../report/report.ts';
import { bindSteps } from './bind-steps.ts';
import { stuckLines } from './step-diagnosis.ts';
import { StepSearch } from './step-search.ts';

/** Decides whether one behaviour of any spec explains all step logs. Throws LogProblem. */
export function validateSteps(
  spec: SpecToCompile,
  logs: readonly Log[],
  options: ValidationOptions,
): PhaseResult<ConformanceReport | undefined> {
  if ((options.inputs ?? []).length > 0 || options.restarts !== undefined)
    throw new LogProblem(
      'assumptions',
      'Inputs and restarts apply only to recorded logs. For step logs, model them in the spec.',
    );
  // A view or a symmetry would merge states that the logs distinguish.
  const { source, values, replacements, specification, init, next } = spec.config;
  const plain = {
    ...spec,
    config: { ...emptyConfig, source, values, replacements, specification, init, next },
  };
  const { value: model, diagnostics } = buildModel(plain);
  return { value: model && validate(model, logs, options), diagnostics };
}

function validate(model: BuiltModel, logs: readonly Log[], options: ValidationOptions): ConformanceReport {
  const begin = performance.now();
  const maxUnlogged = unloggedLimit(options);
  const { knownDifferences: listed = [] } = options;
  const bound = bindSteps(logs, model, options);
  const judged = bound.lanes.flat().length;
  const limit = attemptLimit(options, judged);
  const newSearch = (isLenient: boolean): StepSearch =>
    new StepSearch(model, bound, maxUnlogged, limit, isLenient);
  let search = newSearch(false);
  let end = search.run();
  if (end === undefined && listed.length > 0) {
    search = newSearch(true);
    end = search.run();
  }
  const prefixes = end === undefined ? search.prefixes.furthest : [];
  const last = end ?? prefixes[0];
  if (last === undefined)
    throw new LogProblem(model.name, 'The spec has no initial state. Check its constants.');
  const explained: ExplainedEvent[] = [];
  for (let point = last; point.previous !== undefined; point = point.previous)
    explained.push(point.event as ExplainedEvent);
  const isTruncated = logs.some(({ unread }) => unread !== undefined);
  const limits = end === undefined ? reasonsForNoVerdict(search, logs, limit) : [];
  const notes = [...fileNotes(logs), ...limits];
  const labels = [...new Set(bound.unlogged.map((step) => model.steps[step]?.label))];
  if (labels.length > 0 && judged > 0)
    notes.push(
      `Inferred ${counted(last.inferred, 'unlogged step')}, at most ${maxUnlogged} before each event, among: ${labels.join(', ')}.`,
    );
  if (end === undefined && search.wasBounded)
    notes.push('Longer runs of unlogged steps were not tried. Raise --max-unlogged to allow them.');
  const waits = end === undefined ? Reasons.of(model.spec) : undefined;
  return reportOf({
    spec: model.name,
    result:
      judged === 0
        ? 'nothing-checked'
        : end !== undefined
          ? 'conforms'
          : limits.length > 0
            ? 'undecided'
            : 'differs',
    judged,
    unjudged: 0,
    isTruncated,
    explained: explained.reverse(),
    steps: model.steps,
    listed,
    differences: mergedDifferences(
      prefixes.flatMap((point) => stuckLines(model, waits, newSearch(true), point)),
    ),
    notes,
    seconds: (performance.now() - begin) / 1000,
  });
}

/** A failed search proves nothing if it ran out of attempts, or reached the end of a file that has lost lines. */
function reasonsForNoVerdict(search: StepSearch, logs: readonly Log[], limit: number): readonly string[] {
  if (search.attemptsLeft <= 0) return [limitNote(limit)];
  const finished = logs.filter((_, lane) => search.finishedLanes.has(lane));
  return finished.some(({ torn, unread }) => torn !== undefined || unread !== undefined)
    ? [truncationNote]
    : [];
}
