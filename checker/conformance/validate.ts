import type { Value } from '../../runtime/tla/index.ts';
import { assumedSteps } from './search/assumed-steps.ts';
import { bindLogs } from './search/bind-logs.ts';
import type { BoundLogs } from './search/bind-logs.ts';
import type { BoundEvent } from './search/bound-event.ts';
import type { LoggedSpec } from './logged-spec.ts';
import { differencesAt } from './report/diagnosis.ts';
import { FurthestPrefixes } from './search/furthest-prefixes.ts';
import type { Log } from './logs/log.ts';
import { LogProblem, placeText } from './logs/log.ts';
import {
  assumedStepsNote,
  constantNotes,
  fileNotes,
  limitNote,
  scopeNotes,
  truncationNote,
} from './report/notes.ts';
import type { ValidationOptions } from './options.ts';
import { attemptLimit } from './options.ts';
import type { ConformanceReport } from './report/report.ts';
import { reportOf } from './report/report.ts';
import { Restarts } from './search/restarts.ts';
import type { Move, SearchPrefix } from './search/search.ts';
import { Search } from './search/search.ts';
import { StepRunner } from './search/step-runner.ts';

interface Decision {
  readonly result: 'conforms' | 'differs' | 'undecided';
  /** The last move of the behaviour, or of the longest prefix. */
  readonly last: Move | undefined;
  readonly prefixes: readonly SearchPrefix[];
  /** The parts of the state that ruled out every behaviour. */
  readonly blamed: ReadonlySet<number>;
  /** The search with assumed steps ran out of attempts. */
  readonly gaveUpAssuming?: boolean;
}

/** Decides whether one behaviour of the spec explains all recorded logs, ours or PGo's. Throws LogProblem. */
export function validateLogs(
  spec: LoggedSpec,
  logs: readonly Log[],
  options: ValidationOptions = {},
): ConformanceReport {
  const begin = performance.now();
  const runner = new StepRunner(spec);
  const bound = bindLogs(logs, spec, runner, options);
  const restarts = new Restarts(spec, bound, options.restarts);
  runner.restarts = restarts;
  const initial = runner.initialStates().map((state) => restarts.withRecovery(state));
  if (initial.length === 0)
    throw new LogProblem(spec.name, 'The spec has no initial state. Check its constants.');
  const judged = bound.timeline.filter(isAttempt).length;
  const limit = attemptLimit(options, judged);
  const { result, last, prefixes, blamed, gaveUpAssuming = false } = decide(runner, bound, initial, limit);
  const moves: Move[] = [];
  for (let move = last; move !== undefined; move = move.previous) moves.push(move);
  moves.reverse();
  const isTruncated = logs.some(
    ({ unread, stops }) => unread !== undefined || stops.some(({ reason }) => reason === 'limit'),
  );
  const differences = differencesAt(spec, bound.events, prefixes);
  // Taking a message makes room in a queue without appearing in the sender's clock.
  const mayNeedUnjudged = bound.unjudgedReads.some(
    ({ reader, part }) => blamed.has(part) && reader !== differences[0]?.process,
  );
  const isInconclusive = result === 'differs' && (mayNeedUnjudged || (isTruncated && blamed.size > 0));
  return reportOf({
    spec: spec.name,
    result: judged === 0 ? 'nothing-checked' : isInconclusive ? 'undecided' : result,
    judged,
    unjudged: bound.unjudged.reduce((sum, { count }) => sum + count, 0),
    isTruncated,
    explained: moves
      .filter(({ event }) => isAttempt(event))
      .map(({ event: { logged, step }, known }) => ({
        place: logged.place,
        step: logged.isAborted ? undefined : step,
        known,
      })),
    steps: runner.sections.steps,
    listed: options.knownDifferences ?? [],
    differences,
    notes: [
      ...constantNotes(logs, spec),
      ...fileNotes(logs),
      ...scopeNotes(bound),
      ...moves
        .filter(({ event }) => event.isAssumed)
        .map(
          ({ event: { logged } }) =>
            `Assumed: ${logged.context.name} took one more step after its log ends at ${placeText(logged.place)}.`,
        ),
      ...(result === 'undecided' ? [limitNote(limit)] : []),
      ...(gaveUpAssuming ? [assumedStepsNote] : []),
      ...(isInconclusive ? [truncationNote] : []),
    ],
    seconds: (performance.now() - begin) / 1000,
  });
}

function isAttempt({ isAssumed, restarted }: BoundEvent): boolean {
  return !isAssumed && restarted === undefined;
}

/** Searches strictly first. Known differences and assumed steps are allowed only if that fails. */
function decide(
  runner: StepRunner,
  bound: BoundLogs,
  initial: readonly (readonly Value[])[],
  limit: number,
): Decision {
  let decision = search(runner, bound, initial, limit);
  if (
    decision.result !== 'conforms' &&
    bound.timeline.some(({ shared }) => shared.some(({ known }) => known !== undefined))
  ) {
    runner.acceptsKnownDifferences = true;
    decision = search(runner, bound, initial, limit);
  }
  if (decision.result !== 'differs') return decision;
  const { blamed } = decision;
  const assumed = assumedSteps(bound, runner);
  if (!assumed.some(({ touched }) => touched.some(({ part, isWritten }) => isWritten && blamed.has(part))))
    return decision;
  const events = bound.events.map((own, process) => [
    ...own,
    ...assumed.filter((event) => event.process === process),
  ]);
  const further = search(
    runner,
    { ...bound, events },
    initial,
    Math.min(limit, 10_000 + 10 * bound.timeline.length),
  );
  return further.result === 'conforms'
    ? further
    : { ...decision, gaveUpAssuming: further.result === 'undecided' };
}

function search(
  runner: StepRunner,
  { events, parts }: BoundLogs,
  initial: readonly (readonly Value[])[],
  limit: number,
): Decision {
  const prefixes = new FurthestPrefixes<SearchPrefix>();
  const blamed = new Set<number>();
  const failure = (result: Decision['result']): Decision => ({
    result,
    last: prefixes.furthest[0]?.last,
    prefixes: prefixes.furthest,
    blamed,
  });
  const budget = { attempts: limit };
  for (const state of initial) {
    runner.begin(state);
    const outcome = new Search(runner, events, parts, prefixes).run(budget);
    if (outcome.kind === 'explained') return { result: 'conforms', last: outcome.last, prefixes: [], blamed };
    if (outcome.kind === 'undecided') return failure('undecided');
    for (const part of outcome.blamed) blamed.add(part);
  }
  return failure('differs');
}
