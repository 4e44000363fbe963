import type { Impurity } from '../../catalogue/index.ts';
import type { CoreArgument, CoreDefinition, LoweredOperator } from '../lower/index.ts';
import { anyCore, definitionChildren } from '../lower/index.ts';
import type { Span } from '../source/index.ts';
import type { Definitions } from './definitions.ts';
import { reachableOperators } from './reachable-operators.ts';
import { standardOperator } from './expressions/standard-operators.ts';

/** A use of an operator whose value is not a function of its arguments, or that has effects. */
export interface ImpureUse {
  readonly operator: string;
  readonly impurity: Impurity;
  readonly span: Span;
}

/** Finds the impure uses in expressions and in all definitions that they reach. */
export function impureUses(
  roots: readonly CoreArgument[],
  operators: readonly LoweredOperator[],
): readonly ImpureUse[] {
  const uses: ImpureUse[] = [];
  const used = reachableOperators(roots, operators).flatMap(({ definition }) =>
    definitionChildren(definition),
  );
  for (const root of [...roots, ...used])
    anyCore(root, (node) => {
      if (node.kind !== 'apply' && node.kind !== 'operatorReference') return false;
      const { operator } = node;
      if (typeof operator === 'string' || operator.kind !== 'standard') return false;
      const impurity = standardOperator(operator)?.impurity;
      if (impurity !== undefined) uses.push({ operator: operator.name, impurity, span: node.span });
      return false;
    });
  return uses;
}

/** True if evaluating the expression may print, draw at random or use a register. `impure` comes from `impureDefinitions`. */
export function hasEffects(
  core: CoreArgument,
  definitions: Definitions,
  impure: ReadonlySet<CoreDefinition>,
): boolean {
  return anyCore(core, (node) => {
    if ((node.kind !== 'apply' && node.kind !== 'operatorReference') || typeof node.operator === 'string')
      return false;
    const { operator } = node;
    if (operator.kind === 'standard') return standardOperator(operator)?.impurity !== undefined;
    const used =
      operator.kind === 'operator' || operator.kind === 'function' ? definitions.get(operator) : undefined;
    return used !== undefined && impure.has(used);
  });
}

/** The definitions that print, draw at random or read the clock, directly or through other definitions. */
export function impureDefinitions(definitions: Definitions, ignored?: Impurity): ReadonlySet<CoreDefinition> {
  const users = new Map<CoreDefinition, CoreDefinition[]>();
  const impure = new Set<CoreDefinition>();
  for (const definition of definitions.values())
    for (const child of definitionChildren(definition))
      anyCore(child, (node) => {
        if (node.kind !== 'apply' && node.kind !== 'operatorReference') return false;
        const { operator } = node;
        if (typeof operator === 'string') return false;
        if (operator.kind === 'standard') {
          const impurity = standardOperator(operator)?.impurity;
          if (impurity !== undefined && impurity !== ignored) impure.add(definition);
        } else if (operator.kind === 'operator' || operator.kind === 'function') {
          const used = definitions.get(operator);
          if (used === undefined) return false;
          const known = users.get(used);
          if (known === undefined) users.set(used, [definition]);
          else known.push(definition);
        }
        return false;
      });
  // Iterating over a Set includes the elements added meanwhile.
  for (const definition of impure) for (const user of users.get(definition) ?? []) impure.add(user);
  return impure;
}
