import type { Core, DefinitionSymbol } from '../../../compiler/internals.ts';
import { impureDefinitions } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { LazyFunction, TlaSet } from '../../../runtime/tla/index.ts';
import { Kind } from '../../../runtime/tla/value.ts';
import type { Machine } from '../machine/machine.ts';
import type { ModelParts } from '../model-parts.ts';
import { BAILOUT } from '../words/bailout.ts';
import type { Subject } from './subject.ts';

/** Packed code may evaluate an expression that is not needed, so it is never the first to use a definition that prints. */
export function constantDefinitionsOf(
  { analysis, program }: ModelParts,
  machine: Machine,
): Subject['constantDefinitions'] {
  const impure = new Set<object>([...impureDefinitions(analysis.definitions)].map(({ symbol }) => symbol));
  return new Map(
    program.constantDefinitions.map((evaluate, index) => {
      const symbol = analysis.constantDefinitions[index] as DefinitionSymbol;
      return [symbol, () => (impure.has(symbol) ? finished(machine.memo[index]) : evaluate(machine))];
    }),
  );
}

export function constantValueOf(core: Core, parts: ModelParts): Value {
  const loaded = parts.spec.program({ expressions: [{ core, bound: [] }], withBodies: false }).value;
  const code = loaded?.program.expressions[0];
  if (code === undefined || loaded?.impurities.formulas.length !== 0) throw BAILOUT;
  return parts.spec.newMachine(parts).evaluate(code, [], []);
}

/** Bails out on a lazy value too, since that may print whenever it is used. */
function finished(value: Value | undefined): Value {
  const isLazy = value instanceof LazyFunction || (value instanceof TlaSet && value.kind === Kind.LazySet);
  if (value === undefined || isLazy) throw BAILOUT;
  return value;
}
