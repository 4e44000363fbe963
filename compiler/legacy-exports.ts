/** Internals that the first release exported from `mpcal-ts`. They stay for compatibility. Add new ones to `internals.ts` only. */
export { checkWithUnits, definitionOf } from './model.ts';
export type { CheckedModel } from './model.ts';
export { closest, countHint, errorAt, nameHint, inSourceOrder, warningAt } from './diagnostics/index.ts';
export {
  emitModelProgram,
  isSlotBeside,
  modelLayout,
  modelSections,
  stepExpressions,
  stepsWithin,
  variablesBeside,
} from './emit/index.ts';
export type {
  ModelDeclaration,
  ImpureUse,
  ModelExpression,
  ModelImpurities,
  ModelLayout,
  ModelPlace,
  ModelProgram,
  ModelProgramRequest,
  ModelSection,
  ModelVariable,
  NotedChoice,
} from './emit/index.ts';
export {
  anyCore,
  coreChildren,
  definitionChildren,
  isPatternTuple,
  mapArgument,
  mapCore,
  mapDefinition,
  mapSpec,
  patternSymbols,
  stateDependencies,
} from './lower/index.ts';
export type {
  Core,
  CoreArgument,
  CoreBound,
  CoreDefinition,
  CoreOperatorDefinition,
  DefinitionSymbol,
  LoweredOperator,
  Replace,
} from './lower/index.ts';
export type {
  BoundNameSymbol,
  ConstantSymbol,
  OperatorDefinitionSymbol,
  Symbol as SpecSymbol,
} from './resolve/index.ts';
export type { OperatorSymbol } from './lower/index.ts';
export type { Name, OperatorDefinition } from './syntax/index.ts';
export type { LoweredArchetype, LoweredInstance } from './lower/index.ts';
