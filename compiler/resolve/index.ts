/**
 * Binds every name to a symbol, loads modules and expands macros. symbols.ts describes the result. Add a standard
 * operator to catalogue/index.ts, a module written in TLA+ to library.ts, and a name that pcal.trans defines to
 * translation-table.ts.
 */
import { inSourceOrder } from '../diagnostics/index.ts';
import type { PhaseResult } from '../diagnostics/index.ts';
import type { Algorithm, Allowance, AnnotationComment, Expression, Module, Name } from '../syntax/index.ts';
import { errorAt } from '../diagnostics/index.ts';
import { resolveAlgorithm } from './algorithms.ts';
import { AnnotationResolver } from './annotations.ts';
import { DefinitionResolver } from './definitions.ts';
import { bindMacroOperators, reportMisspeltOperators } from './mapping-macro-operators.ts';
import { missingModules } from './missing-modules.ts';
import { ModuleElaborator } from './modules.ts';
import type { FindModule } from './module-loader.ts';
import { Findings } from './names.ts';
import type { NameObserver } from './observer.ts';
import { Scope } from './scope.ts';
import type { Bindings, ResolvedSpec } from './symbols.ts';

export { announcementOf, countOf } from './macros.ts';
export { arityOf, extending, parameterAritiesOf } from './names.ts';
export type * from './symbols.ts';
export type { Outline } from './outline.ts';
export { observeFragment, observeMacro } from './fragments.ts';
export type { NameObserver, Slotted } from './observer.ts';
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

/**
 * Binds every name in a spec and in the modules that it extends or instantiates, and expands its macros. `findModule`
 * returns the source of a user module, or undefined if there is none. It is never called for Naturals, Integers,
 * Sequences, FiniteSets and TLC.
 */
export function resolveSpec(
  root: Module,
  options: {
    readonly findModule: FindModule;
    /** Standard modules that are in scope without EXTENDS. Definitions may shadow their operators. */
    readonly implicitModules?: readonly string[];
    /** Those of the root module. */
    readonly annotations?: readonly AnnotationComment[];
    readonly observer?: NameObserver;
  },
): PhaseResult<ResolvedSpec> & { readonly allowances: readonly Allowance[] } {
  const findings = new Findings(options.observer);
  const definitions = new DefinitionResolver(findings);
  let resolved: Algorithm | undefined;
  const elaborator: ModuleElaborator = new ModuleElaborator(
    findings,
    definitions,
    options.findModule,
    (algorithm, scope, define) => {
      if (resolved !== undefined) {
        findings.report(
          errorAt('MP801', algorithm.name.span, 'A specification can have only one algorithm.', {
            related: [{ span: resolved.name.span, message: 'the other algorithm' }],
            hint: 'Put each algorithm in its own module.',
          }),
        );
        return new Scope(scope);
      }
      const result = resolveAlgorithm(
        algorithm,
        scope,
        define,
        definitions.expressions,
        findings,
        elaborator,
      );
      resolved = result.algorithm;
      findings.report(...missingModules(resolved, scope));
      return result.after;
    },
  );
  elaborator.root(root, options.implicitModules ?? []);
  const { offeredMacros, outline } = elaborator;
  for (const { name } of resolved?.mappingMacros ?? []) {
    const offered = offeredMacros.get(name.text);
    // A module that extends the algorithm's may supply the operators of the spec's own macros.
    if (offered?.macro.name === name)
      bindMacroOperators(name, (text) => offered.scope.find(text)?.entry, findings);
    else bindMacroOperators(name, (text) => outline.visible.get(text), findings);
  }
  const ownMacros = [...findings.macroOperators.keys()].filter(
    (name) => offeredMacros.get(name.text)?.macro.name !== name,
  );
  reportMisspeltOperators(ownMacros, outline.visible.values(), findings);
  const annotated = new AnnotationResolver(findings, resolved, elaborator.constants);
  for (const comment of [...findings.annotations, ...(options.annotations ?? [])]) {
    const scope = elaborator.scopeOfComments(comment.module);
    if (scope !== undefined) annotated.add(comment, (set) => definitions.expressions.expression(set, scope));
  }
  return {
    value: {
      moduleName: root.name.text,
      constants: elaborator.constants,
      variables: elaborator.variables,
      operators: elaborator.definedOperators(),
      assumptions: elaborator.assumptions,
      annotations: annotated.annotations,
      bindings: findings.bindings(),
      algorithm: resolved,
      outline,
      offeredMacros: [...offeredMacros.keys()],
    },
    allowances: findings.allowances,
    diagnostics: inSourceOrder(findings.diagnostics),
  };
}

/** Binds the names of a standalone expression, with the given standard modules in scope. */
export function resolveExpression(
  expression: Expression,
  extendsModules: readonly string[],
): PhaseResult<{ readonly expression: Expression; readonly bindings: Bindings }> {
  const findings = new Findings();
  const definitions = new DefinitionResolver(findings);
  const elaborator = new ModuleElaborator(
    findings,
    definitions,
    () => undefined,
    (_, scope) => scope,
  );
  const scope = elaborator.standardScope(
    extendsModules.map((text): Name => ({ kind: 'name', text, span: expression.span })),
  );
  definitions.expressions.expression(expression, scope);
  return {
    value: { expression, bindings: findings.bindings() },
    diagnostics: inSourceOrder(findings.diagnostics),
  };
}
export { isOfLibrary } from './module-loader.ts';
export { anyTaskError, resourceStates } from './library-resources.ts';
