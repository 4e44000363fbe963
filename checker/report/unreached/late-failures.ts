/**
 * The end of a clock can also hide a case inside an expression, such as the expiry in `await isFree \/ clock >= until`.
 * All code has then run. So this scout looks past that end for a failure.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { TlaAssertionError, except, isFunctionLike, makeSet } from '../../../runtime/tla/index.ts';
import { EnumeratedSet } from '../../../runtime/tla/sets/enumerated-set.ts';
import type { ModelStep, State, StepFailure } from '../../model/index.ts';
import { asClock } from '../../model/machine/clocks.ts';
import { constantsOfSteps } from '../../model/plan/time-uses.ts';
import { safetyChecksOf } from '../../search/index.ts';
import { placeOf, placeText } from '../../trace/index.ts';
import type { Bound } from './bounds.ts';
import { boundsOf } from './bounds.ts';
import type { Position } from './scout.ts';
import { Scout } from './scout.ts';

export class LateFailures extends Scout {
  /** The result of `search`. */
  finding: string | undefined = undefined;
  private readonly checks = safetyChecksOf(this.model).always;
  /** The earliest end of a clock, and the largest number in the code and in an initial state. */
  private end = Infinity;
  private largest = 0;

  protected override get isDone(): boolean {
    return this.finding !== undefined || this.largest <= this.end;
  }

  protected override boundsToTry(): readonly Bound[] {
    return boundsOf(this.model, (end, _, random) => end + 2 * this.largest * 4 ** random.below(3)).filter(
      ({ kind }) => kind === 'clock' || kind === 'constraint',
    );
  }

  protected override begin(start: State): void {
    const { model } = this;
    const labels = [...new Set(model.steps.map(({ label }) => label))];
    const measure = (value: Value): Value => {
      const clock = asClock(value);
      if (clock === undefined && typeof value !== 'number') return withParts(value, measure);
      if (clock !== undefined) this.end = Math.min(this.end, clock.end);
      else this.largest = Math.max(this.largest, value as number);
      return value;
    };
    for (const value of model.valuesOf(start)) measure(value);
    for (const value of labels.flatMap((label) => constantsOfSteps(model.spec, label))) measure(value);
  }

  protected override inspect({ state, passed }: Position, failure: StepFailure | undefined): void {
    if (passed.length === 0 || passed.some(({ kind }) => kind !== 'clock')) return;
    const claim = this.brokenIn(state) ?? (failure && this.assertionIn(failure));
    const clocks = passed.map(({ name }) => name).join(' and ');
    if (claim !== undefined)
      this.finding = `Never reached, cut off by the end of the clock ${clocks}: a state in which ${claim} fails. Shorten the delays to see it`;
  }

  /** A claim such as `deadline \in 0..End` only describes the bound. It holds again without the late times. */
  private brokenIn(state: State): string | undefined {
    const { model, end, largest } = this;
    const early = (value: Value): Value =>
      typeof value !== 'number' ? withParts(value, early) : Math.abs(value) > largest + end ? end : value;
    const check = this.checks.find(
      (each) => !each.holds(state) && !each.holds(model.stateOf(model.valuesOf(state).map(early))),
    );
    return check && `the ${check.kind} ${check.name}`;
  }

  private assertionIn({ cause, step }: StepFailure): string | undefined {
    const { label, span } = this.model.steps[step] as ModelStep;
    return cause instanceof TlaAssertionError
      ? `an assertion in ${label} (${placeText(placeOf(span))})`
      : undefined;
  }
}

function withParts(value: Value, change: (part: Value) => Value): Value {
  if (value instanceof EnumeratedSet) return makeSet(value.toArray().map(change));
  if (!isFunctionLike(value)) return value;
  let whole: Value = value;
  for (let at = 0; at < value.size; at += 1)
    whole = except(whole, value.keyAt(at), change(value.valueAt(at)));
  return whole;
}
