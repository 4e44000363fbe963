import { bindConstants } from './constants.ts';
import type { GivenConstants } from './constants.ts';
import { depthProblem } from './depth.ts';
import type { PhaseResult } from './diagnostics/index.ts';
import { errorAt, failed, hasErrors } from './diagnostics/index.ts';
import { emitExpression } from './emit/index.ts';
import type { StandaloneExpression } from './emit/index.ts';
import { lower } from './lower/index.ts';
import { definitionOf } from './model.ts';
import { resolveSpec, standardModules } from './resolve/index.ts';
import type { ConstantSymbol, FindModule } from './resolve/index.ts';
import type { Source, Span } from './source/index.ts';
import { parseExpression, parseModule, parseUnits } from './syntax/index.ts';
import type { Module, Name, Unit } from './syntax/index.ts';

/** Where an expression is evaluated: at the end of a module. */
export interface ExpressionScope<V = unknown> {
  /** The spec whose names may be used; without one, those of the standard and community modules. It must have no errors. */
  readonly spec?: Source;
  /** Further standard modules, as if the spec extended them. */
  readonly extends?: readonly string[];
  /** Texts with definitions, in their order: what a session has defined so far. */
  readonly definitions?: readonly Source[];
  readonly findModule: FindModule;
  /** The constants and definitions that a configuration sets. */
  readonly constants?: GivenConstants<V>;
  /** The runtime's `defaultInitValue`. If it is given, `constants` may not set that name to anything else. */
  readonly defaultInitValue?: V;
  /** The same without places in a text: definitions that stand for others, by name, and names that are given values. */
  readonly replacements?: ReadonlyMap<string, string>;
  readonly given?: readonly string[];
}

/** An expression compiled in a scope. */
export interface ScopedExpression<V> extends StandaloneExpression {
  /** What `ExpressionScope.constants` gives to the constants that the evaluation may ask for. */
  readonly values: ReadonlyMap<ConstantSymbol, V | undefined>;
}

/** The definition that an expression becomes: no spec can have such a name. */
const resultName = 'result$';

/** Compiles a constant expression with the emitter that compiles specs. Pure; problems are told at their place in the expression. */
export function compileExpression<V = unknown>(
  source: Source,
  scope: ExpressionScope<V>,
): PhaseResult<ScopedExpression<V> | undefined> {
  const parsed = parseExpression(source);
  const whole = { source, start: 0, end: source.text.length };
  const result = definitionOf(resultName, parsed.value, whole);
  const deep = depthProblem(moduleAround([result], parsed.value.span));
  if (hasErrors(parsed.diagnostics) || deep !== undefined)
    return failed([...parsed.diagnostics, ...(deep === undefined ? [] : [deep])]);
  const resolved = resolveAt(scope, [result]);
  if (hasErrors(resolved.diagnostics)) return failed(resolved.diagnostics);
  const lowered = lower({ ...resolved.value, algorithm: undefined });
  const bound = bindConstants(lowered, [], givenIn(scope, whole), {
    defaultInitValue: scope.defaultInitValue,
    isStrict: (span) => span.source === source,
  });
  if (bound.value === undefined) return failed(bound.diagnostics);
  const { spec, constants, values } = bound.value;
  const definition = spec.operators.find(({ symbol }) => symbol.definition === result)?.definition;
  if (definition?.kind !== 'operator') throw new Error('evaluating: the expression was not resolved');
  const emitted = emitExpression(definition.body, { operators: spec.operators, constants });
  return {
    value: emitted.value && { ...emitted.value, values },
    diagnostics: [...bound.diagnostics, ...emitted.diagnostics],
  };
}

/** What a scope says of constants. What it says without a place is told at that of the expression. */
function givenIn<V>(scope: ExpressionScope<V>, span: Span): GivenConstants<V | undefined> {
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

/** Checks definitions that are to be added to a scope. The names that they define; undefined if something is wrong with them. */
export function checkDefinitions(
  source: Source,
  scope: ExpressionScope,
): PhaseResult<readonly string[] | undefined> {
  const parsed = parseUnits(source);
  if (hasErrors(parsed.diagnostics)) return failed(parsed.diagnostics);
  const problems = parsed.value.flatMap((unit) => (definedNames(unit) === undefined ? [unit.span] : []));
  if (problems.length > 0)
    return failed(
      problems.map((span) =>
        errorAt('MP103', span, 'only definitions, RECURSIVE and INSTANCE can stand here', {
          hint: 'put everything else into a module, and give that with --spec',
        }),
      ),
    );
  const names = parsed.value.flatMap((unit) => definedNames(unit) ?? []);
  const resolved = resolveAt(scope, parsed.value);
  return hasErrors(resolved.diagnostics) ? failed(resolved.diagnostics) : { value: names, diagnostics: [] };
}

/** The names a unit defines; undefined for units that define nothing. */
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

/** Resolves units as if they stood at the end of the scope's module. */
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
