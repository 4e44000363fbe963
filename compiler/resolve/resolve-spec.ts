/**
 * The resolver's entry points, which connect its parts.
 *
 * The language is recursive at every level: a module holds an algorithm, which holds definitions, whose LET may
 * instantiate another module. So each part gets the others as callbacks, and their files need not import each other.
 *
 * Modules are resolved from top to bottom, and the algorithm at its place among the units. Two things wait until the
 * end, because they may name later definitions: the operators of mapping macros, and annotations.
 */
import { errorAt, inSourceOrder } from '../diagnostics/index.ts';
import type { PhaseResult } from '../diagnostics/index.ts';
import type { Algorithm, Allowance, AnnotationComment, Expression, Module, Name } from '../syntax/index.ts';
import { resolveAlgorithm } from './algorithms.ts';
import { AnnotationResolver } from './annotations.ts';
import { DefinitionResolver } from './definitions.ts';
import { bindMacroOperators, reportMisspeltOperators } from './mapping-macro-operators.ts';
import { missingModules } from './missing-modules.ts';
import type { FindModule } from './module-loader.ts';
import { ModuleElaborator } from './modules.ts';
import type { NameObserver } from './observer.ts';
import { Resolution } from './resolution.ts';
import type { Bindings, ResolvedSpec } from './resolved-spec.ts';
import { Scope } from './scope.ts';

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
    /** The root module's annotations. Those of other modules are found as they load. */
    readonly annotations?: readonly AnnotationComment[];
    readonly observer?: NameObserver;
  },
): PhaseResult<ResolvedSpec> & { readonly allowances: readonly Allowance[] } {
  const resolution = new Resolution(options.observer);
  const definitions = new DefinitionResolver(resolution);
  let resolved: Algorithm | undefined;
  const elaborator: ModuleElaborator = new ModuleElaborator(
    resolution,
    definitions,
    options.findModule,
    (algorithm, scope, define) => {
      if (resolved !== undefined) {
        resolution.report(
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
        resolution,
        elaborator,
      );
      resolved = result.algorithm;
      resolution.report(...missingModules(resolved, scope));
      return result.after;
    },
  );
  elaborator.root(root, options.implicitModules ?? []);
  const { offeredMacros, outline } = elaborator;
  for (const { name } of resolved?.mappingMacros ?? []) {
    const offered = offeredMacros.get(name.text);
    // A module that extends the algorithm's may supply the operators of the spec's own macros.
    if (offered?.macro.name === name)
      bindMacroOperators(name, (text) => offered.scope.find(text)?.entry, resolution);
    else bindMacroOperators(name, (text) => outline.visible.get(text), resolution);
  }
  const ownMacros = [...resolution.macroOperators.keys()].filter(
    (name) => offeredMacros.get(name.text)?.macro.name !== name,
  );
  reportMisspeltOperators(ownMacros, outline.visible.values(), resolution);
  const annotated = new AnnotationResolver(resolution, resolved, elaborator.constants);
  for (const comment of [...resolution.annotations, ...(options.annotations ?? [])]) {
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
      bindings: resolution.bindings(),
      algorithm: resolved,
      outline,
      offeredMacros: [...offeredMacros.keys()],
    },
    allowances: resolution.allowances,
    diagnostics: inSourceOrder(resolution.diagnostics),
  };
}

/** Binds the names of a standalone expression, with the given standard modules in scope. */
export function resolveExpression(
  expression: Expression,
  extendsModules: readonly string[],
): PhaseResult<{ readonly expression: Expression; readonly bindings: Bindings }> {
  const resolution = new Resolution();
  const definitions = new DefinitionResolver(resolution);
  const elaborator = new ModuleElaborator(
    resolution,
    definitions,
    () => undefined,
    (_, scope) => scope,
  );
  const scope = elaborator.standardScope(
    extendsModules.map((text): Name => ({ kind: 'name', text, span: expression.span })),
  );
  definitions.expressions.expression(expression, scope);
  return {
    value: { expression, bindings: resolution.bindings() },
    diagnostics: inSourceOrder(resolution.diagnostics),
  };
}
