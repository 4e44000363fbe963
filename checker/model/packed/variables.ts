/** Reads and writes of variables, and of the elements of spread functions. */
import type { ModelVariable } from '../../../compiler/internals.ts';
import { indexIn } from '../words/order.ts';
import { ABSENT, SET } from '../words/word.ts';
import { bail, isLiteral, storedElement, toWord, word } from './operands.ts';
import type { Operand, Scalar, Scope, Spread, StateView } from './scope.ts';
import { entryOf } from './storage.ts';

export function read(variable: ModelVariable, state: StateView, scope: Scope): Operand {
  if (typeof state !== 'string') return state.get(variable) ?? bail(scope);
  const { code, subject } = scope;
  return code.once(`${state}.${variable.index}`, (): Operand => {
    const storage = subject.storages[variable.index];
    if (storage === undefined) return word(`${state}[${subject.rows.firstPart(slotOf(variable))}]`);
    return { type: 'spread', storage, row: state, updates: [] };
  });
}

function slotOf({ name, place }: ModelVariable): number {
  if (place.kind !== 'shared') throw new Error(`packing: ${name} has a slot for each process`);
  return place.slot;
}

/** The index of a key in the domain of a spread function. Bails out if it is not there. */
export function indexOfKey(spread: Spread, key: string, scope: Scope): string {
  const index = indexOrNegative(spread, key, scope);
  if (isLiteral(index)) return Number(index) < 0 ? bail(scope).text : index;
  scope.code.bailIf(`${index} < 0`);
  return index;
}

function indexOrNegative({ storage: { keys, domain } }: Spread, key: string, scope: Scope): string {
  const { code } = scope;
  const { heap } = scope.subject.rows;
  if (heap.kindOf(domain) !== SET) return '-1';
  if (isLiteral(key)) return String(indexIn(heap, domain, Number(key)));
  const words = keys.map((_, index) => heap.itemOf(domain, index));
  const [first = 0] = words;
  if (words.every((each, index) => each === first + index))
    return code.compute(`${key} >= ${first} && ${key} < ${first + words.length} ? ${key} - ${first} : -1`);
  const comparisons = `${words.map((each, index) => `${key} === ${each} ? ${index} : `).join('')}-1`;
  return code.compute(words.length <= MOST_COMPARED ? comparisons : `indexIn(heap, ${domain}, ${key})`);
}

/** The element of a flat spread function without updates, or ABSENT where reading it would bail out. */
export function peekAt(spread: Spread, key: string, scope: Scope): string {
  const { code } = scope;
  const index = indexOrNegative(spread, key, scope);
  if (Number(index) < 0) return String(ABSENT);
  const element = `${spread.row}[${entryOf(spread.storage.parts, index, (table) => code.external(table))}]`;
  return isLiteral(index) ? element : code.compute(`${index} < 0 ? ${ABSENT} : ${element}`);
}

/** A key is compared inline with this many elements of a set at most. */
export const MOST_COMPARED = 6;

export function elementAt(spread: Spread, index: string, scope: Scope): Scalar {
  const text = spread.updates.reduce(
    (earlier, update) => `${index} === ${update.index} ? ${update.word} : ${earlier}`,
    storedElement(spread, index, scope),
  );
  return word(scope.code.compute(text));
}

/** Stores the next value of a variable in the successor, which starts as a copy of `row`. */
export function write(variable: ModelVariable, value: Operand, scope: Scope): void {
  const { code, subject } = scope;
  const storage = subject.storages[variable.index];
  if (
    value.type === 'spread' &&
    value.storage === storage &&
    !(storage.isNested && value.updates.length > 0)
  ) {
    if (value.row !== 'row')
      for (const part of partsOf(storage, scope)) code.add(`out.put(${part}, ${value.row}[${part}]);`);
    for (const update of value.updates)
      code.add(
        `out.put(${entryOf(storage.parts, update.index, (table) => code.external(table))}, ${update.word});`,
      );
    return;
  }
  const text = toWord(value, scope);
  if (storage === undefined) {
    const part = subject.rows.firstPart(slotOf(variable));
    if (text !== `row[${part}]`) code.add(`out.put(${part}, ${text});`);
  } else if (storage.slots === undefined) code.add(`out.putSlot(${slotOf(variable)}, ${text});`);
  else {
    const [method, targets] = storage.isNested ? ['putSlot', storage.slots] : ['put', storage.parts];
    targets.forEach((target, index) => code.add(`out.${method}(${target}, heap.itemOf(${text}, ${index}));`));
  }
}

/** Prepares a value for `write`. A variable of processes must be a function on exactly these processes. */
export function assignable(variable: ModelVariable | undefined, value: Operand, scope: Scope): Operand {
  const storage = variable && scope.subject.storages[variable.index];
  const result = value.type === 'lazy' || value.type === 'interval' ? word(toWord(value, scope)) : value;
  if (storage?.slots !== undefined && !(value.type === 'spread' && value.storage === storage))
    requireDomain(toWord(result, scope), storage, scope);
  return result;
}

/** Bails out unless the word is a function on exactly the keys of the storage. */
export function requireDomain(f: string, { domain }: Spread['storage'], { code }: Scope): void {
  code.bailIf(`!isPackedFunction(heap, ${f}) || domain(heap, ${f}) !== ${domain}`);
}

/** The parts that hold a spread function. */
export function partsOf(storage: Spread['storage'], { subject: { rows } }: Scope): readonly number[] {
  return storage.slots === undefined
    ? [storage.whole as number, ...storage.parts]
    : [...storage.slots].flatMap((slot) => rows.partsOf(slot));
}
