import { fieldOf } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { ReferenceStore } from './reference-store.ts';

/** A request as its user saw it; times are counted in steps of the simulation. */
export interface Operation {
  readonly type: 'get' | 'list' | 'put' | 'delete' | 'cas';
  /** The key; for a list, the prefix. */
  readonly key: string;
  /** Unique, so that it identifies the operation in the log. */
  readonly value: string;
  readonly invoked: number;
  /** The client said that the request never takes effect. */
  hasFailed?: boolean;
  /** `found` has the pairs that a read found, as `key,value,key,value`. */
  answered?: { readonly at: number; readonly ok: boolean; readonly found: string };
}

/** An operation with its linearization point. A write has its log index, and a read lies halfway between two entries. */
interface Placed {
  readonly operation: Operation;
  readonly position: number;
}

type Pairs = readonly (readonly [string, string])[];

const answeredAt = (operation: Operation): number => operation.answered?.at ?? Infinity;
const isRead = ({ type }: Operation): boolean => type === 'get' || type === 'list';
const describe = (operation: Operation): string => JSON.stringify(operation);

/**
 * Checks that the responses are linearizable, using the committed log as witness, and returns the problems. A write
 * takes effect at most once, at one of its entries. A read takes effect between two entries. The responses must match
 * execution in that order, and the order must agree with real time.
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
    if (operation.hasFailed === true) return [`${describe(operation)} takes effect although it failed`];
    unplaced.delete(operation.value);
    placed.push({ operation, position });
  }
  const lost = [...unplaced.values()].filter(({ answered }) => answered !== undefined);
  const problems = [...lost.map((one) => `${describe(one)} never took effect`), ...disorder(placed)];
  const reads = operations.filter((one) => isRead(one) && one.answered !== undefined);
  // Placing each read as early as possible, in response order, leaves the most room for the others.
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

/**
 * The earliest point that explains a read's result. It must follow all operations that ended before the read, and
 * precede all that began after it.
 */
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
  for (let index = low; index < high; index += 1) {
    const found = states[index + 0.5]?.filter(([key]) => key.startsWith(read.key));
    if (found?.join() === read.answered?.found) return index;
  }
  return undefined;
}
