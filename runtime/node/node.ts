/**
 * To run an archetype, a host program needs a scheduler, a hub, a store and one resource for each `ref` parameter. It
 * must later close them all in the right order, or committed changes never reach the disk or the peers. `SystemNode`
 * does this work for one process.
 *
 * The class has three groups of methods:
 *
 * - `tcpMailboxes`, `endpoint`, `persistent` and the like create a resource on the node's hub, store and clock.
 * - `run` and `start` go through `launch`, which binds the parameters, creates a context and runs it. `instances` runs
 *   many stored processes of one archetype (instances/instances.ts).
 * - `close` goes through `shutDown`, which stops the archetypes, then the resources, and last the store and the hub.
 *
 * The node adds nothing to the meaning of a section, which is the kernel's job. It does not restart anything either. If
 * an archetype fails, the whole node closes, which to its peers looks like a crash.
 */
import type { StateHome } from '../kernel/durable-state/keeper.ts';
import type { DurableStateOptions } from '../kernel/durable-state/migration.ts';
import { ContextConfigError, Resource, withAssumptions, withScheduler } from '../kernel/index.ts';
import type {
  DurableStore,
  Environment,
  Inspection,
  MPCalContext,
  MPCalContextConfig,
} from '../kernel/index.ts';
import type { AssumptionOptions, Carrier, Scheduler } from '../kernel/index.ts';
import { FailureSignal } from '../kernel/failure-signal.ts';
import { partsOf } from '../kernel/ending/owned-resources.ts';
import { isCreating } from '../kernel/contract/created-resources.ts';
import { linkedArchetypes } from '../kernel/setup/typed-bindings.ts';
import type { Hub, Transport } from '../net/index.ts';
import { lenient } from '../option-faults.ts';
import { checkCallOptions } from '../resources/calls/endpoint.ts';
import { openStateHome, withStateHome } from '../resources/durable/durable-state.ts';
import { PersistentVariable } from '../resources/durable/persistent-variable.ts';
import { closedError, hasCode, requireNumber } from '../resources/errors.ts';
import { FileSystem } from '../resources/files/file-system.ts';
import * as resources from '../resources/index.ts';
import { checkResourceOptions } from '../resources/options.ts';
import { requireOwnDisk } from '../resources/replicated/disk.ts';
import type { Schema } from '../schema/index.ts';
import { toTlaString, toValue } from '../tla/index.ts';
import type { Plain } from '../tla/index.ts';
import { Binder, Binding, startOf } from './binding/binder.ts';
import type { StartArguments } from './binding/binder.ts';
import { unboundParameters } from './binding/plan.ts';
import { unreachableMailboxWarning } from './binding/unreachable-mailboxes.ts';
import type {
  HostBindings,
  HostParams,
  MadeResources,
  Method,
  NodeMailboxesOptions,
} from './binding/types.ts';
import type { CloseLimit } from './close-limit.ts';
import { drain, graceOf } from './grace.ts';
import type { CloseOptions } from './grace.ts';
import { HostEnds } from './host-ends.ts';
import { Instances } from './instances/instances.ts';
import type { BoundParams, IdOf, InputOf, InstancesOptions, RefParamsOf } from './instances/instances.ts';
import { textOf } from './instances/rows.ts';
import { afterClose, KeptResources } from './kept-resources.ts';
import { requireNoLaunchedState } from './launched-state.ts';
import { openMetricsPort } from './metrics-port.ts';
import type { MetricsPort } from './metrics-port.ts';
import { nodeMetrics } from './metrics.ts';
import { areMisplacedOptions } from './misplaced-options.ts';
import { checkStart, crdtRules, nodeMailboxesRules } from './options.ts';
import type { AddressBook } from './peers.ts';

/** The long form of the binding `durable` of `node.run` and `node.start`. See docs/hosting/durability.md. */
export interface DurableOptions extends DurableStateOptions {
  /** Tells apart several durable archetypes of one node. Default: `main`. */
  readonly name?: string;
}

/**
 * The second argument of `node.run` and `node.start`. Its exact type follows from the spec.
 * - `params`: plain data for each value parameter. For a `ref` parameter, give a resource, or only what the spec cannot
 *   know, such as the function of a task. See docs/hosting/bindings.md.
 * - `constants`: plain data for each constant that the archetype reads, and a pure function for each constant operator.
 * - `self`: the id of the process. Default: the node's.
 */
export type NodeBindings<Bindings, Self, By extends Method | undefined = undefined> = (By extends Method
  ? HostBindings<Bindings, By>
  : Omit<Bindings, 'self'>) &
  (Bindings extends { readonly self: infer Id }
    ? [Self] extends [Id]
      ? { readonly self?: Id }
      : { readonly self: Id }
    : never) &
  RunOptions;

/** An archetype that `node.start` has started. */
export interface Started<Bindings> {
  /** The resources of its mapped parameters, such as an endpoint to call. For `x[self]`, the node gives the element. */
  readonly resources: MadeResources<Bindings>;
  /** Settles as `node.run` does. */
  readonly running: Promise<void>;
}

type Factory<Bindings> = (bindings: Bindings, ...configs: MPCalContextConfig[]) => MPCalContext;

export interface RunOptions extends Pick<AssumptionOptions, 'waive'> {
  /** Stores the label, the variables and the call stack with each step, and resumes there after a restart. */
  readonly durable?: boolean | DurableOptions;
}

/** The options of `node.crdt`. */
export interface NodeCrdtOptions extends Pick<resources.CrdtOptions, 'peers' | 'lingerMilliseconds'> {
  /** The id of the replica. Default: the node's. */
  readonly self?: Plain;
  /** Keeps the replica in the node's storage. Default: after a restart, it has only what its peers have. */
  readonly durable?: boolean;
}

/** The parts that `openNode` has created. The node owns them from then on. */
interface NodeParts {
  readonly scheduler: Scheduler;
  readonly hub: Hub;
  readonly store: DurableStore | undefined;
  readonly addressOf: AddressBook;
  /** False if `peers` was left out, as in a program that runs all processes on one node. */
  readonly hasPeers: boolean;
  readonly limit: CloseLimit;
}

/**
 * One process of a system, as `openNode` returns it. It creates resources, runs archetypes, and closes everything in
 * order.
 */
export class SystemNode<Self = Plain> {
  /** The id of this process in the spec. */
  readonly self: Self;
  readonly environment: Environment;
  /** The node's network, with its TLS. Monitors and failure detectors share it if they get the node as their options. */
  readonly transport: Transport;
  /** The Unix time in milliseconds, for a `ref` parameter. */
  readonly clock: resources.ClockResource;
  /** For resources and contexts that the node's methods do not create. It closes the hub and the store itself. */
  readonly hub: Hub;
  /** The node's storage, for resources that you create yourself. Undefined if the node stores nothing. */
  readonly store: DurableStore | undefined;
  readonly scheduler: Scheduler;
  private readonly parts: NodeParts;
  /** The resources that outlive a start. No context closes them, so the node must. */
  private readonly kept: KeptResources;
  /** The contexts of `run` and `start`, until they have closed. One that has failed stays here for `shutDown`. */
  private readonly contexts = new Set<MPCalContext>();
  /** The results of `instances`, by name. An entry is undefined while it opens, which reserves the name. */
  private readonly allInstances = new Map<string, Instances | undefined>();
  private readonly hostEnds = new HostEnds();
  /** True once a set of mailboxes has an `addressOf` in place of the `peers`. */
  private hasOwnAddresses = false;
  private readonly binder: Binder = new Binder(
    this,
    (resource) => this.own(resource),
    () => this.address === undefined && !this.isClient,
  );
  private readonly metricsPorts: Promise<MetricsPort>[] = [];
  private readonly nestedResources = new Set<Pick<resources.NestedArchetype, 'inspect' | 'close'>>();
  /** The resources and states that are still being read from the storage. `shutDown` waits for them. */
  private readonly opening = new Set<Promise<unknown>>();
  /** Fails if `shutDown` has timed out. A `run` whose context is stuck in closing then rejects instead of hanging. */
  private readonly abandoned = new FailureSignal();
  /** The calls of `run` and `start` so far, including those that were refused. */
  private startCount = 0;
  /** The result of `shutDown`. Once it is set, no archetype starts. */
  private closing: Promise<void> | undefined = undefined;
  /** The result of a `close` with a grace period. `closing` stays undefined until that period is over. */
  private gracefulClosing: Promise<void> | undefined = undefined;
  /** The failure of a section that was stopped while other nodes were deciding on it. `close` rejects with it. */
  private sectionInDoubt: Error | undefined = undefined;
  /** The first failure of an archetype, with which every `run` rejects. It is boxed since any value can be thrown. */
  private failure: { readonly error: unknown } | undefined = undefined;

  constructor(self: Self, parts: NodeParts) {
    const { scheduler, hub, store } = parts;
    this.self = self;
    this.parts = parts;
    this.scheduler = scheduler;
    this.hub = hub;
    this.store = store;
    this.environment = scheduler.environment;
    this.transport = hub.transport;
    this.kept = new KeptResources(store === undefined ? [hub] : [store, hub]);
    this.clock = this.own(resources.newClock({ environment: this.environment }));
  }

  /** The address on which the node listens, with the actual port. */
  get address(): string | undefined {
    return this.parts.hub.address;
  }

  /** Mailboxes that deliver in order and exactly once, unless a node crashes. Messages outside `schema` are dropped. */
  tcpMailboxes<Message = Plain>(
    schema?: Schema<Message>,
    options?: NodeMailboxesOptions,
  ): resources.Mailboxes<Message> {
    if (areMisplacedOptions(schema, 'node.tcpMailboxes(undefined, options)', this.environment))
      return this.tcpMailboxes(undefined, { ...schema, ...options });
    if (this.address === undefined)
      throw new ContextConfigError('TCP mailboxes need an address: give openNode the option listen');
    return this.own(
      resources.newTcpMailboxes({ dropsUnaddressed: true, ...this.mailboxesOptions(schema, options) }),
    );
  }

  /** Mailboxes that may lose messages. They also reach nodes that have no address, but have connected to this one. */
  relaxedMailboxes<Message = Plain>(
    schema?: Schema<Message>,
    options?: NodeMailboxesOptions,
  ): resources.Mailboxes<Message> {
    if (areMisplacedOptions(schema, 'node.relaxedMailboxes(undefined, options)', this.environment))
      return this.relaxedMailboxes(undefined, { ...schema, ...options });
    return this.own(
      resources.newRelaxedMailboxes({
        replyRoutes: true,
        dropsUnaddressed: true,
        ...this.mailboxesOptions(schema, options),
      }),
    );
  }

  /** Creates an endpoint, through which the host calls the spec. The schemas check each request and each reply. */
  endpoint<Request = Plain, Reply = Plain>(
    requests?: Schema<Request>,
    replies?: Schema<Reply>,
    options?: resources.EndpointOptions,
  ): resources.Endpoint<Request, Reply> {
    if (areMisplacedOptions(requests, 'node.endpoint(undefined, undefined, options)', this.environment))
      return this.endpoint(undefined, replies, { ...requests, ...options });
    const endpoint = resources.newEndpoint(requests, replies, { environment: this.environment, ...options });
    if (!isCreating()) this.hostEnds.add(endpoint);
    return this.own(endpoint);
  }

  /** Creates a task, through which the spec calls `work`. */
  task<Input = Plain, Output = Plain>(
    work: resources.TaskFunction<Input, Output>,
    options?: resources.TaskOptions<Input, Output>,
  ): resources.Task<Input, Output> {
    return this.own(resources.newTask(work, { environment: this.environment, ...options }));
  }

  /** A resource that the archetypes from `factory` implement. They run until the node closes. */
  nested<Read = Plain, Written = Plain>(
    factory: resources.NestedFactory,
    options?: Omit<resources.NestedArchetypeOptions<Read, Written>, 'scheduler'>,
  ): resources.NestedArchetype<Read, Written> {
    this.requireOpen();
    const nested = resources.newNestedArchetype(factory, { ...options, scheduler: this.parts.scheduler });
    if (isCreating()) return nested;
    this.nestedResources.add(nested);
    afterClose(nested, () => this.nestedResources.delete(nested));
    return this.own(nested);
  }

  /**
   * A replica of a CRDT. It keeps serving its peers until the node closes.
   * @example
   * ```ts
   * import { growOnlyCounter, openNode } from 'mpcal-ts/runtime';
   *
   * const node = await openNode({ self: 1 });
   * const visits = await node.crdt('visits', growOnlyCounter(), { peers: [] });
   * console.log(visits.data); // => 0
   * await node.close();
   * ```
   */
  async crdt<State, View, Command>(
    name: string,
    type: resources.CrdtType<State, View, Command>,
    given: NodeCrdtOptions,
  ): Promise<resources.Crdt<View, Command>> {
    checkResourceOptions('a CRDT', given, crdtRules, lenient, this.environment);
    const { durable = false, ...options } = { ...given };
    const { hub, addressOf } = this.parts;
    const all = { self: this.self as Plain, ...options, name, hub, addressOf };
    this.requireOpen();
    if (!durable) return this.own(resources.newCrdt(type, all));
    const store = this.storeFor(`the durable CRDT ${name}`);
    return this.own(await this.trackOpening(resources.newCrdt(type, { ...all, store })));
  }

  /** Reads TRUE once the timeout and a random part of the offset have passed. A write restarts it. */
  timer(timeoutMilliseconds: number, offsetMilliseconds = 0): resources.TimerResource {
    return this.own(resources.newTimerResource(timeoutMilliseconds, offsetMilliseconds, this.environment));
  }

  /** Resolves after a time on the node's clock, so it also works in a simulation. Rejects when `signal` aborts. */
  sleep(milliseconds: number, options?: resources.CallOptions): Promise<void> {
    return new Promise((resolve, reject) => {
      checkCallOptions('sleep', options, this.environment);
      const signal = options?.signal;
      signal?.throwIfAborted();
      requireNumber('the time to sleep', milliseconds, 0, false);
      const abort = (): void => {
        timer.cancel();
        wait?.cancel();
        reject(signal?.reason);
      };
      const wait = this.environment.simulation?.expectWait(milliseconds);
      const timer = this.environment.clock.setTimer(milliseconds, () => {
        signal?.removeEventListener('abort', abort);
        resolve();
      });
      signal?.addEventListener('abort', abort, { once: true });
    });
  }

  /**
   * Opens a variable that survives restarts, and that the node's archetypes can share. It has the value `initial` until
   * a step writes it. The node needs a `directory` or a `storage`.
   * @example
   * ```ts
   * import { openNode } from 'mpcal-ts/runtime';
   * import { newAIncrement } from './demo.js';
   *
   * async function countStart(): Promise<number> {
   *   const node = await openNode({ self: 6, directory: 'data/starts' });
   *   const n = await node.persistent<number>('starts', 0);
   *   await node.run(newAIncrement, { params: { n } });
   *   const count = n.data;
   *   await node.close();
   *   return count;
   * }
   * console.log(await countStart(), await countStart()); // => 1 2
   * ```
   */
  async persistent<T = Plain>(
    name: string,
    initial: NoInfer<T>,
    options: resources.PersistentVariableOptions<T> = {},
  ): Promise<PersistentVariable<T>> {
    const store = this.storeFor(`the persistent variable ${name}`);
    if (options.migrate !== undefined && options.schema === undefined)
      this.environment.warn?.(
        new resources.ResourceError(
          'RESOURCE_BAD_OPTION',
          `the migrate of the persistent variable ${name} never runs, because it converts only a value that breaks the option schema. Give it a schema that the old values break, or convert them in a step.`,
        ),
      );
    return this.own(await this.trackOpening(PersistentVariable.open(name, store, initial, options)));
  }

  /** A variable that this node shares with other nodes. It is on disk if the node has storage. */
  async replicated<T = Plain>(
    name: string,
    initial: NoInfer<T>,
    options: resources.ReplicationOptions<T>,
  ): Promise<resources.ReplicatedVariable<T>> {
    this.requireOpen();
    const all = { ...options, ...this.parts, name, initial, self: this.self as Plain };
    const { store } = this.parts;
    const checked = store && requireOwnDisk(store, name, toValue(all.self, 'self'));
    const opening =
      checked?.then(() => resources.newReplicatedVariable(all)) ?? resources.newReplicatedVariable(all);
    // Even a node that has begun to close must own it, so that the replica stops before the hub and the store.
    await this.trackOpening(opening.then((variable) => this.kept.add(variable)));
    return opening;
  }

  /**
   * Runs an archetype until it finishes or the node closes. If it fails, the whole node closes, as in a crash, and every
   * `run` that is under way rejects with that failure. A start that is refused leaves the other archetypes running.
   * @param factory A generated factory, such as `newABroker`.
   * @example
   * ```ts
   * import { openNode } from 'mpcal-ts/runtime';
   * import { newADouble } from './demo.js';
   *
   * const node = await openNode({ self: 3 });
   * await node.run(newADouble, { params: { in: [21], out: (x) => console.log(x) } }); // => 42
   * await node.close();
   * ```
   */
  run<Bindings>(
    factory: Factory<Bindings>,
    bindings: NoInfer<NodeBindings<Bindings, Self> | NodeBindings<Bindings, Self, 'run'>>,
    ...configs: MPCalContextConfig[]
  ): Promise<void> {
    return this.launch(factory, bindings, configs);
  }

  /**
   * Like `run`, but resolves as soon as the archetype has started, with its resources. Rejects if the start is refused.
   * @example
   * ```ts
   * import { openNode } from 'mpcal-ts/runtime';
   * import { newACounter } from './demo.js';
   *
   * const node = await openNode({ self: 4, directory: 'data/counter' });
   * const { resources, running } = await node.start(newACounter, { durable: true });
   * console.log(await resources.api.call(2), await resources.api.call(1)); // => 2 3
   * await node.close();
   * await running;
   * ```
   */
  start<Bindings>(
    factory: Factory<Bindings>,
    bindings: NoInfer<NodeBindings<Bindings, Self, 'start'>>,
    ...configs: MPCalContextConfig[]
  ): Promise<Started<Bindings>> {
    return new Promise((resolve, reject) => {
      const ended: Promise<void> = this.launch(factory, bindings, configs, (made) => {
        // A promise of its own, so that a failure which the host ignores is still an unhandled rejection.
        resolve({ resources: made as MadeResources<Bindings>, running: Promise.resolve().then(() => ended) });
      });
      ended.then(() => reject(closedError('node')), reject);
    });
  }

  /**
   * Runs any number of durable instances of an archetype, each with its id as `self`. The stored ones resume by
   * themselves. If one fails, it gets the status `failed`, and the others continue.
   * @param name The name under which they are stored, such as `order`.
   * @example
   * ```ts
   * import { openNode } from 'mpcal-ts/runtime';
   * import { newACounter } from './demo.js';
   *
   * const node = await openNode({ self: 'shop', directory: 'data/shop' });
   * const counters = await node.instances('counter', newACounter, { params: () => ({}) });
   * await counters.start('apples');
   * await counters.start('pears');
   * console.log(await counters.call('apples', 'api', 2)); // => 2
   * console.log(await counters.call('pears', 'api', 1)); // => 1
   * await node.close();
   * ```
   */
  async instances<Bindings, Params extends HostParams<Bindings, 'instances', RefParamsOf<Bindings>>>(
    name: string,
    factory: Factory<Bindings>,
    options: NoInfer<Omit<Bindings, 'self' | 'params' | '~models'>> &
      InstancesOptions<IdOf<NoInfer<Bindings>>, Params>,
  ): Promise<Instances<IdOf<Bindings>, InputOf<Bindings>, BoundParams<Bindings, Params>>> {
    const key = textOf(name, 'the name of instances');
    const store = this.storeFor('an instance');
    if (this.allInstances.has(key))
      throw new ContextConfigError(`the instances ${key} are open already; give each kind its own name`);
    const { scheduler, clock, binder } = this;
    const services = {
      store,
      scheduler,
      clock,
      binder,
      keep: (resource: Resource) => this.kept.add(resource),
    };
    this.allInstances.set(key, undefined);
    const open = async (): Promise<Instances> => {
      const id = toTlaString(toValue(this.self as Plain));
      const opened = await Instances.open(key, factory, { ...options } as never, services, id);
      this.allInstances.set(key, opened);
      if (this.gracefulClosing !== undefined) opened.hold();
      if (this.closing !== undefined) await opened.close();
      return opened;
    };
    try {
      return (await this.trackOpening(open())) as never;
    } catch (error) {
      this.allInstances.delete(key);
      throw error;
    }
  }

  /** Says where each running archetype stands, and what it waits for. */
  inspect(): Inspection[] {
    return [...this.allContexts(), ...this.nestedResources].flatMap((running) => running.inspect());
  }

  /** The commits and waits of each label, the syncs, the instances and the network's counters, in Prometheus' text format. */
  metrics(): Promise<string> {
    return nodeMetrics(
      this.parts,
      [...this.allInstances.values()].filter((one) => one !== undefined),
    );
  }

  /**
   * Answers `GET /metrics` at `host:port` until the node closes. Resolves with the address, which has the actual port.
   * Rejects with a NetworkError if it cannot listen. A simulated node opens no port.
   */
  async serveMetrics(address: string): Promise<string> {
    this.requireOpen();
    if (this.environment.simulation !== undefined) return address;
    const port = openMetricsPort(address, { metrics: () => this.metrics() });
    this.metricsPorts.push(port);
    return (await port).address;
  }

  /**
   * Stops the archetypes between two steps. Then it closes the resources, the storage and the network, so that
   * everything committed reaches the disk and the peers. It always ends, and rejects if something was lost or is in
   * doubt. Safe to call more than once. A call without `graceMilliseconds` ends the grace period of an earlier one.
   */
  close(options?: CloseOptions): Promise<void> {
    const grace = graceOf(options, this.environment);
    if (grace instanceof Error) return Promise.reject(grace);
    if (grace === 0 || this.closing !== undefined) {
      this.closing ??= this.shutDown();
      return this.closing;
    }
    const named = [...this.allInstances.values()].filter((instances) => instances !== undefined);
    for (const instances of named) instances.hold();
    // An instance has no `run` that a host could await for its outputs.
    const outputs = (): Promise<unknown> => Promise.all(named.map((one) => one.whenOutputsAreConsumed()));
    this.gracefulClosing ??= drain(this.allContexts(), this.environment.clock, grace, outputs).then(() =>
      this.close(),
    );
    return this.gracefulClosing;
  }

  /**
   * The life of one start: check the options, bind the parameters, open the stored state, run the context, and release
   * what was created for it.
   *
   * An error before the context exists *refuses* the start, and the node goes on. A later error fails the node.
   * @param onStarted Given by `start`. It gets the resources just before the first section runs.
   */
  private async launch<Bindings>(
    factory: Factory<Bindings>,
    passed: RunOptions & Partial<StartArguments> = {},
    configs: readonly MPCalContextConfig[],
    onStarted?: (resources: object) => void,
  ): Promise<void> {
    const { durable = false, waive, ...bindings } = passed;
    const method = onStarted === undefined ? 'run' : 'start';
    this.requireOpen();
    this.startCount += 1;
    const given = { self: this.self, ...bindings };
    const durableOptions = durableOptionsOf(durable);
    // A start with an id or a name of its own is probably one of several, so the node expects further starts.
    const isOneOfSeveral = bindings.self !== undefined || durableOptions?.name !== undefined;
    const attachments = [this.hostEnds.attach(given.params)];
    const binding = new Binding();
    const ended = new AbortController();
    let home: StateHome | undefined;
    let context: MPCalContext | undefined;
    try {
      checkStart(`node.${method}`, factory, passed, this.environment);
      const allConfigs = [withAssumptions({ waive }), ...configs];
      const isBound = this.bind(factory, method, given, configs, binding);
      attachments.push(this.hostEnds.attach(binding.params));
      if (binding.opening.length > 0) await this.trackOpening(Promise.all(binding.opening));
      // The node may begin to close during each of these waits.
      if (durableOptions !== undefined && this.closing === undefined)
        home = await this.stateHome(durableOptions);
      if (home?.variable.wasOnDisk === false && this.closing === undefined)
        await this.trackOpening(requireNoLaunchedState(this, factory, given.self, durableOptions?.name));
      if (this.closing === undefined && this.gracefulClosing === undefined) {
        if (home !== undefined) allConfigs.unshift(withStateHome(home));
        const complete = isBound ? { ...given, params: { ...given.params, ...binding.params } } : given;
        context = factory(complete as Bindings, withScheduler(this.parts.scheduler), ...allConfigs);
        this.recoverFiles(context);
        const reachable = resourcesReachableByHost(context, binding, method);
        for (const resource of reachable) this.kept.add(resource);
        for (const work of binding.work) work(ended.signal).catch((error: unknown) => this.fail(error));
        onStarted?.({ ...Object.fromEntries(context.refParams), ...binding.resources });

        await this.runContext(context);

        const [passedByHost, createdByNode] = attachments;
        passedByHost?.finish(!isOneOfSeveral && this.closing === undefined);
        createdByNode?.finish(this.closing === undefined);
        // A map may have gained elements during the run, and the node must keep those too.
        for (const resource of reachable) this.kept.add(resource);
        await this.release(binding, method);
      }
    } catch (error) {
      // If a program's only start is refused, it has nothing left to do. Its node then closes, so the process can end.
      if (context === undefined && (isOneOfSeveral || this.startCount > 1)) {
        for (const attachment of attachments) attachment.refuse(error);
        await Promise.all([home?.variable.close(), this.binder.discard(binding)]);
        throw error;
      }
      this.fail(error);
    }
    if (binding.work.length > 0) ended.abort();
    // An error of closing is dropped here, because the archetype's failure explains whatever was lost.
    await (this.closing ?? this.gracefulClosing)?.catch(() => undefined);
    if (this.failure !== undefined) throw this.failure.error;
  }

  /** True if the node talks to other nodes, but does not listen. */
  private get isClient(): boolean {
    return this.address === undefined && (this.parts.hasPeers || this.hasOwnAddresses);
  }

  private recoverFiles({ refParams }: MPCalContext): void {
    if (this.store === undefined) return;
    for (const part of [...refParams.values()].flatMap(partsOf))
      if (part instanceof FileSystem) part.recoverFrom(this.store);
  }

  /**
   * Creates the resources that the host has left to the node, and adds them to `binding`. Returns false if the host has
   * given all resources, or if the factory is a wrapper that does not say what the spec maps.
   */
  private bind(
    factory: object,
    method: Method,
    given: StartArguments,
    configs: readonly MPCalContextConfig[],
    binding: Binding,
  ): boolean {
    const archetype = linkedArchetypes.get(factory);
    if (archetype === undefined) return false;
    this.binder.requireOneSource(archetype, given.params);
    const isBinding = unboundParameters(archetype, given.params ?? {}).length > 0;
    if (!isBinding && !this.isClient) return false;
    const start = startOf(archetype, method, given, this.store !== undefined, configs);
    if (isBinding) this.binder.bind(start, binding);
    const warning = this.isClient ? unreachableMailboxWarning(start, binding.resources) : undefined;
    if (warning !== undefined) this.environment.warn?.(warning);
    return isBinding;
  }

  /** Lets go of what the node has created for a start. The context has closed whatever it alone could reach. */
  private async release(binding: Binding, method: Method): Promise<void> {
    if (this.closing !== undefined) return;
    for (const part of Object.values(binding.params).flatMap(partsOf))
      if (hasTimers(part) && this.kept.isUnused(part)) part.onUnused();
    await this.binder.release(binding, method);
  }

  /** Closes the node because an archetype has failed. Open calls of the host reject with the same failure. */
  private fail(error: unknown): void {
    this.failure ??= { error };
    void this.close().catch(() => undefined);
    this.hostEnds.close(this.failure.error, this.kept.all());
  }

  private allContexts(): MPCalContext[] {
    return [...this.contexts, ...[...this.allInstances.values()].flatMap((one) => one?.contexts ?? [])];
  }

  /**
   * Closes the layers from the top down, since each still needs those below it. A step that fails or times out does not
   * keep the later ones from running.
   */
  private async shutDown(): Promise<void> {
    const { limit } = this.parts;
    const contexts = [...this.contexts];
    const failures: unknown[] = [];
    const settle = async (work: readonly Promise<unknown>[]): Promise<void> => {
      for (const outcome of await Promise.allSettled(work))
        if (outcome.status === 'rejected') failures.push(outcome.reason);
    };
    const ports = this.metricsPorts.map(async (port) => (await port).close());
    const openings = limit.within(Promise.allSettled([...this.opening, ...ports]), 'a resource to open');
    const instances = [...this.allInstances].flatMap(([name, one]) =>
      one === undefined ? [] : [limit.within(one.close(), `the instances ${name}`)],
    );
    // 1. Stop all sections, and wait until their commits are on disk.
    await settle([...contexts.map((context) => this.stop(context)), ...instances, openings]);
    // 2. Close the resources that belong to a single context.
    await settle(
      contexts.map((context) => limit.within(context.close(), `the resources of ${context.archetype.name}`)),
    );
    // 3. Stop the nested archetypes, which use the node's other resources.
    const nestedOfHost = this.kept
      .all()
      .filter((part) => part instanceof resources.NestedArchetype && this.kept.isUnused(part));
    const nested = [...new Set([...this.nestedResources, ...nestedOfHost])];
    await settle(nested.map((one) => limit.within(one.close(), 'a nested archetype')));
    // 4. Close the remaining resources, and then the store and the hub.
    await settle([this.kept.close((part) => this.closePart(part))]);

    const errors = failures.flatMap((one) =>
      one instanceof AggregateError ? (one.errors as unknown[]) : [one],
    );
    const timeout = errors.find((failure) => hasCode(failure, 'CLOSE_TIMED_OUT'));
    if (timeout !== undefined) this.abandoned.fail(timeout as Error);
    if (failures.length > 0) throw timeout ?? failures.at(-1);
    if (this.sectionInDoubt !== undefined) throw this.sectionInDoubt;
  }

  private async stop(context: MPCalContext): Promise<void> {
    const what = `${context.currentLabel ?? context.archetype.name} to commit and reach the disk`;
    try {
      await this.parts.limit.within(context.stop(), what);
    } catch (error) {
      context.abandon(error as Error);
      throw error;
    }
  }

  private closePart(part: Carrier): Promise<void> {
    const { limit, hub, store } = this.parts;
    // The hub and lingering resources wait for their peers, under time limits of their own.
    const isExempt = (): boolean => part === hub || isLingering(part);
    return limit.within(part.close(), part === store ? 'its storage' : part.constructor.name, isExempt);
  }

  /** Runs a context to its end, and closes it. */
  private async runContext(context: MPCalContext): Promise<void> {
    this.contexts.add(context);
    try {
      await context.run();
    } catch (error) {
      if (hasCode((error as Error).cause, 'RESOURCE_IN_DOUBT')) this.sectionInDoubt ??= error as Error;
      throw error;
    }
    await new Promise<void>((resolve, reject) => {
      const stopListening = this.abandoned.onFailure(reject);
      void context.close().then(resolve, reject).finally(stopListening);
    });
    this.contexts.delete(context);
  }

  private stateHome({ name = 'main', ...options }: DurableOptions): Promise<StateHome> {
    return this.trackOpening(openStateHome(this.storeFor('a durable archetype'), name, options));
  }

  /** Settles as `reading` does, and makes `shutDown` wait for it. */
  private async trackOpening<T>(reading: Promise<T>): Promise<T> {
    this.opening.add(reading);
    try {
      return await reading;
    } finally {
      this.opening.delete(reading);
    }
  }

  private requireOpen(): void {
    if (this.closing !== undefined) throw closedError('node');
  }

  private storeFor(what: string): DurableStore {
    const { store } = this.parts;
    this.requireOpen();
    if (store === undefined)
      throw new ContextConfigError(`${what} needs storage: give openNode the option directory or storage`);
    return store;
  }

  private mailboxesOptions<Message>(
    schema: Schema<Message> | undefined,
    options: NodeMailboxesOptions | undefined,
  ): resources.MailboxesOptions<Message> {
    checkResourceOptions('mailboxes', options, nodeMailboxesRules, lenient, this.environment);
    const { hub, addressOf } = this.parts;
    if (options?.addressOf !== undefined) this.hasOwnAddresses = true;
    return {
      local: [this.self as Plain],
      ...options,
      ...(schema && { schema }),
      hub,
      addressOf: options?.addressOf ?? addressOf,
    };
  }

  /**
   * Keeps a resource open until the node closes. One that is created inside the `params` of `node.instances` is left
   * alone, because it belongs to that instance's stay.
   */
  private own<Kind extends Resource>(resource: Kind): Kind {
    if (isCreating()) return resource;
    // A node that has begun to close owns it too, so that it has stopped before the store and the hub do.
    this.kept.add(resource);
    if (this.closing !== undefined) void resource.close();
    return resource;
  }
}

/** Undefined if the archetype is not durable. */
function durableOptionsOf(durable: boolean | DurableOptions): DurableOptions | undefined {
  if (durable === false) return undefined;
  return durable === true ? {} : durable;
}

/** The node keeps these open, because the host may give them to a later archetype. */
function resourcesReachableByHost(context: MPCalContext, binding: Binding, method: Method): Resource[] {
  const bound = new Set(Object.values(binding.params));
  const ofHost = [...context.refParams.values()].filter((resource) => !bound.has(resource));
  return method === 'start' ? [...ofHost, ...Object.values(binding.resources)] : ofHost;
}

function hasTimers(
  part: Resource,
): part is resources.TimerResource | resources.CustomInChan | resources.FailureDetector {
  const kinds = [resources.TimerResource, resources.CustomInChan, resources.FailureDetector];
  return kinds.some((kind) => part instanceof kind);
}

function isLingering(part: Carrier): boolean {
  return (part instanceof Resource ? partsOf(part) : [part]).some((one) => one.isLingering === true);
}
