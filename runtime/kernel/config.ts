/**
 * The options of a context.
 *
 * A context's constants, resources and services come from several places: a generated factory, a node and the host. So
 * each option is a function that fills in its part of one `ContextSettings`, and options combine as a list:
 *
 *     newMPCalContext(1, AServer, defineConstantValue('N', 3), ensureArchetypeRefParam('net', net), withScheduler(s))
 *
 * Nothing here compares the names with the archetype. setup/binding.ts does that when the context is created.
 */
import { closedFault, isNames, rule } from '../option-faults.ts';
import type { Plain, Value } from '../tla/index.ts';
import type { TracingOptions } from '../tracing/index.ts';
import type { MPCalArchetype } from './archetype.ts';
import type { Chooser } from './evaluation/chooser.ts';
import type { DurableStore } from './durability/durable-store.ts';
import type { StateHome } from './durable-state/keeper.ts';
import { ContextConfigError } from './errors.ts';
import { checkContextOptions } from './setup/options.ts';
import type { Attempt, Resource } from './resource.ts';
import type { Scheduler } from './scheduling/scheduler.ts';

/** The implementation of a constant with parameters. */
export type ConstantOperator = (...args: Value[]) => Value;

/** A constant operator as the host gives it. */
export type PlainOperator = (...args: Value[]) => Plain;

/** Follows the steps of the archetypes inside a resource. */
export interface StepObserver {
  /** Called before the resources of a section commit. */
  committing(context: Attempt, touched: readonly Resource[]): void;
  /** Called once each resource has committed, or has begun to. */
  committed(): void;
  /** True if the commit of `user` has locked the resource, and so needs answers from its archetypes. */
  serves?(user: Attempt): boolean;
  /** True if `user` is served, and this nested context has read its open request, or is reading it. */
  hasTakenRequestOf?(user: Attempt, context: Attempt): boolean;
  /** Called if a hold on this resource has blocked a step, which needs more than to read past it. See `PassedLocks`. */
  needsUnlocked?(resource: Resource): void;
}

/** The combined configuration of a context. */
export interface ContextSettings {
  readonly constants: Map<string, Plain>;
  readonly constantOperators: Map<string, PlainOperator>;
  readonly refParams: Map<string, Resource>;
  readonly valueParams: Map<string, Plain>;
  scheduler: Scheduler | undefined;
  durableStore: DurableStore | undefined;
  /** Set for a durable archetype. */
  durableState: StateHome | undefined;
  chooser: Chooser | undefined;
  tracing: TracingOptions | undefined;
  /** See `unrecorded`. */
  isUnrecorded?: boolean | undefined;
  /** See `withAssumptions`. */
  isStrict?: boolean | undefined;
  waived?: readonly string[] | undefined;
  /** Set if the context runs inside a resource. */
  observer?: StepObserver | undefined;
  /** The archetype that is being configured, if it is known. */
  readonly archetype?: MPCalArchetype | undefined;
}

/** One piece of a context's configuration. */
export type MPCalContextConfig = (settings: ContextSettings) => void;

function setOnce<T>(map: Map<string, T>, what: string, name: string, value: T): void {
  if (map.has(name)) throw new ContextConfigError(`${what} ${name} is given twice`);
  map.set(name, value);
}

/** Defines a constant of the spec. */
export function defineConstantValue(name: string, value: Plain): MPCalContextConfig {
  return (settings) => setOnce(settings.constants, 'constant', name, value);
}

/** Defines a constant with parameters. The result must depend only on the arguments. */
export function defineConstantOperator(name: string, operator: PlainOperator): MPCalContextConfig {
  return (settings) => setOnce(settings.constantOperators, 'constant operator', name, operator);
}

/** Binds a reference parameter of the archetype, by its name in the spec (`net`). */
export function ensureArchetypeRefParam(name: string, resource: Resource): MPCalContextConfig {
  return (settings) => setOnce(settings.refParams, 'reference parameter', name, resource);
}

/** Binds a value parameter of the archetype, by its name in the spec. */
export function ensureArchetypeValueParam(name: string, value: Plain): MPCalContextConfig {
  return (settings) => setOnce(settings.valueParams, 'value parameter', name, value);
}

/** Combines several configurations into one. */
export function ensureMPCalContextConfigs(...configs: readonly MPCalContextConfig[]): MPCalContextConfig {
  return (settings) => {
    for (const config of configs) config(settings);
  };
}

/** Runs the context on this scheduler and its environment. Default: a process-wide scheduler on Node's environment. */
export function withScheduler(scheduler: Scheduler): MPCalContextConfig {
  return (settings) => {
    settings.scheduler = scheduler;
  };
}

/**
 * Puts the context in a durability domain, so that its effects wait for the domain's changes. Default: the store of its
 * durable resources.
 */
export function withDurability(store: DurableStore): MPCalContextConfig {
  return (settings) => {
    settings.durableStore = store;
  };
}

/**
 * Lets you decide each `either` and each `with (x \in S)`, for example to replay a run. By default, the alternatives
 * take turns.
 */
export function withChooser(chooser: Chooser): MPCalContextConfig {
  return (settings) => {
    settings.chooser = chooser;
  };
}

/** For a context that is only created to see whether it can be, and never runs. */
export const unrecorded: MPCalContextConfig = (settings) => {
  settings.isUnrecorded = true;
};

/** Records the context for `mpcal-ts trace`. By default, a context records only if MPCAL_TRACE_DIR names a folder. */
export function withTracing(options: TracingOptions): MPCalContextConfig {
  checkContextOptions('withTracing', options, {
    maxFileBytes: true,
    maxBytes: true,
    disruptionSeed: true,
    directory: rule.required(rule.text('the folder for the logs', 'dir')),
  });
  return (settings) => {
    settings.tracing = options;
  };
}

/**
 * Says how strictly a context compares its constants and resources with those that were checked. See
 * docs/hosting/assumptions.md.
 */
export interface AssumptionOptions {
  /** Refuses to start if a constant breaks an ASSUME, or a resource is weaker than its model. Default: a warning. */
  readonly strict?: boolean | undefined;
  /** The `ref` parameters and the ASSUMEs that are not compared. Give an ASSUME's name, or the text of a conjunct. */
  readonly waive?: readonly string[] | undefined;
}

/** Says how the context treats the assumptions of the check. */
export function withAssumptions(options: AssumptionOptions): MPCalContextConfig {
  const { strict, waive = [] } = options;
  const fault =
    closedFault(options, { strict: rule.flag, waive: true }) ??
    (isNames(waive) ? undefined : "waive must be a list of names, such as ['net']");
  if (fault !== undefined) throw new ContextConfigError(fault);
  return (settings) => {
    settings.isStrict = strict ?? settings.isStrict;
    settings.waived = [...(settings.waived ?? []), ...waive];
  };
}

/** Applies the options in order to empty settings. */
export function settingsOf(
  configs: readonly MPCalContextConfig[],
  archetype?: MPCalArchetype,
): ContextSettings {
  const settings: ContextSettings = {
    archetype,
    constants: new Map(),
    constantOperators: new Map(),
    refParams: new Map(),
    valueParams: new Map(),
    scheduler: undefined,
    durableStore: undefined,
    durableState: undefined,
    chooser: undefined,
    tracing: undefined,
  };
  ensureMPCalContextConfigs(...configs)(settings);
  return settings;
}
