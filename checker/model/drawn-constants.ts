import type { ConstantSymbol, Core, DefinitionSymbol, ImpureUse } from '../../compiler/internals.ts';
import { impureDefinitions, impureUses, reachableOperators } from '../../compiler/internals.ts';
import type { SpecSettings } from './compiled-spec.ts';
import { CompiledSpec } from './compiled-spec.ts';
import type { BoundSpec } from './plan/front-end.ts';
import { Random, seedOfWalk } from './random.ts';

/** A constant definition whose value was drawn, and its random operators. */
export interface DrawnDefinition {
  readonly symbol: DefinitionSymbol;
  readonly uses: readonly ImpureUse[];
}

/**
 * Evaluates the constant definitions that draw at random, such as `Keys == RandomSubset(2, 1..9)`. As in TLC, each then
 * has one value for the whole run, in every thread.
 */
export function withConstantsDrawn(
  given: BoundSpec,
  settings: SpecSettings,
  seed: number,
): { readonly bound: BoundSpec; readonly drawn: readonly DrawnDefinition[] } {
  const { operators: all } = given.spec;
  const impure = impureDefinitions(
    new Map(all.map(({ symbol, definition }) => [symbol, definition])),
    'prints',
  );
  const drawn: DrawnDefinition[] = [];
  let bound = given;
  for (const { symbol, definition, params, dependsOn } of all) {
    if (params.length > 0 || dependsOn !== undefined || !impure.has(definition)) continue;
    const { span } = definition.body;
    const core: Core = { kind: 'apply', operator: symbol, args: [], span };
    const uses = impureUses([core], bound.spec.operators).filter(({ impurity }) => impurity !== 'prints');
    if (uses.length === 0 || uses.some(({ impurity }) => impurity !== 'draws')) continue;
    const spec = new CompiledSpec(bound, settings);
    const source = new Random(seedOfWalk(seed, drawn.length));
    // A draw may stand in a branch that is not taken. The value is then as random as the definitions that it uses.
    const reached = new Set(reachableOperators([core], bound.spec.operators).map((one) => one.symbol));
    let effective = drawn.flatMap((earlier) => (reached.has(earlier.symbol) ? earlier.uses : []));
    const random = (): number => {
      effective = [...uses];
      return source.fraction();
    };
    const value = spec.context.with({ random }, () => spec.constantValue(core));
    // A failure is an error only if the model uses the definition.
    if (value === undefined) continue;
    const constant: ConstantSymbol = { kind: 'constant', name: symbol.name, span, arity: 0 };
    const name: Core = { kind: 'name', symbol: constant, span };
    const fixed = { kind: 'operator', symbol, params, body: name } as typeof definition;
    const operators = bound.spec.operators.map((operator) =>
      operator.symbol === symbol ? { ...operator, definition: fixed } : operator,
    );
    bound = {
      ...bound,
      spec: { ...bound.spec, operators },
      constants: [...bound.constants, constant],
      values: new Map(bound.values).set(constant, value),
    };
    drawn.push({ symbol, uses: effective });
  }
  return { bound, drawn };
}
