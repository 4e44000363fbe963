/** All phases, for the checker and the command line. The package does not export this file, so it may change. */
export * from './source/index.ts';
export * from './diagnostics/index.ts';
export * from './syntax/index.ts';
export * from './resolve/index.ts';
export type { Symbol as SpecSymbol } from './resolve/index.ts';
export * from './analyze/index.ts';
export * from './lower/index.ts';
export type { DefinitionSymbol, OperatorSymbol } from './lower/index.ts';
export * from './emit/index.ts';
export { formatAlgorithm, formatSpec, treeToJson } from './print/index.ts';
export * from './pluscal/index.ts';

export { programExpressions } from './launch/program-expressions.ts';
export * from './launch/claims.ts';
export * from './compile.ts';
export * from './configure/constants.ts';
export * from './launch/stand-in-clashes.ts';
export * from './evaluation.ts';
export * from './model.ts';
export { depthProblem as treeDepthProblem } from './recovery/depth.ts';
export { builtInModules } from '../catalogue/index.ts';
export * from '../catalogue/placement.ts';
export {
  bindableModelOf,
  claimFor,
  deciderModels,
  isMailbox,
  isReplica,
  modelTraits,
  twoDecidersRemedy,
} from '../catalogue/resource-models.ts';
export { hasBehaviour } from '../catalogue/resource-behaviours.ts';
export type { Claim } from '../catalogue/resource-models.ts';
export { isOfLibrary } from './resolve/index.ts';
export { fileNameOf } from './emit/text/spans.ts';
export { Bindings } from './emit/system/bindings.ts';
export type { BoundParameter } from './emit/system/bindings.ts';
export { isSelf } from './emit/system/computable.ts';
export { alternativesOf, isInfinite, typesWithText } from './emit/types/spec-type.ts';
export type { Literal, SpecType } from './emit/types/spec-type.ts';
export { withinStack } from './recovery/depth.ts';
