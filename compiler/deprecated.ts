// Released exports of `mpcal-ts` that programs should no longer use. See tools/bundling/deprecations.ts.

/** @deprecated Use `check`, which runs these phases. */
export { analyze, resolveSpec } from './internals.ts';
/** @deprecated Use `compile`, which runs these phases. */
export { emitTypeScript, lower } from './internals.ts';
/** @deprecated Use `renderDiagnostics`. */
export { renderBriefly } from './internals.ts';
/** @deprecated Use `CompileOptions`. */
export type { EmitOptions } from './internals.ts';
/** @deprecated Internal, with no replacement. */
export {
  anyCore, bindConstants, checkDefinitions, checkWithUnits, closest, compileExpression, completeSpec,
  coreChildren, countHint, definedNames, definitionChildren, definitionOf, emitExpression, emitModelProgram,
  errorAt, generatedMarker, inSourceOrder, isPatternTuple, isSlotBeside, lowerExpression, mapArgument,
  mapCore, mapDefinition, mapSpec, modelLayout, modelSections, nameHint, parseUnits, patternSymbols,
  renderExcerpt, resolveExpression, standardModules, stateDependencies, stepExpressions, stepsWithin,
  treeDepthProblem, variablesBeside, warningAt, type Bindings, type BoundNameSymbol, type BoundSpec,
  type CheckedModel, type ConstantSymbol, type Core, type CoreArgument, type CoreBound, type CoreDefinition,
  type CoreOperatorDefinition, type DefinitionSymbol, type ExpressionScope, type GivenConstants,
  type GivenReplacement, type GivenValue, type ImpureUse, type LoweredAlgorithm, type LoweredArchetype,
  type LoweredInstance, type LoweredOperator, type LoweredSpec, type ModelDeclaration, type ModelExpression,
  type ModelImpurities, type ModelLayout, type ModelPlace, type ModelProgram, type ModelProgramRequest,
  type ModelSection, type ModelVariable, type Name, type NameAt, type NotedChoice, type OperatorDefinition,
  type OperatorDefinitionSymbol, type OperatorSymbol, type Replace, type ScopedExpression, type Section,
  type SpecSymbol, type StandaloneExpression, type Step, type UsedConstant,
} from './internals.ts'; // prettier-ignore
