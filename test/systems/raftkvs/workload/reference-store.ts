/** A sequential store with etcd's meaning, which shares no code with the spec. It keeps every revision, and knows no time. */
import type {
  Comparison,
  KeyOperation,
  KeyRange,
  Operation,
  OperationOf,
  Result,
  StoredPair,
} from '../../../../systems/raftkvs/protocol/operations.ts';

/** A change of one key. The pair of an absent key has the version 0. */
export interface KeyChange {
  readonly before: StoredPair;
  readonly pair: StoredPair;
}

/** The pairs at one revision, and the changes that led to them. */
export interface Revision {
  readonly number: number;
  readonly pairs: ReadonlyMap<string, StoredPair>;
  readonly changes: readonly KeyChange[];
  readonly previous?: Revision;
}

export interface Store {
  readonly latest: Revision;
  /** The seconds of each lease. */
  readonly leases: ReadonlyMap<string, number>;
  readonly compacted: number;
}

export const emptyStore: Store = {
  latest: { number: 1, pairs: new Map(), changes: [] },
  leases: new Map(),
  compacted: -1,
};

export const absent: StoredPair = { key: '', value: '', created: 0, modified: 0, version: 0, lease: '' };

/** The workload's keys and values are ASCII, so JavaScript orders them like bytes. */
const order = (a: string | number, b: string | number): number => (a < b ? -1 : Number(a > b));

export function contains({ key: first, end: [end] }: KeyRange, key: string): boolean {
  return end === undefined ? key === first : key >= first && (end === '' || key < end);
}

function pairsIn(pairs: Revision['pairs'], range: KeyRange): StoredPair[] {
  return [...pairs.values()].filter(({ key }) => contains(range, key)).sort((a, b) => order(a.key, b.key));
}

function passes(pair: StoredPair, { field, relation, operand }: Omit<Comparison, 'key' | 'end'>): boolean {
  const sign = order(pair[field], operand);
  return { '=': sign === 0, '!=': sign !== 0, '<': sign < 0, '>': sign > 0 }[relation];
}

/** The revisions after `number`, the latest first. */
export function revisionsAfter(latest: Revision, number: number): Revision[] {
  const found = [];
  for (let one: Revision | undefined = latest; one && one.number > number; one = one.previous)
    found.push(one);
  return found;
}

class Refusal extends Error {}

/** One operation in progress. */
class Execution {
  private readonly start: Store;
  private readonly pairs: Map<string, StoredPair>;
  private readonly changes: KeyChange[] = [];
  private leases: Store['leases'];
  private compacted: number;

  constructor(start: Store) {
    this.start = start;
    this.pairs = new Map(start.latest.pairs);
    this.leases = start.leases;
    this.compacted = start.compacted;
  }

  /** The same object as before, if nothing has changed. */
  get store(): Store {
    const { start, pairs, changes, leases, compacted, revision: number } = this;
    if (changes.length > 0)
      return { latest: { number, pairs, changes, previous: start.latest }, leases, compacted };
    return leases === start.leases && compacted === start.compacted ? start : { ...start, leases, compacted };
  }

  private get revision(): number {
    return this.start.latest.number + Math.min(1, this.changes.length);
  }

  run(operation: Operation): object {
    return { ...this.perform(operation), revision: this.revision };
  }

  private perform(operation: Operation): object {
    switch (operation.op) {
      case 'get':
        return found(pairsIn(this.pairs, { key: operation.key, end: [] }));
      case 'range':
        return this.select(operation);
      case 'put':
        return this.put(operation);
      case 'delete': {
        const gone = this.delete(pairsIn(this.pairs, operation));
        return { ...found(gone), pairs: operation.withPairs ? gone : [] };
      }
      case 'txn': {
        const ok = operation.compare.every((comparison) => this.held(comparison));
        const chosen: readonly KeyOperation[] = ok ? operation.success : operation.failure;
        return { kind: 'txn', ok, results: chosen.map((inner) => this.run(inner)) };
      }
      case 'compact':
        if (operation.revision <= this.compacted) throw new Refusal('compacted');
        if (operation.revision > this.revision) throw new Refusal('future');
        this.compacted = operation.revision;
        return { kind: 'done' };
      case 'history':
        return { kind: 'history', first: 0 };
      case 'leases':
        return { kind: 'leases', ids: [...this.leases.keys()].sort() };
      default:
        return this.onLease(operation);
    }
  }

  private held(comparison: Comparison): boolean {
    const pairs = pairsIn(this.start.latest.pairs, comparison);
    if (pairs.length === 0) return comparison.field !== 'value' && passes(absent, comparison);
    return pairs.every((pair) => passes(pair, comparison));
  }

  private select(range: OperationOf<'range'>): object {
    const { revision, order: field, limit, shows } = range;
    const { latest, compacted } = this.start;
    if (revision > latest.number) throw new Refusal('future');
    if (revision > 0 && revision < compacted) throw new Refusal('compacted');
    const source = revision === 0 ? this.pairs : revisionsAfter(latest, revision - 1).at(-1)?.pairs;
    const all = pairsIn(source ?? this.pairs, range);
    const matching = all
      .filter((pair) => shows !== 'count' && range.filters.every((filter) => passes(pair, filter)))
      .sort((a, b) => order(a[field], b[field]) * (range.isDescending ? -1 : 1));
    const shown = matching.slice(0, limit === 0 ? undefined : limit);
    const pairs = shown.map((pair) => (shows === 'keys' ? { ...pair, value: '' } : pair));
    return { kind: 'pairs', count: all.length, pairs, more: shown.length < matching.length };
  }

  private put({ key, value, lease, keepsValue, keepsLease, withPairs }: OperationOf<'put'>): object {
    const old = this.pairs.get(key);
    if (lease !== '' && !this.leases.has(lease)) throw new Refusal('no lease');
    if (old === undefined && (keepsValue || keepsLease)) throw new Refusal('no key');
    const before = old ?? absent;
    const modified = this.start.latest.number + 1;
    const pair = {
      key,
      value: keepsValue ? before.value : value,
      created: old?.created ?? modified,
      modified,
      version: before.version + 1,
      lease: keepsLease ? before.lease : lease,
    };
    this.pairs.set(key, pair);
    this.changes.push({ before, pair });
    return withPairs ? found(old === undefined ? [] : [old]) : { kind: 'done' };
  }

  private delete(pairs: StoredPair[]): StoredPair[] {
    const modified = this.start.latest.number + 1;
    for (const before of pairs) {
      this.pairs.delete(before.key);
      this.changes.push({ before, pair: { ...absent, key: before.key, modified } });
    }
    return pairs;
  }

  private onLease(operation: OperationOf<'grant' | 'renew' | 'revoke' | 'lease'>): object {
    const { id } = operation;
    if (operation.op === 'grant') {
      if (this.leases.has(id)) throw new Refusal('lease exists');
      this.leases = new Map(this.leases).set(id, operation.ttl);
    }
    const ttl = this.leases.get(id);
    if (ttl === undefined) throw new Refusal('no lease');
    const own = pairsIn(this.pairs, { key: '', end: [''] }).filter(({ lease }) => lease === id);
    if (operation.op !== 'revoke') {
      const keys = operation.op === 'lease' && operation.withKeys ? own.map(({ key }) => key) : [];
      return { kind: 'lease', ttl, at: 0, keys };
    }
    this.delete(own);
    this.leases = new Map([...this.leases].filter(([other]) => other !== id));
    return { kind: 'done' };
  }
}

function found(pairs: readonly StoredPair[]): object {
  return { kind: 'pairs', count: pairs.length, pairs, more: false };
}

/** Returns the result, and the store afterwards. The fields `at` and `first` are 0, because it has no clock and forgets nothing. */
export function execute(store: Store, operation: Operation): readonly [Result, Store] {
  const execution = new Execution(store);
  try {
    return [execution.run(operation) as Result, execution.store];
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return [{ kind: 'error', revision: store.latest.number, error: error.message } as Result, store];
  }
}
