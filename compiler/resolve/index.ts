/**
 * Binds every name to a symbol, loads modules and expands macros. resolve-spec.ts is the entry, and resolved-spec.ts
 * describes the result. README.md has the reading order, and says where to add operators and modules.
 */

// The phase and its result.
export { resolveExpression, resolveSpec } from './resolve-spec.ts';
export type * from './resolved-spec.ts';
export type * from './symbols.ts';
export type { Outline } from './outline.ts';
export { arityOf, describeArity, operatorSignature, parameterAritiesOf } from './arity.ts';
export { boundNames, patternNames } from './binders.ts';
export { levelOf, levelOfConstruct } from './levels.ts';
export type { FormulaLevel } from './levels.ts';
export { oldValueIn } from './old-values.ts';

// Modules, and the built-in ones.
export { isOfLibrary } from './module-loader.ts';
export type { FindModule } from './module-loader.ts';
export { libraryModuleWith, standardModuleNames, standardModules, yieldsToFile } from './standard-modules.ts';
export type { StandardModule } from './module-signature.ts';
export { anyTaskError, resourcesForTlc, resourceStates } from './library-resources.ts';
export { extendsFix } from './names.ts';

// The behaviour of pcal.trans.
export { lackingLabels } from './added-labels.ts';
export { assignedByJump } from './assigned-by-jumps.ts';
export { disambiguate } from './disambiguate.ts';
export type { Declared } from './disambiguate.ts';
export { labelsIn } from './labels.ts';
export { modulesNeededBy } from './missing-modules.ts';
export type { NeededModule } from './missing-modules.ts';
export { hasActions, neverEnds } from './translation-shape.ts';
export { levelOfTranslated, reservedNames, translatedName, translatedNames } from './translation-table.ts';
export { unfairProcedures } from './unfair-procedures.ts';

// For editors.
export { observeFragment, observeMacro } from './fragments.ts';
export type { NamedSlot, NameObserver } from './observer.ts';
export type { Entry, Scope, Slot } from './scope.ts';
