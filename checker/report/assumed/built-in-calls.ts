/**
 * Finds the calls that a built-in operator makes of the operators that are passed to it:
 *
 *     SelectSeq(deadlines, LAMBDA due : due > clock)      calls the LAMBDA with each deadline
 *     FoldSeq(Later, 0, deadlines)                        calls `Later`, and has its result or 0
 *
 * A built-in sum such as `SumSet(ids)` counts as a fold that calls `+`.
 */
import { appliedTo, definitionUsedBy } from '../../../compiler/internals.ts';
import type { Core, CoreArgument, CoreDefinition } from '../../../compiler/internals.ts';

/** The calls that a built-in operator makes in one application. */
export interface BuiltInCalls {
  /** The parameters of the called operators, each with its argument. */
  readonly parameters: readonly (readonly [parameter: object, value: Core])[];
  /** The expressions from which the application takes its result. None if it only tests with these calls. */
  readonly results: readonly Core[];
}

interface Call {
  readonly parameters: BuiltInCalls['parameters'];
  /** The body of the called operator, or its application if it is built in too. */
  readonly result: Core;
}

type Definitions = ReadonlyMap<object, CoreDefinition>;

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
const selectingOrSorting: readonly string[] = [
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

/** These add or multiply the elements of their first argument, or the keys of a bag. */
const sums: ReadonlyMap<string, { readonly operator: '+' | '*'; readonly isOverKeys?: true }> = new Map([
  ['SumSet', { operator: '+' }],
  ['SumSeq', { operator: '+' }],
  ['SumFunction', { operator: '+' }],
  ['SumFunctionOnSet', { operator: '+' }],
  ['SumBag', { operator: '+', isOverKeys: true }],
  ['ProductSet', { operator: '*' }],
  ['ProductBag', { operator: '*', isOverKeys: true }],
] as const);

const noCalls: BuiltInCalls = { parameters: [], results: [] };

/**
 * The result so far of a fold is its base or a result of its operator, and so is that of the whole fold. So the fold itself
 * stands for that argument, and whoever evaluates the arguments must limit the depth.
 */
export function builtInCallsOf(node: CoreArgument, definitions: Definitions): BuiltInCalls {
  if (node.kind !== 'apply' || node.operator.kind !== 'standard') return noCalls;
  const { name } = node.operator;
  const operand = (position: number): Core => node.args[position] as Core;
  const call = (position: number, args: readonly Core[]): Call =>
    callOf(node.args.at(position) as CoreArgument, args, definitions);

  const fold = folds.get(name);
  if (fold !== undefined) {
    const element = (fold.isOverKeys ? anyKeyOf : anyElementOf)(operand(fold.collection));
    const { parameters, result } = call(0, fold.soFar === 0 ? [node, element] : [element, node]);
    return { parameters, results: [operand(fold.base), result] };
  }
  if (name === 'MapThenFoldSet' || name === 'MapThenFoldBag') {
    // The arguments are those of `MapThenFoldSet(Op, base, F, choose, S)`.
    const mapping = call(2, [(name === 'MapThenFoldBag' ? anyKeyOf : anyElementOf)(operand(4))]);
    const step = call(0, [mapping.result, node]);
    return { parameters: [...mapping.parameters, ...step.parameters], results: [operand(1), step.result] };
  }
  const sum = sums.get(name);
  if (sum !== undefined) {
    const element = (sum.isOverKeys ? anyKeyOf : anyElementOf)(operand(0));
    return { parameters: [], results: [stepOfSum(node, sum.operator, element)] };
  }
  if (name === 'MapThenSumSet') {
    const { parameters, result } = call(0, [anyElementOf(operand(1))]);
    return { parameters, results: [stepOfSum(node, '+', result)] };
  }
  if (name === 'BagOfAll') return { parameters: call(0, [anyKeyOf(operand(1))]).parameters, results: [] };
  if (name === 'RestrictDomain')
    return { parameters: call(1, [anyKeyOf(operand(0))]).parameters, results: [] };
  if (name === 'Pointwise') {
    const { parameters, result } = call(2, [anyElementOf(operand(0)), anyElementOf(operand(1))]);
    return { parameters, results: [{ kind: 'set', elements: [result], span: node.span }] };
  }
  if (!selectingOrSorting.includes(name)) return noCalls;
  // An order takes two elements, and any other test ignores the second.
  const element = anyElementOf(operand(0));
  return { parameters: call(-1, [element, element]).parameters, results: [] };
}

function callOf(operator: CoreArgument, args: readonly Core[], definitions: Definitions): Call {
  const used = definitionUsedBy(operator);
  const called = operator.kind === 'lambda' ? operator : used && definitions.get(used);
  if (called === undefined || called.kind === 'function')
    return { parameters: [], result: appliedTo(operator, args, operator) };
  const parameters = called.params.map((parameter, position) => [parameter, args[position] as Core] as const);
  return { parameters, result: called.body };
}

/** `term + term` or `term * term`, at the place of the whole sum. */
function stepOfSum(sum: Extract<Core, { kind: 'apply' }>, name: '+' | '*', term: Core): Core {
  return { ...sum, operator: { ...sum.operator, name }, args: [term, term] };
}

/** A `CHOOSE` without a name or a condition. The flows of data treat the elements of a set, a sequence and a function alike. */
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

function anyKeyOf(table: Core): Core {
  return anyElementOf({ kind: 'primitive', operator: 'DOMAIN', args: [table], span: table.span });
}
