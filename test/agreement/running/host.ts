/** One planned node in a simulation. It does what `LaunchedNode` does in a process of `mpcal-ts run`. */
import { isMailbox } from '../../../catalogue/resource-models.ts';
import * as rt from '../../../runtime/index.ts';
import type { Deployment, PlannedNode } from '../../../runtime/launch/planning/deployment.ts';
import type { BoundProcess, Reference } from '../../../runtime/launch/planning/parameters.ts';
import type { Addresses } from '../../../runtime/launch/running/rpc.ts';
import type { Wiring } from '../../../runtime/launch/running/wiring.ts';
import type { ResourceMaker } from '../../../runtime/launch/types.ts';
import { modelsOfInstances } from '../../../runtime/node/binding/types.ts';
import type { Plan } from '../../../runtime/node/binding/plan.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { World } from '../../../simulation/index.ts';
import { currentTenant } from '../../../simulation/tenant.ts';
import { processOf } from '../grammar/system.ts';
import type { System, Variable } from '../grammar/system.ts';
import type { Client } from './client.ts';
import type { Outside } from './outside.ts';
import type { Pace } from './pace.ts';
import type { Factory, Program } from './program.ts';
import { noteSyncs } from './syncs.ts';
import type { Sync } from './syncs.ts';

/** All that the nodes of a run have in common. */
export interface Cluster {
  readonly world: World;
  readonly system: System;
  readonly program: Program;
  readonly deployment: Deployment;
  readonly wiring: Wiring;
  readonly outside: Outside;
  readonly pace: Pace;
  /** The node that does not listen, if the run has one. */
  readonly client: Client | undefined;
  /** Waits for the moment at which a host starts its next process. */
  beforeStart(): Promise<void> | undefined;
  onAttempt(context: rt.MPCalContext): void;
  /** Runs in each life of a node, once that is open. */
  onOpen(host: Host): void;
}

/** The place of a process between two steps. */
export interface Standing {
  readonly label: string;
  readonly variables: Readonly<Record<string, unknown>>;
  readonly blockedWrites?: readonly string[] | undefined;
}

export function standingOf(context: rt.MPCalContext): Standing {
  const { label, variables, callers, blockedWrites } = context.inspect();
  return { label: withoutOwner(label), variables: callers.at(-1)?.variables ?? variables, blockedWrites };
}

const withoutOwner = (label: string): string => label.slice(label.lastIndexOf('.') + 1);

/** It outlives the crashes of its node. */
export class Host {
  readonly planned: PlannedNode;
  readonly ids: readonly number[];
  /** Present if it does not listen. */
  readonly client: Client | undefined;
  /** By the id of the process and the name of the parameter, as in `1 r0`. */
  readonly resources = new Map<string, rt.Resource>();
  readonly instances = new Map<number, rt.Instances>();
  /** The latest of each process. */
  readonly contexts = new Map<number, rt.MPCalContext>();
  /** The processes whose step failed because the disk was full or the node closed, for example while it waited for a majority. */
  readonly interrupted = new Set<number>();
  /** Those of all its lives. */
  readonly syncs: Sync[] = [];
  node!: rt.SystemNode;
  /** It has died for good. */
  isDead = false;
  /** The start of its present life. */
  bootMilliseconds = 0;
  /** The time from which it listens in this life. */
  openMilliseconds = 0;
  /** The number of its starts. */
  lives = 0;
  /** The contexts of this life. */
  private readonly started = new Set<rt.MPCalContext>();
  private isClosing = false;
  /** The place of each process at its latest attempt. While a step waits for other replicas, its context shows its changes. */
  private readonly attempts = new Map<number, Standing>();
  private readonly cluster: Cluster;
  /** A process that resumes at its end runs no section, so its latest context may have died in the last commit. */
  readonly finished = new Set<number>();

  constructor(cluster: Cluster, planned: PlannedNode) {
    this.cluster = cluster;
    this.planned = planned;
    this.ids = planned.processes.map(({ self }) => self as number);
    this.client = cluster.client?.name === planned.name ? cluster.client : undefined;
  }

  async boot(): Promise<void> {
    if (this.isDead) return;
    const { cluster, planned } = this;
    const { deployment, wiring, pace } = cluster;
    const addresses = wiring.addresses.get(planned.name) as Addresses;
    this.finished.clear();
    this.started.clear();
    this.isClosing = false;
    this.lives += 1;
    this.client?.beginLife();
    this.bootMilliseconds = cluster.world.nowMilliseconds;
    pace.install((context) => {
      this.contexts.set(context.self as number, context);
      this.started.add(context);
      if (cluster.system.isStressed !== true) this.attempts.set(context.self as number, standingOf(context));
      cluster.onAttempt(context);
    });
    noteSyncs(this.syncs);
    this.node = await rt.openNode<rt.Plain>({
      self: planned.self,
      directory: planned.directory,
      strict: true,
      listen: addresses.address,
      // The manual asks a node without an address and a directory for a name, or its lives count as separate senders.
      ...(this.client !== undefined && planned.directory === undefined && { hub: { name: planned.name } }),
      peers: (id) => wiring.addressesOf(id)?.address,
    });
    this.openMilliseconds = cluster.world.nowMilliseconds;
    cluster.onOpen(this);
    const monitor = deployment.hasMonitors
      ? await rt.newMonitor(addresses.monitor as string, this.node)
      : undefined;
    for (const id of this.ids) monitor?.register(id);
    // A process with only a MailboxLength would create the mailboxes without their addresses.
    const rank = ({ references }: BoundProcess): number =>
      references.filter(({ plan }) => isMailbox(plan?.model)).length;
    for (const process of planned.processes.toSorted((one, other) => rank(other) - rank(one))) {
      await cluster.beforeStart();
      if (this.runsAsInstance(process) && monitor === undefined) await this.startInstance(process);
      else await this.start(process, monitor);
    }
  }

  /** Under stress, the initial values of a twin may wait for ever at a replicated variable that has lost its majority. */
  hasStanding(self: number): boolean {
    return this.cluster.system.isStressed !== true || this.contexts.has(self) || this.instances.has(self);
  }

  async standingOf(self: number): Promise<Standing> {
    const stored = await this.instances.get(self)?.get(self);
    if (stored !== undefined) return { label: withoutOwner(stored.label), variables: stored.variables };
    const standing = standingOf(this.contexts.get(self) as rt.MPCalContext);
    const attempt = this.attempts.get(self);
    if (this.finished.has(self)) return { ...standing, label: 'Done' };
    return attempt?.label === standing.label ? { ...standing, variables: attempt.variables } : standing;
  }

  /** The contexts of this life that have not ended. */
  presentContexts(): readonly rt.MPCalContext[] {
    return [...this.started].filter(({ currentLabel }) => currentLabel !== undefined);
  }

  close(): Promise<void> {
    this.isClosing = true;
    return this.node.close();
  }

  private async start(process: BoundProcess, monitor: rt.Monitor | undefined): Promise<void> {
    const { title, values, references, durable } = process;
    const self = process.self as number;
    const params: Record<string, unknown> = { ...values };
    for (const reference of references) params[reference.name] = await this.parameterOf(self, reference);
    const { resources, running } = await this.node.start(this.factoryOf(process), {
      self,
      constants: this.cluster.deployment.constants,
      durable: durable !== false && { name: title },
      params,
    });
    void running.then(
      () => {
        this.finished.add(self);
        monitor?.markFinished(self);
      },
      (error: unknown) => {
        if (!this.isClosing && !(error instanceof rt.DurabilityError)) throw error;
        this.interrupted.add(self);
      },
    );
    for (const [name, resource] of Object.entries(resources)) {
      this.resources.set(`${self} ${name}`, resource as rt.Resource);
      const mailbox = resource instanceof rt.Mailboxes ? resource.localMailbox(self) : undefined;
      if (mailbox !== undefined) this.client?.watch(mailbox);
    }
  }

  /** An instance gets resources of its own, and only of some kinds. Its endpoints have no index. */
  private runsAsInstance({ self, references }: BoundProcess): boolean {
    const isOwn = ({ plan, mapping }: Reference): boolean =>
      modelsOfInstances.includes(plan?.model as never) &&
      mapping.isShared !== true &&
      !(plan?.model === 'Endpoint' && (mapping.arity ?? 0) > 0);
    return processOf(this.cluster.system, self as number).life === 'instance' && references.every(isOwn);
  }

  /** The planner knows no instances, so they only borrow its options. */
  private async startInstance(process: BoundProcess): Promise<void> {
    const self = process.self as number;
    const params: Record<string, unknown> = {};
    for (const reference of process.references)
      params[reference.name] = await this.parameterOf(self, reference);
    const instances = (await this.node.instances(`p${self}`, this.factoryOf(process), {
      constants: this.cluster.deployment.constants,
      params: () => params,
      onFailure: (_id: unknown, error: Error) => {
        if (error instanceof rt.DurabilityError) this.interrupted.add(self);
        else currentTenant()?.died(error);
      },
    } as never)) as unknown as rt.Instances;
    this.instances.set(self, instances);
    await instances.start(self, process.values);
  }

  private factoryOf({ archetype }: BoundProcess): Factory {
    return this.cluster.program[`new${archetype.name}`] as Factory;
  }

  /**
   * `run` opens all mailboxes before the first step, but this host starts its processes in turn. So if the spec does not tell
   * which mailboxes a process counts, the host lists those of its node, as the manual says.
   */
  private countedMailboxes(self: number, { model, mapping }: Plan): { local?: readonly Value[] } {
    const { processes } = this.planned;
    const usesOf = ({ references }: BoundProcess): readonly Reference[] =>
      references.filter((one) => one.mapping.variable === mapping.variable);
    const countsAny = usesOf(processes.find((one) => one.self === self) as BoundProcess).some(
      ({ plan, elements }) => plan?.model === 'MailboxLength' && elements === undefined,
    );
    if (!isMailbox(model) || !countsAny) return {};
    return { local: processes.flatMap(usesOf).flatMap(({ plan }) => plan?.ids ?? []) };
  }

  private parameterOf(self: number, { name, plan, given, stream }: Reference): unknown {
    const { system, wiring, outside } = this.cluster;
    if (plan === undefined) return (given as ResourceMaker).create({ node: this.node, self, constants: {} });
    const options = { ...wiring.optionsOf(plan, this.planned), ...this.countedMailboxes(self, plan) };
    // The launcher's addresses would replace the `peers`, and they lack the processes that only send.
    if (this.client !== undefined && isMailbox(plan.model))
      return { ...options, addressOf: undefined, connectTo: this.client.connectTo };
    if (stream !== 'output') return options;
    const variable = system.variables.find((one) => one.name === name) as Variable;
    return { ...options, consumer: outside.consumerOf(variable, self) };
  }
}
