/**
 * Finds the variables that a statement reads through operators.
 *
 * With `Full == Len(queue) = N` in the `define` section, `await ~Full` reads `queue` without naming it. Two rules care:
 * an archetype must not see globals, and an operator does not see an earlier assignment of the same step. The search
 * follows definitions transitively, and counts every mention, whether or not it would be evaluated.
 */
import type { Bindings, DefinitionSymbol, Symbol, VariableSymbol } from '../resolve/index.ts';
import { walk } from '../syntax/index.ts';
import type { Algorithm, Name, TreeNode } from '../syntax/index.ts';

/** A use of a top-level or `define` operator that reads the algorithm's variables. */
export interface OperatorUse {
  readonly operator: DefinitionSymbol;
  readonly node: TreeNode & { readonly name?: Name };
  /** The variables that it may read, directly or through other operators. */
  readonly variables: ReadonlySet<VariableSymbol>;
}

/** The variables and definitions in the body of each definition. Several rules need them. */
const mentions = new WeakMap<DefinitionSymbol, ReadonlySet<VariableSymbol | DefinitionSymbol>>();

/** Finds and caches the variables that operators read. */
export class StateReads {
  private readonly bindings: Bindings;
  private readonly known = new Map<DefinitionSymbol, ReadonlySet<VariableSymbol>>();

  constructor(bindings: Bindings) {
    this.bindings = bindings;
  }

  /** False if no operator that the algorithm can use reads one of its variables. Only those of `define` see them. */
  isPossibleIn({ define }: Algorithm): boolean {
    let isFound = false;
    walk(define, (node) => {
      // An instance may substitute a variable without naming it.
      isFound ||= node.kind.startsWith('instance') || this.bindings.references.get(node)?.kind === 'variable';
    });
    return isFound;
  }

  /** The uses of variable-reading operators in a tree, in source order. */
  usesIn(tree: unknown): readonly OperatorUse[] {
    const uses: OperatorUse[] = [];
    walk(tree, (node) => {
      const operator = definitionOf(this.bindings.references.get(node));
      if (operator === undefined) return;
      const variables = this.variablesOf(operator);
      if (variables.size > 0) uses.push({ operator, node, variables });
    });
    return uses;
  }

  private variablesOf(operator: DefinitionSymbol): ReadonlySet<VariableSymbol> {
    const known = this.known.get(operator);
    if (known !== undefined) return known;
    const variables = new Set<VariableSymbol>();
    const visited = new Set([operator]);
    // Iteration includes elements added meanwhile, so each operator is visited once, even with recursion.
    for (const one of visited)
      this.mentionsOf(one).forEach((symbol) =>
        symbol.kind === 'variable' ? variables.add(symbol) : visited.add(symbol),
      );
    this.known.set(operator, variables);
    return variables;
  }

  private mentionsOf(operator: DefinitionSymbol): ReadonlySet<VariableSymbol | DefinitionSymbol> {
    const known = mentions.get(operator);
    if (known !== undefined) return known;
    const found = new Set<VariableSymbol | DefinitionSymbol>();
    walk(operator.definition.body, (node) => {
      const symbol = this.bindings.references.get(node);
      const used = symbol?.kind === 'variable' ? symbol : definitionOf(symbol);
      if (used !== undefined) found.add(used);
    });
    mentions.set(operator, found);
    return found;
  }
}

/** Ignores LET definitions, which are visited as part of their expression. */
function definitionOf(symbol: Symbol | undefined): DefinitionSymbol | undefined {
  return (symbol?.kind === 'operator' || symbol?.kind === 'function') && symbol.level === 'top'
    ? symbol
    : undefined;
}
