/**
 * The way through the compiler for a single expression, as in `mpcal-ts eval` and its REPL.
 *
 * The phases work on modules, so the expression becomes the last definition of one. After `Double(x) == 2 * x` has been
 * entered, evaluating `Double(3)` compiles these units:
 *
 *     Double(x) == 2 * x
 *     result$ == Double(3)
 *
 * They are appended to the scope's spec, or form a module of their own. The module is resolved and lowered, its
 * constants are bound, and the body of `result$` is emitted. The rules of `analyze` do not run, and the spec's
 * algorithm is not lowered.
 */
import { bindConstants } from './configure/constants.ts';
import type { GivenConstants } from './configure/constants.ts';
import { depthProblem } from './recovery/depth.ts';
import type { PhaseResult } from './diagnostics/index.ts';
import { errorAt, failed, hasErrors } from './diagnostics/index.ts';
import { emitExpression, readyToEmit } from './emit/index.ts';
import type { StandaloneExpression } from './emit/index.ts';
import { lower } from './lower/index.ts';
import { definitionOf } from './model.ts';
import { resolveSpec, standardModules } from './resolve/index.ts';
import type { ConstantSymbol, FindModule } from './resolve/index.ts';
import type { Source, Span } from './source/index.ts';
import { parseExpression, parseModule, parseUnits } from './syntax/index.ts';
import type { Module, Name, Unit } from './syntax/index.ts';

/** The scope of an expression, which is evaluated as if it were at the end of a module. */
export interface ExpressionScope<V = unknown> {
  /**
   * The spec whose names are in scope. It must have no errors. Without one, the standard and community modules are in
   * scope.
   */
  readonly spec?: Source;
  /** Further standard modules, as if the spec extended them. */
  readonly extends?: readonly string[];
  /** The definitions entered so far in a REPL session, in order. */
  readonly definitions?: readonly Source[];
  readonly findModule: FindModule;
  /** The constants and definitions that a configuration sets. */
  readonly constants?: GivenConstants<V>;
  /** The runtime's `defaultInitValue`. If it is given, `constants` may not set that name to anything else. */
  readonly defaultInitValue?: V;
  /**
   * Like `constants`, without source positions. `replacements` maps names to substitutes, and `given` lists the names
   * that have values.
   */
  readonly replacements?: ReadonlyMap<string, string>;
  readonly given?: readonly string[];
}

/** An expression compiled in a scope. */
export interface ScopedExpression<V> extends StandaloneExpression {
  /** The values from `ExpressionScope.constants`, for the constants that evaluation may need. */
  readonly values: ReadonlyMap<ConstantSymbol, V | undefined>;
}

/** The name of the definition that wraps the expression. It cannot clash with a TLA+ name. */
const resultName = 'result$';

/**
 * Compiles a constant expression with the same emitter as specs, without side effects. Diagnostics point into the
 * expression.
 */
export function compileExpression<V = unknown>(
  source: Source,
  scope: ExpressionScope<V>,
): PhaseResult<ScopedExpression<V> | undefined> {
  const parsed = parseExpression(source);
  const whole = { source, start: 0, end: source.text.length };
  const result = definitionOf(resultName, parsed.value, whole);
  const tooDeep = depthProblem(moduleAround([result], parsed.value.span));
  if (hasErrors(parsed.diagnostics) || tooDeep !== undefined)
    return failed([...parsed.diagnostics, ...(tooDeep === undefined ? [] : [tooDeep])]);
  const resolved = resolveAt(scope, [result]);
  if (hasErrors(resolved.diagnostics)) return failed(resolved.diagnostics);
  const lowered = lower({ ...resolved.value, algorithm: undefined });
  const bound = bindConstants(lowered, [], givenConstants(scope, whole), {
    defaultInitValue: scope.defaultInitValue,
    isStrict: (span) => span.source === source,
  });
  if (bound.value === undefined) return failed(bound.diagnostics);
  const { constants, values } = bound.value;
  const { spec } = readyToEmit(bound.value.spec);
  const definition = spec.operators.find(({ symbol }) => symbol.definition === result)?.definition;
  if (definition?.kind !== 'operator') throw new Error('evaluating: the expression was not resolved');
  const emitted = emitExpression(definition.body, { operators: spec.operators, constants });
  return {
    value: emitted.value && { ...emitted.value, values },
    diagnostics: [...bound.diagnostics, ...emitted.diagnostics],
  };
}

/** Merges a scope's settings of constants. Those without a position get the expression's span. */
function givenConstants<V>(scope: ExpressionScope<V>, span: Span): GivenConstants<V | undefined> {
  const values = (scope.given ?? []).map((text) => ({
    name: { text, span },
    value: undefined,
    module: undefined,
    span,
  }));
  const replacements = [...(scope.replacements ?? [])].map(([name, by]) => ({
    name: { text: name, span },
    by: { text: by, span },
    module: undefined,
    span,
  }));
  return {
    values: [...values, ...(scope.constants?.values ?? [])],
    replacements: [...replacements, ...(scope.constants?.replacements ?? [])],
  };
}

/** Checks definitions before they are added to a scope. Returns the names they define, or undefined if they have errors. */
export function checkDefinitions(
  source: Source,
  scope: ExpressionScope,
): PhaseResult<readonly string[] | undefined> {
  const parsed = parseUnits(source);
  if (hasErrors(parsed.diagnostics)) return failed(parsed.diagnostics);
  const misplaced = parsed.value.filter((unit) => definedNames(unit) === undefined);
  if (misplaced.length > 0)
    return failed(
      misplaced.map(({ span }) =>
        errorAt('MP103', span, 'Only definitions, RECURSIVE and INSTANCE are allowed here.', {
          hint: 'Put everything else in a module, and load it with --spec.',
        }),
      ),
    );
  const names = parsed.value.flatMap((unit) => definedNames(unit) ?? []);
  const resolved = resolveAt(scope, parsed.value);
  return hasErrors(resolved.diagnostics) ? failed(resolved.diagnostics) : { value: names, diagnostics: [] };
}

/** The names that a unit defines. Undefined for a unit that a REPL does not accept, such as a declaration. */
export function definedNames(unit: Unit): readonly string[] | undefined {
  switch (unit.kind) {
    case 'operatorDefinition':
    case 'functionDefinition':
    case 'instanceDefinition':
      return [unit.name.text];
    case 'recursive':
    case 'instance':
    case 'skipped':
      return [];
    default:
      return undefined;
  }
}

/** Resolves units as if they were at the end of the scope's module. */
function resolveAt(scope: ExpressionScope, last: readonly Unit[]): ReturnType<typeof resolveSpec> {
  const before = (scope.definitions ?? []).flatMap((definitions) => parseUnits(definitions).value);
  const units = [...before, ...last];
  const span = units[0]?.span ?? last[0]?.span;
  if (span === undefined) throw new Error('evaluating: nothing to resolve');
  const names = (scope.extends ?? []).map((text): Name => ({ kind: 'name', text, span }));
  const module =
    scope.spec === undefined
      ? moduleAround(units, span, names)
      : extended(parseModule(scope.spec).value, names, units);
  return resolveSpec(module, {
    findModule: scope.findModule,
    implicitModules: scope.spec === undefined && names.length === 0 ? Object.keys(standardModules) : [],
  });
}

function extended(module: Module, names: readonly Name[], units: readonly Unit[]): Module {
  return { ...module, extends: [...module.extends, ...names], units: [...module.units, ...units] };
}

/** A module that has only these units, and extends the modules in `names`. */
function moduleAround(units: readonly Unit[], span: Span, names: readonly Name[] = []): Module {
  return {
    kind: 'module',
    name: { kind: 'name', text: 'Expression', span },
    extends: names,
    units,
    span,
    translation: undefined,
    pluscalTranslation: undefined,
  };
}
