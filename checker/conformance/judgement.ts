/**
 * Turns the result of one search into a verdict.
 *
 * The search only says whether it found a behaviour, and that is not the whole answer. An explained run may still
 * violate an invariant, or have stopped at a failed assertion. A failed search proves nothing if a log is missing that
 * might explain the stuck event. So a `Judgement` adds the violations, and becomes `undecided` if there is any reason
 * to doubt the search.
 */
import { Random } from '../model/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { brokenInvariant } from './broken-invariant.ts';
import type { Invariants } from './invariants.ts';
import type { LoggedSpec } from './logged-spec.ts';
import type { Log } from './logs/log.ts';
import { placeText } from './logs/log.ts';
import type { ValidationOptions } from './options.ts';
import { withCrashLoss } from './report/crash-losses.ts';
import { differencesAt } from './report/diagnosis.ts';
import { isPartlyJudged, unseenSenders } from './report/gaps.ts';
import { impossibleStart, lateReadsIn, lateStartNotes } from './report/late-starts.ts';
import { forgottenStart, lostStartNotes, lostStartsIn } from './report/lost-starts.ts';
import {
  assumedStepsNote,
  drawNote,
  limitNote,
  manyLossesNote,
  parameterNotes,
  partialNote,
  truncationNote,
  unreadNotes,
} from './report/notes.ts';
import type { Difference, Violation } from './report/report.ts';
import { resumptionNotes } from './report/stored-data.ts';
import { failureInSpec, missingDurability, volatileWrite } from './report/violations.ts';
import type { Warnings } from './report/warnings.ts';
import type { Explanation } from './search/explanation.ts';
import { explanationOf, isAttempt } from './search/explanation.ts';

/** The verdict on a whole run, or on one of its independent groups. */
export interface Judgement {
  readonly spec: LoggedSpec;
  readonly explanation: Explanation;
  readonly result: Explanation['result'];
  /** The stuck events, the most likely culprit first. Empty if the search found a behaviour. */
  readonly differences: readonly Difference[];
  /** A fault that fails the run even if its events are explained. */
  readonly violation: Violation | undefined;
  /** An invariant or a property is violated, even if that is only a warning. */
  readonly isBroken: boolean;
  /** The end of some log was not read or not recorded. */
  readonly isTruncated: boolean;
  readonly parameterNotes: readonly string[];
  readonly notes: readonly string[];
  /** The notes that explain the lack of a verdict. */
  readonly noVerdictNotes: readonly string[];
}

interface Setting {
  readonly options: ValidationOptions;
  readonly invariants: Invariants;
  readonly warnings: Warnings;
  /** The processes were taken from the logs. */
  readonly hasLoggedIds: boolean;
}

/** Logs do not record random draws. So a search that has made its own proves nothing if it fails. */
function searchNotingDraws(
  spec: LoggedSpec,
  logs: readonly Log[],
  options: ValidationOptions,
): { readonly explanation: Explanation; readonly hasDrawn: boolean } {
  let hasDrawn = false;
  const source = new Random(0);
  const random = (): number => {
    hasDrawn = true;
    return source.fraction();
  };
  const explanation = spec.compiled.context.with({ random }, () => explanationOf(spec, logs, options));
  return { explanation, hasDrawn };
}

/** Searches for a behaviour that explains the logs, and judges it. Throws LogProblem. */
export function judgementOf(
  spec: LoggedSpec,
  logs: readonly Log[],
  { options, invariants, warnings, hasLoggedIds }: Setting,
): Judgement {
  const { explanation, hasDrawn } = searchNotingDraws(spec, logs, options);
  const { replayer, bound, restarts, initial, judged, limit } = explanation;
  const { result, moves, start, blamed, gaveUpAssuming = false } = explanation;
  const unsafe =
    missingDurability(bound.histories, options.restarts) ??
    // A host may store and restore such a variable by its own means.
    warnings.violationIfStrict(
      volatileWrite(bound, (process, variable) => restarts.isAssumedDurable(process, variable)),
    );
  const isTruncated = logs.some(
    ({ unread, stops }) => unread !== undefined || stops.some(({ reason }) => reason === 'limit'),
  );
  const differences = withCrashLoss(differencesAt(spec, explanation), explanation);
  // Taking a message makes room in a queue without appearing in the sender's clock.
  const mayNeedUnjudged = bound.unjudgedReads.some(
    ({ reader, part }) => blamed.has(part) && reader !== differences[0]?.process,
  );
  const senders = unseenSenders(logs, bound, replayer, { differences, blamed }, hasLoggedIds);
  const { exceededAt, limit: mostOutcomes } = replayer.restartBudget;
  const noVerdictNotes = {
    conforms: options.partial !== true && isPartlyJudged(logs, bound, judged) ? [partialNote] : [],
    undecided: [exceededAt === undefined ? limitNote(limit) : manyLossesNote(exceededAt, mostOutcomes)],
    differs: [
      ...resumptionNotes(explanation),
      ...(hasDrawn ? [drawNote] : []),
      ...(mayNeedUnjudged || (isTruncated && blamed.size > 0) ? [truncationNote] : []),
      ...(senders.length > 0
        ? [`The stuck event may have read a message from ${senders.join(' or ')}. Add the missing logs.`]
        : []),
    ],
  }[result];
  const broken = invariants.isEmpty ? undefined : brokenInvariant(invariants, spec, explanation, options);
  if (broken !== undefined) invariants.stop();
  const explained = moves.filter(({ event }) => isAttempt(event)).length;
  const assumed = moves.filter(({ event }) => event.isAssumed);
  const late = lateReadsIn(explanation);
  const lost = options.restarts?.rollback === true ? [] : lostStartsIn(explanation);
  return {
    spec,
    explanation,
    differences,
    isTruncated,
    // If the program lacks the assumed durability, a failed search is only a consequence. The violation names the
    // cause.
    result: noVerdictNotes.length > 0 || unsafe !== undefined ? 'undecided' : result,
    violation:
      unsafe ??
      failureInSpec(bound.histories, explained) ??
      warnings.violationIfStrict(broken) ??
      warnings.violationIfStrict(impossibleStart(late)) ??
      warnings.violationIfStrict(forgottenStart(lost)),
    isBroken: broken !== undefined,
    parameterNotes: parameterNotes(bound, replayer, spec, start ?? (initial[0] as SlotValues)),
    notes: [
      ...(result === 'conforms' && assumed.length + bound.unjudged.length === 0
        ? unreadNotes(bound, replayer)
        : []),
      ...lateStartNotes(late, explanation),
      ...lostStartNotes(lost),
      ...assumed.map(
        ({ event: { logged } }) =>
          `Assumed: ${logged.context.name} took one more step after its log ends at ${placeText(logged.place)}.`,
      ),
    ],
    noVerdictNotes: [...(gaveUpAssuming ? [assumedStepsNote] : []), ...noVerdictNotes],
  };
}
