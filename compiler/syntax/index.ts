/**
 * Parses TLA+ modules, PlusCal and Modular PlusCal into syntax trees. It never resolves names. README.md has the
 * reading order, and says where to add syntax.
 */
export type * from './algorithms.ts';
export type * from './expressions.ts';
export type * from './modules.ts';
export {
  parseExpression,
  parseLaterModule,
  parseModule,
  parseModuleOnce,
  parseTranslated,
  parseUnits,
} from './parse.ts';
export type { ParsedModule } from './parse.ts';
export type { AnnotationComment } from './annotations.ts';
export { algorithmText, commentBefore } from './comments.ts';
export type { AlgorithmText, Allowance } from './comments.ts';
export type { Comment } from './lexer.ts';
export {
  anyStatement,
  innerStatements,
  listsIn,
  isJumpOrLabelled,
  leavesStep,
  mapInnerStatements,
} from './inner-statements.ts';
export { numberLiteral } from './literals.ts';
export { byName, mappingAt, plainDefinition } from './declarations.ts';
export {
  canonicalSpelling,
  infixOperators,
  postfixOperators,
  prefixOperators,
  symbolSpellings,
} from './operators.ts';
export { fragmentsIn } from './fragments.ts';
export { keywordType, moduleSpellings, statementSpellings } from './tokens.ts';
export { fairnessOf, optionValue } from './translation-options.ts';
export type { AlgorithmFairness } from './translation-options.ts';
export { accessChain, bare, isBooleanLiteral, nodesIn, walk } from './walk.ts';
export type { TreeNode } from './walk.ts';
export { fairMarkOf, fairStatements } from './fair-marks.ts';
