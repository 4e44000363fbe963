/**
 * Tells whether formulas can see the order of a sequence. These cannot:
 *
 *     Len(out) <= 3
 *     \A i, j \in DOMAIN out : i # j => out[i] # out[j]
 *
 * The search knows a few such forms, and takes every other use of the sequence, or of a position in it, to see the order.
 */
import {
  boundSymbols,
  coreChildren,
  definitionChildren,
  definitionUsedBy,
  patternSymbols,
} from '../../../compiler/internals.ts';
import type { Core, CoreArgument, CoreDefinition, Span } from '../../../compiler/internals.ts';

/**
 * The part that an expression plays. A number stands for the sequence, or for a function that gives the sequence after that
 * many indices. `domain` has all its positions, `positions` a selection of them, and `position` is one.
 */
type Part = number | 'length' | 'domain' | 'positions' | 'position' | 'other';

/** The parts of the bound names and parameters around an expression. */
type Scope = ReadonlyMap<object, Part>;

/** Standard operators whose result is the same for every order of their first argument. */
const blindOperators: readonly string[] = ['Range', 'ToSet', 'ToBag', 'Contains', 'IsInjective'];

/** @param arity The number of indices after which the variable is a sequence. */
export function firstUseOfOrder(
  formulas: readonly Core[],
  definitions: readonly CoreDefinition[],
  variable: object,
  arity: number,
): Span | undefined {
  const search = new OrderSearch(definitions);
  for (const formula of formulas) search.plain(formula, new Map([[variable, arity]]));
  return search.found;
}

function hasPositions(part: Part): boolean {
  return part === 'domain' || part === 'positions';
}

class OrderSearch {
  found: Span | undefined;
  private readonly definitions: Map<object, CoreDefinition>;
  /** By definition and by the parts of the arguments, the part of the result. It is `other` during a recursion. */
  private readonly results = new Map<CoreDefinition, Map<string, Part>>();

  constructor(definitions: readonly CoreDefinition[]) {
    this.definitions = new Map(definitions.map((definition) => [definition.symbol, definition]));
  }

  /** Visits an expression whose value may be used in any way. */
  plain(node: CoreArgument, scope: Scope): 'other' {
    return this.used(node, this.partOf(node, scope));
  }

  private used(node: CoreArgument, part: Part): 'other' {
    if (typeof part === 'number' || part === 'positions' || part === 'position') this.found ??= node.span;
    return 'other';
  }

  private partOf(node: CoreArgument, scope: Scope): Part {
    switch (node.kind) {
      case 'name':
        return scope.get(node.symbol) ?? 'other';
      case 'functionApplication':
        return this.ofElement(node.function, node.args, scope);
      case 'primitive':
        return this.ofPrimitive(node.operator, node.args, scope);
      case 'apply':
        return this.ofCall(node, scope);
      case 'let':
        for (const definition of node.definitions) this.definitions.set(definition.symbol, definition);
        return this.partOf(node.body, scope);
      case 'action':
      case 'fairness':
        return this.plain(node.action, scope);
      case 'quantifier':
      case 'setMap': {
        const ranges = node.bounds.map((bound) => ({ names: boundSymbols([bound]), set: bound.set }));
        return this.plain(node.body, this.within(ranges, scope));
      }
      case 'setFilter':
        this.plain(
          node.predicate,
          this.within([{ names: patternSymbols(node.pattern), set: node.set }], scope),
        );
        return hasPositions(this.partOf(node.set, scope)) ? 'positions' : 'other';
      default:
        for (const child of coreChildren(node)) this.plain(child, scope);
        return 'other';
    }
  }

  /** The scope inside a quantifier or a set. */
  private within(ranges: readonly { names: readonly object[]; set: Core }[], outer: Scope): Scope {
    const scope = new Map(outer);
    for (const { names, set } of ranges) {
      const part = this.partOf(set, outer);
      if (!hasPositions(part)) this.used(set, part);
      for (const name of names) scope.set(name, hasPositions(part) ? 'position' : 'other');
    }
    return scope;
  }

  private ofElement(whole: Core, indices: readonly Core[], scope: Scope): Part {
    const part = this.partOf(whole, scope);
    if (part === 0 && indices.every((index) => this.partOf(index, scope) === 'position')) return 'other';
    for (const index of indices) this.plain(index, scope);
    return typeof part === 'number' && part > 0 ? part - 1 : this.used(whole, part);
  }

  private ofPrimitive(operator: string, args: readonly Core[], scope: Scope): Part {
    const parts = args.map((argument) => this.partOf(argument, scope));
    const [first = 'other', second] = parts;
    const [, right] = args;
    if (operator === "'") return first;
    if (operator === 'UNCHANGED') return 'other';
    if (operator === 'DOMAIN' && typeof first === 'number') return first === 0 ? 'domain' : 'other';
    if (operator === '=' || operator === '/=') {
      const hasEmpty = args.some(
        (one) => (one.kind === 'tuple' || one.kind === 'set') && one.elements.length === 0,
      );
      if (first === second || hasEmpty) return 'other';
    }
    if (
      operator === '\\in' &&
      typeof first === 'number' &&
      right !== undefined &&
      this.isTypeOfSequences(right)
    )
      return 'other';
    for (const [position, argument] of args.entries()) this.used(argument, parts[position] as Part);
    return 'other';
  }

  /** `Seq(S)` or `[Ids -> Seq(S)]`, perhaps behind a name. */
  private isTypeOfSequences(set: Core): boolean {
    if (set.kind === 'functionSet') return this.isTypeOfSequences(set.range);
    if (set.kind !== 'apply') return false;
    const definition = this.definitions.get(set.operator);
    if (definition === undefined) return ['Seq', 'BoundedSeq', 'SeqOf'].includes(set.operator.name);
    return set.args.length === 0 && definition.body !== set && this.isTypeOfSequences(definition.body);
  }

  private ofCall(call: Extract<Core, { kind: 'apply' }>, scope: Scope): Part {
    const parts = call.args.map((argument) => this.partOf(argument, scope));
    const symbol = definitionUsedBy(call);
    const definition = symbol && this.definitions.get(symbol);
    if (definition !== undefined) return this.ofDefinition(definition, parts, scope);
    const { name } = call.operator;
    const [from] = call.args;
    if (name === '..' && from?.kind === 'integer' && from.value === 1n && parts[1] === 'length')
      return 'domain';
    if (parts[0] === 'positions' && name === 'Cardinality') return 'other';
    if (parts[0] === 0 && name === 'Len') return 'length';
    if (parts[0] === 0 && name === 'SelectSeq') return 0;
    if (parts[0] === 0 && blindOperators.includes(name)) return 'other';
    for (const [position, argument] of call.args.entries()) this.used(argument, parts[position] as Part);
    return 'other';
  }

  private ofDefinition(definition: CoreDefinition, args: readonly Part[], outer: Scope): Part {
    const results = this.results.get(definition) ?? new Map<string, Part>();
    this.results.set(definition, results);
    // A definition in a LET also sees the names around it.
    const scope = new Map([...outer].filter(([, part]) => part !== 'other'));
    const key = JSON.stringify([args, [...scope.values()]]);
    const known = results.get(key);
    if (known !== undefined) return known;
    results.set(key, 'other');
    if (definition.kind === 'function') {
      for (const child of definitionChildren(definition)) this.plain(child, scope);
      return 'other';
    }
    for (const [position, parameter] of definition.params.entries())
      scope.set(parameter, args[position] ?? 'other');
    const result = this.partOf(definition.body, scope);
    results.set(key, result);
    return result;
  }
}
