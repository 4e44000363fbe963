/**
 * Validates step logs, which come from programs that we did not generate.
 *
 * A line such as `{"action": "Add", "vars": {"count": 1}}` has no accesses, so there is no script to replay. The search
 * takes whole steps of the model instead, and keeps the successors that agree with the line. That works for any spec,
 * also for plain TLA+.
 *
 * The program may log only some of its steps. The search infers the others, up to a bound before each line. A large
 * bound is costly, so it starts at 4 and rises only while it cuts the search short.
 */
import type { PhaseResult } from '../../../compiler/internals.ts';
import { emptyConfig } from '../../config/index.ts';
import type { Config } from '../../config/index.ts';
import { buildModel } from '../../model/index.ts';
import type { BuiltModel } from '../../model/index.ts';
import { RunAudit } from '../audit.ts';
import { Invariants } from '../invariants.ts';
import type { SpecToCompile } from '../logged-spec.ts';
import type { Log } from '../logs/log.ts';
import { LogProblem } from '../logs/log.ts';
import type { ValidationOptions } from '../options.ts';
import { attemptLimit, unloggedLimits } from '../options.ts';
import { fileNotes, limitNote, truncationNote } from '../report/notes.ts';
import type { ConformanceReport, Violation } from '../report/report.ts';
import { counted, mergedDifferences, reportOf } from '../report/report.ts';
import type { Tally } from '../report/tally.ts';
import { Warnings } from '../report/warnings.ts';
import { withLoggedIds } from '../run-time-ids.ts';
import { StepBinder, findProcess } from './bind-steps.ts';
import type { Survey } from './streams.ts';
import { surveyOf } from './streams.ts';
import { StepDiagnosis, lineOf } from './step-diagnosis.ts';
import { idsOfSteps } from './step-ids.ts';
import type { Point, StepProblem, StepSearchSettings } from './step-search.ts';
import { StepSearch, tallyUpTo } from './step-search.ts';
import { warnOfMisplacedKeys } from './misplaced-keys.ts';
import { Unlogged } from './unlogged.ts';

/** By default, the search gives up after this many attempts that get no further, before it fills the memory. */
const mostStalledAttempts = 1_500_000;

interface StepDecision {
  /** The end of a behaviour that explains every line, if a search found one. */
  readonly end: Point | undefined;
  /** The search that found `end`, or else the first that got furthest. */
  readonly best: StepSearch;
  /** The last search, whose limits decide whether a failure is a verdict. */
  readonly last: StepSearch;
}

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
  const begin = performance.now();
  const { unlogged = [], ids: wanted = [] } = options;
  const survey = surveyOf(logs);
  // The model reports the calls of these actions in each step, with their arguments if some line has those.
  const notedActions = new Map([...unlogged.map((label) => [label, false] as const), ...survey.labels]);
  const build = (given: SpecToCompile): PhaseResult<BuiltModel | undefined> =>
    buildModel({ ...given, config: behavioursOf(given.config), notedActions });
  const configured = build(spec);
  const { value: first } = configured;
  const fits = first !== undefined && survey.kinds.every((step) => findProcess(step, first) !== -1);
  const ids = fits && wanted.length === 0 ? undefined : withLoggedIds(spec, idsOfSteps(logs), wanted);
  const { value: model, diagnostics } = ids === undefined ? configured : build(ids.spec);
  if (model === undefined) return { value: undefined, diagnostics };
  const audit = new RunAudit(model.spec, logs, options.waive, [...(ids?.taken.keys() ?? [])]);
  const report = audit.appliedTo(validate(model, spec.config, logs, survey, options));
  const notes = ids === undefined ? report.notes : [ids.note, ...report.notes];
  return { value: { ...report, notes, seconds: (performance.now() - begin) / 1000 }, diagnostics };
}

/**
 * Keeps only what defines the behaviours. A view or a symmetry would merge states that the logs distinguish, and
 * constraints bound only a check.
 */
function behavioursOf({ source, values, replacements, specification, init, next }: Config): Config {
  return { ...emptyConfig, source, values, replacements, specification, init, next };
}

function validate(
  model: BuiltModel,
  config: Config,
  logs: readonly Log[],
  survey: Survey,
  options: ValidationOptions,
): Omit<ConformanceReport, 'seconds'> {
  const warnings = new Warnings(options.strict);
  warnOfMisplacedKeys(logs, model, warnings);
  const binder = new StepBinder(model, config.init?.text ?? 'Init', options);
  const unlogged = new Unlogged(binder, survey, options);
  const invariants = new Invariants(config, model.spec, binder.values, warnings);
  const problem = { binder, survey, unlogged, invariants };
  const { end, best, last } = decide(problem, options);
  const prefixes = end === undefined ? best.prefixes.furthest : [];
  const furthest = end ?? prefixes[0];
  if (furthest === undefined)
    throw new LogProblem(model.name, 'The spec has no initial state. Check its constants.');
  const tally = tallyUpTo(furthest);
  if (end !== undefined) warnOfInferredSteps(tally, unlogged, warnings);
  const limits = end === undefined ? reasonsForNoVerdict(last, survey, options) : [];
  const diagnosis = prefixes.length > 0 ? new StepDiagnosis(problem, best.settings) : undefined;
  const judged = survey.total;
  return reportOf({
    spec: model.name,
    result: end !== undefined ? 'conforms' : limits.length > 0 ? 'undecided' : 'differs',
    judged,
    unjudged: 0,
    isTruncated: logs.some(({ unread }) => unread !== undefined),
    tally,
    steps: model.steps,
    declaredDifferences: options.knownDifferences ?? [],
    differences: mergedDifferences(prefixes.flatMap((point) => diagnosis?.stuckLines(point) ?? [])),
    violation: warnings.violationIfStrict(violationOf(problem, end)),
    warnings: warnings.texts,
    notes: [
      ...fileNotes(logs),
      ...survey.streams.flatMap(({ logs: parts }) =>
        parts.length > 1 ? [`Read as one log: ${parts.map(({ file }) => file).join(', ')}.`] : [],
      ),
      ...ignoredArgumentNotes(problem),
      ...(judged > 0 ? inferenceNotes(problem, tally, last, options, end === undefined) : []),
      ...invariants.notes(judged > 0 && end !== undefined && end.violation === undefined),
      ...limits,
    ],
  });
}

/** Raises the bound on unlogged steps while it cuts the search short. Known differences apply only if that fails. */
function decide(problem: StepProblem, options: ValidationOptions): StepDecision {
  const maxAttempts = attemptLimit(options, problem.survey.total);
  const maxStalled = options.maxAttempts ?? mostStalledAttempts;
  const run = (settings: StepSearchSettings): StepDecision => {
    const search = new StepSearch(problem, settings);
    return { end: search.run(), best: search, last: search };
  };
  const countOf = ({ prefixes }: StepSearch): number => prefixes.furthest[0]?.count ?? 0;
  let failure: StepDecision | undefined;
  for (const acceptsKnownDifferences of (options.knownDifferences ?? []).length > 0 ? [false, true] : [false])
    for (const maxUnlogged of unloggedLimits(options)) {
      const settings = { maxUnlogged, maxAttempts, maxStalled, acceptsKnownDifferences };
      const decision = run(settings);
      const { end, last } = decision;
      if (end !== undefined) {
        // Another behaviour may explain the logs without the violation.
        const other = end.violation && run({ ...settings, keepsInvariants: true });
        return other?.end === undefined ? decision : other;
      }
      failure =
        failure === undefined || countOf(last) > countOf(failure.best) ? decision : { ...failure, last };
      if (!last.wasBounded || last.hasGivenUp) break;
    }
  return failure as StepDecision;
}

function violationOf({ binder, invariants }: StepProblem, end: Point | undefined): Violation | undefined {
  if (end?.violation === undefined) return undefined;
  const { state, before, line, count } = end.violation;
  return { ...lineOf(binder, line), explained: count, ...invariants.failure(state, before) };
}

function warnOfInferredSteps({ inferred }: Tally, unlogged: Unlogged, warnings: Warnings): void {
  for (const [label, { count, first }] of inferred)
    if (!unlogged.isAllowed(label))
      warnings.add(
        first,
        `The logs lack ${counted(count, 'step')} of ${label}, the first before this line. If the program does not log them, pass --unlogged ${label}.`,
      );
}

/** Earlier releases accept such a line even with `strict`, so this is no warning. */
function ignoredArgumentNotes({ binder, survey }: StepProblem): readonly string[] {
  const label = survey.kinds.find((line) => binder.kindOf(line).isInitial)?.label;
  if (label === undefined || survey.labels.get(label) !== true) return [];
  return [
    `Not compared: the "args" of ${label}, because the initial predicate has no parameters. To test initial values, log them in "vars".`,
  ];
}

function inferenceNotes(
  { unlogged }: StepProblem,
  { inferred }: Tally,
  search: StepSearch,
  { strict = false, maxUnlogged }: ValidationOptions,
  hasFailed: boolean,
): readonly string[] {
  const notes: string[] = [];
  const count = [...inferred.values()].reduce((sum, uses) => sum + uses.count, 0);
  if (count > 0)
    notes.push(
      `Inferred ${counted(count, 'unlogged step')}, at most ${search.settings.maxUnlogged} before each event, among: ${[...inferred.keys()].join(', ')}.`,
    );
  if (hasFailed && strict && unlogged.unannounced.length > 0)
    notes.push(
      `If the program takes steps that it does not log, name them with --unlogged: ${unlogged.unannounced.join(', ')}.`,
    );
  if (hasFailed && search.wasBounded && maxUnlogged !== undefined) notes.push(boundNote);
  return notes;
}

const boundNote = 'Longer runs of unlogged steps were not tried. Raise --max-unlogged to allow them.';

/** A failed search proves nothing if a limit of ours stopped it, or it reached the end of a file that has lost lines. */
function reasonsForNoVerdict(
  search: StepSearch,
  { streams }: Survey,
  options: ValidationOptions,
): readonly string[] {
  if (search.hasGivenUp) return [limitNote(search.attempts)];
  if (search.wasBounded && options.maxUnlogged === undefined) return [boundNote];
  const finished = streams
    .filter((_, stream) => search.finishedStreams.has(stream))
    .flatMap(({ logs }) => logs);
  return finished.some(({ torn, unread }) => torn !== undefined || unread !== undefined)
    ? [truncationNote]
    : [];
}
