import { TlaFunctionLike } from './function-like.ts';
import { hashInLane, hashPair, mix } from '../hash.ts';
import type { RecordShape } from './record.ts';
import { MAX_RECORD_FIELDS, TlaRecord, shapeOfOne, shapeOfSorted, showFunction } from './record.ts';
import { EnumeratedSet } from '../sets/enumerated-set.ts';
import type { Site } from '../site.ts';
import { checkNeighbours, searchSorted } from '../sorted-array.ts';
import type { Route, Tree, TreeNode } from '../sorted-tree.ts';
import {
  appendSorted,
  checkComparable,
  insertKey,
  listTree,
  lookUp,
  removeKey,
  replaceValue,
  routeTo,
  treeAt,
  treeFromSorted,
} from '../sorted-tree.ts';
import { cutRange } from '../tree-cuts.ts';
import { TlaTuple, emptyTuple } from './tuple.ts';
import type { Lane, Value } from '../value.ts';
import { Kind } from '../value.ts';

/** Larger functions are updated through a tree. */
export const ARRAY_LIMIT = 32;

/** The change in the sum of the pair hashes when the value at a key is replaced. */
function hashChange(key: Value, old: Value, value: Value, lane: Lane): number {
  const keyHash = hashInLane(key, lane);
  return (hashPair(keyHash, hashInLane(value, lane)) - hashPair(keyHash, hashInLane(old, lane))) | 0;
}

function hashOfPair(key: Value, value: Value, lane: Lane): number {
  return hashPair(hashInLane(key, lane), hashInLane(value, lane));
}

function hasTupleDomain(tree: TreeNode): boolean {
  return tree.keys[0] === 1 && treeAt(tree, 'keys', tree.size - 1) === tree.size;
}

/** A function that is neither a tuple nor a record. */
export class TlaFunction extends TlaFunctionLike {
  readonly #size: number;
  /** Keys and values in canonical order, computed from the tree on demand. */
  #keys: readonly Value[] | null;
  #values: readonly Value[] | null;
  /** Large functions only. Built from the arrays on the first update. */
  #tree: Tree;
  /** The last search of the tree. Specs often test `x \in DOMAIN f`, take `f[x]`, and then change it. */
  #soughtKey: Value | undefined = undefined;
  #route: Route = 0;
  /** The value at that key, once it has been read. */
  #found: Value | undefined = undefined;

  private constructor(
    size: number,
    keys: readonly Value[] | null,
    values: readonly Value[] | null,
    tree: Tree,
  ) {
    super(Kind.Function);
    this.#size = size;
    this.#keys = keys;
    this.#values = values;
    this.#tree = tree;
  }

  /**
   * Takes ownership. The keys must be distinct and in canonical order, and must not form the domain of a tuple or
   * record.
   */
  static of(keys: readonly Value[], values: readonly Value[]): TlaFunction {
    return new TlaFunction(keys.length, keys, values, null);
  }

  override get size(): number {
    return this.#size;
  }

  keys(): readonly Value[] {
    this.#keys ??= listTree(this.#tree, 'keys');
    return this.#keys;
  }

  values(): readonly Value[] {
    this.#values ??= listTree(this.#tree, 'items');
    return this.#values;
  }

  override keyAt(position: number): Value {
    return this.keys()[position] as Value;
  }

  override valueAt(position: number): Value {
    return this.values()[position] as Value;
  }

  /** One argument with its value. Unlike `keyAt` and `valueAt`, this does not list the whole tree. */
  entryAt(position: number): { readonly key: Value; readonly value: Value } {
    const tree = this.#tree;
    return tree === null
      ? { key: this.keyAt(position), value: this.valueAt(position) }
      : { key: treeAt(tree, 'keys', position), value: treeAt(tree, 'items', position) };
  }

  override get(key: Value): Value | undefined {
    if (this.#tree !== null) {
      const route = this.#routeTo(key);
      return (this.#found ??= lookUp(this.#tree, key, route));
    }
    const position = searchSorted(this.keys(), key);
    return position < 0 ? undefined : this.valueAt(position);
  }

  has(key: Value): boolean {
    return this.get(key) !== undefined;
  }

  #routeTo(key: Value): Route {
    if (key !== this.#soughtKey) {
      this.#route = routeTo(this.tree, key);
      this.#soughtKey = key;
      this.#found = undefined;
    }
    return this.#route;
  }

  /** Throws if an absent key is incomparable with the elements of the domain. */
  checkKey(key: Value, at?: Site): void {
    if (this.#tree !== null) checkComparable(this.#tree, key, at, this.#routeTo(key));
    else checkNeighbours(this.keys(), ~searchSorted(this.keys(), key), key, at);
  }

  /** Returns a copy with a new value at an existing key. */
  with(key: Value, value: Value): TlaFunction {
    let result: TlaFunction;
    let old: Value;
    if (this.#size <= ARRAY_LIMIT) {
      const values = this.values().slice();
      const position = searchSorted(this.keys(), key);
      old = values[position] as Value;
      values[position] = value;
      result = new TlaFunction(this.#size, this.keys(), values, null);
    } else {
      old = this.get(key) as Value;
      const tree = replaceValue(this.tree, key, value, this.#routeTo(key));
      result = new TlaFunction(this.#size, this.#keys, null, tree);
    }
    if (this.lane0 !== 0) result.lane0 = (this.lane0 + hashChange(key, old, value, 0)) | 0;
    if (this.lane1 !== 0) result.lane1 = (this.lane1 + hashChange(key, old, value, 1)) | 0;
    return result;
  }

  /** Like `with`, but returns undefined if the key is not in the domain. */
  replaced(key: Value, value: Value): TlaFunction | undefined {
    if (this.#size <= ARRAY_LIMIT || this.lane0 !== 0 || this.lane1 !== 0) {
      return this.get(key) === undefined ? undefined : this.with(key, value);
    }
    const tree = replaceValue(this.tree, key, value, this.#routeTo(key));
    return tree === null ? undefined : new TlaFunction(this.#size, this.#keys, null, tree);
  }

  /** The function with a key that it did not have; a tuple if that makes its domain 1..n. */
  extended(key: Value, value: Value, at?: Site): TlaFunctionLike {
    const route = this.#routeTo(key);
    checkComparable(this.tree, key, at, route);
    const tree = insertKey(this.tree, key, value, route);
    if (hasTupleDomain(tree)) return TlaTuple.of(listTree(tree, 'items'));
    const result = new TlaFunction(tree.size, null, null, tree);
    // A table that grows by one key in each step must not be hashed anew each time.
    if (this.lane0 !== 0) result.lane0 = (this.lane0 + hashOfPair(key, value, 0)) | 0;
    if (this.lane1 !== 0) result.lane1 = (this.lane1 + hashOfPair(key, value, 1)) | 0;
    return result;
  }

  /** The function without a key of its domain, in its canonical class. */
  without(key: Value): TlaFunctionLike {
    if (this.#size <= ARRAY_LIMIT) {
      const position = searchSorted(this.keys(), key);
      return canonicalFunction(this.keys().toSpliced(position, 1), this.values().toSpliced(position, 1));
    }
    return TlaFunction.ofTree(removeKey(this.tree, key, this.#routeTo(key)) as TreeNode);
  }

  /** The function without its least keys, in its canonical class. At least one must remain. */
  withoutFirst(count: number): TlaFunctionLike {
    return TlaFunction.ofTree(cutRange(this.tree, 0, count) as TreeNode);
  }

  /** The function with all pairs of another, whose keys follow its own and are comparable with them. */
  followedBy(other: TlaFunction): TlaFunctionLike {
    return TlaFunction.ofTree(appendSorted(this.tree, other.keys(), other.values()));
  }

  /** The function with the pairs of a tree, in its canonical class. */
  static ofTree(tree: TreeNode): TlaFunctionLike {
    return tree.size <= ARRAY_LIMIT || hasTupleDomain(tree)
      ? canonicalFunction(listTree(tree, 'keys'), listTree(tree, 'items'))
      : new TlaFunction(tree.size, null, null, tree);
  }

  /** The domain of a large function shares its tree, so it costs nothing. */
  domain(): EnumeratedSet {
    return this.#tree !== null && this.#size > ARRAY_LIMIT
      ? EnumeratedSet.ofTree(this.#tree, this.#keys)
      : EnumeratedSet.ofSorted(this.keys());
  }

  /** The elements as a tree. An updated function shares all but a few nodes with the original. */
  get tree(): TreeNode {
    this.#tree ??= treeFromSorted(this.keys(), this.values());
    return this.#tree;
  }

  override hash(lane: Lane): number {
    let h = lane === 0 ? this.lane0 : this.lane1;
    if (h === 0) {
      const keys = this.keys();
      const values = this.values();
      for (let i = 0; i < keys.length; i++) {
        h = (h + hashOfPair(keys[i] as Value, values[i] as Value, lane)) | 0;
      }
      if (lane === 0) this.lane0 = h;
      else this.lane1 = h;
    }
    return mix(h ^ Math.imul(this.#size, 0x165667b1));
  }

  override toString(): string {
    return showFunction(this);
  }
}

/** Most functions are built over a few constant sets. This cache looks up their arrays by identity. */
const recentDomains: { readonly names: readonly string[]; readonly shape: RecordShape }[] = [];
const MOST_RECENT_DOMAINS = 8;

function shapeOfDomain(names: readonly string[]): RecordShape {
  for (const recent of recentDomains) if (recent.names === names) return recent.shape;
  const shape = shapeOfSorted(names);
  if (recentDomains.push({ names, shape }) > MOST_RECENT_DOMAINS) recentDomains.shift();
  return shape;
}

/** The function with these arguments (distinct, in canonical order) and values, in its canonical class. Takes ownership. */
export function canonicalFunction(keys: readonly Value[], values: readonly Value[]): TlaFunctionLike {
  const size = keys.length;
  if (size === 0) return emptyTuple;
  const first = keys[0];
  const last = keys[size - 1];
  // Values of one type are adjacent in the canonical order, so checking both ends is enough.
  if (first === 1 && last === size) return TlaTuple.of(values);
  if (typeof first === 'string' && typeof last === 'string' && size <= MAX_RECORD_FIELDS) {
    return new TlaRecord(size === 1 ? shapeOfOne(first) : shapeOfDomain(keys as readonly string[]), values);
  }
  return TlaFunction.of(keys, values);
}

/** The record with these fields, in the order of the shape's names, in its canonical class. Takes ownership. */
export function recordOf(shape: RecordShape, fields: readonly Value[]): TlaFunctionLike {
  if (fields.length === 0) return emptyTuple;
  return fields.length <= MAX_RECORD_FIELDS
    ? new TlaRecord(shape, fields)
    : TlaFunction.of(shape.names, fields);
}
