import { noteEnumeration } from '../enumeration-meter.ts';
import { tupleOf } from '../coerce.ts';
import { fail } from '../errors.ts';
import type { Site } from '../site.ts';
import { TlaTuple, emptyTuple } from './tuple.ts';
import type { Value } from '../value.ts';

/** The operators that accept strings in TLC do so here too, treating them as sequences of code points. */
const SURROGATES = /[\ud800-\udfff]/;

function characters(s: string): string | string[] {
  return SURROGATES.test(s) ? Array.from(s) : s;
}

const SURROGATE_PAIRS = /[\ud800-\udbff][\udc00-\udfff]/g;

function characterCount(s: string): number {
  let count = s.length;
  // The last, failing test resets the pattern's position.
  while (SURROGATE_PAIRS.test(s)) count--;
  return count;
}

function sequence(v: Value, operator: string, at?: Site): TlaTuple {
  const tuple = v instanceof TlaTuple ? v : tupleOf(v);
  if (tuple !== undefined) return tuple;
  const message = `The argument of ${operator} should be a sequence, but instead it is: {0}`;
  return fail('not-a-sequence', message, [v], at);
}

/** `Append(s, x)`. */
export function append(s: Value, x: Value, at?: Site): TlaTuple {
  return sequence(s, 'Append', at).append(x);
}

/** `s \o t`. */
export function concat(s: Value, t: Value, at?: Site): Value {
  if (typeof s === 'string' && typeof t === 'string') return s + t;
  const first = sequence(s, '\\o', at);
  const second = sequence(t, '\\o', at);
  noteEnumeration(second.length);
  return first.concat(second);
}

/** `Head(s)`. */
export function head(s: Value, at?: Site): Value {
  if (typeof s === 'string' && s !== '') return String.fromCodePoint(s.codePointAt(0) as number);
  const first = typeof s === 'string' ? undefined : sequence(s, 'Head', at).at(0);
  return first ?? fail('empty-sequence', 'Attempted to apply Head to the empty sequence.', [s], at);
}

/** `Tail(s)`. */
export function tail(s: Value, at?: Site): Value {
  if (typeof s === 'string') {
    return s === '' ? failEmptyTail(s, at) : s.slice((s.codePointAt(0) as number) > 0xffff ? 2 : 1);
  }
  const tuple = sequence(s, 'Tail', at);
  return tuple.length === 0 ? failEmptyTail(s, at) : tuple.slice(1, tuple.length);
}

function failEmptyTail(s: Value, at?: Site): never {
  return fail('empty-sequence', 'Attempted to apply Tail to the empty sequence.', [s], at);
}

/** `Len(s)`. */
export function len(s: Value, at?: Site): number {
  return typeof s === 'string' ? characterCount(s) : sequence(s, 'Len', at).length;
}

/** `SubSeq(s, from, to)`: empty if from > to; otherwise both must be positions of s. */
export function subSeq(s: Value, from: Value, to: Value, at?: Site): Value {
  const items = typeof s === 'string' ? characters(s) : sequence(s, 'SubSeq', at);
  if (typeof from !== 'number' || typeof to !== 'number') {
    return fail(
      'not-an-integer',
      'The positions given to SubSeq should be integers: {0}, {1}',
      [from, to],
      at,
    );
  }
  if (from > to) return typeof items === 'object' && !Array.isArray(items) ? emptyTuple : '';
  if (from < 1 || from > items.length) return failPosition('second', s, from, at);
  if (to > items.length) return failPosition('third', s, to, at);
  const part = items.slice(from - 1, to);
  return Array.isArray(part) ? part.join('') : part;
}

function failPosition(which: string, s: Value, position: number, at?: Site): never {
  const message = `The ${which} argument of SubSeq must be in the domain of its first argument: {0}, but instead it is {1}`;
  return fail('not-in-domain', message, [s, position], at);
}

/** `SelectSeq(s, Test)`. */
export function selectSeq(s: Value, test: (x: Value) => Value, at?: Site): TlaTuple {
  const tuple = sequence(s, 'SelectSeq', at);
  const kept: Value[] = [];
  for (const x of tuple.toArray()) {
    const answer = test(x);
    if (typeof answer !== 'boolean') {
      return fail(
        'not-a-boolean',
        'Expected the test of SelectSeq to return a boolean, but found {0}',
        [answer],
        at,
      );
    }
    if (answer) kept.push(x);
  }
  return kept.length === tuple.length ? tuple : TlaTuple.of(kept);
}
