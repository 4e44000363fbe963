/**
 * Lines up a value of the settings with the model's value. Each of its parts gets all that the model has in the same place:
 *
 *     the model              the settings                 the part     its examples
 *     {<<"a", 1>>}           {<<"session", 30>>}          30           1
 *     [tea |-> 1, oil |-> 2] [tea |-> 3, jam |-> 4]       3            1
 *                                                         4            1 and 2, since the model has no "jam"
 */
import { TlaEvaluationError, ValueMap, isFunctionLike, isModelValue, isSet } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { entriesOf } from '../../tla/leaves.ts';
import { isListable } from '../../tla/value.ts';

export interface ComparedPart {
  readonly part: Value;
  readonly examples: Examples;
  /** True within a field that the model lacks, of a record that has others of the model's fields. */
  readonly isInNewField: boolean;
}

/** The model may have thousands of sets such as `1..60000`, and their first elements show their kinds well enough. */
const mostElements = 100;

/** The value itself, and then its elements, keys and results at any depth. */
export function comparedPartsOf(real: Value, model: Value): readonly ComparedPart[] {
  const parts: ComparedPart[] = [];
  const visit = (part: Value, examples: Examples, isInNewField: boolean): void => {
    parts.push({ part, examples, isInNewField });
    for (const element of firstElementsOf(part, Infinity) ?? [])
      visit(element, examples.elements, isInNewField);
    const entries = entriesOf(part);
    const isRecord = entries.some(
      ([key]) => typeof key === 'string' && examples.resultsAt(key) !== undefined,
    );
    for (const [key, result] of entries) {
      const known = examples.resultsAt(key);
      visit(key, examples.keys, isInNewField);
      visit(result, known ?? examples.results, isInNewField || (isRecord && known === undefined));
    }
  };
  visit(real, new Examples([model]), false);
  return parts;
}

/** The values that the model has in one place. Many real parts ask about the same place, so it keeps its answers. */
export class Examples {
  /** The first value of each kind. All model values are listed, because each may have its own meaning. */
  readonly samples: readonly Value[];
  private readonly values: readonly Value[];
  private knownElements: Examples | undefined;
  private knownEntries: EntryExamples | undefined;

  constructor(values: readonly Value[]) {
    this.values = values;
    const samples = new Map<string, Value>();
    for (const value of values) {
      const sort = isModelValue(value) ? `model value ${value.name}` : kindOf(value);
      if (!samples.has(sort)) samples.set(sort, value);
    }
    this.samples = [...samples.values()];
  }

  get elements(): Examples {
    return (this.knownElements ??= new Examples(
      this.values.flatMap((set) => firstElementsOf(set, mostElements) ?? []),
    ));
  }

  get keys(): Examples {
    return this.entries.keys;
  }

  get results(): Examples {
    return this.entries.results;
  }

  /** The string keys that each of the functions has. */
  get commonFields(): readonly string[] {
    return this.entries.commonFields;
  }

  /** Undefined if no function has the key. */
  resultsAt(key: Value): Examples | undefined {
    return this.entries.byKey.get(key);
  }

  private get entries(): EntryExamples {
    return (this.knownEntries ??= entryExamplesOf(this.values.filter(isFunctionLike)));
  }
}

interface EntryExamples {
  readonly keys: Examples;
  readonly results: Examples;
  readonly byKey: ValueMap<Examples>;
  readonly commonFields: readonly string[];
}

function entryExamplesOf(functions: readonly Value[]): EntryExamples {
  const entries = functions.flatMap(entriesOf);
  const resultsByKey = new ValueMap<Value[]>();
  const keys: Value[] = [];
  for (const [key, result] of entries) {
    const results = resultsByKey.get(key) ?? [];
    if (results.length === 0) keys.push(key);
    results.push(result);
    resultsByKey.set(key, results);
  }
  const resultsAt = (key: Value): readonly Value[] => resultsByKey.get(key) ?? [];
  const byKey = new ValueMap<Examples>();
  for (const key of keys) byKey.set(key, new Examples(resultsAt(key)));
  return {
    keys: new Examples(keys),
    results: new Examples(entries.map(([, result]) => result)),
    byKey,
    commonFields: keys
      .filter((key) => typeof key === 'string')
      .filter((key) => resultsAt(key).length === functions.length),
  };
}

export function kindOf(value: Value): string {
  if (typeof value === 'number' || typeof value === 'bigint') return 'integer';
  if (typeof value === 'string') return 'string';
  if (typeof value === 'boolean') return 'Boolean';
  if (isModelValue(value)) return 'model value';
  return isSet(value) ? 'set' : 'function';
}

/** True for a set that shows none of its elements. */
export function isOpaque(value: Value): boolean {
  return isSet(value) && firstElementsOf(value, 1) === undefined;
}

/**
 * A set such as `1..1000000` cannot be listed, and its first element shows its kind. Undefined if the set is infinite, or
 * too large to give even that.
 */
function firstElementsOf(value: Value, most: number): readonly Value[] | undefined {
  if (!isSet(value)) return [];
  try {
    const length = Math.min(value.size, isListable(value) ? most : 1);
    return Array.from({ length }, (_, position) => value.elementAt(position));
  } catch (error) {
    if (error instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}
