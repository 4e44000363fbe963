/**
 * Decides whether a run conforms, by searching again with more and more concessions.
 *
 * Each concession widens the search and must be named in the report, so it is made only after the search without it has
 * failed:
 *
 * 1. The logs exactly as they are.
 * 2. With the user's known differences, if some access has one.
 * 3. With one more step of each killed process, if such a step could change a blamed part (assumed-steps.ts).
 *
 * All three first count unsent outputs as lost. If they fail, they run again with those outputs delivered.
 */
import type { SlotValues } from '../../model/internals.ts';
import { assumedSteps } from './assumed-steps.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import { hasUnsent } from '../binding/bound-event.ts';
import { FurthestPrefixes } from './furthest-prefixes.ts';
import type { Move, SearchPrefix } from './search.ts';
import { Search } from './search.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';

export interface Decision {
  readonly result: 'conforms' | 'differs' | 'undecided';
  /** The behaviour if the run conforms, and otherwise the longest prefix. */
  readonly moves: readonly Move[];
  /** The initial state of the behaviour, if there is one. */
  readonly start?: SlotValues;
  /** The furthest points at which the search got stuck. Empty if the run conforms. */
  readonly prefixes: readonly SearchPrefix[];
  /** The parts of the state that ruled out every behaviour. */
  readonly blamed: ReadonlySet<number>;
  /** The search with assumed steps ran out of attempts. */
  readonly gaveUpAssuming?: boolean;
}

/**
 * A crash may cut off the line which says that an output has left. So if the run fails with its unsent outputs lost, it
 * gets a second chance with them delivered. `limit` is the budget of attempts for each search.
 */
export function decide(
  replayer: EventReplayer,
  bound: BoundLogs,
  initial: readonly SlotValues[],
  limit: number,
): Decision {
  const { machine } = replayer;
  machine.losesUnsent = bound.timeline.some(hasUnsent);
  const decision = searchInStages(replayer, bound, initial, limit);
  if (decision.result !== 'differs' || !machine.losesUnsent) return decision;
  machine.losesUnsent = replayer.acceptsKnownDifferences = false;
  return searchInStages(replayer, bound, initial, limit);
}

/** Searches strictly first. Known differences and assumed steps are allowed only if that fails. */
function searchInStages(
  replayer: EventReplayer,
  bound: BoundLogs,
  initial: readonly SlotValues[],
  limit: number,
): Decision {
  let decision = search(replayer, bound, initial, limit);
  if (
    decision.result !== 'conforms' &&
    bound.timeline.some(({ shared }) => shared.some(({ known }) => known !== undefined))
  ) {
    replayer.acceptsKnownDifferences = true;
    decision = search(replayer, bound, initial, limit);
  }
  if (decision.result !== 'differs') return decision;
  const { blamed } = decision;
  const assumed = assumedSteps(bound, replayer);
  if (!assumed.some(({ touched }) => touched.some(({ part, isWritten }) => isWritten && blamed.has(part))))
    return decision;
  const events = bound.events.map((own, process) => [
    ...own,
    ...assumed.filter((event) => event.process === process),
  ]);
  const further = search(
    replayer,
    { ...bound, events },
    initial,
    Math.min(limit, 10_000 + 10 * bound.timeline.length),
  );
  return further.result === 'conforms'
    ? further
    : { ...decision, gaveUpAssuming: further.result === 'undecided' };
}

/** Searches from each initial state in turn, with one budget for all. */
function search(
  replayer: EventReplayer,
  { events, parts }: BoundLogs,
  initial: readonly SlotValues[],
  limit: number,
): Decision {
  const prefixes = new FurthestPrefixes<SearchPrefix>();
  const blamed = new Set<number>();
  const failure = (result: Decision['result']): Decision => ({
    result,
    moves: movesTo(prefixes.furthest[0]?.last),
    prefixes: prefixes.furthest,
    blamed,
  });
  const budget = { attempts: limit };
  for (const state of initial) {
    replayer.begin(state);
    const outcome = new Search(replayer, events, parts, prefixes).run(budget);
    if (outcome.kind === 'explained')
      return { result: 'conforms', moves: movesTo(outcome.last), start: state, prefixes: [], blamed };
    if (outcome.kind === 'undecided') return failure('undecided');
    for (const part of outcome.blamed) blamed.add(part);
  }
  return failure('differs');
}

function movesTo(last: Move | undefined): readonly Move[] {
  const moves: Move[] = [];
  for (let move = last; move !== undefined; move = move.previous) moves.push(move);
  return moves.reverse();
}
