import type { Value } from '../../runtime/tla/index.ts';
import type { SlotValues } from '../model/internals.ts';
import type { Invariants } from './invariants.ts';
import type { LoggedSpec } from './logged-spec.ts';
import type { Log } from './logs/log.ts';
import type { ValidationOptions } from './options.ts';
import { knownSlots } from './report/stored-data.ts';
import type { Violation } from './report/report.ts';
import { statesOf } from './search/behaviour.ts';
import type { BoundEvent } from './binding/bound-event.ts';
import { isReadingStart } from './binding/bound-event.ts';
import type { Explanation } from './search/explanation.ts';
import { explanationOf } from './search/explanation.ts';

/**
 * The first violation of an invariant or a property in an explained run.
 *
 * A restart undoes lost steps only on their own node. Their messages and outputs never left it, but they stay in the
 * state, where a later receive may even take one for an equal message. In the spec, such a run is one that crashed
 * before those steps. So a violation after a loss counts only if that shorter run has one too, or has no behaviour.
 */
export function brokenInvariant(
  invariants: Invariants,
  spec: LoggedSpec,
  whole: Explanation,
  options: ValidationOptions,
): Violation | undefined {
  for (let explanation = whole; ;) {
    const found = firstViolation(invariants, spec, explanation);
    invariants.resume(found === undefined);
    if (found === undefined || found.lost.length === 0) return found?.violation;
    explanation = explanationOf(spec, withoutSteps(found.lost, explanation), options);
    if (explanation.result !== 'conforms') return found.violation;
  }
}

/** `lost` has the first steps that each restart before the violation has undone. */
function firstViolation(
  invariants: Invariants,
  { layout }: LoggedSpec,
  explanation: Explanation,
): { readonly violation: Violation; readonly lost: readonly BoundEvent[] } | undefined {
  const { start, moves, bound, restarts, replayer } = explanation;
  const [first] = moves;
  if (start === undefined || first === undefined) return undefined;
  const violationAt = (
    { logged, label }: BoundEvent,
    explained: number,
    state: SlotValues,
    before?: SlotValues,
  ): Violation => ({
    ...logged.place,
    process: logged.context.name,
    label,
    explained,
    ...invariants.failure(state, before),
  });
  const lost: BoundEvent[] = [];
  const known = knownSlots(explanation);
  /** The lost writes of the processes that have not restarted yet. */
  let unsent: { readonly process: number; readonly slot: number }[] = [];
  /** By process, the number of its events that have changed the state, or that precede such an event. */
  const done = bound.events.map(() => 0);
  /** The locals of a process only stand in for the real ones until its start. */
  const provisionalLocals = (): readonly number[] =>
    bound.events.flatMap((own, process) => {
      const next = own[done[process] as number];
      return next !== undefined && isReadingStart(next) ? replayer.localsOf(process) : [];
    });
  const hold = (state: SlotValues, before: SlotValues | undefined): boolean =>
    invariants.hold(state, before) ||
    ((invariants.suspend(state, before, [...unsent.map(({ slot }) => slot), ...provisionalLocals()]) ||
      (known !== undefined && invariants.skipIfUndetermined(state, before, known))) &&
      hold(state, before));
  // Stored data are no initial state of the spec, and taking them is none of its steps.
  const beforeStart = known === undefined ? undefined : start;
  if (!hold(start, beforeStart)) return { violation: violationAt(first.event, 0, start, beforeStart), lost };
  const before = start.slice();
  for (const [{ event, change }, state, explained] of statesOf(
    start,
    moves,
    bound.parts,
    layout.sharedSize,
  )) {
    const { process, position, restarted, shared } = event;
    done[process] = position + 1;
    for (const { isUnsent, part } of replayer.machine.losesUnsent ? shared : [])
      if (isUnsent === true) unsent.push({ process, slot: bound.parts.slotOf(part) });
    if (restarted !== undefined) {
      lost.push(...restarts.firstLost(event, change));
      unsent = unsent.filter((write) => !restarted.includes(write.process));
      invariants.resume();
    }
    const isStep =
      !isReadingStart(event) && (event.entered?.start?.entry?.kind ?? 'continued') === 'continued';
    const from = isStep ? before : state;
    if (!hold(state, from)) return { violation: violationAt(event, explained, state, from), lost };
    for (const slot of change.slots) before[slot] = state[slot] as Value;
  }
  return undefined;
}

/** The logs without some steps, and without the events of the same scheduler that depend on them. */
function withoutSteps(steps: readonly BoundEvent[], { logs, bound }: Explanation): readonly Log[] {
  const isRemoved = ({ logged, process, position, vectorClock }: BoundEvent): boolean =>
    steps.some(
      (step) =>
        step.logged.context.boot === logged.context.boot &&
        step.position < (step.process === process ? position + 1 : (vectorClock[step.process] as number)),
    );
  const removed = new Set(bound.timeline.filter(isRemoved).map(({ logged }) => logged));
  return logs.map((log) => ({ ...log, events: log.events.filter((event) => !removed.has(event)) }));
}
