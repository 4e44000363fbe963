/**
 * The disk form of a durable archetype. A structure stores a set whole, and a sequence by position, so one step of a long
 * queue would rewrite all of it. Each long set or sequence among the archetype's variables therefore becomes a table in
 * which an element keeps its key.
 */
import {
  asFunction,
  asInteger,
  canonicalFunction,
  emptyTuple,
  exceptPath,
  fieldOf,
} from '../../tla/index.ts';
import {
  makeRecordFromObject,
  makeTuple,
  mergeFunctions,
  singletonFunction,
  TlaTuple,
  withoutKey,
} from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { changesBetween } from '../../tla/functions/function-changes.ts';
import { EnumeratedSet } from '../../tla/sets/enumerated-set.ts';
import type { DiskForm } from './persistent-structure.ts';

const longestWhole = 128;
/** With this key for its head, the table of a sequence is never a sequence itself. */
const lowestKey = 2;

interface Spread {
  readonly collection: TlaTuple | EnumeratedSet;
  /** For a set, TRUE for each element. For a sequence, the elements under consecutive integers. */
  readonly table: Value;
}

/** The new value of a key, or undefined if it is removed. */
type Edit = readonly [key: Value, value: Value | undefined];

/** Stores `<<state, tables>>`. In the state, a variable that has a table holds the word "set" or "sequence". */
export class SpreadVariables implements DiskForm {
  private spreads = new Map<string, Spread>();

  toDisk(state: Value): Value {
    const variables = asFunction(fieldOf(state, 'variables'));
    const spreads = new Map<string, Spread>();
    let rest = state;
    for (let position = 0; position < variables.size; position += 1) {
      const name = variables.keyAt(position) as string;
      const value = variables.valueAt(position);
      if (!(value instanceof TlaTuple || value instanceof EnumeratedSet) || value.size <= longestWhole)
        continue;
      spreads.set(name, spreadOf(value, this.spreads.get(name)));
      rest = exceptPath(rest, ['variables', name], () => (value instanceof TlaTuple ? 'sequence' : 'set'));
    }
    this.spreads = spreads;
    const tables = Object.fromEntries([...spreads].map(([name, { table }]) => [name, table]));
    return makeTuple(rest, spreads.size === 0 ? emptyTuple : makeRecordFromObject(tables));
  }

  fromDisk(stored: Value): Value {
    let state = asFunction(stored).valueAt(0);
    const tables = asFunction(asFunction(stored).valueAt(1));
    for (let position = 0; position < tables.size; position += 1) {
      const name = tables.keyAt(position) as string;
      const table = asFunction(tables.valueAt(position));
      state = exceptPath(state, ['variables', name], (kind) => {
        const elements = Array.from({ length: table.size }, (_, at) =>
          kind === 'set' ? table.keyAt(at) : table.valueAt(at),
        );
        const collection = kind === 'set' ? EnumeratedSet.ofSorted(elements) : TlaTuple.of(elements);
        this.spreads.set(name, { collection, table });
        return collection;
      });
    }
    return state;
  }
}

/** Derives the table from the last one, so that the two share everything else. */
function spreadOf(collection: Spread['collection'], last: Spread | undefined): Spread {
  if (last?.collection === collection) return last;
  const isSet = collection instanceof EnumeratedSet;
  if (last?.collection.constructor === collection.constructor) {
    const edits = isSet
      ? setEdits(last.collection as EnumeratedSet, collection)
      : sequenceEdits(last, collection.toArray());
    if (edits.length < collection.size / 2) return { collection, table: edits.reduce(edited, last.table) };
  }
  const elements = collection.toArray();
  const table = isSet
    ? canonicalFunction(
        elements,
        elements.map(() => true),
      )
    : canonicalFunction(
        elements.map((_, position) => lowestKey + position),
        elements,
      );
  return { collection, table };
}

function edited(table: Value, [key, value]: Edit): Value {
  return value === undefined
    ? withoutKey(asFunction(table), key)
    : mergeFunctions(singletonFunction(key, value), table);
}

/** Removals come first, so the table never holds elements of two sets that cannot be compared. */
function setEdits(last: EnumeratedSet, set: EnumeratedSet): Edit[] {
  const removed: Edit[] = [];
  const added: Edit[] = [];
  const next = changesBetween(last.tree, set.tree);
  for (let change = next(); change !== undefined; change = next()) {
    if (change.after === undefined) removed.push([change.key, undefined]);
    if (change.before === undefined) added.push([change.key, true]);
  }
  return [...removed, ...added];
}

/** Assumes that elements have left at the front. If that is wrong, there are only more edits. */
function sequenceEdits({ collection, table }: Spread, after: readonly Value[]): Edit[] {
  const before = collection.toArray();
  const firstKey = asInteger(asFunction(table).keyAt(0));
  const shift = Math.max(0, before.indexOf(after[0] as Value));
  const edits: Edit[] = [];
  for (let position = 0; position < Math.max(before.length, shift + after.length); position += 1) {
    const now = position < shift ? undefined : after[position - shift];
    if (now !== before[position]) edits.push([firstKey + position, now]);
  }
  return edits;
}
