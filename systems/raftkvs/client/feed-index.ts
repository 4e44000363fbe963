/** Ranges of keys: how they cover each other, and an index that finds those around a key. */
import { compare } from 'mpcal-ts/runtime';
import { bytesOf, storedForm } from '../protocol/bytes.ts';
import { keyBehind } from '../protocol/listing.ts';
import type { KeyRange } from '../protocol/operations.ts';
import { prefixRange } from './pairs.ts';

export const allKeys: KeyRange = { key: '', end: [''] };

const longestBound = 1_024;

/** The first key after a range. It is empty if there is none. */
export function endOf({ key, end }: KeyRange): string {
  return end[0] ?? keyBehind(key);
}

export function isBefore(key: string, end: string): boolean {
  return end === '' || compare(key, end) < 0;
}

export function laterEnd(a: string, b: string): string {
  return a !== '' && isBefore(a, b) ? b : a;
}

export function isEmptyRange(range: KeyRange): boolean {
  return !isBefore(range.key, endOf(range));
}

export function covers(outer: KeyRange, inner: KeyRange): boolean {
  const end = endOf(outer);
  return compare(outer.key, inner.key) <= 0 && laterEnd(end, endOf(inner)) === end;
}

/** The smallest range that covers all of these. There must be one at least. */
export function hullOf(ranges: readonly KeyRange[]): KeyRange {
  return ranges.reduce((hull, range) => {
    if (covers(hull, range)) return hull;
    const key = compare(hull.key, range.key) < 0 ? hull.key : range.key;
    return { key, end: [laterEnd(endOf(hull), endOf(range))] };
  });
}

/** Extends a range to the longest prefix that it shares with one of the others. */
export function widened(range: KeyRange, others: readonly KeyRange[]): KeyRange {
  const bytes = bytesOf(range.key);
  const shared = others.map(({ key }) => {
    const other = bytesOf(key);
    const difference = bytes.findIndex((byte, position) => byte !== other[position]);
    return difference < 0 ? bytes.length : difference;
  });
  return hullOf([prefixRange(storedForm(bytes.subarray(0, Math.max(0, ...shared)))), range]);
}

/** A range that covers this one, and whose bounds are short enough to be sent with every request. */
export function shortened(range: KeyRange): KeyRange {
  const end = endOf(range);
  if (range.key.length <= longestBound && end.length <= longestBound) return range;
  const around = (key: string): KeyRange => prefixRange(storedForm(bytesOf(key).subarray(0, longestBound)));
  return { key: around(range.key).key, end: around(end).end };
}

/** The items that have the same range. */
export interface Topic<Item> {
  readonly range: KeyRange;
  readonly items: Set<Item>;
}

/** A balanced tree of ranges by their first key. `end` is the latest one in the subtree. */
interface Tree<Item> {
  readonly topic: Topic<Item>;
  readonly end: string;
  readonly left: Tree<Item> | undefined;
  readonly right: Tree<Item> | undefined;
}

export class RangeIndex<Item extends { readonly range: KeyRange }> {
  private readonly keys = new Map<string, Topic<Item>>();
  private readonly spans = new Map<string, Topic<Item>>();
  /** Built at the first search after `spans` has changed. */
  private tree: Tree<Item> | undefined = undefined;

  /** The number of different ranges. */
  get size(): number {
    return this.keys.size + this.spans.size;
  }

  topics(): Topic<Item>[] {
    return [...this.keys.values(), ...this.spans.values()];
  }

  items(): Item[] {
    return this.topics().flatMap(({ items }) => [...items]);
  }

  add(item: Item): void {
    const [topics, name] = this.placeOf(item.range);
    if (topics.get(name)?.items.add(item) !== undefined) return;
    topics.set(name, { range: item.range, items: new Set([item]) });
    if (topics === this.spans) this.tree = undefined;
  }

  delete(item: Item): void {
    const [topics, name] = this.placeOf(item.range);
    const items = topics.get(name)?.items;
    if (items?.delete(item) !== true || items.size > 0) return;
    topics.delete(name);
    if (topics === this.spans) this.tree = undefined;
  }

  /** Visits each topic whose range has the key. */
  around(key: string, visit: (topic: Topic<Item>) => void): void {
    const exact = this.keys.get(key);
    if (exact !== undefined) visit(exact);
    if (this.spans.size === 0) return;
    this.tree ??= treeOf([...this.spans.values()].sort((a, b) => compare(a.range.key, b.range.key)));
    search(this.tree, key, visit);
  }

  private placeOf({ key, end }: KeyRange): readonly [Map<string, Topic<Item>>, string] {
    return end[0] === undefined ? [this.keys, key] : [this.spans, `${key.length} ${key}${end[0]}`];
  }
}

function treeOf<Item>(sorted: readonly Topic<Item>[], low = 0, high = sorted.length): Tree<Item> | undefined {
  if (low === high) return undefined;
  const middle = (low + high) >>> 1;
  const topic = sorted[middle] as Topic<Item>;
  const left = treeOf(sorted, low, middle);
  const right = treeOf(sorted, middle + 1, high);
  const own = endOf(topic.range);
  return { topic, left, right, end: laterEnd(laterEnd(own, left?.end ?? own), right?.end ?? own) };
}

function search<Item>(tree: Tree<Item> | undefined, key: string, visit: (topic: Topic<Item>) => void): void {
  if (tree === undefined || !isBefore(key, tree.end)) return;
  search(tree.left, key, visit);
  if (compare(key, tree.topic.range.key) < 0) return;
  if (isBefore(key, endOf(tree.topic.range))) visit(tree.topic);
  search(tree.right, key, visit);
}
