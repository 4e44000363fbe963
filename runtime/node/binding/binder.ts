import { bindableModelOf, isMailbox } from '../../../catalogue/resource-models.ts';
import type { CompiledMapping, MPCalArchetype, MPCalModule } from '../../kernel/archetype.ts';
import { boundValue } from '../../kernel/binding.ts';
import { settingsOf } from '../../kernel/config.ts';
import { ContextConfigError } from '../../kernel/index.ts';
import type { MPCalContextConfig, Resource } from '../../kernel/index.ts';
import { withConstants } from '../../kernel/typed-bindings.ts';
import { newHashMap, newIncrementalMap } from '../../resources/index.ts';
import type { Mailboxes } from '../../resources/index.ts';
import { anyValue } from '../../schema/index.ts';
import type { Schema } from '../../schema/index.ts';
import { applyFunction, sameValue, toTlaString, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { makers } from './makers.ts';
import type { Maker, Order, Workshop } from './makers.ts';
import { isOnePerNode, isResource, mapDepthOf, planOf, refusalText } from './plan.ts';
import type { Plan, Start } from './plan.ts';
import type { Method, NodeMailboxesOptions } from './types.ts';

/** What a host has passed for one start. */
export interface Given {
  readonly self: unknown;
  readonly constants?: object | undefined;
  readonly params?: Readonly<Record<string, unknown>> | undefined;
}

export interface Binding {
  /** The resources that the node has created, as the archetype gets them. */
  readonly params: Record<string, Resource>;
  /** The same as the host gets them: for `x[self]`, the element. */
  readonly resources: Record<string, Resource>;
  /** Both are complete once these have resolved. */
  readonly opening: Promise<void>[];
  /** See `Order.alongside`. */
  readonly work: (() => Promise<void>)[];
}

/** Throws a ContextConfigError if a constant or the id has the wrong type. */
export function startOf(
  archetype: MPCalArchetype,
  method: Method,
  given: Given,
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
  private readonly node: Workshop;
  private readonly keep: (resource: Resource) => void;
  /** The resources of global variables and of stored ones. */
  private readonly made = new Map<
    string,
    { readonly options: Readonly<Record<string, unknown>>; readonly resource: unknown }
  >();
  /** For each shared variable, true if the node creates its resource, and false if the host does. */
  private readonly isBoundByNode = new Map<string, boolean>();

  /** @param keep Lets the node close a resource. */
  constructor(node: Workshop, keep: (resource: Resource) => void) {
    this.node = node;
    this.keep = keep;
  }

  /** Throws a ContextConfigError with all parameters that cannot be bound. */
  bind(start: Start): Binding {
    const { plans, refusals } = planOf(start);
    if (refusals.length > 0)
      throw new ContextConfigError(`${start.archetype.name}: ${refusals.map(refusalText).join('\n')}`);
    const binding: Binding = { params: {}, resources: {}, opening: [], work: [] };
    // A length would open the mailbox without its schema.
    const isLength = ({ model }: Plan): number => Number(model === 'MailboxLength');
    for (const plan of plans.sort((a, b) => isLength(a) - isLength(b))) {
      const finish = (resource: Resource): void => {
        this.keep(resource);
        binding.resources[plan.parameter] = resource;
        binding.params[plan.parameter] =
          plan.mapping.isOwnElement === true ? newHashMap([[start.iface.self, resource]]) : resource;
      };
      const made = this.create(start, plan, binding, []);
      if (isResource(made)) finish(made);
      else {
        binding.opening.push(made.then(finish));
        // A later parameter may throw before anybody waits.
        binding.opening.at(-1)?.catch(() => undefined);
      }
    }
    return binding;
  }

  /** Throws if the host has given a shared variable its own resource in one start, and left it to the node in another. */
  requireOneSource({ name, module }: MPCalArchetype, params: Given['params'] = {}): void {
    const [own, ...others] = module.system?.().processes.filter(({ archetype }) => archetype === name) ?? [];
    for (const [parameter, { isShared, variable, place }] of Object.entries(own?.mappings ?? {})) {
      const [given, key] = [params[parameter], `${module.name} ${variable}`];
      if (
        isShared !== true ||
        given === undefined ||
        others.some(({ mappings }) => mappings[parameter]?.variable !== variable)
      )
        continue;
      if (this.isBoundByNode.get(key) === isResource(given))
        throw new ContextConfigError(
          `${name}: the node and the host would each have a resource for ${variable} (${place}). Pass the same resource in all starts, or in none.`,
        );
      this.isBoundByNode.set(key, !isResource(given));
    }
  }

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
    const name = method === 'instances' ? '' : this.nameOf(start, plan);
    // An expression gives each start a new variable, unless that is stored.
    const isKept =
      method !== 'instances' &&
      isOnePerNode(model) &&
      (mapping.variable !== undefined || makers[model].options?.includes('name') === true);
    const shared: Order['shared'] = (agreed, create) => {
      if (!isKept) return create();
      const key = [archetype.module.name, name, ...indices.map((index) => toTlaString(index))].join(' ');
      return this.shared(key, `${archetype.name}.${parameter}`, agreed, create);
    };
    const order: Order = {
      ...{ node: this.node, parameter, name, indices, ids, shared },
      initial: mapping.initial
        ? indices.reduce((whole, index) => applyFunction(whole, index), plan.initial)
        : plan.initial,
      reads: (mapping.reads?.(iface) ?? anyValue) as Schema<Plain>,
      writes: (mapping.writes?.(iface) ?? anyValue) as Schema<Plain>,
      isTyped: mapping.reads !== undefined,
      mailboxes: (common) => shared(common, () => this.newMailboxes(archetype.module, mapping, common)),
      alongside: (work) => void binding.work.push(work),
    };
    return (makers[model] as Maker<object>).make(order, options);
  }

  /** Stored data have this name, so it must never change. The node's own id is left out, as it may be an address. */
  private nameOf({ archetype, iface: { self } }: Start, { parameter, mapping }: Plan): string {
    const name = mapping.variable ?? `${archetype.name}.${parameter}`;
    const isPrivate = mapping.variable === undefined || mapping.isOwnElement === true;
    return isPrivate && !sameValue(self, toValue(this.node.self as Plain))
      ? `${name}[${toTlaString(self)}]`
      : name;
  }

  private shared<Made>(key: string, parameter: string, options: object, create: () => Made): Made {
    const known = this.made.get(key);
    if (known === undefined) {
      const resource = create();
      this.made.set(key, { options: { ...options }, resource });
      // A start that is corrected may try again.
      if (resource instanceof Promise) resource.catch(() => this.made.delete(key));
      return resource;
    }
    const [other] =
      Object.entries(options).find(([name, value]) => value !== undefined && value !== known.options[name]) ??
      [];
    if (other === undefined) return known.resource as Made;
    throw new ContextConfigError(
      `${parameter} shares its resource with an earlier start, which had another ${other}. Pass the same value to both.`,
    );
  }

  /** A spec's only set has no name, so it fits peers that create theirs by hand. */
  private newMailboxes(
    module: MPCalModule,
    { variable }: CompiledMapping,
    given: NodeMailboxesOptions,
  ): Mailboxes {
    const all = (module.system?.().processes ?? [])
      .flatMap(({ mappings }) => Object.values(mappings))
      .filter((mapping) => isMailbox(bindableModelOf(mapping)));
    const isAlone = all.every((mapping) => mapping.variable === variable);
    const options = { ...(!isAlone && { name: variable as string }), ...given, local: [] };
    const isTcp = all.some((mapping) => mapping.variable === variable && mapping.macro === 'TcpMailbox');
    return isTcp
      ? this.node.tcpMailboxes(undefined, options)
      : this.node.relaxedMailboxes(undefined, options);
  }
}
