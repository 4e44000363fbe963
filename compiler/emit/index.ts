/**
 * The last phase of the compiler: it turns a lowered spec into code. Programs get a TypeScript module, and the checker
 * and `eval` get the same code as JavaScript. README.md has a worked example and a reading order.
 *
 * This folder is the only door to ts-morph.
 */
export { emitTypeScript, readyToEmit } from './emit.ts';
export type { EmitOptions, EmittedModule } from './emit.ts';
export { commonJsOf } from './text/morph.ts';
export { moduleFileText, needsModule, programFileText } from './host-files.ts';
export type { OutlinedEntry, OutlinedSetting, ProgramOutline } from './host-files.ts';
export { emitExpression } from './standalone.ts';
export type { ExpressionSurroundings, StandaloneExpression, UsedConstant } from './standalone.ts';
export { Strictness } from './expressions/strictness.ts';
export { loopingCallsOf } from './expressions/tail-calls.ts';
export { generatedMarker } from './program/module.ts';
export { emitModelProgram } from './model/program.ts';
export type { ImpureUse } from './impurity.ts';
export type { ModelExpression, ModelImpurities, ModelProgram, ModelProgramRequest } from './model/program.ts';
export {
  isSlotBeside,
  modelLayout,
  modelSections,
  parameterVariables,
  programCounter,
  ownVariable,
  slotOf,
  variablesBeside,
} from './model/layout.ts';
export type {
  ModelDeclaration,
  ModelLayout,
  ModelPlace,
  ModelSection,
  ModelVariable,
} from './model/layout.ts';
export { beginningRoots } from './model/roots.ts';
export type { NotedChoice } from './program/section-context.ts';
export {
  archetypeExpressions,
  blocksOf,
  hasInitialReads,
  stepExpressions,
  stepsWithin,
} from './definitions.ts';
export { withCalled, withPassedOn } from './program/called-procedures.ts';
export type { Transition, TransitionRange } from './model/transitions.ts';
export { hasEffects, impureDefinitions, impureUses } from './impurity.ts';
export { reachableOperators } from './reachable-operators.ts';
export type { ModelAnalysis } from './model/analysis.ts';
export { SpecTypes } from './types/derive.ts';
export { specDigest, variableTypesOf } from './spec-digest.ts';
export { modelLabel, withDistinctLabels } from './model/distinct-labels.ts';
export { assumptionsOf } from './system/assumptions.ts';
export type { AssumptionCode } from './system/assumptions.ts';
export { Computable } from './system/computable.ts';
export { mappedParameters } from './system/processes.ts';
export type { MappedParameter } from './system/processes.ts';
export { variableUses } from './system/variable-uses.ts';
export type { VariableUse } from './system/variable-uses.ts';
export { callSitesOf } from './program/call-sites.ts';
export { alwaysReaches, endsSection, makesChoice } from './step-paths.ts';
