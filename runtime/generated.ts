/**
 * `mpcal-ts/runtime/generated`: everything that compiled specs import. It is not for code written by hand, because its
 * constructors trust their arguments. Modules compiled earlier must still run, so never remove or change an export.
 */
export * from './tla/operators.ts';
export { fromValue, toValue } from './tla/index.ts';
export type { Plain, Value } from './tla/index.ts';
export * as schema from './schema/builders.ts';
export type { Schema } from './schema/index.ts';
export type { Indexed, Readable, Writable } from './kernel/contract/directions.ts';
export { BLOCKED, DONE, Frame, newMPCalContext } from './kernel/index.ts';
export { timedComparison, timedDivision } from './kernel/deadlines/forecast.ts';
export { narrowChoice, timedExists, timedFilter, timedForAll } from './kernel/deadlines/timed-selection.ts';
export { plainOperators } from './kernel/setup/plain-operators.ts';
export { linkFactory, newBoundContext, withConstants } from './kernel/setup/typed-bindings.ts';
export { defineConstantOperator, defineConstantValue } from './kernel/index.ts';
export { ensureArchetypeRefParam, ensureArchetypeValueParam } from './kernel/index.ts';
export type { ArchetypeInterface, MPCalContext, MPCalContextConfig, Resource } from './kernel/index.ts';
export type { MPCalArchetype, MPCalJumpTable, MPCalModule, MPCalProcTable } from './kernel/index.ts';
export type { MPCalSystem, MPCalVariable } from './kernel/archetype.ts';
