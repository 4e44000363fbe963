/**
 * A check of liveness marks a timer for which a process waits, and a restart removes the mark. timer-restarts.ts has the
 * reason. The mark is the checker's own bookkeeping, so the spec must not notice it:
 *
 * - An invariant such as `t \in [expired : BOOLEAN]` is evaluated on the state without marks.
 * - A step that only removes marks has changed nothing in the spec, so fairness ignores it. The wait that adds a mark
 *   does count, for the process that waits.
 *
 * A process that used the variable of a timer without its macro would see the mark, so such a timer gets none.
 * plan/timer-uses.ts finds those, and the verdict names them.
 */
import {
  applyFunction,
  isFunctionLike,
  makeRecordFromObject,
  sameValue,
} from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { entriesOf } from '../../../runtime/tla/leaves.ts';
import type { ModelStep, SlotValues, StepFairness } from '../model.ts';
import { withResults } from './parts-of-values.ts';

const runningTimer = makeRecordFromObject({ expired: false });
export const expiredTimer = makeRecordFromObject({ expired: true });
export const markedTimer = makeRecordFromObject({ expired: false, awaited: true });

/** The value of a timer, or of a map of timers, without marks. Returns the same object if it has none. */
export function withoutMarks(value: Value): Value {
  return sameValue(value, markedTimer) ? runningTimer : withResults(value, withoutMarks);
}

export function hasMark(value: Value): boolean {
  return withoutMarks(value) !== value;
}

/** True if `after` is `before` with some of its marks removed, or with none. */
function hasOnlyLostMarks(before: Value, after: Value): boolean {
  if (sameValue(before, after)) return true;
  return sameValue(withoutMarks(before), withoutMarks(after)) && !hasNewMark(before, after);
}

/** The two values must be equal apart from their marks. */
function hasNewMark(before: Value, after: Value): boolean {
  if (sameValue(after, markedTimer)) return !sameValue(before, markedTimer);
  if (!isFunctionLike(before) || !isFunctionLike(after)) return false;
  return [...entriesOf(after)].some(([key, part]) => hasNewMark(applyFunction(before, key), part));
}

/** True if a step between these states has done nothing but remove marks. `timerSlots` are the slots with timers. */
export function onlyRemovesMarks(
  before: SlotValues,
  after: SlotValues,
  timerSlots: readonly number[],
): boolean {
  return before.every((value, slot) =>
    timerSlots.includes(slot)
      ? hasOnlyLostMarks(value, after[slot] as Value)
      : sameValue(value, after[slot] as Value),
  );
}

/**
 * A wait excuses only the process that waits. Under `WF_vars(Next)`, it would also let every other process stand still. So
 * a condition on several processes gets a further one for each: that process must move or wait, unless another really moves.
 * In a behaviour without waits, these follow from the first condition.
 */
export function withConditionsOfProcesses(
  fairness: StepFairness,
  modelSteps: readonly ModelStep[],
): readonly StepFairness[] {
  const processOf = (step: number): number | undefined => modelSteps[step]?.process;
  const steps = [...fairness.steps];
  const processes = [...new Set(steps.map(processOf))];
  if (processes.length < 2) return [fairness];
  const conditionOf = (process: number | undefined): StepFairness => ({
    strong: fairness.strong,
    steps: new Set(steps.filter((step) => processOf(step) === process)),
    substitutes: fairness.steps,
  });
  return [fairness, ...processes.map(conditionOf)];
}
