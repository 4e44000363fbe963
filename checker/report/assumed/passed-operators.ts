/**
 * Finds the calls that the text does not show: those of an operator that is passed as an argument.
 *
 *     Twice(F(_), x) == F(F(x))                           `Twice(Next, clock)` calls `Next` with a time
 *     SelectSeq(deadlines, LAMBDA due : due > clock)      calls the LAMBDA with each deadline
 */
import { appliedTo, definitionUsedBy, isExpression, operatorUsedBy } from '../../../compiler/internals.ts';
import type { Core, CoreApply, CoreArgument, CoreDefinition } from '../../../compiler/internals.ts';

export type PassedOperator = Exclude<CoreArgument, Core>;

/** The operators that some parameters such as `F(_)` stand for, inside one application of their definition. */
export type KnownOperators = ReadonlyMap<object, PassedOperator>;

export interface IndirectCall {
  /** The parameters of the called operator, each with its argument. A built-in operator has none. */
  readonly parameters: readonly (readonly [parameter: object, value: Core])[];
  /** The body of the called operator, or the application of a built-in one. */
  readonly result: Core;
}

/** The calls that one application makes, and the expressions from which it takes its own result. */
export interface IndirectCalls {
  readonly calls: readonly IndirectCall[];
  readonly results: readonly Core[];
}

/** Makes one call of each operator that an argument may stand for. */
type Caller = (operator: CoreArgument | undefined, args: readonly Core[]) => readonly IndirectCall[];

/** The positions of a fold's arguments, and that of the result so far among the parameters of its operator. */
interface Fold {
  readonly base: number;
  readonly collection: number;
  readonly soFar: 0 | 1;
  /** Set if the operator gets the keys of the collection, and not its elements. */
  readonly isOverKeys?: true;
}

const folds: ReadonlyMap<string, Fold> = new Map<string, Fold>([
  ['FoldSeq', { base: 1, collection: 2, soFar: 1 }],
  ['FoldSet', { base: 1, collection: 2, soFar: 1 }],
  ['FoldFunction', { base: 1, collection: 2, soFar: 1 }],
  ['FoldFunctionOnSet', { base: 1, collection: 2, soFar: 1 }],
  ['FoldLeft', { base: 1, collection: 2, soFar: 0 }],
  ['FoldRight', { base: 2, collection: 1, soFar: 1 }],
  ['ReduceSet', { base: 2, collection: 1, soFar: 1 }],
  ['FoldLeftDomain', { base: 1, collection: 2, soFar: 0, isOverKeys: true }],
  ['FoldRightDomain', { base: 2, collection: 1, soFar: 1, isOverKeys: true }],
  ['FoldBag', { base: 1, collection: 2, soFar: 0, isOverKeys: true }],
]);

/** These call their last argument with elements of their first, only to select or to order them. */
const testing: readonly string[] = [
  'SelectSeq',
  'SelectInSeq',
  'SelectInSubSeq',
  'SelectLastInSeq',
  'SelectLastInSubSeq',
  'RemoveFirstMatch',
  'SortSeq',
  'SetToSortSeq',
  'IsSorted',
  'Quantify',
  'ChooseUnique',
  'RestrictValues',
];

const noCalls: IndirectCalls = { calls: [], results: [] };

export class PassedOperators {
  private readonly definitions: ReadonlyMap<object, CoreDefinition>;
  /** For each parameter such as `F(_)`, its arguments in all applications. One may be another such parameter. */
  private readonly argumentsOf = new Map<object, PassedOperator[]>();

  constructor(nodes: readonly CoreArgument[], definitions: ReadonlyMap<object, CoreDefinition>) {
    this.definitions = definitions;
    for (const node of nodes) {
      const definition = node.kind === 'apply' ? definitions.get(node.operator) : undefined;
      if (node.kind !== 'apply' || definition?.kind !== 'operator') continue;
      for (const [position, parameter] of definition.params.entries()) {
        const argument = node.args[position];
        if (argument !== undefined && !isExpression(argument))
          this.argumentsOf.set(parameter, [...(this.argumentsOf.get(parameter) ?? []), argument]);
      }
    }
  }

  /** @param known Any other parameter stands for the operators of all applications. */
  callsIn(node: CoreArgument, known: KnownOperators = new Map()): IndirectCalls {
    if (node.kind !== 'apply') return noCalls;
    const call: Caller = (argument, args) =>
      this.operatorsBehind(argument, known).map((operator) => this.callOf(operator, args));
    const { operator, args, span } = node;
    if (operator.kind === 'standard') return callsOfBuiltIn(node, call);
    if (operator.kind !== 'parameter') return noCalls;
    const calls = call({ kind: 'operatorReference', operator, span }, args.filter(isExpression));
    return { calls, results: resultsOf(calls) };
  }

  /** None of the results is a parameter. */
  private operatorsBehind(
    argument: CoreArgument | undefined,
    known: KnownOperators,
  ): readonly PassedOperator[] {
    if (argument === undefined || isExpression(argument)) return [];
    const reached = new Set([argument]);
    for (const operator of reached) {
      const used = operatorUsedBy(operator);
      if (used === undefined) continue;
      const only = known.get(used);
      for (const passed of only === undefined ? (this.argumentsOf.get(used) ?? []) : [only])
        reached.add(passed);
    }
    return [...reached].filter((operator) => operatorUsedBy(operator)?.kind !== 'parameter');
  }

  private callOf(operator: PassedOperator, args: readonly Core[]): IndirectCall {
    const used = definitionUsedBy(operator);
    const called = operator.kind === 'lambda' ? operator : used && this.definitions.get(used);
    if (called === undefined || called.kind === 'function')
      return { parameters: [], result: appliedTo(operator, args, operator) };
    const parameters = called.params.map(
      (parameter, position) => [parameter, args[position] as Core] as const,
    );
    return { parameters, result: called.body };
  }
}

function callsOfBuiltIn(node: CoreApply, call: Caller): IndirectCalls {
  const {
    operator: { name },
    args,
    span,
  } = node;
  const setOf = (elements: readonly Core[]): Core => ({ kind: 'set', elements, span });
  const elementAt = (position: number): Core => anyElementOf(args[position] as Core);
  const keyAt = (position: number): Core =>
    anyElementOf({ kind: 'primitive', operator: 'DOMAIN', args: [args[position] as Core], span });
  const fold = folds.get(name);
  if (fold !== undefined) {
    const element = fold.isOverKeys ? keyAt(fold.collection) : elementAt(fold.collection);
    // The result so far is the base or a result of the operator, and so is that of the whole fold.
    const calls = call(args[0], fold.soFar === 0 ? [node, element] : [element, node]);
    return { calls, results: [args[fold.base] as Core, ...resultsOf(calls)] };
  }
  if (name === 'MapThenFoldSet' || name === 'MapThenFoldBag') {
    const [folded, base, mapping] = args;
    const mappings = call(mapping, [name === 'MapThenFoldBag' ? keyAt(4) : elementAt(4)]);
    const steps = call(folded, [anyElementOf(setOf(resultsOf(mappings))), node]);
    return { calls: [...mappings, ...steps], results: [base as Core, ...resultsOf(steps)] };
  }
  if (name === 'Pointwise') {
    const calls = call(args[2], [elementAt(0), elementAt(1)]);
    return { calls, results: [setOf(resultsOf(calls))] };
  }
  if (!testing.includes(name)) return noCalls;
  // An order takes two elements, and any other test ignores the second.
  return { calls: call(args.at(-1), [elementAt(0), elementAt(0)]), results: [] };
}

/** The flows of data treat the elements of a set, a sequence and a function alike. */
function anyElementOf(collection: Core): Core {
  const { span } = collection;
  return {
    kind: 'choose',
    pattern: [],
    set: collection,
    predicate: { kind: 'boolean', value: true, span },
    span,
  };
}

function resultsOf(calls: readonly IndirectCall[]): readonly Core[] {
  return calls.map(({ result }) => result);
}
