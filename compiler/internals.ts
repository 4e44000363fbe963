/** The checker's door to the compiler: the public API, plus the lowered tree and the emitter of models. The package does not export it. */
export * from './index.ts';

export { checkWithUnits, definitionOf } from './model.ts';
export type { CheckedModel } from './model.ts';
export { closest, countHint, errorAt, nameHint, inSourceOrder, warningAt } from './diagnostics/index.ts';
export {
  emitModelProgram,
  hasEffects,
  impureDefinitions,
  isSlotBeside,
  modelLayout,
  modelSections,
  programCounter,
  readyToEmit,
  impureUses,
  slotOf,
  reachableOperators,
  stepExpressions,
  stepsWithin,
  variablesBeside,
} from './emit/index.ts';
export type {
  ModelAnalysis,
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
  Transition,
  TransitionRange,
} from './emit/index.ts';
export {
  anyCore,
  coreChildren,
  definitionChildren,
  definitionUsedBy,
  isPatternTuple,
  Levels,
  mapArgument,
  mapChildren,
  mapCore,
  mapDefinition,
  mapSpec,
  patternSymbols,
  stateDependencies,
  freshCopy,
  specialised,
  substituted,
} from './lower/index.ts';
export type {
  Core,
  CoreArgument,
  CoreBound,
  CoreDefinition,
  CoreLet,
  CoreOperatorDefinition,
  CorePattern,
  DefinitionSymbol,
  LoweredOperator,
  Replace,
} from './lower/index.ts';
export { levelOf, translatedName } from './resolve/index.ts';
export type {
  BoundNameSymbol,
  ConstantSymbol,
  FormulaLevel,
  OperatorDefinitionSymbol,
  Symbol as SpecSymbol,
} from './resolve/index.ts';
export type { OperatorSymbol } from './lower/index.ts';
export type { Name, OperatorDefinition } from './syntax/index.ts';
export type { LoweredArchetype, LoweredInstance } from './lower/index.ts';
export { builtInModules } from '../catalogue/index.ts';
