/** Gives the resources of one node the addresses and ids of the others. */
import { isMailbox } from '../../../catalogue/resource-models.ts';
import type { Plan } from '../../node/binding/plan.ts';
import { toValue, ValueMap } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import type { Deployment, PlannedNode } from '../planning/deployment.ts';
import { fromLauncher } from '../planning/parameters.ts';
import { isReplica } from '../planning/selection.ts';
import { isOfMailboxes } from '../planning/sharing.ts';
import type { Addresses } from './link.ts';

export class Wiring {
  /** By node. They are known once all nodes listen. */
  addresses: ReadonlyMap<string, Addresses> = new Map();
  private readonly deployment: Deployment;
  /** The node of each process, and of each mailbox whose id is no process. */
  private readonly homes = new ValueMap<string>();
  private readonly readers: ValueMap<string>[] = [];
  /** By variable, because two sets of mailboxes may have one id on different nodes. */
  private readonly books = new Map<string | undefined, (id: Value) => string | undefined>();

  constructor(deployment: Deployment) {
    this.deployment = deployment;
    for (const [variable, uses] of deployment.uses) {
      const readers = new ValueMap<string>();
      for (const { elements, process } of uses.filter(isOfMailboxes))
        for (const id of elements ?? []) for (const map of [readers, this.homes]) map.set(id, process.node);
      this.readers.push(readers);
      const hasOwn = uses.some(({ plan }) => plan === undefined);
      this.books.set(
        variable,
        (id) => this.at(readers.get(id) ?? (hasOwn ? this.homes.get(id) : undefined))?.address,
      );
    }
    for (const { name, processes } of deployment.nodes)
      for (const { self } of processes) this.homes.set(self, name);
    // A node keeps the id of a process that has left the spec.
    for (const { name, self } of deployment.nodes)
      if (this.homes.get(self) === undefined) this.homes.set(self, name);
    for (const { name, mailboxes } of deployment.nodes) for (const id of mailboxes) this.homes.set(id, name);
  }

  addressesOf(id: Plain): Addresses | undefined {
    return this.at(this.homes.get(toValue(id)));
  }

  /** A certificate has the name of its node, and is good for the processes and mailboxes there. */
  mayActAs(node: string, id: Plain): boolean {
    return [this.homes, ...this.readers].some((map) => map.get(toValue(id)) === node);
  }

  optionsOf({ model, mapping, options }: Plan, own: PlannedNode): Record<string, unknown> {
    const all: Record<string, unknown> = {
      ...options,
      ...(mapping.isShared === true && { onOneNode: true }),
    };
    if (isMailbox(model)) all['addressOf'] ??= this.books.get(mapping.variable);
    if (all['monitors'] === fromLauncher) all['monitors'] = (id: Plain) => this.addressesOf(id)?.monitor;
    if (isReplica(model)) {
      const users = this.deployment.uses.get(mapping.variable ?? '')?.map(({ process }) => process.node) ?? [
        own.name,
      ];
      const ids = this.deployment.nodes.filter(({ name }) => users.includes(name)).map(({ self }) => self);
      all[model === 'Crdt' ? 'peers' : 'replicas'] ??= ids;
    }
    return all;
  }

  private at(node: string | undefined): Addresses | undefined {
    return node === undefined ? undefined : this.addresses.get(node);
  }
}
