/**
 * The way through the compiler for the model checker, which needs the lowered spec instead of a TypeScript module.
 *
 * A check also has expressions that are not in the spec, such as an invariant from the command line. They must see the
 * spec's names, so the caller wraps each in a definition. Those are appended to the module and compiled with it.
 * Afterwards they are separated from the spec's own definitions again.
 */
import { check } from './compile.ts';
import { failed } from './diagnostics/index.ts';
import type { PhaseResult } from './diagnostics/index.ts';
import { lower } from './lower/index.ts';
import type { LoweredSpec } from './lower/index.ts';
import type { FindModule } from './resolve/index.ts';
import type { Source, Span } from './source/index.ts';
import { plainDefinition } from './syntax/index.ts';
import type { Expression, OperatorDefinition } from './syntax/index.ts';

/** An error-free spec from which a model can be built. */
export interface CheckedModel {
  readonly spec: LoweredSpec;
  /** The definitions appended to the module, in order. They are not in `spec.operators`. */
  readonly added: readonly LoweredSpec['operators'][number][];
}

/**
 * Parses, resolves, analyses and lowers a spec, with definitions from `definitionOf` appended to its root module.
 * Unlike `compile`, it accepts PlusCal processes and non-constant definitions. It has no side effects.
 */
export function checkWithUnits(
  source: Source,
  options: { readonly findModule: FindModule },
  units: readonly OperatorDefinition[],
): PhaseResult<CheckedModel | undefined> {
  const checked = check(source, options, units);
  if (checked.value === undefined) return failed(checked.diagnostics);
  const spec = lower(checked.value);
  const appended = new Set<unknown>(units);
  return {
    value: {
      spec: { ...spec, operators: spec.operators.filter(({ symbol }) => !appended.has(symbol.definition)) },
      added: units.flatMap((unit) => spec.operators.filter(({ symbol }) => symbol.definition === unit)),
    },
    diagnostics: checked.diagnostics,
  };
}

/** Builds `name == body`. Use a name that is not a legal identifier, to avoid clashes. */
export function definitionOf(name: string, body: Expression, span: Span): OperatorDefinition {
  return plainDefinition({ kind: 'name', text: name, span }, body, span);
}
