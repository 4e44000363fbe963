import type { Bindings, DefinitionSymbol, Symbol, VariableSymbol } from '../resolve/index.ts';
import { nodesIn, walk } from '../syntax/index.ts';
import type { Name, TreeNode } from '../syntax/index.ts';

/** A use of a top-level or `define` operator that reads the algorithm's variables. */
export interface OperatorUse {
  readonly operator: DefinitionSymbol;
  readonly node: TreeNode & { readonly name?: Name };
  /** The variables that it may read, directly or through other operators. */
  readonly variables: ReadonlySet<VariableSymbol>;
}

/** Finds and caches the variables that operators read. */
export class StateReads {
  private readonly bindings: Bindings;
  private readonly known = new Map<DefinitionSymbol, ReadonlySet<VariableSymbol>>();

  constructor(bindings: Bindings) {
    this.bindings = bindings;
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
    for (const one of visited) {
      for (const node of nodesIn(one.definition.body)) {
        const symbol = this.bindings.references.get(node);
        if (symbol?.kind === 'variable') variables.add(symbol);
        const inner = definitionOf(symbol);
        if (inner !== undefined) visited.add(inner);
      }
    }
    this.known.set(operator, variables);
    return variables;
  }
}

/** Ignores LET definitions, which are visited as part of their expression. */
function definitionOf(symbol: Symbol | undefined): DefinitionSymbol | undefined {
  return (symbol?.kind === 'operator' || symbol?.kind === 'function') && symbol.level === 'top'
    ? symbol
    : undefined;
}
