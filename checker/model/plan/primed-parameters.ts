/**
 * A prime on a parameter primes the argument: with `After(v) == v'`, `After(x)` is x'. Unfolding gives that meaning, and a call
 * does not, because it passes a value. This file finds the parameters for which the difference matters.
 */
import type {
  Core,
  CoreArgument,
  CoreDefinition,
  DefinitionSymbol,
  Diagnostic,
  Levels,
} from '../../../compiler/internals.ts';
import {
  coreNodes,
  definitionChildren,
  definitionUsedBy,
  levelOf,
  operatorUsedBy,
  spanText,
  warningAt,
} from '../../../compiler/internals.ts';

type Definitions = ReadonlyMap<DefinitionSymbol, CoreDefinition>;

/**
 * The parameters and other symbols that the expressions may read in the next state, directly or through the definitions that they
 * use. A prime on a whole call does not count for the parameters of its operator.
 */
function primedSymbols(cores: readonly Core[], topLevel: Definitions): ReadonlySet<object> {
  const nodes = nodesWithDefinitions(cores, topLevel);
  const local = nodes.flatMap((node) => (node.kind === 'let' ? node.definitions : []));
  const primed = new Set<object>();
  const add = (parts: readonly CoreArgument[], params: readonly object[] = []): void => {
    const inside = coreNodes(parts);
    const own = new Set([...params, ...inside.flatMap(parametersDeclaredBy)]);
    for (const node of inside) {
      const symbol = node.kind === 'name' ? node.symbol : operatorUsedBy(node);
      if (symbol !== undefined && !own.has(symbol)) primed.add(symbol);
    }
  };
  for (let known = -1; known !== primed.size;) {
    known = primed.size;
    for (const node of nodes) add(primedOperands(node, primed));
    for (const definition of local)
      if (primed.has(definition.symbol)) add(definitionChildren(definition), parametersOf(definition.symbol));
  }
  return primed;
}

/** A recursion cannot be unfolded. Warns of each call in the unfolded `cores` whose argument therefore misses a prime. */
export function lostPrimes(
  cores: readonly Core[],
  topLevel: Definitions,
  levels: Levels,
): readonly Diagnostic[] {
  const calls = coreNodes(cores)
    .filter((node) => node.kind === 'apply')
    .filter(({ operator }) => operator.kind === 'operator' && operator.recursive);
  if (calls.length === 0) return [];
  const primed = primedSymbols(cores, topLevel);
  // Unfolding copies a call, but keeps the spans.
  const operatorAt = new Map(
    calls.flatMap((call) =>
      primedOperands(call, primed)
        .filter((argument) => levels.of(argument) === levelOf.state)
        .map(({ span }) => [span, call.operator.name] as const),
    ),
  );
  return [...operatorAt].map(([span, name]) =>
    warningAt(
      'MP213',
      span,
      `${name} primes this argument, but it is recursive, so it gets only the current value of ${spanText(span)}.`,
      {
        hint: `Put primes only on variables in ${name}, as in f'[i], or pass the next value as another argument.`,
      },
    ),
  );
}

/** The operands of a node that it may evaluate in the next state, given the parameters that are `primed`. */
function primedOperands(node: CoreArgument, primed: ReadonlySet<object>): readonly CoreArgument[] {
  if (node.kind === 'action') return [node.subscript];
  if (node.kind === 'primitive') return ["'", 'UNCHANGED', '\\cdot'].includes(node.operator) ? node.args : [];
  if (node.kind !== 'apply' || node.operator.kind !== 'operator') return [];
  const isPrimed = (parameter: object | undefined): boolean =>
    parameter !== undefined && primed.has(parameter);
  // An operator that is passed along may be applied to any of the other arguments.
  if (node.args.flatMap(parametersOfArgument).some(isPrimed)) return node.args;
  const { params } = node.operator;
  return node.args.filter((_, position) => isPrimed(params[position]));
}

function nodesWithDefinitions(cores: readonly Core[], topLevel: Definitions): readonly CoreArgument[] {
  const nodes = [...coreNodes(cores)];
  const seen = new Set<CoreDefinition>();
  // The loop also visits the nodes that it adds.
  for (const node of nodes) {
    const symbol = definitionUsedBy(node);
    const definition = symbol && topLevel.get(symbol);
    if (definition === undefined || seen.has(definition)) continue;
    seen.add(definition);
    coreNodes(definitionChildren(definition), nodes);
  }
  return nodes;
}

function parametersOf(symbol: DefinitionSymbol | undefined): readonly object[] {
  return symbol?.kind === 'operator' ? symbol.params : [];
}

function parametersOfArgument(argument: CoreArgument): readonly object[] {
  if (argument.kind === 'lambda') return argument.params;
  return argument.kind === 'operatorReference' ? parametersOf(definitionUsedBy(argument)) : [];
}

function parametersDeclaredBy(node: CoreArgument): readonly object[] {
  if (node.kind === 'lambda') return node.params;
  return node.kind === 'let' ? node.definitions.flatMap(({ symbol }) => parametersOf(symbol)) : [];
}
