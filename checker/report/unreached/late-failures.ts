/**
 * Two bounds of a model do not exist in the program: the end of a clock, and the capacity of a mailbox. Either can hide a
 * failure although all code has run. The expiry in `await isFree \/ clock >= until` may never come, and a producer may never
 * get more than two messages ahead. So this lookout looks past these bounds for a failure.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { TlaAssertionError, TlaEvaluationError } from '../../../runtime/tla/index.ts';
import { EnumeratedSet } from '../../../runtime/tla/sets/enumerated-set.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import type { State, StepFailure } from '../../model/index.ts';
import { asClock } from '../../model/machine/clocks.ts';
import { withParts, withResults } from '../../model/machine/parts-of-values.ts';
import { claimsAboutEnd, constantsOfSteps } from '../../model/plan/time-uses.ts';
import { safetyChecksOf } from '../../search/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { Bound } from './bounds.ts';
import { boundsOf, boundsText } from './bounds.ts';
import type { Lookout, Move, Position } from './scout.ts';
import { stepText } from './scout.ts';

export class LateFailures implements Lookout {
  readonly bounds: readonly Bound[];
  readonly notes: Note[] = [];
  private readonly model: ExecutableModel;
  private readonly checks: ReturnType<typeof safetyChecksOf>['always'];
  /** The names of the invariants and properties that mention the end of a clock. */
  private readonly claimsAboutEnd: ReadonlySet<string>;
  /** The earliest end of a clock, and the largest number in the code and in an initial state. */
  private end = Infinity;
  private largest = 1;

  /** @param isLifted Selects either the clocks or the capacities of mailboxes. */
  constructor(model: ExecutableModel, isLifted: (bound: Bound) => boolean) {
    this.model = model;
    this.checks = safetyChecksOf(model).always;
    this.claimsAboutEnd = claimsAboutEnd(model.spec, model.lowered.roles);
    const all = boundsOf(model, (end, _, random) => end + 2 * this.largest * 4 ** random.below(3));
    this.bounds = all.filter((bound) => bound.kind === 'constraint' || isLifted(bound));
  }

  get isSatisfied(): boolean {
    return this.notes.length > 0;
  }

  trips(round: number): readonly (readonly Bound[])[] {
    const lifted = this.bounds.filter(({ kind }) => kind !== 'constraint');
    return [[lifted[round % lifted.length] as Bound], round % 2 === 0 ? lifted.map(passedLate) : lifted];
  }

  begin(start: State): void {
    const { model } = this;
    const labels = [...new Set(model.steps.map(({ label }) => label))];
    const measure = (value: Value): Value => {
      const clock = asClock(value);
      if (clock === undefined && typeof value !== 'number') return withListedParts(value, measure);
      if (clock !== undefined) this.end = Math.min(this.end, clock.end);
      else this.largest = Math.max(this.largest, value as number);
      return value;
    };
    for (const value of model.valuesOf(start)) measure(value);
    for (const value of labels.flatMap((label) => constantsOfSteps(model.spec, label))) measure(value);
  }

  see({ state, passed }: Position, _: readonly Move[], failure: StepFailure | undefined): void {
    if (passed.length === 0) return;
    const isLate = passed.some(({ kind }) => kind === 'clock');
    const claim =
      (failure && this.failedIn(failure)) ??
      (isLate ? this.brokenLate(state) : this.brokenInFull(state, passed));
    if (claim === undefined) return;
    const remedy = isLate ? 'Raise that end' : 'A real mailbox holds far more. Raise that capacity';
    const text = `Never reached, cut off by ${boundsText(passed)}: a state in which ${claim} fails. ${remedy} to see the trace`;
    this.notes.push(note(isLate ? 'short-clock' : 'small-mailbox', text));
  }

  /** A claim such as `UnreadCount(network[1]) <= 2` only describes the bound, so one that reads the mailboxes is left out. */
  private brokenInFull(state: State, passed: Position['passed']): string | undefined {
    const check = this.checks.find(
      (each) => passed.every(({ name }) => each.reads?.has(name ?? '') === false) && !each.holds(state),
    );
    return check && `the ${check.kind} ${check.name}`;
  }

  /** A claim such as `deadline \in 0..End` only describes the bound. It holds again without the late times. */
  private brokenLate(state: State): string | undefined {
    const { model, end, largest } = this;
    // With short delays, a claim such as `Len(log) <= End` only counts the ticks.
    const checks = this.checks.filter(({ name }) => largest > end || !this.claimsAboutEnd.has(name));
    const early = (value: Value): Value =>
      typeof value !== 'number'
        ? withListedParts(value, early)
        : Math.abs(value) > largest + end
          ? end
          : value;
    const check = checks.find(
      (each) => !each.holds(state) && !each.holds(model.stateOf(model.valuesOf(state).map(early))),
    );
    return check && `the ${check.kind} ${check.name}`;
  }

  private failedIn({ cause, step }: StepFailure): string | undefined {
    const { model } = this;
    if (cause instanceof TlaAssertionError) return `an assertion in ${stepText(model, step)}`;
    // Other processes need to work only inside the model. Late times may also exceed a limit of the checker.
    const isLimit = cause instanceof TlaEvaluationError && ['overflow', 'too-large'].includes(cause.code);
    return model.steps[step]?.isOfArchetype === true && !isLimit
      ? `the evaluation of ${stepText(model, step)}`
      : undefined;
  }
}

/** A trip passes a bound within its first steps. This one waits, for the failures that need some history inside the bound. */
function passedLate(bound: Bound): Bound {
  return {
    ...bound,
    widened: (values, initial, random) =>
      random.below(4) === 0 ? (bound.widened?.(values, initial, random) ?? values) : values,
  };
}

/** A set such as `1..1000000` is left as it is. */
function withListedParts(value: Value, change: (part: Value) => Value): Value {
  return value instanceof EnumeratedSet ? withParts(value, change) : withResults(value, change);
}
