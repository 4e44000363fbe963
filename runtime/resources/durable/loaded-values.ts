/** Keeps a value that comes from the disk as small, and as ready for use, as the one that was stored. */
import { hash } from 'node:crypto';
import { TlaFunction, TlaTuple } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { ARRAY_LIMIT, canonicalFunction } from '../../tla/functions/function.ts';
import { spareInspection } from '../../tla/host/require-value.ts';

/** For shorter texts, the search would cost more than their copies. */
const longestCopied = 128;
/** V8 hashes a longer string by its length alone. */
const longestHashed = 16_383;
/** Keeps a small table from walking through a large one. */
const mostPassedKeys = 16;

const isLong = (key: Value): key is string => typeof key === 'string' && key.length > longestCopied;

/** Tables often have the same keys, alone or in tuples. Decoding would give each its own copy of them. */
export class SharedKeys {
  private readonly texts = new Map<string, string>();
  /** The keys of the largest table of texts so far. */
  private model: readonly Value[] = [];
  private position = 0;

  /** Like `of`, for the keys of one table in order. Those of an earlier table need no search, so short ones are shared too. */
  next(key: Value): Value {
    if (typeof key !== 'string') return this.of(key);
    const end = Math.min(this.position + mostPassedKeys, this.model.length);
    for (; this.position < end; this.position += 1) {
      const known = this.model[this.position] as Value;
      if (known === key) return this.model[this.position++] as Value;
      if (typeof known === 'string' && known > key) break;
    }
    return this.of(key);
  }

  endTable(keys: readonly Value[]): void {
    if (keys.length >= this.model.length && typeof keys[0] === 'string') this.model = keys;
    this.position = 0;
  }

  of(key: Value): Value {
    if (typeof key === 'object') {
      const parts = key instanceof TlaTuple ? key.toArray() : [];
      return parts.some(isLong) ? TlaTuple.of(parts.map((part) => this.of(part))) : key;
    }
    if (!isLong(key)) return key;
    const name = key.length > longestHashed ? hash('sha256', key) : key;
    const known = this.texts.get(name);
    if (known === key) return known;
    this.texts.set(name, key);
    return key;
  }
}

/** The function with these decoded elements, whose keys are in order. */
export function loadedFunction(keys: readonly Value[], values: readonly Value[]): Value {
  // An array that has grown has spare slots.
  if (keys.length <= ARRAY_LIMIT) return canonicalFunction(keys.slice(), values.slice());
  const listed = canonicalFunction(keys, values);
  // Build the tree now, so that the first section to update a large function is not delayed. The arrays can go.
  const result = listed instanceof TlaFunction ? TlaFunction.ofTree(listed.tree) : listed;
  spareInspection(result);
  return result;
}
