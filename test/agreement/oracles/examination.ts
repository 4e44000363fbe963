/** Examines the nodes at the end of a run, when the faults are long over. */
import type * as rt from '../../../runtime/index.ts';
import type { DropCause } from '../../../runtime/net/counters.ts';
import { sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import { isMailbox } from '../grammar/kinds.ts';
import { idsOf } from '../grammar/system.ts';
import type { System, Variable } from '../grammar/system.ts';
import type { Ending } from '../running/ending.ts';
import type { Host } from '../running/host.ts';
import { Bystander, insidesOf } from './bystander.ts';
import type { Complaint } from './complaint.ts';

/** No fault changes a byte, so each of these means that two of our nodes disagree about the protocol. */
const quarrels: readonly DropCause[] = [
  'garbage',
  'version',
  'oversized',
  'checksum',
  'malformed',
  'badMessage',
  'refused',
  'creditExceeded',
  'tooMany',
];

export class Examination {
  /** The time at which the last fault has ended. */
  healMilliseconds = 0;
  /** The time at which the program has settled. The examination follows after a further quiet. */
  settledMilliseconds = Infinity;
  hosts: readonly Host[] = [];
  /** The number of unread messages in each open mailbox, by a name such as `r0[1]`. */
  readonly lengths = new Map<string, number>();
  private readonly system: System;
  private readonly complaints: Complaint[];
  /** The processes that had finished or died when the program settled. */
  private gone: readonly number[] = [];
  /** By process, the evaluation that was under way when the program settled. */
  private readonly evaluations = new Map<number, number>();
  private readonly drops = new Map<Host, number>();
  /** The first value that was found for each replicated variable or CRDT. */
  private readonly copies = new Map<Variable, rt.Value>();

  constructor(system: System, complaints: Complaint[]) {
    this.system = system;
    this.complaints = complaints;
  }

  begin(hosts: readonly Host[], nowMilliseconds: number): void {
    this.hosts = hosts;
    this.settledMilliseconds = nowMilliseconds;
    this.gone = hosts.flatMap(({ isDead, ids, finished }) => (isDead ? ids : [...finished]));
  }

  /** Runs on the node, before the quiet. */
  prepare(host: Host): void {
    this.drops.set(host, dropsOf(host));
    for (const context of host.presentContexts()) {
      this.evaluations.set(context.self as number, context.evaluation);
      // A detector watches a process from its first read on.
      this.suspicionsOf(host, context);
    }
  }

  /** Runs on the node, after the quiet. */
  examine(host: Host, ending: Ending): void {
    this.examineConnections(host);
    for (const context of host.presentContexts()) {
      this.examineProgress(context);
      this.examineDetectors(host, context);
      this.countMessages(host, context);
    }
    if (ending.kind !== 'busy' && !this.hasDeath) this.compareCopies(host);
  }

  private get hasDeath(): boolean {
    return this.hosts.some(({ isDead }) => isDead);
  }

  private complain(kind: Complaint['kind'], text: string): void {
    this.complaints.push({ kind, text });
  }

  private examineConnections(host: Host): void {
    const { droppedConnections, messagesRefused } = host.node.hub.counters;
    const { name } = host.planned;
    const cause = quarrels.find((one) => droppedConnections[one] > 0);
    if (cause !== undefined) this.complain('quarrel', `Node ${name} has dropped a connection: ${cause}.`);
    if (messagesRefused > 0) this.complain('quarrel', `Node ${name} has refused a message.`);
    if (dropsOf(host) > (this.drops.get(host) ?? 0) && !this.hasDeath)
      this.complain('quarrel', `Node ${name} has given up a sound connection.`);
  }

  /** A commit may wait for a majority, but all nodes are there. */
  private examineProgress(context: rt.MPCalContext): void {
    const { phase } = insidesOf(context);
    const isSame = context.evaluation === this.evaluations.get(context.self as number);
    if (isSame && (phase === 'committing' || phase === 'backoff') && !this.hasDeath)
      this.complain('held up', `${context.currentLabel ?? ''} is still in the phase ${phase}.`);
  }

  private examineDetectors(host: Host, context: rt.MPCalContext): void {
    const running = this.hosts.flatMap(({ isDead, ids, finished }) =>
      isDead ? [] : ids.filter((id) => !finished.has(id)),
    );
    for (const [id, isSuspected] of this.suspicionsOf(host, context)) {
      if (isSuspected === false && this.gone.includes(id))
        this.complain('mistaken', `Process ${id} has finished or died, but a detector trusts it.`);
      if (isSuspected === true && running.includes(id))
        this.complain('mistaken', `Process ${id} is alive, but a detector suspects it.`);
    }
  }

  private suspicionsOf(
    host: Host,
    context: rt.MPCalContext,
  ): readonly (readonly [id: number, verdict: unknown])[] {
    const { variables, processes } = this.system;
    const bystander = new Bystander(context);
    return variables
      .filter(({ kind }) => kind === 'FailureDetector')
      .flatMap(({ name }) => host.resources.get(`${context.self as number} ${name}`) ?? [])
      .flatMap((detector) =>
        processes
          .flatMap(idsOf)
          .map((id) => [id, bystander.undoing(() => bystander.readAt(detector, id))] as const),
      );
  }

  private countMessages(host: Host, context: rt.MPCalContext): void {
    const self = context.self as number;
    const bystander = new Bystander(context);
    for (const { name } of this.system.variables.filter(isMailbox)) {
      const mailboxes = host.resources.get(`${self} ${name}`) as rt.Mailboxes | undefined;
      const length = bystander.undoing(() => mailboxes?.localMailbox(self)?.readLength(bystander));
      if (length !== undefined) this.lengths.set(`${name}[${self}]`, length);
    }
  }

  private compareCopies(host: Host): void {
    for (const variable of this.system.variables) {
      const { name, kind, form } = variable;
      if ((kind !== 'Crdt' && kind !== 'Replicated') || form !== 'global') continue;
      for (const self of host.ids) {
        const value = (host.resources.get(`${self} ${name}`) as rt.Crdt | undefined)?.value;
        if (value === undefined) continue;
        const first = this.copies.get(variable) ?? value;
        this.copies.set(variable, first);
        if (!sameValue(value, first))
          this.complain('diverged', `${name} is both ${toTlaString(first)} and ${toTlaString(value)}.`);
      }
    }
  }
}

/** The connections that a node has given up for their silence. */
function dropsOf({ node }: Host): number {
  const { stalled, handshakeTimeout } = node.hub.counters.droppedConnections;
  return stalled + handshakeTimeout;
}
