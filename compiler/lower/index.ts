/**
 * Lowering turns a resolved spec into definitions and critical sections: plain data for the emitters and the checker.
 * Start with statements.ts, which shows how a label becomes a section.
 *
 * A new kind of expression goes in core.ts, expressions.ts and map-core.ts. A new kind of step goes in lowered-spec.ts,
 * statements.ts and map-spec.ts.
 */

// The phase itself.
export { lower, lowerExpression } from './lower.ts';

// Its result: sections and their steps, and core expressions.
export type * from './lowered-spec.ts';
export type * from './core.ts';
export {
  boundSymbols,
  conjunctsOf,
  definitionChildren,
  definitionUsedBy,
  isExpression,
  isPatternTuple,
  isTranslation,
  operatorUsedBy,
  passesOn,
  patternSymbols,
} from './core.ts';

// Questions about the result.
export { branchesOf } from './branches.ts';
export type { Branch } from './branches.ts';
export { endsPath } from './ends-path.ts';
export { mentionsAny, withNeededDefinitions } from './free-symbols.ts';
export {
  Levels,
  ownDependency,
  ownLevel,
  propagateReasons,
  stateDependencies,
  stateDependency,
} from './levels.ts';

// Walking and rewriting it.
export {
  anyCore,
  coreChildren,
  coreNodes,
  findInCore,
  hasNestedRead,
  mapArgument,
  mapChildren,
  mapCore,
  mapDefinition,
  referencesIn,
} from './map-core.ts';
export type { Replace } from './map-core.ts';
export { mapSpec } from './map-spec.ts';
export { usesOldValue, withOldValueNamed } from './old-value.ts';
export { appliedTo, freshCopy, specialised, substituted } from './substitution.ts';
export { withValuesOnDemand } from './on-demand.ts';
