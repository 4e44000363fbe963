/**
 * Lets the end of time excuse only a process that waits for it.
 *
 * TimeIsUp is about a clock, which any process can move to its end. So where a property awaits a predicate that needs
 * TimeIsUp, we ask what else the predicate reads, who can change that, and for whom those processes wait in turn. Only
 * the clocks whose end holds up one of them count as ended.
 */
import type { ModelDeclaration } from '../../compiler/internals.ts';
import { slotOf, variableUses } from '../../compiler/internals.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { Engine } from './engine.ts';
import type { DoubtfulExcuse, Formula } from './formula.ts';
import { BoundedRunner } from './machine/bounded-runner.ts';
import { clocksOf, withTimeLeft } from './machine/clocks.ts';
import type { RunnerProcess } from './machine/runner-process.ts';
import type { ModelParts } from './model-parts.ts';
import type { SlotValues, State } from './model.ts';
import type { Excused } from './overtime.ts';
import { Overtime } from './overtime.ts';
import { asRow } from './rows/index.ts';

type Test = (values: SlotValues) => boolean;

/** The place of a subformula in its property. */
interface Position {
  /** The truth value that helps the property. */
  readonly wanted: boolean;
  /** Whether that must come about, and whether it must then last. */
  readonly goal: 'none' | 'once' | 'lasting';
  /** The conjunct of the property that contains it. */
  readonly conjunct: Formula;
}

/** A predicate has its wanted value only through the end of a clock. */
interface Excuse {
  /** True if the clock only holds up a process that might unblock one that matters. */
  readonly isBorrowed: boolean;
  readonly excused: Excused;
}

export class Excuses {
  private readonly parts: ModelParts;
  private readonly engine: Engine;
  private readonly runner: BoundedRunner;
  private readonly clocks: ReadonlySet<number>;
  /** By slot, the processes that can change what a read of it gives. */
  private readonly writers = new Map<number, Set<RunnerProcess>>();
  /** The slots that each instance of an archetype may use. An ordinary process may read any. */
  private readonly used = new Map<RunnerProcess, readonly number[]>();

  /** Undefined if the model has no clock. */
  static of(parts: ModelParts, engine: Engine): Excuses | undefined {
    if (!(engine.stepping instanceof BoundedRunner)) return undefined;
    const excuses = new Excuses(parts, engine);
    return excuses.clocks.size === 0 ? undefined : excuses;
  }

  private constructor(parts: ModelParts, engine: Engine) {
    this.parts = parts;
    this.engine = engine;
    this.runner = parts.spec.newRunner(parts, parts.spec.newMachine(parts)) as BoundedRunner;
    this.clocks = new Set(this.runner.processes.flatMap(clocksOf).map(({ slot }) => slot));
    for (const process of this.runner.processes) this.noteUses(process);
    for (const { place, isBeside } of parts.layout.variables)
      if (isBeside && place.kind === 'shared') this.noteWriters(place.slot, this.runner.processes);
  }

  /** The result implies the property. */
  narrowed(property: Formula): Formula {
    if (property.kind === 'and')
      return { ...property, operands: property.operands.map((each) => this.narrowed(each)) };
    return this.within(property, { wanted: true, goal: 'none', conjunct: property });
  }

  private noteUses(process: RunnerProcess): void {
    const { layout } = this.parts;
    const { base } = process;
    const declaration = layout.declarations[process.declaration] as ModelDeclaration;
    const { body, size, instance } = declaration;
    const uses = variableUses(declaration, layout, () => false);
    if (instance !== undefined)
      this.used.set(
        process,
        uses.map(({ variable }) => slotOf(variable, base)),
      );
    for (const { variable, isWrite, macro } of uses) {
      const writers = macro === 'FailureDetector' ? this.runner.processes : [process];
      // A read may take something out.
      if (isWrite || !unchangedByReads.has(macro)) this.noteWriters(slotOf(variable, base), writers);
    }
    for (let slot = base; slot < base + size; slot += 1) this.noteWriters(slot, [process]);
    // The locals of a single process are in shared slots.
    for (const symbol of [...body.params, ...body.variables.map((each) => each.symbol)]) {
      const variable = layout.bySymbol.get(symbol);
      if (variable !== undefined) this.noteWriters(slotOf(variable, base), [process]);
    }
  }

  private noteWriters(slot: number, processes: readonly RunnerProcess[]): void {
    if (!this.clocks.has(slot))
      this.writers.set(slot, new Set([...(this.writers.get(slot) ?? []), ...processes]));
  }

  private within(formula: Formula, at: Position): Formula {
    const opposite = { ...at, wanted: !at.wanted };
    switch (formula.kind) {
      case 'state':
        return formula.holdsOnValues === undefined || at.goal === 'none'
          ? formula
          : this.leaf(formula, formula.holdsOnValues, at);
      case 'not':
        return { ...formula, operand: this.within(formula.operand, opposite) };
      case 'and':
      case 'or':
        return { ...formula, operands: formula.operands.map((each) => this.within(each, at)) };
      case 'always':
      case 'eventually':
        return { ...formula, operand: this.within(formula.operand, under(formula.kind, at)) };
      case 'implies':
      case 'leadsTo': {
        const right = this.within(formula.right, formula.kind === 'implies' ? at : under('eventually', at));
        return { ...formula, left: this.within(formula.left, opposite), right };
      }
      default:
        return formula;
    }
  }

  private leaf(formula: Extract<Formula, { kind: 'state' }>, test: Test, at: Position): Formula {
    const overtime = new Overtime(this.parts, this.runner, this.clocks);
    const needed = { borrowed: false, futile: false };
    const holdsWithout =
      (denied?: DoubtfulExcuse) =>
      (state: State): boolean => {
        const grounds = formula.holds(state) === at.wanted && this.groundsOf(test, state, at);
        if (typeof grounds === 'boolean') return grounds === at.wanted;
        const { isBorrowed, excused } = grounds;
        const isFutile = (): boolean => !isBorrowed && this.quietly(() => overtime.isFutile(excused));
        needed.borrowed ||= isBorrowed;
        needed.futile ||= isFutile();
        return (denied === 'futile' ? isFutile() : denied === 'borrowed' && isBorrowed) !== at.wanted;
      };
    const holds = holdsWithout();
    return {
      ...formula,
      holds,
      withoutExcuses: (kind) => {
        if (!needed[kind]) return undefined;
        if (kind === 'futile') overtime.extend();
        return { ...formula, holds: holdsWithout(kind), isUntouched: undefined };
      },
      isOverruled: (state) => holds(state) !== formula.holds(state),
      isUntouched: undefined,
    };
  }

  private quietly<Result>(work: () => Result): Result {
    return this.parts.spec.context.with({ output: () => undefined }, work);
  }

  private early(values: SlotValues): SlotValues {
    return values.map((value, slot) => (this.clocks.has(slot) ? withTimeLeft(value) : value));
  }

  /**
   * Why the predicate has its wanted value. True if it needs no excuse, and false if it needs a clock which holds up
   * nobody who matters to it.
   */
  private groundsOf(test: Test, state: State, { wanted, goal, conjunct }: Position): Excuse | boolean {
    const { rows } = this.engine;
    const hasTimeLeft = (clock: Value): boolean => withTimeLeft(clock) === clock;
    if ([...this.clocks].every((slot) => hasTimeLeft(rows.valueIn(asRow(state), slot)))) return true;
    const values = rows.valuesOf(asRow(state));
    const early = this.early(values);
    const read = new Set<number>();
    if (this.observed(test, early, read) === wanted) return true;
    // In `<>Done \/ <>TimeIsUp(clock)`, the excuse stands alone.
    const goals =
      read.size > 0 ? [test] : predicatesIn(conjunct).map(({ holdsOnValues = test }) => holdsOnValues);
    const before = goals.map((each) => this.observed(each, early, read));
    if (read.size === 0) return true;
    const isExcused = (mayBorrow: boolean): boolean => {
      const excused = this.quietly(() =>
        this.withAwaitedEnds(early, values, read, goal === 'lasting', mayBorrow),
      );
      return this.observed(test, excused, new Set()) === wanted;
    };
    const isBorrowed = !isExcused(false);
    if (isBorrowed && !isExcused(true)) return false;
    const isGoal = (later: SlotValues): boolean =>
      goals.some((each, at) => this.observed(each, this.early(later), new Set()) !== before[at]);
    return { isBorrowed, excused: { values, isGoal, ...this.influencesOn(read) } };
  }

  /** The processes that can affect some slots, even through others, and all the slots that they use. */
  private influencesOn(read: ReadonlySet<number>): Pick<Excused, 'processes' | 'slots'> {
    const slots = new Set(read);
    const processes = new Set<RunnerProcess>();
    for (const slot of slots)
      for (const process of this.writers.get(slot) ?? []) {
        if (processes.size === processes.add(process).size) continue;
        for (const each of this.used.get(process) ?? this.writers.keys()) slots.add(each);
        for (const [each, writers] of this.writers) if (writers.has(process)) slots.add(each);
      }
    return { slots, processes: [...processes] };
  }

  /** `early` with the clocks of `values` that hold up a change to one of the `slots`. */
  private withAwaitedEnds(
    early: SlotValues,
    values: SlotValues,
    slots: Set<number>,
    isLasting: boolean,
    mayBorrow: boolean,
  ): SlotValues {
    let result = early;
    const asked = new Set<RunnerProcess>();
    for (const slot of slots)
      for (const process of this.writers.get(slot) ?? []) {
        const attempt = asked.has(process) ? undefined : this.runner.attemptOf(process, values);
        asked.add(process);
        if (attempt === undefined) continue;
        result = this.runner.stateWith(result, attempt.awaited, 'reached');
        // A loop may look at the time in only one of its steps.
        for (const clock of isLasting && !attempt.isBlocked ? clocksOf(process) : [])
          result = result.with(clock.slot, values[clock.slot] as Value);
        if (!mayBorrow) continue;
        const used = this.used.get(process);
        for (const each of used && attempt.isBlocked ? attempt.slots : (used ?? values.keys()))
          slots.add(each);
      }
    return result;
  }

  /** Adds the slots that a predicate reads, except clocks. Undefined if it fails, as it may behind a false TimeIsUp. */
  private observed(test: Test, values: SlotValues, read: Set<number>): boolean | undefined {
    const get = (target: SlotValues, key: string | symbol): unknown => {
      const slot = typeof key === 'string' ? Number(key) : NaN;
      if (slot >= 0 && !this.clocks.has(slot)) read.add(slot);
      return Reflect.get(target, key);
    };
    try {
      return test(new Proxy(values, { get }));
    } catch (error) {
      if (error instanceof TlaEvaluationError) return undefined;
      throw error;
    }
  }
}

const unchangedByReads = new Set([
  undefined,
  'SharedVariable',
  'Immutable',
  'Persistent',
  'Replicated',
  'Crdt',
]);

function under(operator: 'always' | 'eventually', at: Position): Position {
  if ((operator === 'eventually') === at.wanted) return { ...at, goal: 'once' };
  return at.goal === 'none' ? at : { ...at, goal: 'lasting' };
}

function predicatesIn(formula: Formula): readonly Extract<Formula, { kind: 'state' }>[] {
  if ('operand' in formula) return predicatesIn(formula.operand);
  if ('operands' in formula) return formula.operands.flatMap(predicatesIn);
  if ('left' in formula) return [formula.left, formula.right].flatMap(predicatesIn);
  return formula.kind === 'state' ? [formula] : [];
}

/** True if TimeIsUp holds in a state, but does not count for a property. */
export function isExcuseDenied(property: Formula, state: State): boolean {
  try {
    return predicatesIn(property).some(({ isOverruled }) => isOverruled?.(state));
  } catch (error) {
    // The check did not need this predicate here.
    if (error instanceof TlaEvaluationError) return false;
    throw error;
  }
}
