/**
 * The kernel runs archetypes against resources. README.md explains how, and gives a reading order.
 *
 * Start with context.ts, which evaluates sections, and committer.ts, which commits them. archetype.ts is the contract
 * with generated code, and resource.ts the contract with resources. A new context option goes in config.ts, and a new
 * resource in ../resources.
 */
export { BLOCKED, DONE, Frame } from './archetype.ts';
export type {
  ArchetypeInterface,
  LabelFairness,
  MPCalArchetype,
  MPCalCriticalSection,
  MPCalJumpTable,
  MPCalModule,
  MPCalProc,
  MPCalProcTable,
} from './archetype.ts';
export { Durations } from './scheduling/activity.ts';
export { FairChooser } from './evaluation/chooser.ts';
export type { Chooser } from './evaluation/chooser.ts';
export {
  defineConstantOperator,
  defineConstantValue,
  ensureArchetypeRefParam,
  ensureArchetypeValueParam,
  ensureMPCalContextConfigs,
  withAssumptions,
  withChooser,
  withDurability,
  withScheduler,
  withTracing,
} from './config.ts';
export type { AssumptionOptions, ConstantOperator, MPCalContextConfig } from './config.ts';
export { newMPCalContext } from './setup/new-context.ts';
export { newMPCalContextWithoutArchetype } from './setup/without-archetype.ts';
export type { MPCalContext } from './context.ts';
export type { DurableStateOptions } from './durable-state/migration.ts';
export { lackingTableWarning, missingPaths } from './durable-state/missing-keys.ts';
export { storedStateOf } from './durable-state/stored-state.ts';
export type { StoredCall, StoredState } from './durable-state/stored-state.ts';
export type { InspectedFrame, Inspection } from './dry-runs/inspection.ts';
export type { Indexed, Readable, Writable } from './contract/directions.ts';
export { DurabilityError, DurableStore } from './durability/durable-store.ts';
export {
  ArchetypeError,
  AssumptionError,
  ContextConfigError,
  DeadlockError,
  StoredStateError,
} from './errors.ts';
export { Decider } from './contract/decider.ts';
export { Interruptible } from './durable-state/tasks.ts';
export { VariableResource } from './contract/variable-resource.ts';
export { nodeEnvironment } from './node-environment.ts';
export { Resource, UnsupportedOperation } from './resource.ts';
export type { Carrier } from './contract/carrier.ts';
export type { DurableParticipant, WriteBatch } from './durability/write-batch.ts';
export type { Attempt, CommitScope, Verdict } from './resource.ts';
export { Scheduler } from './scheduling/scheduler.ts';
export type { Runnable, SchedulerOptions } from './scheduling/scheduler.ts';
export type { Clock, Environment, Storage, StorageOperation, Timer } from './environment.ts';
export type { Waiter } from './contract/bookkeeping.ts';
export type { Outlet } from './contract/outlet.ts';
export { nameNode } from '../tracing/index.ts';
