/**
 * Binds every name to a symbol, loads modules and expands macros. symbols.ts describes the result. Add a standard
 * operator to catalogue/index.ts, a module written in TLA+ to library.ts, and a name that pcal.trans defines to
 * translation-table.ts.
 */
export { operatorSignature, describeArity } from './arity.ts';
export { extendsFix } from './names.ts';
export { arityOf, parameterAritiesOf } from './arity.ts';
export { resolveExpression, resolveSpec } from './resolve-spec.ts';
export type * from './symbols.ts';
export type * from './resolved-spec.ts';
export type { Outline } from './outline.ts';
export { observeFragment, observeMacro } from './fragments.ts';
export type { NameObserver, NamedSlot } from './observer.ts';
export type { Entry, Scope, Slot } from './scope.ts';
export type { FindModule } from './module-loader.ts';
export { patternNames, boundNames } from './binders.ts';
export { libraryModuleWith, standardModuleNames, standardModules, yieldsToFile } from './standard-modules.ts';
export type { StandardModule } from './standard-modules.ts';
export { lackingLabels } from './added-labels.ts';
export { unfairProcedures } from './unfair-procedures.ts';
export { assignedByJump } from './assigned-by-jumps.ts';
export { resourcesForTlc } from './library-resources.ts';
export { modulesNeededBy } from './missing-modules.ts';
export type { NeededModule } from './missing-modules.ts';
export { hasActions, neverEnds } from './translation-shape.ts';
export { disambiguate } from './disambiguate.ts';
export type { Declared } from './disambiguate.ts';
export { oldValueIn } from './old-values.ts';
export { labelsIn } from './labels.ts';
export { levelOf, levelOfConstruct } from './levels.ts';
export type { FormulaLevel } from './levels.ts';
export { levelOfTranslated, reservedNames, translatedName, translatedNames } from './translation-table.ts';

export { isOfLibrary } from './module-loader.ts';
export { anyTaskError, resourceStates } from './library-resources.ts';
