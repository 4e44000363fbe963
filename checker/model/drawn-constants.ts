import type { ConstantSymbol, Core, DefinitionSymbol, ImpureUse } from '../../compiler/internals.ts';
import { impureDefinitions, impureUses } from '../../compiler/internals.ts';
import { TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { SpecSettings } from './compiled-spec.ts';
import { CompiledSpec } from './compiled-spec.ts';
import { Machine } from './machine/machine.ts';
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
    const value = drawnValue(
      new CompiledSpec(bound, settings),
      core,
      new Random(seedOfWalk(seed, drawn.length)),
    );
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
    drawn.push({ symbol, uses });
  }
  return { bound, drawn };
}

/** Undefined if the evaluation fails. That is an error only if the model uses the definition. */
function drawnValue(spec: CompiledSpec, core: Core, random: Random): Value | undefined {
  const code = spec.program({ expressions: [{ core, bound: [] }], withBodies: false }).value?.program
    .expressions[0];
  const machine = new Machine(spec, () => {
    throw new Error('model: a constant takes no steps');
  });
  try {
    return (
      code &&
      spec.context.with({ random: () => random.fraction() }, () =>
        machine.evaluate(() => machine.computed(code(machine)), [], []),
      )
    );
  } catch (error) {
    if (error instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}
