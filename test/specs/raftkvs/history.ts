import { fieldOf } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { ReferenceStore } from './reference-store.ts';

/** A request as its user saw it; times are counted in steps of the simulation. */
export interface Operation {
  readonly type: 'get' | 'list' | 'put' | 'delete' | 'cas';
  /** The key; for a list, the prefix. */
  readonly key: string;
  /** No two operations have the same, so that it identifies them in the log. */
  readonly value: string;
  readonly invoked: number;
  /** `found` has the pairs that a read found, as `key,value,key,value`. */
  answered?: { readonly at: number; readonly ok: boolean; readonly found: string };
}

/** An operation with its place: a write's is that of its entry in the log, a read's half a place after the entry before. */
interface Placed {
  readonly operation: Operation;
  readonly position: number;
}

type Pairs = readonly (readonly [string, string])[];

const answeredAt = (operation: Operation): number => operation.answered?.at ?? Infinity;
const isRead = ({ type }: Operation): boolean => type === 'get' || type === 'list';
const describe = (operation: Operation): string => JSON.stringify(operation);

/**
 * Checks that the answers are linearizable, with the committed log as witness. A write takes effect at most once, at one of its entries; a read
 * somewhere between two entries. The answers must be those of the requests executed in that order, and the order must agree with real time.
 * Answers the problems.
 */
export function checkHistory(operations: readonly Operation[], committed: readonly Value[]): string[] {
  const store = new ReferenceStore();
  const unplaced = new Map(operations.filter((one) => !isRead(one)).map((one) => [one.value, one]));
  const states: Pairs[] = [[]];
  const placed: Placed[] = [];
  for (const [position, entry] of committed.entries()) {
    const ok = store.apply(entry);
    states.push([...store.data].sort());
    if (ok === undefined) continue;
    const operation = unplaced.get(fieldOf(fieldOf(entry, 'cmd'), 'value') as string);
    if (operation === undefined) return [`${String(entry)} takes effect twice`];
    if (operation.answered?.ok === !ok) return [`${describe(operation)} gives ${ok} in the log`];
    unplaced.delete(operation.value);
    placed.push({ operation, position });
  }
  const lost = [...unplaced.values()].filter(({ answered }) => answered !== undefined);
  const problems = [...lost.map((one) => `${describe(one)} never took effect`), ...disorder(placed)];
  const reads = operations.filter((one) => isRead(one) && one.answered !== undefined);
  // The earliest possible place for each, in the order of the answers, leaves the most room for the others.
  for (const operation of reads.sort((a, b) => answeredAt(a) - answeredAt(b))) {
    const position = placeOfRead(operation, placed, states);
    if (position === undefined) problems.push(`${describe(operation)} was not true at any time in between`);
    else placed.push({ operation, position });
  }
  return problems;
}

/** Writes whose order contradicts real time. */
function disorder(placed: readonly Placed[]): string[] {
  const problems: string[] = [];
  let earliestAnswer = Infinity;
  for (const { operation } of placed.toReversed()) {
    if (operation.invoked > earliestAnswer) {
      problems.push(`${describe(operation)} takes effect before one that was answered earlier`);
    }
    earliestAnswer = Math.min(earliestAnswer, answeredAt(operation));
  }
  return problems;
}

/** The first place at which a read finds its answer, after all that was answered before it began and before all that began later. */
function placeOfRead(
  read: Operation,
  placed: readonly Placed[],
  states: readonly Pairs[],
): number | undefined {
  let [low, high] = [-0.5, states.length - 1];
  for (const { operation, position } of placed) {
    if (answeredAt(operation) < read.invoked) low = Math.max(low, Math.floor(position) + 0.5);
    if (operation.invoked > answeredAt(read)) high = Math.min(high, position);
  }
  for (let place = low; place < high; place += 1) {
    const found = states[place + 0.5]?.filter(([key]) => key.startsWith(read.key));
    if (found?.join() === read.answered?.found) return place;
  }
  return undefined;
}
