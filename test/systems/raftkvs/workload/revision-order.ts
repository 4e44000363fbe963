/**
 * Searches for one order of the calls that respects real time, and in which the reference store gives their results.
 * Each result has a revision, so there is seldom a choice. The calls in doubt fill the revisions that no answer claims.
 */
import { isDeepStrictEqual } from 'node:util';
import type {
  KeyRange,
  Operation,
  Result,
  StoredPair,
} from '../../../../systems/raftkvs/protocol/operations.ts';
import { contains, emptyStore, execute, revisionsAfter } from './reference-store.ts';
import type { KeyChange, Revision, Store } from './reference-store.ts';

/** A call without a result may take effect at any time after its start, or never. */
export interface Call {
  readonly operation: Operation;
  readonly startMilliseconds: number;
  readonly endMilliseconds: number;
  readonly result?: Result;
}

/** By this time, a watcher knew that these are all changes of its range at a revision. */
export interface Sighting {
  /** The watcher has not asked for the pairs before the changes. */
  readonly isLean: boolean;
  readonly watcher: string;
  readonly range: KeyRange;
  readonly revision: number;
  readonly changes: readonly KeyChange[];
  readonly milliseconds: number;
}

/** By this time, a watch was told at `revision` that the changes from `start` on are gone. */
export interface Loss {
  readonly start: number;
  readonly revision: number;
  readonly milliseconds: number;
}

export interface Evidence {
  readonly calls: readonly Call[];
  readonly sightings: readonly Sighting[];
  readonly losses: readonly Loss[];
  /** The history must have at least this many of the latest changes. */
  readonly keptChanges: number;
}

/** A prefix of an order. */
interface Prefix {
  readonly store: Store;
  /** The answered calls that may come next, and the position of the first one that starts later. */
  readonly open: readonly Call[];
  readonly next: number;
  /** The calls in doubt that it lacks. */
  readonly doubts: readonly Call[];
  /** Names the calls in doubt that it has, and their revisions. */
  readonly guesses: string;
}

const mostPrefixes = 200_000;

/** Returns the last revision of such an order, or else a text that shows how far the best attempt came. */
export function findOrder(evidence: Evidence): Revision | string {
  return new Search(evidence).run();
}

class Search {
  private readonly evidence: Evidence;
  private readonly answered: readonly Call[];
  private readonly names: ReadonlyMap<Call, number>;
  private readonly sightings = new Map<number, Sighting[]>();
  /** The pairs in all results, by the revision that has written them. */
  private readonly readPairs = new Map<number, StoredPair[]>();
  /** For each revision, the earliest time at which a watcher knew of it or a later one. */
  private readonly knownBy: number[] = [];
  private mismatch = { revision: 0, text: '' };

  constructor(evidence: Evidence) {
    const { calls, sightings, losses } = evidence;
    this.evidence = evidence;
    this.names = new Map(calls.map((call, position) => [call, position]));
    this.answered = calls
      .filter(({ result }) => result)
      .sort((a, b) => a.startMilliseconds - b.startMilliseconds);
    for (const sighting of sightings) {
      const { revision } = sighting;
      this.sightings.set(revision, [...(this.sightings.get(revision) ?? []), sighting]);
    }
    for (const pair of this.answered.flatMap(({ result }) => pairsIn(result as Result)))
      this.readPairs.set(pair.modified, [...(this.readPairs.get(pair.modified) ?? []), pair]);
    for (const { revision, milliseconds } of [...sightings, ...losses])
      this.knownBy[revision] = Math.min(milliseconds, this.knownBy[revision] ?? Infinity);
    for (let revision = this.knownBy.length - 2; revision >= 0; revision -= 1)
      this.knownBy[revision] = Math.min(
        this.knownBy[revision] ?? Infinity,
        this.knownBy[revision + 1] ?? Infinity,
      );
  }

  run(): Revision | string {
    const doubts = this.evidence.calls.filter(({ result }) => result === undefined);
    let best: Prefix = { store: emptyStore, open: [], next: 0, doubts, guesses: '' };
    const stack = [best];
    const seen = new Set<string>();
    const lengthOf = ({ store, open, next }: Prefix): number => store.latest.number + next - open.length;
    for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
      if (!this.explainsLosses(top.store.latest)) continue;
      const prefix = this.withReads(top);
      const { store, open, next, guesses } = prefix;
      const isWhole = open.length === 0 && next === this.answered.length;
      if (isWhole && store.latest.number >= this.knownBy.length - 1) return store.latest;
      const name = `${next} ${open.map((call) => this.names.get(call)).join()} ${guesses}`;
      if (seen.has(name)) continue;
      if (seen.add(name).size > mostPrefixes) return `The search gave up. ${this.describe(best)}`;
      if (lengthOf(prefix) >= lengthOf(best)) best = prefix;
      if (open.every(({ result }) => (result as Result).revision >= store.latest.number))
        stack.push(...this.withGuess(prefix), ...this.withWrite(prefix));
    }
    return this.describe(best);
  }

  /** True if the history may by now lack all that a watch has lost at this revision. */
  private explainsLosses(latest: Revision): boolean {
    const { losses, keptChanges } = this.evidence;
    return losses.every(
      ({ start, revision }) => revision !== latest.number || changesAfter(latest, start - 1) > keptChanges,
    );
  }

  /** The next call must have started by this time. */
  private deadlineOf(store: Store, open: readonly Call[]): number {
    const known = this.knownBy[store.latest.number + 1] ?? Infinity;
    return Math.min(known, ...open.map(({ endMilliseconds }) => endMilliseconds));
  }

  /** It is never wrong to take a call that changes nothing as early as possible. */
  private withReads(prefix: Prefix): Prefix {
    const { store } = prefix;
    const isDue = (call: Call): boolean => this.after(call, store) !== store;
    const open = prefix.open.filter(isDue);
    let { next } = prefix;
    for (let call; (call = this.answered[next]); next += 1) {
      if (call.startMilliseconds > this.deadlineOf(store, open)) break;
      if (isDue(call)) open.push(call);
    }
    return { ...prefix, open, next };
  }

  private withWrite(prefix: Prefix): Prefix[] {
    return prefix.open.flatMap((call) => {
      const store = this.after(call, prefix.store);
      if (store === undefined || !this.wasSeen(prefix.store, store)) return [];
      return [{ ...prefix, store, open: prefix.open.filter((other) => other !== call) }];
    });
  }

  private withGuess(prefix: Prefix): Prefix[] {
    const { store: before, open, doubts } = prefix;
    const { number } = before.latest;
    const deadline = this.deadlineOf(before, open);
    const mayAdvance = open.every(({ result }) => (result as Result).revision > number);
    return doubts.flatMap((call) => {
      if (call.startMilliseconds > deadline) return [];
      const [, store] = execute(before, call.operation);
      const isUseful =
        store.latest === before.latest
          ? store !== before && open.some((other) => mayReveal(other, call.operation))
          : mayAdvance && this.wasSeen(before, store) && this.wasRead(store.latest);
      if (!isUseful) return [];
      const guesses = `${prefix.guesses} ${this.names.get(call)}@${store.latest.number}`;
      return [{ ...prefix, store, guesses, doubts: doubts.filter((other) => other !== call) }];
    });
  }

  /** The store after an answered call, or undefined if the call would have another result there. */
  private after({ operation, result: given }: Call, store: Store): Store | undefined {
    const result = given as Result;
    const { latest } = store;
    if (result.revision !== latest.number && result.revision !== latest.number + 1) return undefined;
    if (operation.op === 'range' && isCompacted(result) && result.revision === latest.number)
      if (operation.revision > 0 && changesAfter(latest, operation.revision) > this.evidence.keptChanges)
        return store;
    const [expected, after] = execute(store, operation);
    const unknown = {
      ...(result.kind === 'lease' && { at: 0 }),
      ...(result.kind === 'history' && { first: 0 }),
    };
    return isDeepStrictEqual({ ...result, ...unknown }, expected) ? after : undefined;
  }

  /** True if all watchers agree with the step between two stores. */
  private wasSeen(before: Store, { latest }: Store): boolean {
    const sightings = latest === before.latest ? undefined : this.sightings.get(latest.number);
    return (sightings ?? []).every(({ watcher, range, revision, changes, isLean }) => {
      const expected = latest.changes.filter(({ pair }) => contains(range, pair.key));
      const asked = (change: KeyChange): object => (isLean ? change.pair : change);
      if (isDeepStrictEqual(changes.map(asked), expected.map(asked))) return true;
      const text = `At revision ${revision}, ${watcher} got ${show(changes)} instead of ${show(expected)}.`;
      if (revision > this.mismatch.revision) this.mismatch = { revision, text };
      return false;
    });
  }

  /**
   * True if the revision writes each pair that a result dates to it. Without this test, a wrong guess would last until that
   * result is due, and the search would try all later guesses on top of it.
   */
  private wasRead({ number, changes }: Revision): boolean {
    // A range that asks only for keys has no values.
    const isWritten = (read: StoredPair): boolean =>
      changes.some(({ pair }) => isDeepStrictEqual(read, read.value === '' ? { ...pair, value: '' } : pair));
    return (this.readPairs.get(number) ?? []).every(isWritten);
  }

  private describe({ store, open }: Prefix): string {
    const { number, pairs } = store.latest;
    return [
      `No order gets past revision ${number}, which has ${show([...pairs.values()])}.`,
      ...(this.mismatch.revision > number ? [this.mismatch.text] : []),
      ...open.map((call) => `${show(call)} would get ${show(execute(store, call.operation)[0])}`),
    ].join('\n  ');
  }
}

function pairsIn(result: Result): readonly StoredPair[] {
  if (result.kind === 'txn') return result.results.flatMap(pairsIn);
  return result.kind === 'pairs' ? result.pairs : [];
}

function changesAfter(latest: Revision, number: number): number {
  return revisionsAfter(latest, number).reduce((sum, { changes }) => sum + changes.length, 0);
}

/** An operation that makes no revision can wait until a call shows its effect. That spares the search their subsets. */
function mayReveal({ operation, result }: Call, quiet: Operation): boolean {
  if (!('id' in quiet)) return isCompacted(result);
  return show(operation).includes(quiet.id) && (quiet.op === 'grant' || result?.kind === 'error');
}

const isCompacted = (result?: Result): boolean => result?.kind === 'error' && result.error === 'compacted';

const show = (value: unknown): string => JSON.stringify(value);
