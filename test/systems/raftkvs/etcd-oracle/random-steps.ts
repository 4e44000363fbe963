/**
 * Seeded requests for an empty store. Two kinds of request make etcd 3.4 panic, and are never chosen: a range with an
 * unknown sort target, and a transaction that deletes a key and then puts it with `ignore_value` or `ignore_lease`.
 */
import { seededRandom } from '../../../seeded-random.ts';
import type { Random } from '../../../seeded-random.ts';
import { numberOf, revisionOf } from './steps.ts';
import type { Field, Message, Step } from './steps.ts';

const minInt64 = String(-(2n ** 63n));
const maxInt64 = String(2n ** 63n - 1n);
const extremes = ['-1', '-2', minInt64, maxInt64, '2147483648', '4294967297', '9007199254740993'];

const texts = ['a', 'a/', 'a/1', 'a/10', 'a/2', 'a0', 'b', 'ba', 'B', '9', '10', '__proto__', 'z'.repeat(40)];

/** Bytes at the edges of UTF-8, and text that UTF-16 would sort differently. */
const edges = [
  '\0',
  '\0\0',
  'a\0',
  '\x7f',
  '\x80',
  '\xff',
  '\xff\xff',
  'a\xff',
  'a\xffb',
  '\xc3',
  '\xc3\xa9',
  '\xc3\xa9\xff',
  '\xc0\x80',
  '\xed\x9f\xbf',
  '\xed\xa0\x80',
  '\xed\xbf\xbf',
  '\xee\x80\x80',
  '\xef\xbb\xbfa',
  '\xef\xbf\xbd',
  '\xf0\x9f\x98',
  '\xf0\x9f\x98\x80',
  '\xf4\x8f\xbf\xbf',
  '\xf4\x90\x80\x80',
];

const leaseIds = ['1', '2', '255', '-1', '-7', minInt64, maxInt64, '9007199254740993'];

/** None expires during a sequence, and none overtakes another's deadline. The last two are refused. */
const lifetimes = ['1000', '1000', '5000', '4294967296', '9000000000', '9000000001', maxInt64];

/** etcd sorts up to this many pairs stably. Beyond that, the order of ties is an accident of Go's algorithm. */
const maxStablySorted = 12;
const maxTransactionSize = 128;
const maxWatches = 6;

/** Yields `count` steps or a few more. The argument of `next` must be etcd's answer to the last one. */
export function randomSteps(seed: number, count: number): Generator<Step, void, Message> {
  return new Chooser(seededRandom(seed)).steps(count);
}

class Chooser {
  private readonly random: Random;
  /** The only keys that get a value for longer than a step. */
  private readonly keys: readonly string[];
  private readonly leases = new Set<string>();
  private readonly watches = new Set<string>();
  private revision = 1;
  private compacted = -1;
  /** The deletes so far of the transaction that is being chosen. */
  private deletes: Message[] = [];

  constructor(random: Random) {
    this.random = random;
    const size = this.pick([4, 8, maxStablySorted, maxStablySorted, 30]);
    const keys = new Set<string>();
    while (keys.size < size) keys.add(this.bytes());
    this.keys = [...keys];
  }

  *steps(count: number): Generator<Step, void, Message> {
    for (let done = 0; done < count - 2;) {
      for (const step of this.nextSteps()) {
        this.observe(step, yield step);
        done += 1;
      }
    }
    yield ['WatchEvents', {}];
    // This lease comes last, because it may expire at once, and because each store chooses another id.
    yield ['LeaseGrant', { TTL: this.pick(['0', '1', '2', '3', '-1', minInt64]) }];
  }

  private observe([call, request]: Step, answer: Message): void {
    if ('code' in answer) return;
    this.revision = Math.max(this.revision, revisionOf(answer));
    if (call === 'Compact') this.compacted = numberOf(request['revision']);
    if (call === 'LeaseGrant') this.leases.add(request['ID'] as string);
    if (call === 'LeaseRevoke') this.leases.delete(request['ID'] as string);
    if (call === 'WatchCreate' && !answer['canceled']) this.watches.add(String(answer['watch_id'] ?? '0'));
    if (call === 'WatchCancel') this.watches.delete(request['watch_id'] as string);
  }

  /** A cancellation or a compaction would race with the events that are under way, so it waits for them. */
  private nextSteps(): readonly Step[] {
    this.deletes = [];
    const events: readonly Step[] = this.watches.size === 0 ? [] : [['WatchEvents', {}]];
    const cancel = (): Step => ['WatchCancel', { watch_id: this.pick([...this.watches, '3', '-1']) }];
    const compact = (): Step => {
      const revision = this.chance(0.1) ? String(this.revision + 5) : this.someRevision();
      return ['Compact', { revision, ...this.flag('physical', 0.1) }];
    };
    return this.weighted<readonly Step[]>(
      [22, () => [['Put', this.put()]]],
      [22, () => [['Range', this.range()]]],
      [4, () => [['DeleteRange', this.delete()]]],
      [1, () => [['Txn', this.putAndDelete()]]],
      [24, () => [['Txn', this.transaction(0)]]],
      [1, () => [['Txn', this.largeTransaction()]]],
      [3, () => [...events, compact()]],
      [4, () => [['LeaseGrant', { ID: this.pick(leaseIds), TTL: this.pick(lifetimes) }]]],
      [2, () => [['LeaseRevoke', { ID: this.lease() }]]],
      [2, () => [['LeaseKeepAlive', { ID: this.lease() }]]],
      [3, () => [['LeaseTimeToLive', { ID: this.lease(), ...this.flag('keys', 0.7) }]]],
      [1, () => [['LeaseLeases', {}]]],
      [this.watches.size < maxWatches ? 5 : 0, () => [['WatchCreate', this.watch()]]],
      [1.5, () => [...events, cancel(), cancel(), cancel()]],
    );
  }

  private put(key = this.chance(0.01) ? '' : this.pick(this.keys)): Message {
    const mayKeep = !this.deletes.some((range) => contains(range, key));
    const keepsValue = mayKeep && this.chance(0.1);
    const keepsLease = mayKeep && this.chance(0.1);
    return {
      key,
      ...(this.chance(keepsValue ? 0.2 : 0.95) && { value: this.value() }),
      ...(this.chance(keepsLease ? 0.2 : 0.3) && { lease: this.lease() }),
      ...(keepsValue && { ignore_value: true }),
      ...(keepsLease && { ignore_lease: true }),
      ...this.flag('prev_kv', 0.4),
    };
  }

  private range(isNested = false): Message {
    // In a transaction, etcd mostly takes a negative revision for a compacted one, against its documentation.
    const revision = this.chance(0.25) ? this.someRevision() : '0';
    const bounds = ['min_mod', 'max_mod', 'min_create', 'max_create'].filter(() => this.chance(0.08));
    const maySort = this.keys.length <= maxStablySorted;
    return {
      ...this.keyRange(0.8),
      ...(this.chance(0.4) && { limit: this.number(4) }),
      ...(revision !== '0' && !(isNested && Number(revision) < 0) && { revision }),
      ...(this.chance(0.4) && { sort_order: this.enumValue(3) }),
      ...(maySort && this.chance(0.4) && { sort_target: this.below(5) }),
      ...this.flag('serializable', 0.2),
      ...this.flag('keys_only', 0.2),
      ...this.flag('count_only', 0.1),
      ...Object.fromEntries(bounds.map((bound) => [`${bound}_revision`, this.someRevision()])),
    };
  }

  private delete(): Message {
    const range = this.keyRange(0.25);
    this.deletes.push(range);
    return { ...range, ...this.flag('prev_kv', 0.5) };
  }

  private transaction(depth: number): Message {
    const operation = (): Message =>
      this.weighted<Message>(
        [35, () => ({ request_put: this.put() })],
        [35, () => ({ request_range: this.range(true) })],
        [15, () => ({ request_delete_range: this.delete() })],
        [depth < 3 ? 15 : 0, () => ({ request_txn: this.transaction(depth + 1) })],
        [0.3, () => ({})],
      );
    const some = (limit: number, make: () => Message): Message[] =>
      Array.from({ length: this.below(limit) }, make);
    return {
      compare: some(3, () => this.comparison()),
      success: some(4, operation),
      failure: some(4, operation),
    };
  }

  /** etcd's check for duplicate keys overlooks a delete that has no upper bound. */
  private putAndDelete(): Message {
    const key = this.pick(this.keys);
    const writes = [
      { request_put: { key, value: this.value() } },
      { request_delete_range: { key, range_end: '\0' } },
    ];
    return { success: this.chance(0.7) ? writes : writes.reverse() };
  }

  /** Nested transactions share the limit. This one is within one operation of it. */
  private largeTransaction(size = maxTransactionSize - 1 + this.below(3)): Message {
    const own = this.chance(0.5) ? size : 1 + this.below(size);
    const key = this.pick(this.keys);
    const part = this.pick(['compare', 'success', 'failure']);
    const item = part === 'compare' ? { key } : { request_range: { key, count_only: true } };
    const items = Array<Message>(own).fill(item);
    if (own === size) return { [part]: items };
    const nested = { request_txn: this.largeTransaction(size - own) };
    return part === 'compare'
      ? { compare: items, success: [nested] }
      : { [part]: [nested, ...items.slice(1)] };
  }

  private comparison(): Message {
    const operands = [
      () => ({ version: this.number(4) }),
      () => ({ create_revision: this.someRevision() }),
      () => ({ mod_revision: this.someRevision() }),
      () => ({ value: this.value() }),
      () => ({ lease: this.chance(0.3) ? '0' : this.lease() }),
    ];
    const target = this.enumValue(operands.length);
    const operand = this.chance(0.1) ? this.pick([...operands, undefined]) : operands[target];
    return { ...this.keyRange(0.25), target, result: this.enumValue(4), ...operand?.() };
  }

  private watch(): Message {
    const start = this.weighted([5, () => this.someRevision()], [1, () => '1'], [4, () => '0']);
    // With both filters, no event would show when etcd has looked at the history.
    const filters = this.pick([[], [], [], [0], [1], [1, 1], [7], start === '0' ? [0, 1] : []]);
    // Without a compaction, a negative start makes etcd lose the events of other watches.
    const mayStart = Number(start) >= 0 || this.compacted > 0;
    return {
      ...this.keyRange(0.7),
      ...(mayStart && { start_revision: start }),
      ...(this.chance(0.3) && { watch_id: this.pick(['1', '3', '20', '-5', maxInt64, ...this.watches]) }),
      filters,
      ...this.flag('prev_kv', 0.5),
      ...this.flag('fragment', 0.1),
      ...this.flag('progress_notify', 0.1),
    };
  }

  private keyRange(shareWithEnd: number): Message {
    const key = this.weighted([80, () => this.pick(this.keys)], [10, () => this.bytes()], [1, () => '']);
    if (!this.chance(shareWithEnd)) return { key };
    const prefix = key.slice(0, 1);
    return this.weighted<Message>(
      [4, () => ({ key: '\0', range_end: '\0' })],
      [3, () => ({ key, range_end: '\0' })],
      [2, () => ({ key: prefix, range_end: String.fromCharCode((prefix.charCodeAt(0) + 1) % 256) })],
      [3, () => ({ key, range_end: this.pick(this.keys) })],
      [1, () => ({ key, range_end: this.pick([key, `${key}\0`, '\0\0', this.bytes()]) })],
    );
  }

  private bytes(): string {
    const noise = (): string => String.fromCharCode(this.below(256));
    return this.weighted(
      [5, () => this.pick(texts)],
      [4, () => this.pick(edges)],
      [1, () => this.pick(edges) + noise() + noise()],
    );
  }

  private value(): string {
    return this.chance(0.6) ? this.pick(['', 'x', 'y']) : this.bytes();
  }

  private lease(): string {
    return this.pick(this.leases.size > 0 && this.chance(0.85) ? [...this.leases] : [...leaseIds, '0']);
  }

  private someRevision(): string {
    const oldest = Math.max(0, this.compacted);
    return this.weighted(
      [4, () => String(oldest + this.below(this.revision - oldest + 1))],
      [4, () => String(Math.max(0, this.revision + 2 - this.below(12)))],
      [2, () => String(oldest - 1 + this.below(3))],
      [1, () => this.pick(['0', '1', ...extremes])],
    );
  }

  private number(limit: number): string {
    return this.chance(0.1) ? this.pick(extremes) : String(this.below(limit));
  }

  private enumValue(count: number): number {
    return this.chance(0.04) ? this.pick([count, -1, 2 ** 31 - 1]) : this.below(count);
  }

  private flag(name: string, probability: number): Record<string, Field> {
    return this.chance(probability) ? { [name]: true } : {};
  }

  private weighted<T>(...choices: readonly (readonly [weight: number, make: () => T])[]): T {
    let rest = this.random() * choices.reduce((sum, [weight]) => sum + weight, 0);
    const [, make] = choices.find(([weight]) => (rest -= weight) < 0) as (typeof choices)[number];
    return make();
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }

  private below(limit: number): number {
    return Math.floor(this.random() * limit);
  }

  private chance(probability: number): boolean {
    return this.random() < probability;
  }
}

function contains({ key: first = '', range_end: end }: Message, key: string): boolean {
  return end ? key >= first && (end === '\0' || key < end) : key === first;
}
