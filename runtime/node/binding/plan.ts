/**
 * A spec already says which resource each parameter needs, so the host should not have to repeat it:
 *
 *     process (Server \in 1..3) == instance AServer(ref net[_], ref timeout)
 *       mapping net[_] via TcpMailbox mapping timeout via Timer;
 *
 * The compiled module carries these mappings. This file compares them with what the host has passed, and gives each
 * parameter without a resource either a `Plan` or a `Refusal`. For `params: { timeout: 500 }`, it plans mailboxes and a
 * timer of 500 ms. For no `params`, it refuses `timeout`, because the spec does not say how long a timer runs.
 *
 * Planning has no effects. So a start is refused before anything is created, and the launcher can plan a whole run in
 * advance. Where the spec is ambiguous the plan refuses instead of guessing, and the host can always pass a resource.
 */
import { bindableModelOf, isMailbox, isReplica, modelTraits } from '../../../catalogue/resource-models.ts';
import type { BindableModel } from '../../../catalogue/resource-models.ts';
import type {
  ArchetypeInterface,
  CompiledMapping,
  MPCalArchetype,
  ProcessDeclaration,
} from '../../kernel/archetype.ts';
import { declarationsOf } from '../../kernel/assumptions/declarations.ts';
import { boundValue, shortName } from '../../kernel/setup/binding.ts';
import { reasonOf } from '../../kernel/errors.ts';
import type { Resource } from '../../kernel/index.ts';
import { closedFault, rule } from '../../option-faults.ts';
import {
  applyFunction,
  asSet,
  defaultInitValue,
  fieldOf,
  makeSet,
  toTlaString,
  toValue,
} from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { claimedState, claimOptionsOf, startsFilled } from './claimed-state.ts';
import { makers } from './makers.ts';
import { modelsOfInstances } from './types.ts';
import type { Method } from './types.ts';

type Fields = Readonly<Record<string, unknown>>;

/** One start of an archetype, with all that the host has passed for it. */
export interface Start {
  readonly archetype: MPCalArchetype;
  readonly method: Method;
  /** Evaluates the spec's expressions for this process. It has `self`, and throws when a missing constant is read. */
  readonly iface: ArchetypeInterface;
  readonly constants: Fields;
  readonly params: Fields;
  readonly hasStorage: boolean;
}

/** The way to create the resource of one parameter. */
export interface Plan {
  readonly parameter: string;
  readonly model: BindableModel;
  readonly mapping: CompiledMapping;
  /** The host's options, with a short form such as `500` expanded to `{ milliseconds: 500 }`. */
  readonly options: Fields;
  /** The initial state of the macro's variable. */
  readonly initial: Value;
  /** True if `initial` is the state of each element, and not a function that has them all. */
  readonly isUniform: boolean;
  /** Set if the node creates just one element of the parameter, which has this index. */
  readonly index: Value | undefined;
  /** True if the resource keeps its state in the node's storage. */
  readonly isStored: boolean;
  /** The mailboxes that the process reads, or the ids of all replicas. */
  readonly ids: readonly Value[];
}

/** Why the node cannot create the resource of a parameter. */
export interface Refusal {
  readonly parameter: string;
  readonly mapping: CompiledMapping | undefined;
  /** The thing that is missing. `setting` and `shared` ask for an option, and `resource` for an explicit binding. */
  readonly lack: 'resource' | 'setting' | 'shared' | 'constant' | 'storage';
  /** A clause that says what is wrong, such as "its value must survive a restart". */
  readonly cause: string;
  /** A sentence that tells the author of a host program what to do. */
  readonly remedy: string;
}

type RefusalReason = Omit<Refusal, 'parameter' | 'mapping'>;

/** Tests for a method instead of the class, because a resource may come from another copy of the package. */
export function isResource(given: unknown): given is Resource {
  return typeof (given as Partial<Resource> | null | undefined)?.commit === 'function';
}

/** The `ref` parameters for which the host has given no resource. */
export function unboundParameters({ requiredRefParams }: MPCalArchetype, params: Fields): readonly string[] {
  return requiredRefParams.map(shortName).filter((name) => !isResource(params[name]));
}

/** Plans each `ref` parameter for which the host has given no resource. */
export function planOf(start: Start): { readonly plans: Plan[]; readonly refusals: Refusal[] } {
  const { archetype, iface, params } = start;
  const declarations = declarationsOf(archetype.module.system?.(), archetype.name, iface);
  const plans: Plan[] = [];
  const refusals: Refusal[] = [];
  for (const parameter of unboundParameters(archetype, params)) {
    const planned = agreedPlan(start, parameter, declarations);
    if (!('lack' in planned)) {
      plans.push(planned);
      continue;
    }
    // A parameter that the archetype never touches needs nothing, but wrong options for it are still reported.
    const mapping = declarations[0]?.mappings[parameter];
    const hasWrongOptions = planned.lack === 'setting' && params[parameter] !== undefined;
    if (mapping?.uses === '' && !hasWrongOptions) plans.push(placeholderPlan(parameter, mapping));
    else refusals.push({ ...planned, parameter, mapping });
  }
  return { plans, refusals };
}

export function refusalText({ parameter, mapping, cause, remedy }: Refusal): string {
  return `reference parameter ${parameter} is not bound${mapping ? ` (${mapping.place})` : ''}: ${cause}. ${remedy}`;
}

/** For a parameter that the archetype never touches. */
function placeholderPlan(parameter: string, { place, uses }: CompiledMapping): Plan {
  return {
    parameter,
    model: 'Placeholder',
    mapping: { place, uses },
    options: {},
    initial: defaultInitValue,
    isUniform: true,
    index: undefined,
    isStored: false,
    ids: [],
  };
}

function needsResource(cause: string): RefusalReason {
  return { lack: 'resource', cause, remedy: 'Pass a resource for it.' };
}

/**
 * An archetype may have several `instance` lines, and the id and constants may not tell to which one this process
 * belongs. All that remain must then lead to the same plan.
 */
function agreedPlan(
  start: Start,
  parameter: string,
  declarations: readonly ProcessDeclaration[],
): Plan | RefusalReason {
  const outcomes = declarations.map(({ mappings }) =>
    planFor(start, parameter, mappings[parameter] as CompiledMapping),
  );
  const [first] = outcomes;
  if (first === undefined)
    return needsResource(`the spec has no instance of ${start.archetype.name} that maps it`);
  const keyOf = (one: Plan | RefusalReason): string =>
    'lack' in one ? one.cause : [one.model, one.mapping.variable, toTlaString(one.initial)].join();
  if (outcomes.length === 1 || outcomes.every((one) => keyOf(one) === keyOf(first))) return first;
  const cause = `the processes ${declarations.map(({ name }) => name).join(' and ')} map it differently`;
  return {
    lack: 'constant',
    cause,
    remedy: 'Pass an id and constants that tell which this is, or pass a resource.',
  };
}

/** Plans one parameter by one mapping. The first obstacle that it meets is the reason for the refusal. */
function planFor(start: Start, parameter: string, mapping: CompiledMapping): Plan | RefusalReason {
  const { macro, isOwnMacro, obstacle, variable, isShared, constants = [] } = mapping;
  // Can a node create this kind of resource at all?
  const model = bindableModelOf(mapping);
  if (model === undefined)
    return needsResource(
      isOwnMacro === true
        ? `${macro} is a mapping macro of your own`
        : `a node cannot create a resource for ${macro}`,
    );
  if (obstacle !== undefined) return needsResource(obstacle);
  if (start.method === 'instances' && (isShared === true || !modelsOfInstances.includes(model as never)))
    return needsResource(`its ${model} would outlive an instance's stay in memory`);
  if (start.method === 'instances' && model === 'Endpoint' && (mapping.arity ?? 0) > 0)
    return needsResource('instances can only be called through an endpoint without an index');
  // Has the host supplied what the spec leaves open?
  const given = Object.hasOwn(start.params, parameter) ? start.params[parameter] : undefined;
  const optionsOrRemedy = optionsIn(given, model, mapping, canHostReach(start, model, mapping));
  if (typeof optionsOrRemedy === 'string')
    return {
      lack: 'setting',
      cause: macro === undefined ? 'it is a plain variable' : `it is mapped via ${macro}`,
      remedy: optionsOrRemedy,
    };
  const { onOneNode, ...options } = optionsOrRemedy;
  if (isShared === true && onOneNode !== true) {
    const remedy = `If they all run on this node, pass ${parameter}: { onOneNode: true } in params. Otherwise use mailboxes, Replicated or Crdt.`;
    return {
      lack: 'shared',
      cause: `several processes share ${variable}, and a node would only have a copy`,
      remedy,
    };
  }
  const missing = constants.filter((name) => start.constants[name] === undefined).join(', ');
  if (missing !== '')
    return {
      lack: 'constant',
      cause: `its resource depends on ${missing}`,
      remedy: `Add ${missing} to the constants.`,
    };
  const rival = aliasBoundByHost(start, mapping, model);
  if (rival !== undefined)
    return needsResource(`${rival} is the same variable, and has a resource of the host's`);
  // The rest evaluates expressions of the spec, which may fail for these constants.
  try {
    const declared = mapping.initial?.(start.iface) ?? defaultInitValue;
    const isClaimed = mapping.claim !== undefined;
    const depth = (mapping.arity ?? 0) - Number(mapping.isOwnElement === true);
    if (isClaimed && startsFilled(model, declared, depth))
      return needsResource(`it starts with contents, which a new ${model} would lack`);
    const claimed = isClaimed ? claimedState(model, options, start.constants) : undefined;
    const initial = claimed ?? declared;
    const [index, ...further] = indicesOf(start, model, mapping);
    if (further.length > 0)
      return needsResource(`the process uses several elements, and each needs a ${model}`);
    const needsDisk =
      model.startsWith('Persistent') || (model === 'Crdt' && fieldOf(initial, 'durable') === true);
    const isStored = needsDisk || (model === 'Replicated' && start.hasStorage);
    if (needsDisk && !start.hasStorage)
      return {
        lack: 'storage',
        cause: 'its value must survive a restart',
        remedy: 'Give openNode the option directory or storage.',
      };
    const ids = idsOf(start, model, mapping, options);
    if (ids === undefined)
      return {
        lack: 'setting',
        cause: 'the spec does not tell which mailboxes this process alone reads',
        remedy:
          'List the ids of the mailboxes of this process in the option local. All readers of a mailbox must run on one node.',
      };
    const isUniform = claimed !== undefined || mapping.initial === undefined;
    return { parameter, model, mapping, options, initial, isUniform, index, ids, isStored };
  } catch (error) {
    return {
      lack: 'constant',
      cause: reasonOf(error).replace(/\s+/g, ' '),
      remedy: 'Correct that, or pass a resource.',
    };
  }
}

/**
 * Some models have one resource for a whole process, although the spec indexes the parameter, as in `disk[self]` or
 * `plog[srvId]`. Returns the first indices that the process uses. A plan needs at most one.
 */
function indicesOf(start: Start, model: BindableModel, mapping: CompiledMapping): readonly Value[] {
  if (mapping.isOwnElement === true) return [start.iface.self];
  if (modelTraits[model].indices !== 'self' || (mapping.arity ?? 0) === 0) return [];
  const used = elementsOf(start, mapping) ?? [];
  return used.length > 0 ? used : [start.iface.self];
}

/**
 * The number of maps that lie around the resource: 1 for `ref work[_]` via `Task`, where each index has its own task.
 */
export function mapDepthOf(model: BindableModel, { arity = 0, isOwnElement }: CompiledMapping): number {
  return modelTraits[model].indices === 'each' ? arity - Number(isOwnElement === true) : 0;
}

/** True if the host gets a way to use the resource: from `node.start`, or through `instances.call`. */
function canHostReach({ method }: Start, model: BindableModel, mapping: CompiledMapping): boolean {
  if (method === 'start') return mapDepthOf(model, mapping) === 0;
  return method === 'instances' && model === 'Endpoint';
}

/** Reads what the host has passed for a parameter as options. If that fails, returns the remedy as a sentence. */
function optionsIn(
  given: unknown,
  model: BindableModel,
  mapping: CompiledMapping,
  isReachable: boolean,
): Fields | string {
  if (given instanceof Promise) return 'Await the promise that you pass for it.';
  const { main: [main, fits, description] = [], options: others = [], isHostEnd } = makers[model];
  const names = [
    main ?? [],
    others,
    claimOptionsOf(model, mapping),
    modelTraits[model].isLocal === true ? 'onOneNode' : [],
  ].flat();
  const isOptions =
    given === undefined ||
    (typeof given === 'object' &&
      given !== null &&
      !(Symbol.iterator in given || Symbol.asyncIterator in given));
  if (!isOptions && main === undefined)
    return `Leave it out, or pass a resource${names.length > 0 ? ' or options' : ''}.`;
  const options = (isOptions ? { ...given } : { [main as string]: given }) as Fields;
  const fault = closedFault(options, rule.named(names));
  if (fault !== undefined) return names.length === 0 ? 'It has no options.' : fault;
  const value = main && options[main];
  if (value === undefined && isHostEnd === true)
    return isReachable
      ? options
      : `Pass ${description ?? 'a resource'}, or get its resource from node.start.`;
  return fits?.(value) === false ? `Pass ${description}.` : options;
}

/**
 * Finds another parameter that is the same variable, and for which the host has passed a resource. The node's pools do
 * not have that resource, so the node would create a second one.
 */
function aliasBoundByHost(
  { archetype, params }: Start,
  mapping: CompiledMapping,
  model: BindableModel,
): string | undefined {
  if (mapping.variable === undefined || !isOnePerNode(model)) return undefined;
  const { mappings = {} } =
    archetype.module.system?.().processes.find((one) => Object.values(one.mappings).includes(mapping)) ?? {};
  return Object.keys(mappings).find(
    (name) => mappings[name]?.variable === mapping.variable && isResource(params[name]),
  );
}

/** True if all parameters of a node that are one variable must get one resource. */
function isOnePerNode(model: BindableModel): boolean {
  return (
    modelTraits[model].isLocal === true || isMailbox(model) || model === 'MailboxLength' || isReplica(model)
  );
}

/**
 * Computes `Plan.ids`, from the host's options or else from the spec. Undefined if neither says which mailboxes the
 * process reads.
 */
function idsOf(
  start: Start,
  model: BindableModel,
  mapping: CompiledMapping,
  options: Fields,
): readonly Value[] | undefined {
  const { archetype, iface } = start;
  const listed = options['local'] ?? options['replicas'] ?? options['peers'];
  if (listed !== undefined) {
    if (typeof listed !== 'object' || !(Symbol.iterator in Object(listed)))
      throw new TypeError('its ids are no list');
    return Array.from(listed as Iterable<Plain>, (id) => toValue(id, 'an id'));
  }
  if (isMailbox(model)) return elementsOf(start, mapping);
  if (model === 'MailboxLength') return elementsOf(start, mapping) ?? [];
  if (!isReplica(model)) return [];
  if (mapping.variable === undefined) return [iface.self];
  const users = (archetype.module.system?.().processes ?? []).filter(({ mappings }) =>
    Object.values(mappings).some(({ variable }) => variable === mapping.variable),
  );
  return unionOf(
    users.map(({ name, ids }) => {
      if (ids === undefined) throw new TypeError(`a program cannot compute the ids of ${name}`);
      return ids(iface);
    }),
  );
}

/** The indices at which the process uses a parameter, if the compiler could tell. See `CompiledMapping.elements`. */
export function elementsOf(
  { archetype, iface, params }: Pick<Start, 'archetype' | 'iface' | 'params'>,
  { elements }: CompiledMapping,
): readonly Value[] | undefined {
  const argument = (name: string): Value =>
    boundValue(
      archetype,
      `the parameter ${name}`,
      params[name] as Plain,
      archetype.schemas?.(iface)[`${archetype.name}.${name}`],
    );
  return elements && unionOf(elements(iface, argument));
}

/** The initial state of the element at `indices`. With `isOwnElement`, the module has applied `self` already. */
export function initialAt({ initial, isUniform, index, mapping }: Plan, indices: readonly Value[]): Value {
  if (isUniform) return initial;
  const path = index === undefined || mapping.isOwnElement === true ? indices : [index, ...indices];
  return path.reduce((whole, key) => applyFunction(whole, key), initial);
}

function unionOf(sets: readonly Value[]): readonly Value[] {
  return [...asSet(makeSet(sets.flatMap((set) => [...asSet(set)])))];
}
