import type { ModelLayout, ModelVariable } from '../../../compiler/internals.ts';
import type { Site, Value } from '../../../runtime/tla/index.ts';
import {
  TlaSet,
  applyFunction,
  domain,
  elementCount,
  elements,
  isFunctionLike,
  equals,
  fail,
  makeSet,
  memberOf,
  sameValue,
} from '../../../runtime/tla/index.ts';
import type { Branches } from '../branches.ts';

/** A state in which some slots may have no value. */
export type PartialState = readonly (Value | undefined)[];

/** The part of `Machine` that a successor under construction uses. `Machine` documents each member. */
export interface StateReader {
  readonly state: readonly Value[];
  slotIn(state: PartialState, slot: number, site?: Site): Value;
  variableIn(state: readonly Value[], variable: ModelVariable): Value;
  ownersOf(
    variable: ModelVariable,
  ): { readonly keys: readonly Value[]; readonly slots: readonly number[] } | undefined;
  finish(value: Value): void;
  noteWait(number: number, values: readonly unknown[]): void;
}

/** A variable by its index, or within ENABLED a variable of an instance by a tuple that starts with its name. */
type Target = Value;

/** The elements of a larger set such as `[S -> T]` are built one at a time, since they might not fit in memory. */
const MOST_LISTED = 1 << 17;
/** A choice from a still larger set would take hours, so it is reported as too large. */
export const MOST_CANDIDATES = 1 << 28;

/** Entries of the trail that are not slots. */
const INSTANCE_VALUE = -1;
const CHOICE = -2;
const GUARD = -3;

/** A successor while a compiled action builds it. A trail lists what was determined, so that the action can backtrack. */
export class NextState {
  /** The state that the step starts in. */
  from: readonly Value[] = [];
  /** Undefined for a slot that has no value yet, and for an UNCHANGED one: copying it would count as reading it. */
  readonly values: (Value | undefined)[];
  /** The length of the trail. */
  mark = 0;
  /** The step of the algorithm that the action contains, or TERMINATED. */
  step: number | undefined = undefined;
  branches: Branches | undefined = undefined;
  /** The history of crashes after that step, in a model with restarts. */
  history: Value | undefined = undefined;
  /** The choices on the current branch, if the code records them. */
  readonly recorded: { readonly number: number; readonly value: Value }[] = [];
  private readonly machine: StateReader;
  private readonly variables: readonly ModelVariable[];
  /** By variable: its slot, or -1 if each process has one. */
  private readonly slots: Int32Array;
  private readonly determined: Uint8Array;
  private open: number;
  private readonly trail: number[] = [];
  private readonly ofInstances: { readonly target: Target; readonly value: Value }[] = [];
  /** Counts the assignments that were undone. */
  private retractions = 0;

  constructor(machine: StateReader, { variables, historySlot }: ModelLayout, size: number) {
    this.machine = machine;
    this.variables = variables;
    this.slots = Int32Array.from(variables, ({ place }) => (place.kind === 'shared' ? place.slot : -1));
    this.values = new Array<Value | undefined>(size).fill(undefined);
    this.determined = new Uint8Array(size);
    this.open = historySlot === undefined ? size : size - 1;
  }

  get isComplete(): boolean {
    return this.open === 0;
  }

  /** An initial predicate reads the state that it builds. */
  get isInitial(): boolean {
    return this.from === this.values;
  }

  isDetermined(slot: number): boolean {
    return this.determined[slot] === 1;
  }

  /** Undoes everything since `mark`. */
  undo(mark: number): void {
    while (this.mark > mark) {
      this.mark -= 1;
      this.retractions = (this.retractions + 1) | 0;
      const entry = this.trail[this.mark] as number;
      if (entry >= 0) {
        this.determined[entry] = 0;
        this.values[entry] = undefined;
        this.open += 1;
      } else if (entry === CHOICE) this.recorded.pop();
      else if (entry === INSTANCE_VALUE) this.ofInstances.pop();
    }
  }

  /** `x' = value`. False if x' has another value already. */
  assign(target: Target, value: Value, site: Site): boolean {
    const slot = typeof target === 'number' ? (this.slots[target] as number) : -1;
    const known = slot >= 0 && this.determined[slot] === 0 ? undefined : this.valueOf(target);
    if (known !== undefined) return equals(known, value, site);
    if (typeof value === 'object') this.machine.finish(value);
    if (slot >= 0) this.determine(slot, value);
    else if (typeof target === 'number') this.distribute(target, value, site);
    else {
      this.ofInstances.push({ target, value });
      this.trail[this.mark++] = INSTANCE_VALUE;
    }
    return true;
  }

  /** `UNCHANGED x`. False if x' has another value already. */
  keep(variable: number): boolean {
    const slot = this.slots[variable] as number;
    return slot >= 0 ? this.keepSlot(slot) : this.slotsOf(variable).every((own) => this.keepSlot(own));
  }

  /** Gives a slot a value. False if it has another one already. */
  unify(slot: number, value: Value): boolean {
    if (this.isDetermined(slot)) return sameValue(this.machine.slotIn(this.values, slot), value);
    this.determine(slot, value);
    return true;
  }

  /** The values that `x' \in set` allows. */
  candidates(target: Target, set: Value, site: Site): Iterable<Value> {
    const known = this.valueOf(target);
    if (known !== undefined) return memberOf(known, set, site) ? [known] : [];
    return this.choices(set, this.nameOf(target), site);
  }

  /** The elements of a set that `name` is chosen from. */
  choices(set: Value, name: string, site: Site): Iterable<Value> {
    const size = elementCount(finite(set, name, site), site);
    const isStreamed = size > MOST_LISTED && size <= MOST_CANDIDATES && (set as TlaSet).listed === null;
    return isStreamed ? oneByOne(set as TlaSet) : elements(set, site);
  }

  hasChoices(set: Value, name: string, site: Site): boolean {
    return elementCount(finite(set, name, site), site) > 0;
  }

  /** An argument of a recursive action. It may read next values or be primed, so its value is cached only while neither state changes. */
  argument(evaluate: () => Value): () => Value {
    let cached: { readonly value: Value; readonly at: number; readonly state: object } | undefined;
    return () => {
      const { state } = this.machine;
      if (cached?.at !== this.retractions || cached.state !== state)
        cached = { value: evaluate(), at: this.retractions, state };
      return cached.value;
    };
  }

  record(number: number, value: Value): void {
    this.recorded.push({ number, value });
    this.trail[this.mark++] = CHOICE;
  }

  /** Reports a guard that is FALSE, with the length of the trail as a measure of how far its branch got. */
  passes(guard: number, holds: boolean): boolean {
    if (holds) this.trail[this.mark++] = GUARD;
    else this.machine.noteWait(guard, [this.mark]);
    return holds;
  }

  /** The next value of a variable of an instance. */
  ofInstance(target: Target, site: Site): Value {
    return this.valueOf(target) ?? this.failReading(target, site);
  }

  /** Fails unless every variable has a value. `site` is the action. */
  requireComplete(site: Site): void {
    if (this.open === 0) return;
    const missing = this.variables.filter(({ index }) => !this.hasValue(index));
    const { index, name, isBeside } = missing[0] as ModelVariable;
    const names = missing.map((variable) => this.nameOf(variable.index)).join(', ');
    const subject = this.isInitial ? 'initial predicate' : 'action';
    const cause = `The ${subject} does not assign a value to ${names}.`;
    const beside = isBeside
      ? `\n  ${name} is declared with VARIABLE outside the algorithm, so the algorithm does not set it.`
      : '';
    const other = this.isInitial ? `${name} \\in S` : `UNCHANGED ${name}`;
    const remedy = `Write ${this.nameOf(index)} = e or ${other} in every branch.`;
    fail('unknown-successor', `${cause}${beside}\n  ${remedy}`, [], site);
  }

  /** Reports that a slot was read before it had a value. */
  failUndetermined(slot: number, site: Site | undefined): never {
    return this.failReading(
      this.variables.findIndex(({ index }) => this.slotsOf(index).includes(slot)),
      site,
    );
  }

  private failReading(target: Target, site: Site | undefined): never {
    const name = this.nameOf(target);
    const whole = name.slice(0, -1);
    const isFunction = typeof target === 'number' && !this.isInitial && this.hasFunctionIn(target);
    const update = isFunction ? `To change one element, write ${name} = [${whole} EXCEPT ![i] = e].\n  ` : '';
    const remedy = `${update}Put ${name} = e or ${name} \\in S in an earlier conjunct.`;
    return fail('undetermined', `${name} is read before it has a value.\n  ${remedy}`, [], site);
  }

  private hasFunctionIn(variable: number): boolean {
    const value = this.from[this.slots[variable] ?? -1];
    return value !== undefined && isFunctionLike(value);
  }

  private keepSlot(slot: number): boolean {
    const { machine } = this;
    // The second action of a composition starts in the intermediate state, and an initial predicate in none.
    if (this.determined[slot] === 1 || machine.state !== this.from || this.isInitial)
      return this.unify(slot, machine.slotIn(machine.state, slot));
    this.determine(slot, undefined);
    return true;
  }

  private determine(slot: number, value: Value | undefined): void {
    this.values[slot] = value;
    this.determined[slot] = 1;
    this.open -= 1;
    this.trail[this.mark++] = slot;
  }

  /** Gives each process its element of a function. */
  private distribute(variable: number, value: Value, site: Site): void {
    const keys = this.machine.ownersOf(this.variables[variable] as ModelVariable)?.keys ?? [];
    if (!sameValue(domain(value, site), makeSet(keys))) {
      const message = `${this.nameOf(variable)} must be a function over the processes that declare it`;
      fail('not-the-processes', message, [value], site);
    }
    this.slotsOf(variable).forEach((slot, position) => {
      this.determine(slot, applyFunction(value, keys[position] as Value, site));
    });
  }

  private slotsOf(variable: number): readonly number[] {
    const owners = this.machine.ownersOf(this.variables[variable] as ModelVariable);
    return owners?.slots ?? [this.slots[variable] as number];
  }

  private hasValue(variable: number): boolean {
    return this.slotsOf(variable).every((slot) => this.isDetermined(slot));
  }

  private valueOf(target: Target): Value | undefined {
    if (typeof target !== 'number')
      return this.ofInstances.find((each) => sameValue(each.target, target))?.value;
    if (!this.hasValue(target)) return undefined;
    return this.machine.variableIn(this.values as Value[], this.variables[target] as ModelVariable);
  }

  private nameOf(target: Target): string {
    const name = typeof target === 'number' ? this.variables[target]?.name : applyFunction(target, 1);
    return `${String(name)}${this.isInitial ? '' : "'"}`;
  }
}

function* oneByOne(set: TlaSet): Generator<Value> {
  for (let position = 0; position < set.size; position += 1) yield set.elementAt(position);
}

function finite(set: Value, name: string, site: Site): Value {
  if (!(set instanceof TlaSet) || set.size !== Infinity) return set;
  const remedy = 'Use a finite set, or replace this one in the configuration: Nat <- MCNat.';
  return fail(
    'not-enumerable',
    `Cannot enumerate ${name} over the infinite set {0}.\n  ${remedy}`,
    [set],
    site,
  );
}
