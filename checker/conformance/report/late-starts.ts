/**
 * Reports initial values that were read later than the spec reads them.
 *
 * The spec computes all initial values before any step, and those of a restarted node in its restart. A real process
 * reads its resources when its host starts it, and others may have used them by then. With `variables seen = count`,
 * the spec always has the first value of `count`, but a late process may read 5.
 *
 * The search follows the real order, so it explains such a run. The model check has never covered it, though. So each
 * late read gets a note, and one that no behaviour of the spec can have is a violation.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { SlotValues } from '../../model/internals.ts';
import { accessName, isLogged, loggedText } from '../logs/log.ts';
import type { BoundEvent, SharedAccess } from '../binding/bound-event.ts';
import { isReadingStart } from '../binding/bound-event.ts';
import type { Explanation } from '../search/explanation.ts';
import { isAttempt } from '../search/explanation.ts';
import { elementOf } from '../replay/locals.ts';
import type { ProcessVariable } from '../binding/process-variables.ts';
import { plainMacros } from '../restarts/stored-state.ts';
import { shortened } from './reasons.ts';
import type { Violation } from './report.ts';

/** A read by an initial value that conflicts with an earlier event. */
export interface LateRead {
  readonly start: BoundEvent;
  readonly access: SharedAccess;
  readonly earlier: BoundEvent;
  /** The number of attempts before the start. */
  readonly explained: number;
  /** The only value that the spec allows, if the read has another. */
  readonly expected: Value | undefined;
}

/** The point of a behaviour at which the spec computes the initial values of a process. */
interface Origin {
  readonly index: number;
  readonly state: SlotValues;
}

/** The late reads of an explained run, in order. */
export function lateReadsIn({ start: first, moves, replayer }: Explanation): readonly LateRead[] {
  if (first === undefined || !moves.some(({ event }) => isReadingStart(event))) return [];
  const late: LateRead[] = [];
  const state = first.slice();
  const restartOf = new Map<number, Origin>();
  /** By part, the indices of the last moves that have used it, and that have changed it. */
  const lastUse: number[] = [];
  const lastChange: number[] = [];
  let explained = 0;
  for (const [index, { event, change }] of moves.entries()) {
    const { process, restarted, entered, shared, touched } = event;
    const isInstance = entered?.start?.stay !== undefined;
    const origin = (isInstance ? undefined : restartOf.get(process)) ?? { index: -1, state: first };
    for (const access of isReadingStart(event) ? shared : []) {
      const variable = replayer.variables[process]?.get(access.variable);
      const isChanging = variable?.kind === 'shared' && variable.isChangedByReads;
      const last = (isChanging ? lastUse : lastChange)[access.part] ?? -1;
      const earlier = last > origin.index ? moves[last]?.event : undefined;
      if (access.isInput || earlier === undefined) continue;
      // A host starts an instance whenever it likes.
      const expected = isInstance ? undefined : otherValue(access, variable, origin.state);
      late.push({ start: event, access, earlier, explained, expected });
    }
    change.slots.forEach((slot, position) => (state[slot] = change.values[position] as Value));
    for (const { part, isWritten } of touched) {
      lastUse[part] = index;
      if (isWritten) lastChange[part] = index;
    }
    if (isAttempt(event)) explained += 1;
    if (restarted === undefined || entered !== undefined) continue;
    const restart = { index, state: state.slice() };
    for (const each of restarted) restartOf.set(each, restart);
  }
  return late;
}

/** The value that the spec would have read, if the read involves no choice and the log has another. */
function otherValue(
  { indices, value }: SharedAccess,
  variable: ProcessVariable | undefined,
  state: SlotValues,
): Value | undefined {
  if (variable?.kind !== 'shared') return undefined;
  if (variable.macro !== undefined && !plainMacros.includes(variable.macro.name)) return undefined;
  const modelled = elementOf(state[variable.slot] as Value, indices);
  return modelled === undefined || isLogged(modelled, value) ? undefined : modelled;
}

/** The first read that is certain to be in no behaviour of the spec. */
export function impossibleStart(late: readonly LateRead[]): Violation | undefined {
  const found = late.find(({ expected }) => expected !== undefined);
  if (found?.expected === undefined) return undefined;
  const { start, access, earlier, explained, expected } = found;
  const message =
    `${accessName(access)} is ${shortened(toTlaString(expected))} when the spec starts the process; ` +
    `the log has ${shortened(loggedText(access.value))}, after a step of ${earlier.logged.context.name}. Read it in the first step`;
  return {
    ...start.logged.place,
    summary: 'an initial value has read a variable that another process had changed',
    process: start.logged.context.name,
    label: start.label,
    explained,
    reasons: [{ place: undefined, condition: undefined, choices: [], message }],
  };
}

export function lateStartNotes(late: readonly LateRead[], { restarts }: Explanation): readonly string[] {
  const variables = new Set(late.map(({ access }) => access.variable));
  const archetypes = new Set([...restarts.entries.unchecked].map(({ context }) => context.archetype));
  return [
    ...[...variables].map(
      (name) =>
        `Assumed: an initial value may read ${name} after others have used it. The spec reads it before any step, so the check has not covered such a run. Read it in the first step instead.`,
    ),
    ...[...archetypes].map(
      (name) =>
        `Assumed: the initial values of ${name}. They may read resources, but the logs have no such reads.`,
    ),
  ];
}
