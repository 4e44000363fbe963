/**
 * The disk form of a durable archetype. A structure stores a set whole, and a sequence by position, so one step of a long
 * queue would rewrite all of it. Each long set or sequence among the archetype's variables therefore becomes a table in
 * which an element keeps its key.
 */
import {
  asFunction,
  asInteger,
  canonicalFunction,
  compare,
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
import { EnumeratedSet } from '../../tla/sets/enumerated-set.ts';
import type { DiskForm } from './persistent-structure.ts';

const longestWhole = 128;
/** With this key for its head, the table of a sequence is never a sequence itself. */
const lowestKey = 2;

interface Spread {
  readonly collection: TlaTuple | EnumeratedSet;
  readonly elements: readonly Value[];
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
      const [name, value] = [variables.keyAt(position) as string, variables.valueAt(position)];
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
      const [name, table] = [tables.keyAt(position) as string, asFunction(tables.valueAt(position))];
      state = exceptPath(state, ['variables', name], (kind) => {
        const elements = Array.from({ length: table.size }, (_, at) =>
          kind === 'set' ? table.keyAt(at) : table.valueAt(at),
        );
        const collection = kind === 'set' ? EnumeratedSet.ofSorted(elements) : TlaTuple.of(elements);
        this.spreads.set(name, { collection, elements, table });
        return collection;
      });
    }
    return state;
  }
}

/** Derives the table from the last one, so that the two share everything else. */
function spreadOf(collection: Spread['collection'], last: Spread | undefined): Spread {
  if (last?.collection === collection) return last;
  const elements = collection.toArray();
  const isSet = collection instanceof EnumeratedSet;
  if (last?.collection.constructor === collection.constructor) {
    const edits = isSet ? setEdits(last.elements, elements) : sequenceEdits(last, elements);
    if (edits.length < elements.length / 2)
      return { collection, elements, table: edits.reduce(edited, last.table) };
  }
  const table = isSet
    ? canonicalFunction(
        elements,
        elements.map(() => true),
      )
    : canonicalFunction(
        elements.map((_, position) => lowestKey + position),
        elements,
      );
  return { collection, elements, table };
}

function edited(table: Value, [key, value]: Edit): Value {
  return value === undefined
    ? withoutKey(asFunction(table), key)
    : mergeFunctions(singletonFunction(key, value), table);
}

/** Removals come first, so the table never holds elements of two sets that cannot be compared. */
function setEdits(before: readonly Value[], after: readonly Value[]): Edit[] {
  const [removed, added]: [Edit[], Edit[]] = [[], []];
  for (let [i, j] = [0, 0]; i < before.length || j < after.length;) {
    const [old, now] = [before[i], after[j]];
    const order = old === now ? 0 : old === undefined ? 1 : now === undefined ? -1 : compare(old, now);
    if (order < 0) removed.push([old as Value, undefined]);
    if (order > 0) added.push([now as Value, true]);
    if (order <= 0) i += 1;
    if (order >= 0) j += 1;
  }
  return [...removed, ...added];
}

/** Assumes that elements have left at the front. If that is wrong, there are only more edits. */
function sequenceEdits({ elements: before, table }: Spread, after: readonly Value[]): Edit[] {
  const firstKey = asInteger(asFunction(table).keyAt(0));
  const shift = Math.max(0, before.indexOf(after[0] as Value));
  const edits: Edit[] = [];
  for (let position = 0; position < Math.max(before.length, shift + after.length); position += 1) {
    const now = position < shift ? undefined : after[position - shift];
    if (now !== before[position]) edits.push([firstKey + position, now]);
  }
  return edits;
}
