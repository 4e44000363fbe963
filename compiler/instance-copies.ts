import { reachableOperators } from './emit/index.ts';
import { anyCore, definitionChildren } from './lower/index.ts';
import type { CoreArgument, DefinitionSymbol, LoweredOperator, OperatorSymbol } from './lower/index.ts';
import type { Span } from './source/index.ts';

/** The copy of a definition in an instance, with its uses by the other definitions of that instance. */
export interface InstanceCopy {
  readonly symbol: DefinitionSymbol;
  readonly uses: ReadonlySet<Span>;
}

/**
 * Finds the copies of a definition where a spec both extends and instantiates its module. In TLC, `Send <- MCSend` also replaces the Send within
 * `Raft!Next`, while `Raft!Send` itself still means the original, so that MCSend can use it. Instances on other variables keep their definitions.
 */
export function copiesInInstances(
  target: OperatorSymbol,
  operators: readonly LoweredOperator[],
): readonly InstanceCopy[] {
  const original = operators.find(({ symbol }) => symbol === target);
  if (original === undefined) return [];
  const variablesOf = (operator: LoweredOperator): string =>
    nodesOf([operator, ...reachableOperators(definitionChildren(operator.definition), operators)])
      .flatMap((node) => (node.kind === 'name' && node.symbol.kind === 'variable' ? [node.symbol.name] : []))
      .join();
  const { name, span } = original.symbol;
  return operators
    .filter(({ symbol }) => symbol.name.endsWith(`!${name}`) && symbol.span?.source === span?.source)
    .filter((copy) => variablesOf(copy) === variablesOf(original))
    .map(({ symbol }) => {
      const instance = symbol.name.slice(0, -name.length);
      const uses = nodesOf(operators.filter((operator) => operator.symbol.name.startsWith(instance))).filter(
        (node) => (node.kind === 'apply' || node.kind === 'operatorReference') && node.operator === symbol,
      );
      return { symbol, uses: new Set(uses.map((node) => node.span)) };
    });
}

function nodesOf(operators: readonly LoweredOperator[]): readonly CoreArgument[] {
  const nodes: CoreArgument[] = [];
  for (const root of operators.flatMap(({ definition }) => definitionChildren(definition)))
    anyCore(root, (node) => {
      nodes.push(node);
      return false;
    });
  return nodes;
}
