import type { Schema } from '../../schema/index.ts';
import { abbreviate, TlaEvaluationError } from '../../tla/errors.ts';
import {
  asFunction,
  changesBetween,
  emptySet,
  emptyTuple,
  isFunctionLike,
  isRecord,
} from '../../tla/index.ts';
import { isTuple, makeFunctionFromEntries, makeTuple, mergeFunctions } from '../../tla/index.ts';
import { sameValue, singletonFunction } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { EnumeratedSet } from '../../tla/sets/enumerated-set.ts';
import { entriesOf, excess, maximum, partOf, requireCounts } from './counts.ts';
import type { CountKeys } from './counts.ts';
import type { FormerForm, Lattice } from './crdt-type.ts';
import { elementIn, isKey, keyOf } from './element-keys.ts';

/** A set's operations on the counts of one element. */
export interface SetRules {
  readonly name: string;
  readonly keys: CountKeys;
  /** The maximum of two counts must be present only if one of them is. */
  isPresent(counts: Value): boolean;
  /** The change of the counts, or undefined if there is none. */
  write(counts: Value | undefined, id: string, isAdd: boolean): Value | undefined;
}

const isPair = (entry: Value | undefined): boolean =>
  entry !== undefined && isTuple(entry) && entry.size === 2;

function countsIn<Entry extends Value | undefined>(entry: Entry): Entry {
  return (isPair(entry) ? partOf(entry, 1) : entry) as Entry;
}

function elementAt(key: Value, entry: Value | undefined): Value | undefined {
  return isPair(entry) ? partOf(entry, 2) : elementIn(key);
}

/**
 * The state of a set is a function from the key of each element to its counts. If the key is a digest, a present element
 * stands beside them, as `<<counts, element>>`. A removed one is dropped.
 *
 * In the former form, the key is `<<element>>`.
 */
export class SetLattice<Element> implements Lattice<Set<Element>>, FormerForm {
  readonly initial = emptyTuple;
  readonly former = this;
  keepsRemoved = false;
  private readonly rules: SetRules;
  private readonly elements: Schema<Element>;
  /** The last read, with an element that it had to leave out. */
  private last: { state: Value; set: EnumeratedSet; hidden?: Value | undefined } = {
    state: emptyTuple,
    set: emptySet,
  };

  /** Most removed elements have the same counts, and can share one object. */
  private lastRemoved: Value = 0;

  constructor(rules: SetRules, elements: Schema<Element>) {
    this.rules = rules;
    this.elements = elements;
  }

  read(state: Value): EnumeratedSet {
    if (state !== this.last.state)
      this.last = (this.last.hidden === undefined && this.readDifference(state)) || this.readWhole(state);
    return this.last.set;
  }

  readPlain(state: Value): Set<Element> {
    return new Set(
      this.read(state)
        .toArray()
        .map((element) => this.elements.fromValue(element)),
    );
  }

  sizeOf(state: Value): number {
    return this.read(state).size;
  }

  flawOf(state: Value): string | undefined {
    this.read(state);
    const { hidden } = this.last;
    return hidden === undefined
      ? undefined
      : `TLA+ cannot compare its element ${abbreviate(hidden)} with another, so reads leave it out. Remove one of them, and give the set a schema.`;
  }

  write(state: Value, id: string, command: Value): Value {
    const [cmd, element] = isRecord(command) ? [command.get('cmd'), command.get('elem')] : [];
    if ((cmd !== 1 && cmd !== 2) || element === undefined)
      throw new Error(
        `${this.rules.name} has no command ${abbreviate(command)}. Write [cmd |-> 1, elem |-> e] to add, or cmd |-> 2 to remove.`,
      );
    const problem = this.elements.problemWith(element, 'the element');
    if (problem !== undefined) throw problem;
    // Refuses an element that is unlike the others, unless they are unlike each other.
    if (cmd === 1 && this.flawOf(state) === undefined) this.read(state).with(element);
    const key = keyOf(element);
    const counts = this.rules.write(countsIn(partOf(state, key)), id, cmd === 1);
    return counts === undefined ? emptyTuple : singletonFunction(key, this.entryOf(key, counts, element));
  }

  merge(state: Value, change: Value): Value {
    let merged = state;
    for (const [key, part] of entriesOf(change)) {
      const before = partOf(merged, key);
      const counts = maximum(countsIn(before), countsIn(part));
      const entry = this.entryOf(key, counts, elementAt(key, before) ?? elementAt(key, part));
      if (counts !== countsIn(before) || isPair(entry) !== isPair(before))
        merged = mergeFunctions(singletonFunction(key, entry), merged);
    }
    return merged;
  }

  news(state: Value, change: Value): Value | undefined {
    const entries = entriesOf(change).flatMap(([key, part]) => {
      const before = partOf(state, key);
      // Former peers could not be told of this removal so far.
      const isRecalled = this.keepsRemoved && isPair(part) && before !== undefined && !isPair(before);
      const counts = (isRecalled ? maximum : excess)(countsIn(before), countsIn(part));
      return counts === undefined ? [] : [[key, this.entryOf(key, counts, elementAt(key, part))] as const];
    });
    return entries.length === 0 ? undefined : makeFunctionFromEntries(entries);
  }

  parse(value: Value): Value {
    const place = `the state of ${this.rules.name}`;
    const entries = isFunctionLike(value) ? entriesOf(value) : undefined;
    if (entries === undefined || !entries.every(([key]) => isKey(key))) return this.fromFormer(value, place);
    for (const [key, entry] of entries) {
      const element = elementAt(key, entry);
      requireCounts(countsIn(entry), this.rules.keys, place);
      const isWrong = isPair(entry)
        ? !sameValue(keyOf(element as Value), key)
        : element === undefined && this.rules.isPresent(entry);
      if (isWrong) throw new Error(`${place} cannot contain ${abbreviate(entry)} at ${abbreviate(key)}`);
    }
    return value;
  }

  requireFit(state: Value, changes: readonly Value[]): void {
    let merged: Value | undefined;
    for (const [key, entry] of changes.flatMap(entriesOf)) {
      const element = this.presentAt(key, entry);
      const problem = element === undefined ? undefined : this.elements.problemWith(element, 'the element');
      if (problem === undefined) continue;
      merged ??= changes.reduce((sum, change) => this.merge(sum, change), state);
      if (this.presentAt(key, partOf(merged, key)) !== undefined) throw problem;
    }
  }

  toFormer(change: Value, state: Value): Value {
    return makeFunctionFromEntries(
      entriesOf(change).flatMap(([key, part]) => {
        const element = elementAt(key, partOf(state, key));
        return element === undefined ? [] : [[makeTuple(element), countsIn(part)] as const];
      }),
    );
  }

  withoutRemoved(state: Value): Value {
    const removed = entriesOf(state).filter(
      ([, entry]) => isPair(entry) && !this.rules.isPresent(countsIn(entry)),
    );
    return this.merge(state, makeFunctionFromEntries(removed));
  }

  private fromFormer(value: Value, place: string): Value {
    requireCounts(value, ['element', ...this.rules.keys], place);
    return makeFunctionFromEntries(
      entriesOf(value).map(([wrapped, counts]) => {
        const element = partOf(wrapped, 1) as Value;
        const key = keyOf(element);
        return [key, elementIn(key) === undefined ? makeTuple(counts, element) : counts] as const;
      }),
    );
  }

  private entryOf(key: Value, counts: Value, element: Value | undefined): Value {
    const isPresent = this.rules.isPresent(counts);
    if (element !== undefined && elementIn(key) === undefined && (isPresent || this.keepsRemoved))
      return makeTuple(counts, element);
    if (isPresent) return counts;
    if (!sameValue(counts, this.lastRemoved)) this.lastRemoved = counts;
    return this.lastRemoved;
  }

  private presentAt(key: Value, entry: Value | undefined): Value | undefined {
    return entry !== undefined && this.rules.isPresent(countsIn(entry)) ? elementAt(key, entry) : undefined;
  }

  /** States share most of their structure, so the set follows from the last one at the cost of their difference. */
  private readDifference(state: Value): typeof this.last | undefined {
    let { set } = this.last;
    const added: Value[] = [];
    const next = changesBetween(asFunction(this.last.state), asFunction(state));
    for (let change = next(); change !== undefined; change = next()) {
      const before = this.presentAt(change.key, change.before);
      const after = this.presentAt(change.key, change.after);
      if (after !== undefined) added.push(after);
      else if (before !== undefined) set = set.without(before);
    }
    for (const element of added) {
      const larger = including(set, element);
      if (larger === undefined) return undefined;
      set = larger;
    }
    return { state, set };
  }

  /**
   * Replicas that are apart may add elements that no set can hold together. Each replica divides them into the same
   * groups, and shows the largest, so that one odd element hides no others.
   */
  private readWhole(state: Value): typeof this.last {
    const groups: EnumeratedSet[] = [];
    for (const [key, entry] of entriesOf(state)) {
      const element = this.presentAt(key, entry);
      if (element === undefined) continue;
      let position: number = -1;
      let larger: EnumeratedSet | undefined = undefined;
      while (larger === undefined) {
        const group = groups[(position += 1)];
        larger = group === undefined ? emptySet.with(element) : including(group, element);
      }
      groups[position] = larger;
      if (position > 0) groups.sort((a, b) => b.size - a.size);
    }
    return { state, set: groups[0] ?? emptySet, hidden: groups[1]?.toArray()[0] };
  }
}

/** Undefined if the element cannot be compared with those of the set. */
function including(set: EnumeratedSet, element: Value): EnumeratedSet | undefined {
  try {
    return set.with(element);
  } catch (error) {
    if (error instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}
