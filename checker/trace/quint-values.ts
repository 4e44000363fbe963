import type { TlaFunctionLike, Value } from '../../runtime/tla/index.ts';
import {
  ModelValue,
  TlaRecord,
  TlaSet,
  TlaTuple,
  isFunctionLike,
  toTlaString,
} from '../../runtime/tla/index.ts';
import type { ItfValue } from './itf-values.ts';
import { entriesOf, mostElements, toItf } from './itf-values.ts';

export type ItfWriter = (value: Value) => ItfValue;

/**
 * A writer for all values that one place takes, such as a variable. Quint's tools read ITF into types, so a place must
 * keep its form: a function cannot be a list while it is empty and a map later. Model values become strings.
 * @param areElements True inside a set or a sequence, where records with different fields are usually messages.
 */
export function uniformWriter(values: readonly Value[], areElements = false): ItfWriter {
  const collections = [...new Set(values)].filter(isCollection);
  const sets = collections.filter((value) => value instanceof TlaSet);
  const functions = collections.flatMap((value) => (isFunctionLike(value) ? [value.evaluated()] : []));
  const element =
    sets.length === 0
      ? toItf
      : uniformWriter(
          sets.flatMap((set) => set.toArray()),
          true,
        );
  const whole = functions.length === 0 ? toItf : functionWriter(functions, areElements);
  return (value) => {
    if (value instanceof ModelValue) return toTlaString(value);
    if (!isCollection(value)) return toItf(value);
    return value instanceof TlaSet ? { '#set': value.toArray().map(element) } : whole(value.evaluated());
  };
}

function functionWriter(
  functions: readonly TlaFunctionLike[],
  areElements: boolean,
): (f: TlaFunctionLike) => ItfValue {
  const entries = functions.flatMap(entriesOf);
  const parts = entries.map(([, part]) => part);
  const columns = new Map<Value, Value[]>();
  const areTuples = functions.every((f) => f instanceof TlaTuple);
  // Quint drops the fields that start with two underscores.
  const areRecords = functions.every(
    (f) => f instanceof TlaRecord && !f.shape.names.some((name) => /^(#|__)/.test(name)),
  );
  for (const [key, part] of areTuples || areRecords ? entries : [])
    if (columns.get(key)?.push(part) === undefined) columns.set(key, [part]);
  const hasOneDomain = functions.every(({ size }) => size === columns.size);
  const hasOneKind = new Set(parts.map(kindOf)).size <= 1;
  const byKey = (): ((f: TlaFunctionLike) => readonly (readonly [Value, ItfValue])[]) => {
    const writers = new Map([...columns].map(([key, column]) => [key, uniformWriter(column)]));
    return (f) => entriesOf(f).map(([key, part]) => [key, (writers.get(key) as ItfWriter)(part)]);
  };
  if (areRecords && (hasOneDomain || areElements || !hasOneKind)) {
    const fields = byKey();
    return (f) => Object.fromEntries(fields(f)) as ItfValue;
  }
  if (areTuples && hasOneDomain && new Set([...columns.values()].map(kindsOf)).size > 1) {
    const components = byKey();
    return (f) => ({ '#tup': components(f).map(([, part]) => part) });
  }
  const value = uniformWriter(parts, areTuples);
  if (areTuples) return (f) => entriesOf(f).map(([, part]) => value(part));
  const key = uniformWriter(
    entries.map(([own]) => own),
    true,
  );
  return (f) => ({ '#map': entriesOf(f).map(([own, part]) => [key(own), value(part)] as const) });
}

function isCollection(value: Value): value is TlaSet | TlaFunctionLike {
  return (value instanceof TlaSet || isFunctionLike(value)) && value.size <= mostElements;
}

function kindOf(value: Value): string {
  if (value instanceof ModelValue) return 'string';
  return typeof value !== 'object' ? typeof value : value instanceof TlaSet ? 'set' : 'function';
}

/** A column of records differs from one of other functions, unless it is empty at times, as a map is. */
function kindsOf(column: readonly Value[]): string {
  if (column.every((value) => value instanceof TlaRecord)) return 'record';
  return [...new Set(column.map(kindOf))].sort().join();
}
