/**
 * Creates the resources that a host has left to the node. plan.ts has decided which kind each parameter needs, and
 * makers.ts knows how to create each kind. This file joins the two, and decides who shares a resource and how long it
 * lives:
 *
 * | resource | pool | lives until |
 * | --- | --- | --- |
 * | mailboxes, replicas, shared variables, and the node's stored variables | `lasting` | the node closes |
 * | a stored variable of a process with its own id | `storedByProcess` | its last run ends |
 * | any other variable, channel, timer or task | that of the `Binding` | the run ends |
 * | any resource of `node.instances` | none | the stay ends |
 *
 * Resources that `node.start` has handed to the host stay open for longer. The binder sees only its own node, so it
 * must take the host's word that all users of a shared variable run there.
 */
import { bindableModelOf, isMailbox, isReplica, modelTraits } from '../../../catalogue/resource-models.ts';
import type { CompiledMapping, MPCalArchetype, MPCalModule } from '../../kernel/archetype.ts';
import { boundValue } from '../../kernel/setup/binding.ts';
import { settingsOf } from '../../kernel/config.ts';
import { ContextConfigError } from '../../kernel/index.ts';
import type { MPCalContextConfig, Resource } from '../../kernel/index.ts';
import { withConstants } from '../../kernel/setup/typed-bindings.ts';
import { NetworkError } from '../../net/index.ts';
import { newHashMap, newIncrementalMap } from '../../resources/index.ts';
import type { Mailboxes } from '../../resources/index.ts';
import { anyValue } from '../../schema/index.ts';
import type { Schema } from '../../schema/index.ts';
import { sameValue, toTlaString, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { claimOptionsOf } from './claimed-state.ts';
import { copiedMailboxWarning } from './copied-mailboxes.ts';
import { foundOnDisk } from './found-variable.ts';
import { makers } from './makers.ts';
import type { Maker, ResourceRequest, NodeServices } from './makers.ts';
import { missingKeysWarning } from './missing-keys.ts';
import { storedTypeWarning } from './stored-types.ts';
import { initialAt, isResource, mapDepthOf, planOf, refusalText } from './plan.ts';
import type { Plan, Start } from './plan.ts';
import { Pool } from './pool.ts';
import { registerName, defaultName, isNamedByProcess, otherModelWarning } from './stored-names.ts';
import type { Method, NodeMailboxesOptions } from './types.ts';

/** What a host has passed for one start. */
export interface StartArguments {
  readonly self: unknown;
  readonly constants?: object | undefined;
  readonly params?: Readonly<Record<string, unknown>> | undefined;
}

/** The resources that a node creates for one start. */
export class Binding {
  /** By parameter, the resource that the archetype gets. For `x[self]`, that is a map with one element. */
  readonly params: Record<string, Resource> = {};
  /** By parameter, the resource that the host gets. For `x[self]`, that is the element itself. */
  readonly resources: Record<string, Resource> = {};
  /** Stored resources open asynchronously. `params` and `resources` are complete once these have resolved. */
  readonly opening: Promise<void>[] = [];
  /** Jobs that run beside the archetype, such as feeding its input channel. */
  readonly work: Parameters<ResourceRequest['alongside']>[0][] = [];
  /** The resources that only the parameters of this start share. */
  readonly pool = new Pool();
}

/**
 * Gathers what `planOf` needs from the host's bindings and configs. Throws a ContextConfigError if a constant or the id
 * has the wrong type.
 */
export function startOf(
  archetype: MPCalArchetype,
  method: Method,
  given: StartArguments,
  hasStorage: boolean,
  configs: readonly MPCalContextConfig[] = [],
): Start {
  const { name, module, schemas } = archetype;
  const settings = settingsOf(configs, archetype);
  const constants = {
    ...given.constants,
    ...Object.fromEntries([...settings.constants, ...settings.constantOperators]),
  };
  const params = { ...given.params, ...Object.fromEntries([...settings.refParams, ...settings.valueParams]) };
  const scope = withConstants(module, constants, schemas, name);
  const self = boundValue(archetype, 'self', given.self as Plain, schemas?.(scope)[`${name}.self`]);
  return { archetype, method, constants, params, hasStorage, iface: { ...scope, self } };
}

/** Creates the resources of a node that the spec's mappings describe. */
export class Binder {
  private readonly node: NodeServices;
  private readonly keep: (resource: Resource) => void;
  private readonly isAlone: () => boolean;
  /** The resources that outlive a start: mailboxes, replicas, and variables that are shared or stored for the whole node. */
  private readonly lasting = new Pool();
  /** The stored variables of processes with ids of their own. There may be any number, and a later start reads them again. */
  private readonly storedByProcess = new Pool();
  /** For those of them to which a start has given the option `name`, that name. A later start may leave it out. */
  private readonly givenNames = new Map<string, unknown>();
  /** For each shared variable, true if the node creates its resource, and false if the host does. */
  private readonly isBoundByNode = new Map<string, boolean>();
  /** By the default name of each set of mailboxes, the specs that have used it. */
  private readonly specsOfMailboxes = new Map<string | undefined, Set<string>>();
  /** The mappings of which the node has warned, each with the topic. */
  private readonly warnedOf = new Set<string>();
  /** For each stored variable and mapping, the constants of the last test of its type. That test reads the whole value. */
  private readonly testedTypes = new WeakMap<Resource, Map<string, Constants>>();

  /**
   * @param keep Leaves a resource for the node to close. The context closes all others.
   * @param isAlone True if the node neither listens nor has peers.
   */
  constructor(node: NodeServices, keep: (resource: Resource) => void, isAlone: () => boolean) {
    this.node = node;
    this.keep = keep;
    this.isAlone = isAlone;
  }

  /**
   * Creates a resource for each parameter that has none. Throws a ContextConfigError that lists all those that cannot
   * be bound, before it creates any.
   */
  bind(start: Start, binding = new Binding()): Binding {
    const { plans, refusals } = planOf(start);
    if (refusals.length > 0)
      throw new ContextConfigError(`${start.archetype.name}: ${refusals.map(refusalText).join('\n')}`);
    // A `MailboxLength` comes last. If it came first, it would create the mailboxes without their options.
    const isLength = ({ model }: Plan): number => Number(model === 'MailboxLength');
    for (const plan of plans.sort((a, b) => isLength(a) - isLength(b))) {
      const finish = (resource: Resource): void => {
        this.warnOfStoredValue(start, plan, resource);
        if (plan.model === 'Immutable') this.warnOnce(plan, 'writes', () => immutableWarning(start, plan));
        binding.resources[plan.parameter] = resource;
        binding.params[plan.parameter] =
          plan.index === undefined ? resource : newHashMap([[plan.index, resource]]);
      };
      const create = (): Resource | Promise<Resource> => this.create(start, plan, binding, []);
      const { store } = this.node;
      const isStoredByDefaultName =
        plan.isStored && plan.options['name'] === undefined && store !== undefined;
      const made = isStoredByDefaultName ? registerName(store, start, plan, this.id).then(create) : create();
      if (isResource(made)) finish(made);
      else {
        const opening = made.then(finish).then(() => this.warnOfOtherModel(plan));
        binding.opening.push(opening);
        // If a later parameter throws, nobody awaits this promise, and its rejection must not go unhandled.
        opening.catch(() => undefined);
      }
    }
    return binding;
  }

  /** Undoes `bind` after a refusal. */
  async discard(binding: Binding): Promise<void> {
    await Promise.allSettled(binding.opening);
    await Promise.all([this.lasting.giveBack(binding), this.storedByProcess.giveBack(binding)]);
  }

  /** Called when the archetype has ended. `node.start` has given its resources to the host, so they stay open. */
  async release(binding: Binding, method: Method): Promise<void> {
    this.lasting.keepOpen(binding);
    if (method === 'start') await this.storedByProcess.handOut(binding);
    await this.discard(binding);
  }

  /** Throws if the host has given a shared variable its own resource in one start, and left it to the node in another. */
  requireOneSource({ name, module }: MPCalArchetype, params: StartArguments['params'] = {}): void {
    const [own, ...others] = module.system?.().processes.filter(({ archetype }) => archetype === name) ?? [];
    for (const [parameter, { isShared, variable, place }] of Object.entries(own?.mappings ?? {})) {
      const given = params[parameter];
      const key = `${module.name} ${variable}`;
      if (isShared !== true || given === undefined) continue;
      // If the archetype's `instance` lines disagree, we cannot tell which variable this start uses.
      if (others.some(({ mappings }) => mappings[parameter]?.variable !== variable)) continue;
      if (this.isBoundByNode.get(key) === isResource(given))
        throw new ContextConfigError(
          `${name}: the node and the host would each have a resource for ${variable} (${place}). Pass the same resource in all starts, or in none.`,
        );
      this.isBoundByNode.set(key, !isResource(given));
    }
  }

  /**
   * Creates the resource of a parameter, or of its element at `indices`. A parameter such as `ref work[_]` becomes a
   * map that comes back here for each new index.
   */
  private create(
    start: Start,
    plan: Plan,
    binding: Binding,
    indices: readonly Value[],
  ): Resource | Promise<Resource> {
    const { parameter, model, mapping, options, ids } = plan;
    if (indices.length < mapDepthOf(model, mapping))
      return newIncrementalMap((index) => this.create(start, plan, binding, [...indices, index]) as Resource);
    const { archetype, iface, method } = start;
    const name = method === 'instances' ? '' : defaultName(start, plan, this.id);
    if (
      isReplica(model) &&
      (options['replicas'] ?? options['peers']) === undefined &&
      !sameValue(iface.self, this.id)
    )
      throw new ContextConfigError(
        `${mapping.place}: a node has one replica of ${parameter}, but this process has an id of its own. ` +
          `List the ids of the nodes in the option ${model === 'Crdt' ? 'peers' : 'replicas'}.`,
      );
    const keyOf = (): string =>
      [archetype.module.name, name, ...indices.map((index) => toTlaString(index))].join(' ');
    const shared: ResourceRequest['shared'] = (agreed, create) => {
      if (method === 'instances') return create();
      const pool = this.poolOf(start, plan) ?? binding.pool;
      const made = pool.take(keyOf(), binding, `${archetype.name}.${parameter}`, agreed, create);
      return pool === binding.pool ? made : this.kept(made);
    };
    const request: ResourceRequest = {
      node: this.node,
      parameter,
      name,
      indices,
      ids,
      shared,
      initial: initialAt(plan, indices),
      reads: (mapping.reads?.(iface) ?? anyValue) as Schema<Plain>,
      writes: (mapping.writes?.(iface) ?? anyValue) as Schema<Plain>,
      isTyped: mapping.reads !== undefined,
      mailboxes: (common) => {
        const set = shared(common, () => this.newMailboxes(archetype.module, mapping, common));
        this.warnIfCopied(start, plan, set);
        return set;
      },
      alongside: (work) => void binding.work.push(work),
    };
    const forMaker = Object.entries(options).filter(([key]) => !claimOptionsOf(model, mapping).includes(key));
    const given = Object.fromEntries(forMaker);
    const isOfProcess = method !== 'instances' && this.poolOf(start, plan) === this.storedByProcess;
    return (makers[model] as Maker<object>).make(
      request,
      isOfProcess ? this.withName(keyOf(), given) : given,
    );
  }

  private warnOfStoredValue(start: Start, plan: Plan, resource: Resource): void {
    const found = foundOnDisk(start, plan, resource);
    if (found === undefined) return;
    // Each process may use other keys.
    this.warnOnce(plan, 'keys', () => missingKeysWarning(start, plan, found));
    const tested = this.testedTypes.get(resource) ?? new Map<string, Constants>();
    const earlier = tested.get(placeOf(plan));
    if (earlier !== undefined && areIdentical(earlier, start.constants)) return;
    this.testedTypes.set(resource, tested.set(placeOf(plan), start.constants));
    this.warnOnce(plan, 'type', () => storedTypeWarning(start, plan, found));
  }

  private async warnOfOtherModel(plan: Plan): Promise<void> {
    const { store } = this.node;
    const name = plan.options['name'];
    if (!plan.isStored || store === undefined || typeof name !== 'string') return;
    const warning = await otherModelWarning(store, plan, name);
    this.warnOnce(plan, 'other model', () => warning);
  }

  /** Warns once for each mapping and topic, since any number of processes may have that mapping. */
  private warnOnce(plan: Plan, topic: string, find: () => Error | undefined): void {
    const key = `${placeOf(plan)} ${topic}`;
    if (this.warnedOf.has(key)) return;
    const warning = find();
    if (warning === undefined) return;
    this.warnedOf.add(key);
    this.node.environment.warn?.(warning);
  }

  /** The options of a stored variable that has closed since its last run. Without its name, it would open other data. */
  private withName(key: string, options: Readonly<Record<string, unknown>>): object {
    const name = options['name'] ?? this.givenNames.get(key);
    if (name === undefined) return options;
    this.givenNames.set(key, name);
    return { ...options, name };
  }

  /** Undefined if the resource belongs to one start. */
  private poolOf(start: Start, plan: Plan): Pool | undefined {
    if (plan.mapping.isShared === true || modelTraits[plan.model].isLocal !== true) return this.lasting;
    if (!plan.isStored) return undefined;
    return isNamedByProcess(start, plan, this.id) ? this.storedByProcess : this.lasting;
  }

  /** Leaves a resource for the node to close, as soon as it has opened. */
  private kept<Made extends Resource | Promise<Resource>>(made: Made): Made {
    if (made instanceof Promise) return made.then((resource: Resource) => this.kept(resource)) as Made;
    this.keep(made);
    return made;
  }

  private get id(): Value {
    return toValue(this.node.self as Plain);
  }

  /** Creates the set of mailboxes for one variable. */
  private newMailboxes(
    module: MPCalModule,
    { variable, place }: CompiledMapping,
    given: NodeMailboxesOptions,
  ): Mailboxes {
    const name = defaultMailboxesName(module, variable);
    const options = { ...(name !== undefined && { name }), ...given, local: [] };
    if (given.name === undefined) this.warnIfShared(options.name, module.name, place);
    const isTcp = mailboxMappingsOf(module).some(
      (mapping) => mapping.variable === variable && mapping.macro === 'TcpMailbox',
    );
    return isTcp
      ? this.node.tcpMailboxes(undefined, options)
      : this.node.relaxedMailboxes(undefined, options);
  }

  /** Call before the plan's mailboxes open. With the option `local`, the host has said that they belong here. */
  private warnIfCopied(start: Start, plan: Plan, set: Mailboxes): void {
    if (this.isAlone() || plan.options['local'] !== undefined) return;
    const opened = plan.ids.filter((id) => set.localMailbox(id) === undefined && !sameValue(id, this.id));
    this.warnOnce(plan, 'copies', () => copiedMailboxWarning(start, plan, opened));
  }

  /**
   * Warns if two specs get the same set of mailboxes. We cannot refuse that, since they may mean to talk to each other.
   * Nor can we rename a set, since peers know it by its name.
   */
  private warnIfShared(name: string | undefined, spec: string, place: string): void {
    const specs = this.specsOfMailboxes.get(name) ?? new Set<string>();
    const [first] = specs;
    if (first !== undefined && !specs.has(spec))
      this.node.environment.warn?.(
        new NetworkError(
          'MAILBOXES_SHARED',
          `${place}: the specs ${first} and ${spec} use one set of mailboxes on this node, so a message of one can reach the other. ` +
            'Give the mailboxes of each spec their own option name, on every node. To share them on purpose, give both the same name.',
        ),
      );
    this.specsOfMailboxes.set(name, specs.add(spec));
  }
}

type Constants = Start['constants'];

function areIdentical(one: Constants, other: Constants): boolean {
  return Object.keys({ ...one, ...other }).every((name) => one[name] === other[name]);
}

/** Names the mapping of one parameter, for all processes that have it. */
function placeOf({ mapping, parameter }: Plan): string {
  return `${mapping.place} ${parameter}`;
}

/** The node gives such a parameter an ordinary variable, and released programs may rely on that. */
function immutableWarning({ archetype }: Start, { parameter, mapping }: Plan): Error | undefined {
  if (!mapping.uses.includes('w')) return undefined;
  return new ContextConfigError(
    `${mapping.place}: ${archetype.name} can write ${parameter}, which is mapped via Immutable. A write fails in a check, but takes effect here. Remove the write or the mapping.`,
  );
}

/**
 * If a spec has several sets of mailboxes, each gets the name of its variable. A spec's only set has no name, so it fits
 * peers that create theirs by hand.
 */
export function defaultMailboxesName(module: MPCalModule, variable: string | undefined): string | undefined {
  return mailboxMappingsOf(module).every((mapping) => mapping.variable === variable) ? undefined : variable;
}

function mailboxMappingsOf(module: MPCalModule): readonly CompiledMapping[] {
  return (module.system?.().processes ?? [])
    .flatMap(({ mappings }) => Object.values(mappings))
    .filter((mapping) => isMailbox(bindableModelOf(mapping)));
}
