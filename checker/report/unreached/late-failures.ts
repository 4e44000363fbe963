/**
 * Two bounds of a model do not exist in the program: the end of a clock, and the capacity of a mailbox. Either can hide a
 * failure although all code has run. The expiry in `await isFree \/ clock >= until` may never come, and a producer may never
 * get more than two messages ahead. So this lookout looks past these bounds for a failure. Past a capacity,
 * a deadlock counts too.
 */
import { withEnumerationMeter } from '../../../runtime/tla/enumeration-meter.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { TlaAssertionError, TlaEvaluationError, sameValue } from '../../../runtime/tla/index.ts';
import { EnumeratedSet } from '../../../runtime/tla/sets/enumerated-set.ts';
import { conjunctsByClaim, truthOf } from '../../claim-conjuncts.ts';
import type { Claim } from '../../claim-conjuncts.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import type { SlotValues, State, StepFailure } from '../../model/index.ts';
import { needsStep } from '../../model/model.ts';
import { asClock } from '../../model/machine/clocks.ts';
import { withCapacitiesOf, withoutSurplus } from '../../model/machine/mailboxes.ts';
import { withParts, withResults } from '../../model/machine/parts-of-values.ts';
import { claimsAboutCounts } from '../../model/plan/mailbox-claims.ts';
import { claimsAboutEnd, constantsOfSteps } from '../../model/plan/time-uses.ts';
import { safetyChecksOf } from '../../search/index.ts';
import { programFactsOf } from '../assumed/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { Bound } from './bounds.ts';
import { boundsOf, boundsText } from './bounds.ts';
import type { Lookout, Move, Position } from './scout.ts';
import { stepText } from './scout.ts';

/** The properties of steps may visit this many elements of sets. They do not use up the scout's own limit. */
const MOST_ELEMENTS_FOR_STEPS = 5_000_000;
const TOO_COSTLY = new Error('checker: a costly property of steps');

interface Check extends Claim {
  readonly kind: 'invariant' | 'property';
}

/** What becomes of a claim that is false past a bound. The verdict mentions one that is `named`, but has no doubt. */
type Judgement = 'doubted' | 'named' | 'harmless';

export class LateFailures implements Lookout {
  readonly bounds: readonly Bound[];
  private doubt: Note | undefined;
  /** A note for each claim or step whose failure is too uncertain for a doubt. */
  private readonly caveats = new Map<string, Note>();
  private knownTimeless: readonly string[] | undefined;
  private readonly model: ExecutableModel;
  private readonly claimsOnStates: readonly Check[];
  private readonly claimsOnSteps: readonly Check[];
  private readonly boundedSlots: ReadonlySet<number>;
  private readonly conjunctsOf: ReturnType<typeof conjunctsByClaim>;
  private elementsLeft = MOST_ELEMENTS_FOR_STEPS;
  /** The names of the invariants and properties that mention the end of a clock. */
  private readonly claimsAboutEnd: ReadonlySet<string>;
  /** The names of those that bound the number of messages in a mailbox. */
  private readonly claimsAboutCounts: ReadonlySet<string>;
  /** The values of one initial state, whose mailboxes have the capacities of the model. */
  private initial: readonly Value[] = [];
  /** The earliest end of a clock, and the largest number in the code and in an initial state. */
  private end = Infinity;
  private largest = 1;

  /** @param isLifted Selects either the clocks or the capacities of mailboxes. */
  constructor(model: ExecutableModel, isLifted: (bound: Bound) => boolean) {
    const { always, actions } = safetyChecksOf(model);
    this.model = model;
    this.claimsOnStates = always;
    this.claimsOnSteps = actions.map((action) => ({ ...action, kind: 'property' }));
    this.conjunctsOf = conjunctsByClaim(model);
    this.claimsAboutEnd = claimsAboutEnd(model.spec, model.lowered.roles);
    this.claimsAboutCounts = claimsAboutCounts(model.spec, model.lowered.roles);
    const all = boundsOf(model, (end, _, random) => end + 2 * this.largest * 4 ** random.below(3));
    this.bounds = all.filter((bound) => bound.kind === 'constraint' || isLifted(bound));
    this.boundedSlots = new Set(this.bounds.flatMap(({ slots }) => [...(slots ?? [])]));
  }

  get isSatisfied(): boolean {
    return this.doubt !== undefined;
  }

  get notes(): readonly Note[] {
    return this.doubt === undefined ? [...this.caveats.values()] : [this.doubt];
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
    this.initial = model.valuesOf(start).slice();
    for (const value of this.initial) measure(value);
    for (const value of labels.flatMap((label) => constantsOfSteps(model.spec, label))) measure(value);
  }

  see(position: Position, moves: readonly Move[], failure: StepFailure | undefined): void {
    const { passed } = position;
    if (passed.length === 0) return;
    const found = this.faultAt(position, moves, failure);
    if (found === undefined) return;
    const remedy = isLate(passed) ? 'Raise that end' : 'A real mailbox holds far more. Raise that capacity';
    const text = `Never reached, cut off by ${boundsText(passed)}: ${found}. ${remedy} to see the trace`;
    this.doubt ??= note(isLate(passed) ? 'short-clock' : 'small-mailbox', text);
  }

  /** Describes the first fault of a position or of its moves, such as `a deadlock`. */
  private faultAt(
    { state, passed }: Position,
    moves: readonly Move[],
    failure: StepFailure | undefined,
  ): string | undefined {
    const failed =
      (failure && this.failedIn(failure, passed)) ?? this.brokenClaim(this.claimsOnStates, [state], passed);
    if (failed !== undefined) return `a state in which ${failed} fails`;

    const isRoomier = passed.some(({ kind }) => kind === 'capacity');
    if (isRoomier && failure === undefined && this.isDeadlock(state, moves)) return 'a deadlock';

    for (const { next } of moves) {
      const broken = this.brokenByStep(state, next, passed);
      if (broken !== undefined) return `a step in which ${broken} fails`;
    }
    return undefined;
  }

  private brokenByStep(before: State, after: State, passed: Position['passed']): string | undefined {
    if (this.claimsOnSteps.length === 0 || this.elementsLeft < 0) return undefined;
    const count = (elements: number): void => {
      this.elementsLeft -= elements;
      if (this.elementsLeft < 0) throw TOO_COSTLY;
    };
    try {
      return withEnumerationMeter(count, () => this.brokenClaim(this.claimsOnSteps, [before, after], passed));
    } catch (error) {
      if (error !== TOO_COSTLY) throw error;
      const text = `Assumed: the properties of steps hold past ${boundsText(passed)}. They are too costly to try there`;
      this.caveats.set(text, note('scope', text));
      return undefined;
    }
  }

  /** Names the first claim whose failure deserves a doubt. Other failures leave a caveat. */
  private brokenClaim(
    claims: readonly Check[],
    states: readonly State[],
    passed: Position['passed'],
  ): string | undefined {
    for (const check of claims) {
      const truth = truthOf(check.holds.bind(check), states);
      if (truth === true) continue;
      const title = `${check.kind} ${check.name}`;
      const bounds = boundsText(passed);
      if (truth === undefined) {
        const text = `Assumed: the ${title} holds past ${bounds}. It cannot be evaluated there`;
        this.caveats.set(check.name, note('scope', text));
        continue;
      }
      const judgement = isLate(passed)
        ? this.judgedLate(check, states)
        : this.judgedInFull(check, states, passed);
      if (judgement === 'doubted') return `the ${title}`;
      const reality = isLate(passed) ? 'A real clock goes on' : 'A real mailbox holds far more';
      const text = `The ${title} holds only because of ${bounds}. ${reality}, so the program can break it`;
      if (judgement === 'named') this.caveats.set(check.name, note('scope', text));
    }
    return undefined;
  }

  /**
   * A refinement often has the model's bound in its steps, as in `due' \in (due + 1)..Max`, and no rule here can tell. Released
   * checks of such specs must still pass. So a property of steps that reads a time or a mailbox is doubted only with settings.
   */
  private sparesStep(states: readonly State[]): boolean {
    return states.length > 1 && this.model.lowered.settings === undefined;
  }

  private isDeadlock(state: State, moves: readonly Move[]): boolean {
    const { model } = this;
    const isFault = ({ step }: Move): boolean => model.steps[step]?.fault !== undefined;
    if (!model.checksDeadlock || !moves.every(isFault) || !needsStep(model, state)) return false;
    // The moves also end early at a step that is too costly. That step throws again here.
    model.successors(state, () => undefined);
    return true;
  }

  /**
   * A claim such as `UnreadCount(network[1]) <= 2` only describes the bound, and must not fail `requireCoverage`. So one that
   * bounds the count is doubted only if it fails once the mailboxes fit their capacities again. If it fails only before
   * that, the verdict names it. Any other claim, such as that no two messages in a mailbox are equal, is always doubted.
   */
  private judgedInFull(check: Check, states: readonly State[], passed: Position['passed']): Judgement {
    if (passed.every(({ name }) => check.reads?.has(name ?? '') === false)) return 'doubted';
    const restored = states.map((state) =>
      this.withEachMailboxes(this.model.valuesOf(state), (value, slot) =>
        withCapacitiesOf(this.initial[slot] as Value, value),
      ),
    );
    const small = restored.map((values) => this.model.stateOf(values).slice());
    if (truthOf(check.holds.bind(check), small) === true) return 'harmless';
    if (this.sparesStep(states)) return 'named';
    return this.claimsAboutCounts.has(check.name) && this.failsForSurplus(check, restored)
      ? 'named'
      : 'doubted';
  }

  /**
   * True if a mailbox holds more than its capacity, and that may be why the claim fails. It is not why if a conjunct still
   * fails without the surplus, as `UnreadCount(box) > 0 => ~stopped` does. That test can be wrong, because dropping messages
   * also breaks `sent = got + UnreadCount(box)`. So only a check with settings makes it.
   */
  private failsForSurplus({ name }: Check, states: readonly SlotValues[]): boolean {
    const fitting = states.map((values) => this.withEachMailboxes(values, withoutSurplus));
    const isSame = (values: SlotValues, position: number): boolean =>
      values.every((value, slot) => sameValue(value, states[position]?.[slot] as Value));
    if (fitting.every(isSame)) return false;
    if (this.model.lowered.settings === undefined) return true;
    return !this.conjunctsOf(name, states.length).some(
      ({ holds }) => truthOf(holds, states) === false && truthOf(holds, fitting) === false,
    );
  }

  /** Changes each variable that has bounded mailboxes. */
  private withEachMailboxes(values: SlotValues, change: (value: Value, slot: number) => Value): SlotValues {
    return values.map((value, slot) => (this.boundedSlots.has(slot) ? change(value, slot) : value));
  }

  /**
   * A claim such as `deadline \in 0..End` only describes the bound, and holds again without the late times. The verdict then
   * names it, but does not doubt it. In `tokens <= Burst`, the large number is no time, so that claim is doubted.
   */
  private judgedLate(check: Check, states: readonly State[]): Judgement {
    const isAboutEnd = this.claimsAboutEnd.has(check.name);
    // With short delays, a claim such as `Len(log) <= End` only counts the ticks.
    const countsTicks = isAboutEnd && this.largest <= this.end;
    if (countsTicks || this.sparesStep(states)) return 'named';
    const early = states.map((state) =>
      this.withoutLateTimes(state, isAboutEnd ? [] : this.timeless).slice(),
    );
    return truthOf(check.holds.bind(check), early) === false ? 'doubted' : 'named';
  }

  private get timeless(): readonly string[] {
    this.knownTimeless ??= programFactsOf(this.model)?.variablesWithoutTimes() ?? [];
    return this.knownTimeless;
  }

  /** Replaces each large number by the end of the clock, unless it is the value of one of the `kept` variables. */
  private withoutLateTimes(state: State, kept: readonly string[]): State {
    const { model, end, largest } = this;
    const early = (value: Value): Value => {
      if (typeof value !== 'number') return withListedParts(value, early);
      return Math.abs(value) > largest + end ? end : value;
    };
    const isKept = (value: Value, slot: number): boolean =>
      typeof value === 'number' && kept.includes(model.slots[slot]?.variable ?? '');
    return model.stateOf(
      model.valuesOf(state).map((value, slot) => (isKept(value, slot) ? value : early(value))),
    );
  }

  private failedIn({ cause, step }: StepFailure, passed: Position['passed']): string | undefined {
    const { model } = this;
    if (cause instanceof TlaAssertionError) return `an assertion in ${stepText(model, step)}`;
    // Other processes need to work only inside the model.
    if (model.steps[step]?.isOfArchetype !== true) return undefined;
    const place = stepText(model, step);
    const isLimit = cause instanceof TlaEvaluationError && ['overflow', 'too-large'].includes(cause.code);
    if (!isLimit) return `the evaluation of ${place}`;
    // The leaps of this search may be longer than any pause of the program.
    const text = `Assumed: the values of ${place} stay small. Past ${boundsText(passed)}, one becomes too large to compute`;
    this.caveats.set(place, note('scope', text));
    return undefined;
  }
}

function isLate(passed: Position['passed']): boolean {
  return passed.some(({ kind }) => kind === 'clock');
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
