/**
 * An instance gets a new context and new resources each time that it enters memory. A `Program` has what stays the same
 * for all instances of one name: the archetype, its constants and types, its version, and the host's `params`.
 *
 * It has three jobs:
 *
 * - `bind` and `newContext` build the parts of a stay. A resource that `params` creates is the stay's *own*, and closes
 *   with it. One that existed before is *shared*.
 * - `digest` identifies the program. With `await clock >= since + Patience`, a stored deadline is wrong once `Patience`
 *   changes. So a waiting row has the digest, and a program with another one resumes the row once.
 * - `inputOf`, `typesOf` and `positionOf` translate between the host's view and the spec's.
 *
 * The digest cannot cover the host's functions. stay.ts marks the waits that depend on them.
 */
import { createHash } from 'node:crypto';
import { currentAsyncContext } from '../../async-context.ts';
import { Audit } from '../../kernel/assumptions/audit.ts';
import { bindConstants, shortName } from '../../kernel/setup/binding.ts';
import { settingsOf, withAssumptions } from '../../kernel/config.ts';
import { resumerOf } from '../../kernel/durable-state/keeper.ts';
import { fittingState } from '../../kernel/durable-state/migration.ts';
import type { DurableStateOptions, FittingState } from '../../kernel/durable-state/migration.ts';
import { ContextConfigError, Interruptible, Resource, VariableResource } from '../../kernel/index.ts';
import type {
  ArchetypeInterface,
  MPCalArchetype,
  MPCalContext,
  MPCalContextConfig,
  Scheduler,
} from '../../kernel/index.ts';
import { archetypeOf } from '../../kernel/setup/new-context.ts';
import { partsOf } from '../../kernel/ending/owned-resources.ts';
import { createdBy, isCreatedLater } from '../../kernel/contract/created-resources.ts';
import { constantConfigs, withConstants } from '../../kernel/setup/typed-bindings.ts';
import { nearestWord } from '../../option-faults.ts';
import { ResourceError } from '../../resources/errors.ts';
import { Endpoint, LocalSharedVariable } from '../../resources/index.ts';
import { anyValue } from '../../schema/index.ts';
import type { Schema } from '../../schema/index.ts';
import {
  asFunction,
  asString,
  asTuple,
  fieldOf,
  isRecord,
  toTlaString,
  TlaValueError,
} from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import type { Binder } from '../binding/binder.ts';
import { unboundParameters } from '../binding/plan.ts';
import type { Start } from '../binding/plan.ts';
import type { InstanceId } from './rows.ts';
import type { InstanceRow } from './table.ts';

export type Factory = (bindings: never, ...configs: MPCalContextConfig[]) => MPCalContext;

export interface ProgramOptions extends DurableStateOptions {
  readonly constants?: object | undefined;
  readonly params?: ((self: never) => object) | undefined;
  readonly waive?: readonly string[] | undefined;
}

/** The resources of one stay. */
export interface StayResources {
  readonly params: Readonly<Record<string, Resource>>;
  /** All that `params` and the binder have created for this stay, even if no parameter leads to it. */
  readonly created: readonly Resource[];
  /** The parts that existed before, and outlive the stay. */
  readonly shared: ReadonlySet<Resource>;
  /** Its own endpoints, by parameter. `instances.call` reaches only these. */
  readonly endpoints: ReadonlyMap<string, Endpoint>;
}

export type EndpointSchemas = Pick<Endpoint, 'requests' | 'replies'>;

/** Raise it when the same program would now store another status for a wait. */
const digestEdition = 2;

export class Program {
  readonly archetype: MPCalArchetype;
  readonly schemas: Readonly<Record<string, Schema<unknown>>>;
  /** Changes with whatever can change the condition of a wait, apart from `params` and constant operators. */
  readonly digest: string;
  readonly version: number;
  readonly options: ProgramOptions;
  /** The place of each label in the spec, such as `orders.tla:12`. */
  readonly places: ReadonlyMap<string, string | undefined>;
  /**
   * Runs a function in the async context in which the host called `node.instances`. An instance outlives the request
   * that happens to bring it into memory, so it must not inherit that request's context.
   */
  readonly inHostContext = currentAsyncContext();
  /** The parameters that were reported for keeping instances in memory. */
  readonly warnedOf = new Set<string>();
  /** The `digest` that release 0.2.0 computed for the same program. */
  private readonly firstDigest: string;
  private readonly factory: Factory;
  private readonly isShared: boolean;
  private readonly binder: Binder;
  private readonly scheduler: Scheduler;
  private hasWarnedOfElement = false;
  private readonly scope: ArchetypeInterface;
  private readonly waivers: MPCalContextConfig;
  /** Undefined until `bind` has run once. */
  private endpointTypes: ReadonlyMap<string, EndpointSchemas> | undefined = undefined;

  /** @param isShared Other processes may run the instances too. */
  constructor(
    factory: Factory,
    options: ProgramOptions,
    isShared: boolean,
    node: { binder: Binder; scheduler: Scheduler },
  ) {
    const archetype = archetypeOf(factory);
    const { name, module, jumpTable } = archetype;
    const { constants = {}, params = () => ({}), version = 1 } = options;
    if (typeof params !== 'function')
      throw new ContextConfigError(
        `${name}: params must be a function, since each instance has its own endpoints and tasks: params: (self) => ({ ... })`,
      );
    this.factory = factory;
    this.archetype = archetype;
    this.version = version;
    this.options = options;
    this.isShared = isShared;
    this.binder = node.binder;
    this.scheduler = node.scheduler;
    this.waivers = withAssumptions({ waive: options.waive });
    const scope = withConstants(module, constants, archetype.schemas);
    this.scope = scope;
    this.schemas = archetype.schemas?.(scope) ?? {};
    const given = settingsOf([...constantConfigs(constants), this.waivers]);
    const texts = module.constantNames.map((constant, position) => {
      if (!given.constants.has(constant)) return '';
      const value = scope.constants[position] as Value;
      given.constants.set(constant, value);
      return toTlaString(value);
    });
    // The audit is created only for its checks. A strict node thus refuses wrong constants now, instead of parking
    // every stored instance.
    new Audit(archetype, { ...scope, ...bindConstants(archetype, given) }, given, node.scheduler);
    const code = module.digest ?? jumpTable.map(({ body }) => String(body));
    this.digest = digestOf([digestEdition, code, version, texts]);
    this.firstDigest = digestOf([code, version, texts, [...given.constantOperators.values()].map(String)]);
    this.places = new Map(jumpTable.map((section) => [this.labelOf(section.name), section.place]));
  }

  /** True if the `program` of a row is the digest of another spec or version, or of other constants. */
  differsFrom(program = ''): boolean {
    return /^[0-9a-f]{12}$/u.test(program) && program !== this.digest && program !== this.firstDigest;
  }

  /** `AOrder.wait` becomes `wait`, and a procedure's label stays. */
  labelOf(section: string): string {
    return section.startsWith(`${this.archetype.name}.`) ? shortName(section) : section;
  }

  /**
   * The label and the line that a row shows for a stored state.
   *
   * Inside a procedure, the label includes the first `ref` argument, which tells its calls apart:
   * `Retry(charge).retryPause`. A line in a library says little to the user. So the place is then the caller's next
   * line, or that of the call if nothing follows.
   */
  positionOf(state: Value): Pick<InstanceRow, 'label' | 'place'> {
    const own = asString(fieldOf(state, 'label'));
    const calls = [...asTuple(fieldOf(state, 'calls'))];
    const top = calls.at(-1);
    if (top === undefined) return { label: own, place: this.places.get(own) ?? '' };
    const namesOf = (call: Value) => ['procedure', 'label'].map((field) => asString(fieldOf(call, field)));
    const [procedure, label] = namesOf(top);
    const firstRefParam = this.archetype.procTable.find(({ name }) => name === procedure)?.refParams[0];
    const references = fieldOf(top, 'references');
    const target =
      firstRefParam !== undefined && isRecord(references) ? references.get(firstRefParam) : undefined;
    const argument = typeof target === 'string' ? `(${target.replace(/^\d+\.&?/, '')})` : '';
    // Of the places along the call stack, take the innermost that lies in the archetype's own file.
    const file = this.places.get(this.labelOf(this.archetype.label))?.replace(/\d+$/, '') ?? '';
    const from = asFunction(calls[0] as Value).get('from');
    const places = [asString(from ?? own), ...calls.map((call) => namesOf(call).join('.'))].map((one) =>
      this.places.get(one),
    );
    const place = places.findLast((one) => one?.startsWith(file)) ?? places.at(-1) ?? '';
    return { label: `${procedure}${argument}.${label}`, place };
  }

  /** Checks the arguments of `start`. Throws a TlaValueError. */
  inputOf(id: InstanceId, input: unknown = {}): Record<string, Value> {
    const { name, requiredValParams } = this.archetype;
    const place = `the start of ${name}`;
    const names = requiredValParams.map(shortName);
    const nameList = names.join(', ') || 'none';
    this.schemaOf('self').toValue(id, `the id of ${name}`);
    if (typeof input !== 'object' || input === null || Array.isArray(input))
      throw new TlaValueError(place, '', `must be an object with the value parameters (${nameList}).`);
    const unknown = Object.keys(input).find((key) => !names.includes(key));
    if (unknown !== undefined)
      throw new TlaValueError(place, `.${unknown}`, `is no value parameter. ${choiceAmong(unknown, names)}`);
    const valueOf = (parameter: string): Value => {
      const given = Object.hasOwn(input, parameter) ? (input as Record<string, Plain>)[parameter] : undefined;
      if (given === undefined) throw new TlaValueError(place, `.${parameter}`, 'is missing.');
      try {
        return this.schemaOf(parameter).toValue(given);
      } catch (error) {
        if (!(error instanceof TlaValueError)) throw error;
        throw new TlaValueError(place, `.${parameter}${error.path}`, error.problem);
      }
    };
    return Object.fromEntries(names.map((parameter) => [parameter, valueOf(parameter)]));
  }

  /**
   * Calls the host's `params`. Throws a ContextConfigError if instances could not work with its resources.
   * @param keep Gets each resource that the instance shares with others, also if one of its maps gives that later.
   */
  bind(self: InstanceId, keep?: (resource: Resource) => void): StayResources {
    const { result, created } = createdBy(() =>
      this.completed(self, this.options.params?.(self as never) ?? {}),
    );
    const own = new Set(created);
    const shared = new Set<Resource>();
    const endpoints = new Map<string, Endpoint>();
    const refuse = (problem: string): never => {
      discard(created);
      throw new ContextConfigError(`${this.archetype.name}: ${problem}`);
    };
    if (result instanceof Promise) refuse('params must not be async. Open shared resources beforehand.');
    for (const [name, resource] of Object.entries(result) as [string, unknown][]) {
      if (!(resource instanceof Resource))
        return refuse(`params gives ${name}, which is no resource. ${this.remedyFor(name, resource)}`);
      if (resource instanceof Endpoint && own.has(resource)) endpoints.set(name, resource);
      for (const part of partsOf(resource)) {
        const isOwn = own.has(part);
        const fault = this.faultOf(part, isOwn);
        if (fault !== undefined) refuse(`the parameter ${name} ${fault}`);
        if (!isOwn) shared.add(part);
      }
    }
    for (const part of shared) keep?.(part);
    const followMap = (map: Resource): void =>
      map.followElements?.('instance', (element) => {
        for (const part of partsOf(element)) {
          if (isCreatedLater(part)) followMap(part);
          else if (!own.has(part) && !shared.has(part)) {
            shared.add(part);
            keep?.(part);
            this.warnOfSharedElement(part);
          }
        }
      });
    for (const resource of created) followMap(resource);
    this.endpointTypes ??= new Map(
      [...endpoints].map(([name, { requests, replies }]) => [name, { requests, replies }]),
    );
    return { params: result as StayResources['params'], created, shared, endpoints };
  }

  /**
   * Migrates the state of an instance that has ended to our version. Throws a StoredStateError. It does not call
   * `params`, which a process without a share may lack.
   */
  fit(state: Value): FittingState {
    const { archetype, version, options } = this;
    const iface = { ...this.scope, self: fieldOf(state, 'self') };
    const resumer = resumerOf(archetype, iface, new Map(), { version, isInstance: true });
    // Without `params`, any parameter may be a task, or the same resource as another. One object stands for them all.
    const anything = {};
    const resources = new Map(archetype.requiredRefParams.map((name) => [shortName(name), anything]));
    return fittingState(state, { ...resumer, resources, tasks: { named: () => anything } }, options.migrate);
  }

  /** The schemas of an endpoint. If no instance has been in memory yet, it calls `params` just to learn them. */
  typesOf(name: string, id: InstanceId): EndpointSchemas {
    if (this.endpointTypes === undefined) this.inHostContext(() => discard(this.bind(id).created));
    const types = this.endpointTypes?.get(name);
    if (types === undefined) throw this.noEndpoint(name, this.endpointTypes ?? new Map());
    return types;
  }

  noEndpoint(name: unknown, endpoints: ReadonlyMap<string, unknown>): ResourceError {
    const choice = choiceAmong(name, [...endpoints.keys()]);
    return new ResourceError(
      'RESOURCE_BAD_OPTION',
      `params creates no endpoint ${typeof name === 'string' ? name : 'of that name'} for ${this.archetype.name}. ${choice} The arguments of call are the id, the parameter and the request.`,
    );
  }

  newContext(self: InstanceId, params: object, ...configs: MPCalContextConfig[]): MPCalContext {
    return this.factory(
      { self, constants: this.options.constants, params } as never,
      this.waivers,
      ...configs,
    );
  }

  /** Adds to the result of `params` the resources that the spec's mappings describe. */
  private completed(self: InstanceId, given: object): object {
    const { archetype, options } = this;
    const params = given as Start['params'];
    const isMapped = archetype.module.system?.().processes.some((one) => one.archetype === archetype.name);
    if (isMapped !== true || given instanceof Promise || unboundParameters(archetype, params).length === 0)
      return given;
    const iface = { ...this.scope, self };
    const constants = { ...options.constants };
    return {
      ...given,
      ...this.binder.bind({ archetype, method: 'instances', iface, constants, params, hasStorage: true })
        .params,
    };
  }

  private schemaOf(variable: string): Schema<unknown> {
    return this.schemas[`${this.archetype.name}.${variable}`] ?? anyValue;
  }

  private remedyFor(parameter: string, given: unknown): string {
    if (typeof given === 'function') return 'Wrap a function in node.task.';
    if (given instanceof Promise) return 'Await it beforehand, outside params.';
    return this.archetype.requiredRefParams.map(shortName).includes(parameter)
      ? 'A ref parameter needs one, such as a task or an endpoint.'
      : 'Give a value parameter to start, or make it a constant.';
  }

  /** A map gives its elements in the middle of a step, which is too late to refuse the bindings. */
  private warnOfSharedElement(element: Resource): void {
    const fault = this.faultOf(element, false);
    if (fault === undefined || this.hasWarnedOfElement) return;
    this.hasWarnedOfElement = true;
    this.scheduler.environment.warn?.(
      new ContextConfigError(`${this.archetype.name}: an element of a map in params ${fault}`),
    );
  }

  /** The reason why instances cannot share this resource, if any. It completes "the parameter NAME ...". */
  private faultOf(part: Resource, isOwn: boolean): string | undefined {
    if (isOwn) return undefined;
    if (part instanceof Interruptible)
      return "is a task that all instances would share, so they would take each other's results. Create it inside params.";
    const isVariable =
      part instanceof VariableResource || part instanceof LocalSharedVariable || part.durableStorage;
    if (!this.isShared || !isVariable) return undefined;
    return 'is a variable of this process, but the instances move between processes. Keep shared data in a table of your own, and reach it with a task or statements.';
  }
}

/**
 * Closes resources that no context has used. It skips maps, because a map closes its elements, and those may be shared.
 */
export function discard(created: readonly Resource[]): void {
  for (const resource of created) if (partsOf(resource).length === 1) resource.close().catch(() => {});
}

function digestOf(parts: readonly unknown[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 12);
}

function choiceAmong(wrong: unknown, names: readonly string[]): string {
  const near = typeof wrong === 'string' ? nearestWord(wrong, names) : undefined;
  if (near !== undefined) return `Did you mean ${near}?`;
  return names.length === 0 ? 'There is none.' : `Use ${names.join(', ')}.`;
}
