/**
 * Unfolds an application of an operator: with `Inc(n) == n + 1`, `Inc(x)` becomes `x + 1`.
 *
 * Passes do this when they must see through a definition, for example to find the variables that an action assigns.
 * Symbols are compared by identity, so an argument cannot be captured by a name that is merely spelt alike. But two
 * unfoldings of one body would share its bound symbols, so each starts from a fresh copy. A recursive operator cannot
 * be unfolded, and is specialised instead.
 */
import type { Core, CoreArgument, CoreBound, CoreDefinition, CorePattern } from './core.ts';
import { argumentFor, isPatternTuple, passesOn } from './core.ts';
import type { Replace } from './map-core.ts';
import { anyCore, mapArgument, mapChildren, mapCore } from './map-core.ts';
import { usesOldValue, withOldValueNamed } from './old-value.ts';

/** Substitutes arguments for the parameters in an operator's body. */
export function substituted(body: Core, params: readonly object[], given: readonly CoreArgument[]): Core {
  if (given.some(usesOldValue))
    return withOldValueNamed(given, body.span, (named) => substituted(body, params, named));
  const args = new Map(params.map((parameter, position) => [parameter, given[position]]));
  const replace: Replace = (node) => {
    if (node.kind === 'name') return args.get(node.symbol);
    if (node.kind === 'operatorReference')
      return typeof node.operator === 'string' ? undefined : args.get(node.operator);
    if (node.kind !== 'apply') return undefined;
    const operator = args.get(node.operator);
    if (operator === undefined) return undefined;
    return appliedTo(
      operator,
      node.args.map((argument) => mapArgument(argument, replace)),
      node,
    );
  };
  return mapCore(freshCopy(body), replace);
}

/** Applies an operator that was passed as an argument. */
export function appliedTo(
  operator: CoreArgument,
  args: readonly CoreArgument[],
  { span }: CoreArgument,
): Core {
  if (operator.kind === 'lambda') return substituted(operator.body, operator.params, args);
  if (operator.kind !== 'operatorReference') return operator;
  if (typeof operator.operator !== 'string')
    return { kind: 'apply', operator: operator.operator, args, span };
  return { kind: 'primitive', operator: operator.operator, args: args as readonly Core[], span };
}

/**
 * Copies an expression with fresh symbols for every name it binds. Symbols are compared by identity. Without this, two
 * unfoldings of one definition would capture each other's bound names, and share the facts inferred about their LETs.
 */
export function freshCopy(core: Core): Core {
  const copies = new Map<unknown, unknown>();
  const renamed = <T>(symbol: T): T => (copies.get(symbol) ?? symbol) as T;
  const fresh = <T extends object>(symbol: T, changes: Partial<T> = {}): T => {
    copies.set(symbol, { ...symbol, ...changes });
    return renamed(symbol);
  };
  const pattern = (old: CorePattern): CorePattern =>
    isPatternTuple(old) ? old.map((symbol) => fresh(symbol)) : fresh(old);
  const bounds = (old: readonly CoreBound[]): readonly CoreBound[] =>
    old.map(({ patterns, set }) => ({ patterns: patterns.map(pattern), set }));
  const definition = (old: CoreDefinition): CoreDefinition => {
    if (old.kind === 'function') return { ...old, symbol: fresh(old.symbol), bounds: bounds(old.bounds) };
    const params = old.params.map((symbol) => fresh(symbol));
    return { ...old, symbol: fresh(old.symbol, { params }), params };
  };
  const withOwnSymbols = (node: CoreArgument): CoreArgument => {
    switch (node.kind) {
      case 'name':
        return copies.has(node.symbol) ? { ...node, symbol: renamed(node.symbol) } : node;
      case 'apply':
        return copies.has(node.operator) ? { ...node, operator: renamed(node.operator) } : node;
      case 'operatorReference':
        return { ...node, operator: renamed(node.operator) };
      case 'lambda':
        return { ...node, params: node.params.map((symbol) => fresh(symbol)) };
      case 'setFilter':
      case 'choose':
        return { ...node, pattern: pattern(node.pattern) };
      case 'setMap':
      case 'function':
      case 'quantifier':
        return { ...node, bounds: bounds(node.bounds) };
      case 'let':
        return { ...node, definitions: node.definitions.map(definition) };
      default:
        return node;
    }
  };
  const replace: Replace = (node) => mapChildren(withOwnSymbols(node), replace);
  return mapCore(core, replace);
}

/**
 * Rewrites an application of a recursive operator as a LET with a copy of that operator. Parameters that every
 * recursive call passes on unchanged are substituted, so their arguments may be variables to assign, or actions.
 *
 *     Put(v, n) == IF n = 0 THEN v' = 0 ELSE Put(v, n - 1)
 *     Put(x, 3)   becomes   LET P(n) == IF n = 0 THEN x' = 0 ELSE P(n - 1) IN P(3)
 */
export function specialised(
  { symbol, params, body }: Extract<CoreDefinition, { kind: 'operator' }>,
  call: Extract<Core, { kind: 'apply' }>,
): Core {
  const { args, span } = call;
  const varies = params.map((parameter, position) =>
    anyCore(body, (node) => {
      if (node.kind === 'operatorReference') return node.operator === symbol;
      return node.kind === 'apply' && node.operator === symbol && !passesOn(node.args[position], parameter);
    }),
  );
  const varying = <T>(items: readonly T[]): readonly T[] => items.filter((_, position) => varies[position]);
  const own = params.map((parameter) => ({ ...parameter }));
  const copy = { ...symbol, params: varying(own), level: 'let' } as const;
  const redirect: Replace = (node) => {
    if (node.kind === 'operatorReference' && node.operator === symbol) return { ...node, operator: copy };
    if (node.kind !== 'apply' || node.operator !== symbol) return undefined;
    return mapChildren({ ...node, operator: copy, args: varying(node.args) }, redirect);
  };
  const given = own.map((parameter, position): CoreArgument =>
    varies[position] === true ? argumentFor(parameter, call) : (args[position] as CoreArgument),
  );
  const copied = substituted(mapCore(body, redirect), params, given);
  return {
    kind: 'let',
    definitions: [{ kind: 'operator', symbol: copy, params: copy.params, body: copied }],
    body: { kind: 'apply', operator: copy, args: varying(args), span },
    span,
  };
}
