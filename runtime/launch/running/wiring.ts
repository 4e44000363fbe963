/**
 * A spec sends to ids, as in `net["box"] := 5`, but a socket needs an address. `Wiring` finds the node of an id in the
 * deployment, and then that node's address:
 *
 *     "box"  ->  the node 2, whose process reads net["box"]  ->  127.0.0.1:40123
 *
 * The same tables say which ids a peer's TLS certificate may speak for. They are fixed for the whole run, so an id that
 * no node has gets no address.
 */
import { isMailbox, isReplica } from '../../../catalogue/resource-models.ts';
import { NetworkError } from '../../net/index.ts';
import type { Plan } from '../../node/binding/plan.ts';
import { toTlaString, toValue, ValueMap } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import type { Deployment, PlannedNode } from '../planning/deployment.ts';
import { leftOutIn } from '../planning/description.ts';
import type { BoundProcess, Reference } from '../planning/parameters.ts';
import { filledInByNode } from '../planning/resource-options.ts';
import { isOfMailboxes } from '../planning/sharing.ts';
import type { VariableUse } from '../planning/sharing.ts';
import { formatList } from '../refusal.ts';
import { watchedIdsOf } from './model-inputs.ts';
import type { Addresses } from './rpc.ts';

export class Wiring {
  /** By the name of the node. It is empty until all nodes listen. */
  addresses: ReadonlyMap<string, Addresses> = new Map();
  private readonly deployment: Deployment;
  /** The node of each process, and of each mailbox whose id is no process. */
  private readonly nodeOfId = new ValueMap<string>();
  /** One map for each global variable, with the node that reads each of its mailboxes. */
  private readonly readers: ValueMap<string>[] = [];
  /** By global variable, because two sets of mailboxes may have the same id on different nodes. */
  private readonly addressBooks = new Map<string | undefined, (id: Value) => string | undefined>();

  /**
   * Later entries of `nodeOfId` replace earlier ones: the settings win over a process, and a process over a mailbox.
   */
  constructor(deployment: Deployment) {
    this.deployment = deployment;
    for (const [variable, uses] of deployment.uses) this.addMailboxes(variable, uses);
    for (const { name, processes } of deployment.nodes)
      for (const { self } of processes) this.nodeOfId.set(self, name);
    // A node with stored data keeps its id, even if the process of that id has left the spec.
    for (const { name, self } of deployment.nodes)
      if (this.nodeOfId.get(self) === undefined) this.nodeOfId.set(self, name);
    for (const { name, mailboxes } of deployment.nodes)
      for (const id of mailboxes) this.nodeOfId.set(id, name);
  }

  addressesOf(id: Plain): Addresses | undefined {
    return this.addressesOfNode(this.nodeOfId.get(toValue(id)));
  }

  /** A certificate has the name of its node, and is good only for the processes and mailboxes there. */
  mayActAs(node: string, id: Plain): boolean {
    return [this.nodeOfId, ...this.readers].some((nodes) => nodes.get(toValue(id)) === node);
  }

  /** The planned options of a resource on the node `own`, completed with the addresses and ids of its peers. */
  optionsOf({ parameter, model, mapping, options }: Plan, own: PlannedNode): Record<string, unknown> {
    const all: Record<string, unknown> = { ...options };
    // The planner has refused any variable that two nodes would share.
    if (mapping.isShared === true) all['onOneNode'] = true;
    if (isMailbox(model)) all['addressOf'] ??= this.addressBooks.get(mapping.variable);
    if (all['monitors'] === filledInByNode) all['monitors'] = (id: Plain) => this.monitorOf(id, parameter);
    if (isReplica(model))
      all[model === 'Crdt' ? 'peers' : 'replicas'] ??= this.replicaIds(mapping.variable, own);
    return all;
  }

  /** A variable has one replica on each node that uses it, however many processes there share that replica. */
  replicaIds(variable: string | undefined, own: PlannedNode): readonly Value[] {
    const { uses, nodes } = this.deployment;
    const users = uses.get(variable ?? '')?.map(({ process }) => process.node) ?? [own.name];
    return nodes.filter(({ name }) => users.includes(name)).map(({ self }) => self);
  }

  /**
   * A warning if the model of a failure detector has ids that are on no node. It is no refusal, because the archetype
   * may never ask about them.
   */
  unmonitoredWarning(process: BoundProcess, reference: Reference): string | undefined {
    const { name, mapping, plan } = reference;
    if (plan?.options['monitors'] !== filledInByNode || mapping.uses === '') return undefined;
    const unknown = watchedIdsOf(process, reference).filter((id) => this.nodeOfId.get(id) === undefined);
    if (unknown.length === 0) return undefined;
    return `${mapping.place}: warning: ${process.archetype.name} fails if it reads ${name} for an id without a monitor: ${this.unmonitoredText(unknown, name)}`;
  }

  /** Throws if the id is on no node. That fails the step that has read the failure detector. */
  private monitorOf(id: Plain, parameter: string): string | undefined {
    const value = toValue(id);
    if (this.nodeOfId.get(value) !== undefined) return this.addressesOf(id)?.monitor;
    throw new NetworkError(
      'UNKNOWN_MAILBOX',
      `no monitor is known: ${this.unmonitoredText([value], parameter)}`,
    );
  }

  private addMailboxes(variable: string, uses: readonly VariableUse[]): void {
    const readers = new ValueMap<string>();
    for (const { elements, process } of uses.filter(isOfMailboxes))
      for (const id of elements ?? []) {
        readers.set(id, process.node);
        this.nodeOfId.set(id, process.node);
      }
    this.readers.push(readers);
    // We do not know which mailboxes a user's own resource reads, so there we try the node that has the id.
    const hasUserResource = uses.some(({ plan }) => plan === undefined);
    this.addressBooks.set(variable, (id) => {
      const node = readers.get(id) ?? (hasUserResource ? this.nodeOfId.get(id) : undefined);
      return this.addressesOfNode(node)?.address;
    });
  }

  private addressesOfNode(node: string | undefined): Addresses | undefined {
    return node === undefined ? undefined : this.addresses.get(node);
  }

  private unmonitoredText(ids: readonly Value[], parameter: string): string {
    const list = formatList(ids.map((id) => toTlaString(id)));
    const leftOut = leftOutIn(this.deployment.settings);
    const remedy =
      leftOut.length === 0
        ? 'Correct the id.'
        : `The run leaves out ${formatList(leftOut)}. Remove a watched process from leaveOut, or else correct the id.`;
    return `no process or mailbox of the run is called ${list}. ${remedy} To watch another program, give params.${parameter} the address of each watched id in the file of --settings: { monitors: { ID: 'host:port' } }`;
  }
}
