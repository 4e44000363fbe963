/**
 * `mpcal-ts run` lets every node listen, but a host program need not. So some runs have a *client*: a node that does not
 * listen, and for which the others have no address. Their messages reach it only on the connections that it opens for
 * the option `connectTo`.
 */
import type * as rt from '../../../runtime/index.ts';
import { DryRun } from '../../../runtime/kernel/dry-runs/dry-run.ts';
import type { PlannedNode } from '../../../runtime/launch/planning/deployment.ts';
import type { World } from '../../../simulation/index.ts';
import { kinds } from '../grammar/kinds.ts';
import { idsOf, usersOf } from '../grammar/system.ts';
import type { System } from '../grammar/system.ts';

/**
 * True for a run with a client. Consecutive seeds take these in turn, so that the choice needs no random number. The
 * length shares no factor with the number of weathers.
 */
const turns: readonly boolean[] = [false, true, false, true, false];

/** A time in which a step reads or waits at a mailbox. The end is Infinity while it waits. */
interface Visit {
  readonly beginMilliseconds: number;
  endMilliseconds: number;
}

/** True if these processes use the network, and only through relaxed mailboxes. */
export function needNotListen(system: System, ids: readonly number[]): boolean {
  const used = system.variables.filter((variable) =>
    usersOf(system, variable).some((user) => idsOf(user).some((id) => ids.includes(id))),
  );
  const networked = used.filter(({ kind }) => kinds[kind].needsNetwork);
  return networked.length > 0 && networked.every(({ kind }) => kind === 'RelaxedMailbox');
}

/** Undefined if all nodes listen in this run. */
export function clientAmong(nodes: readonly PlannedNode[], system: System, world: World): Client | undefined {
  const idsOn = ({ processes }: PlannedNode): number[] => processes.map(({ self }) => self as number);
  const candidates = nodes.filter((node) => needNotListen(system, idsOn(node)));
  if (turns[world.seed % turns.length] !== true || nodes.length === 1 || candidates.length === 0)
    return undefined;
  const node = candidates[Math.floor(world.seed / turns.length) % candidates.length] as PlannedNode;
  const others = nodes.filter((other) => other !== node);
  return new Client(world, node.name, others.flatMap(idsOn));
}

export class Client {
  /** The name of its node. */
  readonly name: string;
  /** The processes on the other nodes. */
  readonly connectTo: readonly number[];
  private readonly world: World;
  /** Those of its present life, in the order of their beginnings. */
  private visits: Visit[] = [];

  constructor(world: World, name: string, connectTo: readonly number[]) {
    this.world = world;
    this.name = name;
    this.connectTo = connectTo;
  }

  /** The first time from `milliseconds` on at which a step reads or waits at one of its mailboxes, or Infinity. */
  firstVisitFrom(milliseconds: number): number {
    const visit = this.visits.find(({ endMilliseconds }) => endMilliseconds >= milliseconds);
    return Math.max(milliseconds, visit?.beginMilliseconds ?? Infinity);
  }

  beginLife(): void {
    this.visits = [];
  }

  /** Notes the visits to a mailbox. Asking the hub would excuse a mailbox that fails to report them. */
  watch(mailbox: rt.Resource): void {
    const read = mailbox.read.bind(mailbox);
    const park = mailbox.park.bind(mailbox);
    const unpark = mailbox.unpark.bind(mailbox);
    const waits = new Map<unknown, Visit>();
    mailbox.read = (attempt) => {
      if (!(attempt instanceof DryRun)) this.addVisit(this.world.nowMilliseconds);
      return read(attempt);
    };
    mailbox.park = (waiter) => {
      waits.set(waiter, this.addVisit(Infinity));
      park(waiter);
    };
    mailbox.unpark = (waiter) => {
      const wait = waits.get(waiter);
      if (wait !== undefined) wait.endMilliseconds = this.world.nowMilliseconds;
      waits.delete(waiter);
      unpark(waiter);
    };
  }

  private addVisit(endMilliseconds: number): Visit {
    const visit = { beginMilliseconds: this.world.nowMilliseconds, endMilliseconds };
    this.visits.push(visit);
    return visit;
  }
}
