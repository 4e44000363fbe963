/**
 * Most TLA+ operators are pure, and the emitters rely on that to cache, skip and reorder evaluations. A few are not:
 * `Print` writes, `RandomElement` draws, and `TLCGet` reads a register. Caching `Pick == RandomElement(S)` would make
 * it draw only once.
 *
 * The catalogue says which standard operators are impure. This file extends that to the definitions that use them,
 * directly or indirectly. It ignores conditions, so an expression counts as impure even if it never reaches the impure
 * operator.
 */
import type { Impurity } from '../../catalogue/index.ts';
import type { CoreArgument, CoreDefinition, LoweredOperator } from '../lower/index.ts';
import { referencesIn, definitionChildren, definitionUsedBy, operatorUsedBy } from '../lower/index.ts';
import type { Span } from '../source/index.ts';
import type { Definitions } from './definitions.ts';
import { reachableOperators } from './reachable-operators.ts';
import { standardUsedBy } from './expressions/standard-operators.ts';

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
  const used = reachableOperators(roots, operators).flatMap(({ definition }) =>
    definitionChildren(definition),
  );
  const nodes = referencesIn([...roots, ...used]).filter(
    (node) => standardUsedBy(node)?.impurity !== undefined,
  );
  return nodes.flatMap((node) => {
    const operator = operatorUsedBy(node)?.name;
    const impurity = standardUsedBy(node)?.impurity;
    return operator !== undefined && impurity !== undefined ? [{ operator, impurity, span: node.span }] : [];
  });
}

/** True if evaluating the expression may print, draw at random or use a register. `impure` comes from `impureDefinitions`. */
export function hasEffects(
  core: CoreArgument,
  definitions: Definitions,
  impure: ReadonlySet<CoreDefinition>,
): boolean {
  return referencesIn([core]).some((node) => {
    if (standardUsedBy(node)?.impurity !== undefined) return true;
    const symbol = definitionUsedBy(node);
    const used = symbol && definitions.get(symbol);
    return used !== undefined && impure.has(used);
  });
}

/**
 * The definitions that use an impure operator, directly or through other definitions. Impurity of the kind `ignored`
 * does not count.
 */
export function impureDefinitions(definitions: Definitions, ignored?: Impurity): ReadonlySet<CoreDefinition> {
  const users = new Map<CoreDefinition, CoreDefinition[]>();
  const impure = new Set<CoreDefinition>();
  for (const definition of definitions.values())
    for (const node of referencesIn(definitionChildren(definition))) {
      const impurity = standardUsedBy(node)?.impurity;
      if (impurity !== undefined && impurity !== ignored) impure.add(definition);
      const symbol = definitionUsedBy(node);
      const used = symbol && definitions.get(symbol);
      if (used === undefined) continue;
      const known = users.get(used);
      if (known === undefined) users.set(used, [definition]);
      else known.push(definition);
    }
  // Iterating over a Set includes the elements added meanwhile.
  for (const definition of impure) for (const user of users.get(definition) ?? []) impure.add(user);
  return impure;
}
