/** Conversions between the forms of an operand. */
import type { Core } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { compare, makeSet } from '../../../runtime/tla/index.ts';
import type { SlowReason } from '../profiler.ts';
import { pack, popCollection } from '../words/packing.ts';
import { interval, popSet } from '../words/sets.ts';
import type { Word } from '../words/word.ts';
import {
  ABSENT,
  BASE,
  FALSE,
  FUNCTION,
  LAZY,
  MODEL_VALUE,
  SEQUENCE,
  SET,
  STRING,
  TRUE,
} from '../words/word.ts';
import type { Operand, Scalar, Scope, Spread } from './scope.ts';
import { entryOf } from './storage.ts';

export const int = (text: string): Scalar => ({ type: 'int', text });
export const bool = (text: string): Scalar => ({ type: 'bool', text });
export const word = (text: string): Scalar => ({ type: 'word', text });
export const lazy = (text: string): Scalar => ({ type: 'lazy', text });

export function isLiteral(text: string): boolean {
  return /^(?:-?\d+|true|false)$/.test(text);
}

export function literal(value: Value, scope: Scope): Scalar {
  return typeof value === 'boolean'
    ? bool(String(value))
    : pinned(pack(scope.subject.rows.heap, value), scope);
}

export function pinned(value: Word, { subject: { rows } }: Scope): Scalar {
  const text = String(rows.heap.pin(value));
  if (value < BASE) return int(text);
  return rows.heap.kindOf(value) === LAZY ? lazy(text) : word(text);
}

/** The elements of a literal set that is packed. */
export function elementsOf(set: string, { subject }: Scope): readonly Word[] | undefined {
  const { heap } = subject.rows;
  if (!isLiteral(set) || heap.kindOf(Number(set)) !== SET) return undefined;
  return Array.from({ length: heap.sizeOf(Number(set)) }, (_, index) => heap.itemOf(Number(set), index));
}

/** The set of these words. It is built now if they are literals that can be compared. */
export function setOf(words: readonly string[], scope: Scope): Scalar {
  const { heap } = scope.subject.rows;
  const kinds = new Set(words.map((text) => (isLiteral(text) ? heap.kindOf(Number(text)) : LAZY)));
  kinds.delete(MODEL_VALUE);
  if (kinds.size > 1 || Math.max(...kinds) > STRING)
    return word(scope.code.declare(`popSet(heap, ${pushAll(words, scope)})`));
  const start = heap.top;
  for (const text of words) heap.push(Number(text));
  return pinned(popSet(heap, start), scope);
}

export function tupleOf(items: readonly string[], scope: Scope): Scalar {
  return collectionOf(SEQUENCE, 0, items, scope);
}

/** It is built now if the items are literals. */
function collectionOf(kind: number, link: Word, items: readonly string[], scope: Scope): Scalar {
  const { heap } = scope.subject.rows;
  if (!items.every(isLiteral))
    return word(scope.code.declare(`popCollection(heap, ${kind}, ${link}, ${pushAll(items, scope)})`));
  const start = heap.top;
  for (const text of items) heap.push(Number(text));
  return pinned(popCollection(heap, kind, link, start), scope);
}

export function recordOf(fields: readonly (readonly [name: string, word: string])[], scope: Scope): Scalar {
  const sorted = fields.toSorted(([a], [b]) => compare(a, b));
  const domain = literal(makeSet(sorted.map(([name]) => name)), scope).text;
  return collectionOf(
    FUNCTION,
    Number(domain),
    sorted.map(([, value]) => value),
    scope,
  );
}

/** Leaves the evaluation to the generated code, if it ever gets here. The result is never used. */
export function bail({ code }: Scope, reason: SlowReason = 'construct'): Scalar {
  code.add(code.bailout(reason));
  return word('0');
}

/** Pushes words onto the heap's stack, and returns the variable that holds their start. */
export function pushAll(words: readonly string[], { code }: Scope): string {
  const start = code.declare('heap.top');
  for (let at = 0; at < words.length; at += 4) {
    const some = words.slice(at, at + 4);
    code.add(`heap.pushSome(${some.length}, ${[...some, 0, 0, 0].slice(0, 4).join(', ')});`);
  }
  return start;
}

/** Builds an interval or a spread function. */
export function toScalar(operand: Operand, scope: Scope): Scalar {
  const { code } = scope;
  if (operand.type === 'interval') {
    const { low, high } = operand;
    if (!isLiteral(low) || !isLiteral(high)) return lazy(code.compute(`interval(heap, ${low}, ${high})`));
    return pinned(interval(scope.subject.rows.heap, Number(low), Number(high)), scope);
  }
  if (operand.type !== 'spread') return operand;
  return code.once(operand, () => {
    const start = pushAll(
      operand.storage.keys.map((_, index) => storedElement(operand, String(index), scope)),
      scope,
    );
    for (const update of operand.updates)
      code.add(`heap.stack[${start} + ${update.index}] = ${update.word};`);
    return word(code.declare(`popFunction(heap, ${operand.storage.domain}, ${start})`));
  });
}

/** Bails out if the function has changed its domain. */
export function requireSplit({ storage, row }: Spread, { code }: Scope): void {
  if (storage.whole !== undefined) code.bailIf(`${row}[${storage.whole}] !== ${ABSENT}`);
}

/** The code that reads an element from the row, without pending updates. */
export function storedElement(spread: Spread, index: string, scope: Scope): string {
  const { storage, row } = spread;
  const { code } = scope;
  requireSplit(spread, scope);
  const entry = (table: Int32Array): string => entryOf(table, index, () => code.external(table));
  return storage.isNested
    ? `rows.wordIn(${row}, ${entry(storage.slots as Int32Array)})`
    : `${row}[${entry(storage.parts)}]`;
}

/** An expression for the word of a scalar. It writes no statement. */
export function wordText({ type, text }: Scalar): string {
  if (type !== 'bool') return text;
  return isLiteral(text) ? String(text === 'true' ? TRUE : FALSE) : `(${text} ? ${TRUE} : ${FALSE})`;
}

/** The inverse of `wordText`. */
export function fromWord(text: string, type: Scalar['type']): Scalar {
  return { type, text: type === 'bool' ? `(${text} === ${TRUE})` : text };
}

/** A word that may be LAZY. */
export function toLazy(operand: Operand, scope: Scope): string {
  return wordText(toScalar(operand, scope));
}

/** The canonical word. */
export function toWord(operand: Operand, scope: Scope): string {
  const scalar = toScalar(operand, scope);
  return scalar.type === 'lazy' ? scope.code.compute(`canonical(heap, ${scalar.text})`) : wordText(scalar);
}

export function toBool(operand: Operand, scope: Scope): string {
  if (operand.type === 'bool') return operand.text;
  const text = toLazy(operand, scope);
  scope.code.bailIf(`${text} !== ${TRUE} && ${text} !== ${FALSE}`);
  return `(${text} === ${TRUE})`;
}

export function toInt(operand: Operand, scope: Scope): string {
  const text = toLazy(operand, scope);
  if (operand.type !== 'int') scope.code.bailIf(`${text} >= ${BASE}`);
  return text;
}

/** An integer, even one that no word holds. Specs often compare with one that stands for infinity. */
export function numberOf(core: Core, scope: Scope): string {
  const operand = scope.compile(core, scope);
  const text = toLazy(operand, scope);
  if (operand.type === 'int') return text;
  return scope.code.compute(`${text} < ${BASE} ? ${text} : boxedInteger(heap, ${text})`);
}

export const lazyOf = (core: Core, scope: Scope): string => toLazy(scope.compile(core, scope), scope);
export const wordOf = (core: Core, scope: Scope): string => toWord(scope.compile(core, scope), scope);
export const boolOf = (core: Core, scope: Scope): string => toBool(scope.compile(core, scope), scope);
