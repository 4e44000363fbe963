/** The systems' door to the compiler, for those that run a user's spec. It is large, so import its users on demand. */
export {
  commonJsOf,
  innerStatements,
  nodesIn,
  parseModuleOnce,
  Source,
  spanText,
  type Algorithm,
  type Expression,
  type Span,
  type Statement,
  type Unit,
  // eslint-disable-next-line import-x/no-restricted-paths
} from '../../compiler/internals.ts';
export { judgeAssumption } from '../../runtime/kernel/assumptions/findings.ts';
