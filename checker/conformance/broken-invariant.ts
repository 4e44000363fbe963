/**
 * Finds the first violation of an invariant or a property in an explained run.
 *
 * That is a walk over the states of the behaviour, except after a crash. A restart undoes lost steps only on their own
 * node. Their messages and outputs never left it, but they stay in the spec's state, where a later receive may even
 * take one for an equal message. An invariant may then be false in a state that the real system never had.
 *
 * In the spec, such a run is one that crashed before those steps. So the logs are explained again without them. A
 * violation after a loss counts only if that shorter run has one too, or has no behaviour.
 */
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

/** Undefined if the run keeps all invariants and properties that can be judged. */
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

/** The first violation in one behaviour. `lost` has the first steps that each restart before it has undone. */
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
  /** The slots of the locals that have only provisional values, because their process has not started yet. */
  const provisionalLocals = (): readonly number[] =>
    bound.events.flatMap((own, process) => {
      const next = own[done[process] as number];
      return next !== undefined && isReadingStart(next) ? replayer.localsOf(process) : [];
    });
  /** Sets aside the false formulas that read an incomplete variable, one by one. True if no other formula is false. */
  const hold = (state: SlotValues, before: SlotValues | undefined): boolean => {
    while (!invariants.hold(state, before)) {
      const incomplete = [...unsent.map(({ slot }) => slot), ...provisionalLocals()];
      if (invariants.suspend(state, before, incomplete)) continue;
      if (known === undefined || !invariants.skipIfUndetermined(state, before, known)) return false;
    }
    return true;
  };
  // Stored data are not an initial state of the spec. Passing the state as its own predecessor skips the formulas on
  // initial states, and makes a stuttering step for the others.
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
