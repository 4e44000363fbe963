/**
 * The record of crashes, which a model with restarts keeps in one slot that no variable of the spec has.
 *
 * An output leaves its node some time after its step, so a crash can lose the outputs of steps that it keeps. Taking
 * outputs back at the crash would be wrong: a property or another process may have seen them. So a write decides in
 * advance that it stays *unsent*. Its node must then crash, and until it does, the later writes of the same
 * queue stay unsent too. A node has one queue for each variable or element. Only for an `OutputChannel` does each process
 * have its own, which the host drains apart from the others.
 */
import type { TlaSet, TlaTuple, Value } from '../../../runtime/tla/index.ts';
import { elements, makeSet, makeTupleFrom, sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { RunningStep } from './running-step.ts';

/** A mapped variable, or an element of it, whose writes by some processes no longer leave their node. */
export interface Unsent {
  /** The ids of the node's processes. */
  readonly node: Value;
  /** The ids of the processes that share the queue: all of the node's, or one. */
  readonly writers: Value;
  readonly variable: string;
  readonly indices: readonly Value[];
}

export interface CrashHistory {
  /** The number of restarts that the behaviour may still have. */
  readonly left: number;
  /** The values to which volatile parts return. A spec may have several initial states. */
  readonly initial: Value;
  /** The earlier durable states that a rollback may restore. */
  readonly backups: readonly Value[];
  /** The nodes that may crash, each as a set of ids. A step finds its node here, so it depends on the state alone. */
  readonly nodes: Value;
  readonly unsent: readonly Unsent[];
}

/** After the last restart, nothing else matters. Forgetting it merges states. */
const exhausted = false;

export function historyValue({ left, initial, backups, nodes, unsent }: CrashHistory): Value {
  if (left === 0) return exhausted;
  const entries = unsent.map(({ node, writers, variable, indices }) =>
    makeTupleFrom([variable, node, writers, makeTupleFrom([...indices])]),
  );
  return makeTupleFrom([left, initial, makeTupleFrom([...backups]), nodes, makeSet(entries)]);
}

/** Undefined if no crash can follow. */
export function historyIn(slot: Value): CrashHistory | undefined {
  if (slot === exhausted) return undefined;
  const [left, initial, backups, nodes, entries] = slot as TlaTuple;
  const unsent = elements(entries as Value).map((entry): Unsent => {
    const [variable, node, writers, indices] = entry as TlaTuple;
    return {
      node: node as Value,
      writers: writers as Value,
      variable: variable as string,
      indices: [...(indices as TlaTuple)],
    };
  });
  return {
    left: left as number,
    initial: initial as Value,
    backups: [...(backups as TlaTuple)],
    nodes: nodes as Value,
    unsent,
  };
}

/** The names of the parts with unsent writes, such as `out[1]`. It runs for each state, so it decodes no more. */
export function unsentNames(slot: Value): readonly string[] {
  if (slot === exhausted || ((slot as TlaTuple).valueAt(4) as TlaSet).size === 0) return [];
  return (historyIn(slot) as CrashHistory).unsent.map(
    ({ variable, indices }) => variable + indices.map((index) => `[${toTlaString(index)}]`).join(''),
  );
}

/** False if the remaining restarts are all owed to other nodes, which have unsent writes. */
export function hasRestartFor({ left, unsent }: CrashHistory, node: Value): boolean {
  const others = unsent.map((each) => each.node).filter((other) => !sameValue(other, node));
  return makeSet(others).size < left;
}

/**
 * Decides whether a write of the running process stays unsent, and notes that in the next state.
 * @param hasOwnQueue The writes of the node's other processes do not wait behind this one.
 */
export function staysUnsent(
  machine: RunningStep,
  slot: number,
  variable: string,
  indices: readonly Value[],
  hasOwnQueue: boolean,
): boolean {
  const history = historyIn(machine.next[slot] as Value);
  const isOwn = (node: Value): boolean => elements(node).some((id) => sameValue(id, machine.self));
  const node = history && elements(history.nodes).find(isOwn);
  if (history === undefined || node === undefined) return false;
  const writers = hasOwnQueue ? makeSet([machine.self]) : node;
  const path = makeTupleFrom([...indices]);
  const isThis = (other: Unsent): boolean =>
    other.variable === variable &&
    sameValue(other.writers, writers) &&
    sameValue(makeTupleFrom([...other.indices]), path);
  if (history.unsent.some(isThis)) return true;
  if (!hasRestartFor(history, node) || machine.choices.choose(2) === 0) return false;
  const unsent = [...history.unsent, { node, writers, variable, indices }];
  machine.next[slot] = historyValue({ ...history, unsent });
  return true;
}
