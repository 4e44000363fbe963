/**
 * The table of the standard and community operators that the runtime implements. The resolver, the emitter, the
 * runtime and docs/language/modules.md all derive their lists from it. It has a folder of its own because the compiler
 * and the runtime must not import each other. It imports nothing.
 *
 * To add an operator, write its function in runtime/tla/modules, export it from runtime/tla/index.ts, and add a row
 * here. `MPCAL_REWRITE_GOLDEN=1 npx vitest run test/compiler/catalogue.test.ts` then updates the docs.
 */

/** The effect of an impure operator: it writes output, draws at random, or uses outside state such as a register or the clock. */
export type Impurity = 'prints' | 'draws' | 'remembers';

export interface StandardOperator {
  /** The TLA+ name. Symbols have their canonical spelling, and `-.` is the prefix minus. */
  readonly name: string;
  /** The arity of each parameter: `[0, 1]` for `SelectSeq(s, Test(_))`. */
  readonly params: readonly (0 | 1 | 2)[];
  /** The export of `mpcal-ts/runtime/generated` that implements it. */
  readonly function: string;
  /** `boolean` if the function always returns a JavaScript boolean. */
  readonly result: 'boolean' | 'value';
  /** True if the function can fail. It then takes the site of its expression as an extra last argument. */
  readonly fallible: boolean;
  /** True if the export is a value, such as `Nat`, rather than a function. */
  readonly isValue: boolean;
  /** Undefined for a pure operator. The result of an impure one is never cached. */
  readonly impurity: Impurity | undefined;
  /** True if the last argument is passed unevaluated, as a function without parameters. */
  readonly defersLast: boolean;
  /** The parameters that earlier versions of mpcal-ts had instead of TLC's. A call that fits only these still works. */
  readonly former: StandardOperator | undefined;
}

interface BuiltInModule {
  /** As published. None is left out for being implied, because a project may replace the module that implies it. */
  readonly extends: readonly string[];
  readonly operators: readonly StandardOperator[];
}

/** One row of the table. By default an operator is a pure function that can fail and returns any value. */
function operator(
  name: string,
  params: StandardOperator['params'],
  runtimeName: string,
  traits: Partial<Omit<StandardOperator, 'name' | 'params' | 'function'>> = {},
): StandardOperator {
  const {
    result = 'value',
    isValue = false,
    fallible = !isValue,
    impurity,
    defersLast = false,
    former,
  } = traits;
  return { name, params, function: runtimeName, result, fallible, isValue, impurity, defersLast, former };
}

/** compiler/resolve/library.ts has the rest of Bitwise, Graphs, UndirectedGraphs, SVG and VectorClocks, in TLA+. */
export const builtInModules: Readonly<Record<string, BuiltInModule>> = {
  Naturals: {
    extends: [],
    operators: [
      operator('+', [0, 0], 'add'),
      operator('-', [0, 0], 'subtract'),
      operator('*', [0, 0], 'multiply'),
      operator('^', [0, 0], 'power'),
      operator('\\div', [0, 0], 'divide'),
      operator('%', [0, 0], 'modulo'),
      operator('..', [0, 0], 'interval'),
      operator('<', [0, 0], 'lessThan', { result: 'boolean' }),
      operator('>', [0, 0], 'greaterThan', { result: 'boolean' }),
      operator('<=', [0, 0], 'lessOrEqual', { result: 'boolean' }),
      operator('>=', [0, 0], 'greaterOrEqual', { result: 'boolean' }),
      operator('Nat', [], 'Nat', { isValue: true }),
    ],
  },
  Integers: {
    extends: ['Naturals'],
    operators: [operator('-.', [0], 'negate'), operator('Int', [], 'Int', { isValue: true })],
  },
  Reals: {
    extends: ['Integers'],
    operators: [operator('/', [0, 0], 'realDivide'), operator('Real', [], 'Real', { isValue: true })],
  },
  Sequences: {
    extends: [],
    operators: [
      operator('\\o', [0, 0], 'concat'),
      operator('Seq', [0], 'seqSet'),
      operator('Len', [0], 'len'),
      operator('Append', [0, 0], 'append'),
      operator('Head', [0], 'head'),
      operator('Tail', [0], 'tail'),
      operator('SubSeq', [0, 0, 0], 'subSeq'),
      operator('SelectSeq', [0, 1], 'selectSeq'),
    ],
  },
  FiniteSets: {
    extends: [],
    operators: [
      operator('IsFiniteSet', [0], 'isFiniteSet', { result: 'boolean' }),
      operator('Cardinality', [0], 'cardinality'),
    ],
  },
  Bags: {
    extends: ['TLC'],
    operators: [
      operator('(+)', [0, 0], 'bagSum'),
      operator('(-)', [0, 0], 'bagDifference'),
      operator('\\sqsubseteq', [0, 0], 'isSubBag', { result: 'boolean' }),
      operator('IsABag', [0], 'isABag', { result: 'boolean', fallible: false }),
      operator('BagToSet', [0], 'bagToSet'),
      operator('SetToBag', [0], 'setToBag'),
      operator('BagIn', [0, 0], 'bagIn', { result: 'boolean' }),
      operator('EmptyBag', [], 'emptyBag', { isValue: true }),
      operator('BagUnion', [0], 'bagUnion'),
      operator('SubBag', [0], 'subBag'),
      operator('BagOfAll', [1, 0], 'bagOfAll'),
      operator('BagCardinality', [0], 'bagCardinality'),
      operator('CopiesIn', [0, 0], 'copiesIn'),
    ],
  },
  TLC: {
    extends: [],
    operators: [
      operator(':>', [0, 0], 'singletonFunction', { fallible: false }),
      operator('@@', [0, 0], 'mergeFunctions'),
      operator('Print', [0, 0], 'print', { fallible: false, impurity: 'prints' }),
      operator('PrintT', [0], 'printT', { result: 'boolean', fallible: false, impurity: 'prints' }),
      operator('Assert', [0, 0], 'assertThat', { result: 'boolean' }),
      operator('TLCGet', [0], 'tlcGet', { impurity: 'remembers' }),
      operator('TLCSet', [0, 0], 'tlcSet', { result: 'boolean', impurity: 'remembers' }),
      operator('Permutations', [0], 'permutations'),
      operator('SortSeq', [0, 2], 'sortSeq'),
      operator('RandomElement', [0], 'randomElement', { impurity: 'draws' }),
      operator('Any', [], 'Any', { isValue: true }),
      operator('ToString', [0], 'toStringOf', { fallible: false }),
      operator('TLCEval', [0], 'tlcEval', { fallible: false }),
      operator('JavaTime', [], 'javaTime', { impurity: 'remembers' }),
    ],
  },
  TLCExt: {
    extends: [],
    operators: [
      operator('AssertEq', [0, 0], 'assertEq', { result: 'boolean', impurity: 'prints' }),
      operator('AssertError', [0, 0], 'assertError', {
        result: 'boolean',
        impurity: 'prints',
        defersLast: true,
      }),
      operator('Trace', [], 'tlcTrace', { impurity: 'remembers' }),
      operator('CounterExample', [], 'counterExample', { fallible: false, impurity: 'remembers' }),
      operator('ToTrace', [0], 'toTrace'),
      operator('TLCModelValue', [0], 'tlcModelValue'),
      operator('TLCNoOp', [0], 'tlcNoOp', { fallible: false }),
      operator('TLCDefer', [0], 'tlcDefer', { fallible: false }),
      operator('TLCFP', [0], 'tlcFP', { fallible: false }),
      operator('TLCCache', [0, 0], 'tlcCache', { fallible: false }),
      operator('TLCGetOrDefault', [0, 0], 'tlcGetOrDefault', { impurity: 'remembers' }),
      operator('TLCGetAndSet', [0, 2, 0, 0], 'tlcGetAndSet', { impurity: 'remembers' }),
    ],
  },
  Randomization: {
    extends: [],
    operators: [
      operator('RandomSubset', [0, 0], 'randomSubset', { impurity: 'draws' }),
      operator('RandomSetOfSubsets', [0, 0, 0], 'randomSetOfSubsets', { impurity: 'draws' }),
      operator('TestRandomSetOfSubsets', [0, 0, 0], 'testRandomSetOfSubsets', { impurity: 'draws' }),
    ],
  },
  SequencesExt: {
    extends: ['Sequences', 'Naturals', 'FiniteSets', 'FiniteSetsExt', 'Folds', 'Functions', 'Bags', 'TLC'],
    operators: [
      operator('ToSet', [0], 'toSet'),
      operator('ToBag', [0], 'toBag'),
      operator('Range', [0], 'range'),
      operator('Indices', [0], 'indices'),
      operator('SetToSeq', [0], 'setToSeq'),
      operator('SetToSeqs', [0], 'setToSeqs'),
      operator('SetToSortSeq', [0, 2], 'setToSortSeq'),
      operator('SetToAllKPermutations', [0], 'setToAllKPermutations'),
      operator('TupleOf', [0, 0], 'tupleOfSet'),
      operator('SeqOf', [0, 0], 'boundedSeq'),
      operator('BoundedSeq', [0, 0], 'boundedSeq'),
      operator('Contains', [0, 0], 'contains', { result: 'boolean' }),
      operator('IsSorted', [0, 2], 'isSorted', { result: 'boolean' }),
      operator('Reverse', [0], 'reverse'),
      operator('Remove', [0, 0], 'remove'),
      operator('ReplaceAll', [0, 0, 0], 'replaceAll'),
      operator('SelectInSeq', [0, 1], 'selectInSeq'),
      operator('SelectInSubSeq', [0, 0, 0, 1], 'selectInSubSeq'),
      operator('SelectLastInSeq', [0, 1], 'selectLastInSeq'),
      operator('SelectLastInSubSeq', [0, 0, 0, 1], 'selectLastInSubSeq'),
      operator('RemoveFirst', [0, 0], 'removeFirst'),
      operator('RemoveFirstMatch', [0, 1], 'removeFirstMatch'),
      operator('InsertAt', [0, 0, 0], 'insertAt'),
      operator('ReplaceAt', [0, 0, 0], 'replaceAt'),
      operator('RemoveAt', [0, 0], 'removeAt'),
      operator('Cons', [0, 0], 'cons'),
      operator('Snoc', [0, 0], 'appendTo'),
      operator('Front', [0], 'front'),
      operator('Last', [0], 'last'),
      operator('IsPrefix', [0, 0], 'isPrefix', { result: 'boolean' }),
      operator('IsStrictPrefix', [0, 0], 'isStrictPrefix', { result: 'boolean' }),
      operator('IsSuffix', [0, 0], 'isSuffix', { result: 'boolean' }),
      operator('IsStrictSuffix', [0, 0], 'isStrictSuffix', { result: 'boolean' }),
      operator('Prefixes', [0], 'prefixes'),
      operator('Suffixes', [0], 'suffixes'),
      operator('CommonPrefixes', [0], 'commonPrefixes'),
      operator('LongestCommonPrefix', [0], 'longestCommonPrefix'),
      operator('SeqMod', [0, 0], 'seqMod'),
      operator('FoldSeq', [2, 0, 0], 'foldSeq'),
      operator('FoldLeft', [2, 0, 0], 'foldLeft'),
      operator('FoldRight', [2, 0, 0], 'foldRight'),
      operator('FoldLeftDomain', [2, 0, 0], 'foldLeftDomain'),
      operator('FoldRightDomain', [2, 0, 0], 'foldRightDomain'),
      operator('FlattenSeq', [0], 'flattenSeq'),
      operator('Zip', [0, 0], 'zip'),
      operator('Interleave', [0, 0], 'interleave'),
      operator('SubSeqs', [0], 'subSeqs'),
      operator('AllSubSeqs', [0], 'allSubSeqs'),
      operator('IndexFirstSubSeq', [0, 0], 'indexFirstSubSeq'),
      operator('ReplaceSubSeqAt', [0, 0, 0, 0], 'replaceSubSeqAt'),
      operator('ReplaceFirstSubSeq', [0, 0, 0], 'replaceFirstSubSeq'),
      operator('ReplaceAllSubSeqs', [0, 0, 0], 'replaceAllSubSeqs'),
      operator('IsInjective', [0], 'isInjective', { result: 'boolean' }),
      operator('SumSeq', [0], 'sumSeq'),
    ],
  },
  FiniteSetsExt: {
    extends: ['Integers', 'FiniteSets', 'Folds', 'Functions'],
    operators: [
      operator('FoldSet', [2, 0, 0], 'foldSet'),
      operator('SumSet', [0], 'sumSet'),
      operator('ProductSet', [0], 'productSet'),
      operator('ReduceSet', [2, 0, 0], 'reduceSet'),
      operator('MapThenSumSet', [1, 0], 'mapThenSumSet'),
      operator('MapThenFoldSet', [2, 0, 1, 1, 0], 'mapThenFoldSet'),
      operator('FlattenSet', [0], 'flattenSet'),
      operator('SymDiff', [0, 0], 'symDiff'),
      operator('Quantify', [0, 1], 'quantify'),
      operator('kSubset', [0, 0], 'kSubset'),
      operator('Max', [0], 'max'),
      operator('Min', [0], 'min'),
      operator('Choices', [0], 'choices'),
      operator('ChooseUnique', [0, 1], 'chooseUnique'),
    ],
  },
  Functions: {
    extends: ['Integers', 'Folds'],
    operators: [
      operator('Restrict', [0, 0], 'restrict'),
      operator('RestrictDomain', [0, 1], 'restrictDomain'),
      operator('RestrictValues', [0, 1], 'restrictValues'),
      operator('IsRestriction', [0, 0], 'isRestriction', { result: 'boolean' }),
      operator('Range', [0], 'range'),
      operator('Pointwise', [0, 0, 2], 'pointwiseWith', {
        former: operator('Pointwise', [2, 0, 0], 'pointwise'),
      }),
      operator('Inverse', [0, 0, 0], 'inverse'),
      operator('AntiFunction', [0], 'antiFunction'),
      operator('IsInjective', [0], 'isInjective', { result: 'boolean' }),
      operator('Injection', [0, 0], 'injection'),
      operator('IsInjection', [0, 0, 0], 'isInjection', { result: 'boolean' }),
      operator('Surjection', [0, 0], 'surjection'),
      operator('IsSurjection', [0, 0, 0], 'isSurjection', { result: 'boolean' }),
      operator('Bijection', [0, 0], 'bijection'),
      operator('IsBijection', [0, 0, 0], 'isBijection', { result: 'boolean' }),
      operator('ExistsInjection', [0, 0], 'existsInjection', { result: 'boolean' }),
      operator('ExistsSurjection', [0, 0], 'existsSurjection', { result: 'boolean' }),
      operator('ExistsBijection', [0, 0], 'existsBijection', { result: 'boolean' }),
      operator('FoldFunction', [2, 0, 0], 'foldFunction'),
      operator('FoldFunctionOnSet', [2, 0, 0, 0], 'foldFunctionOnSet'),
      operator('SumFunction', [0], 'sumFunction'),
      operator('SumFunctionOnSet', [0, 0], 'sumFunctionOnSet'),
    ],
  },
  Folds: { extends: [], operators: [operator('MapThenFoldSet', [2, 0, 1, 1, 0], 'mapThenFoldSet')] },
  BagsExt: {
    extends: ['Bags'],
    operators: [
      operator('BagAdd', [0, 0], 'bagAdd'),
      operator('BagRemove', [0, 0], 'bagRemove'),
      operator('BagRemoveAll', [0, 0], 'bagRemoveAll'),
      operator('MapThenFoldBag', [2, 0, 1, 1, 0], 'mapThenFoldBag'),
      operator('FoldBag', [2, 0, 0], 'foldBagLeft'),
      operator('SumBag', [0], 'sumBag'),
      operator('ProductBag', [0], 'productBag'),
    ],
  },
  Json: {
    extends: [],
    operators: [
      operator('ToJson', [0], 'toJson'),
      operator('ToJsonArray', [0], 'toJsonArray'),
      operator('ToJsonObject', [0], 'toJsonObject'),
      operator('JsonDeserialize', [0], 'jsonDeserialize'),
      operator('ndJsonDeserialize', [0], 'ndJsonDeserialize'),
      operator('JsonSerialize', [0, 0], 'jsonSerializeFunction', { result: 'boolean', impurity: 'prints' }),
      operator('ndJsonSerialize', [0, 0], 'ndJsonSerialize', { result: 'boolean', impurity: 'prints' }),
    ],
  },
  CSV: {
    extends: [],
    operators: [
      operator('CSVWrite', [0, 0, 0], 'csvWrite', { result: 'boolean', impurity: 'prints' }),
      operator('CSVWriteRecord', [0, 0, 0, 0], 'csvWriteRecord', { result: 'boolean', impurity: 'prints' }),
      operator('CSVRecords', [0], 'csvRecords', { impurity: 'remembers' }),
      operator('CSVRead', [0, 0, 0], 'csvRead'),
    ],
  },
  IOUtils: {
    extends: [],
    operators: [
      operator('IOEnv', [], 'ioEnv'),
      operator('Serialize', [0, 0, 0], 'serialize', { impurity: 'prints' }),
      operator('Deserialize', [0, 0], 'deserializeText'),
      operator('atoi', [0], 'atoi'),
      operator('zeroPadN', [0, 0], 'zeroPadN'),
    ],
  },
  Combinatorics: {
    extends: ['Naturals'],
    operators: [
      operator('factorial', [], 'factorials', {
        isValue: true,
        former: operator('factorial', [0], 'factorial'),
      }),
      operator('choose', [0, 0], 'binomial'),
    ],
  },
  Statistics: {
    extends: ['Naturals'],
    operators: [operator('ChiSquare', [0, 0, 0], 'chiSquare', { result: 'boolean' })],
  },
  GraphViz: { extends: [], operators: [operator('DotDiGraph', [0, 1, 1], 'dotDiGraph')] },
  Bitwise: {
    extends: [],
    operators: [
      operator('&', [0, 0], 'bitAnd'),
      operator('|', [0, 0], 'bitOr'),
      operator('^^', [0, 0], 'bitXor'),
      operator('Not', [0], 'bitNot'),
      operator('shiftR', [0, 0], 'shiftRight'),
    ],
  },
  Graphs: {
    extends: ['Naturals', 'Sequences', 'FiniteSets', 'SequencesExt', 'Relation'],
    operators: [
      operator('SimplePath', [0], 'simplePaths'),
      operator('AreConnectedIn', [0, 0, 0], 'hasPath', { result: 'boolean' }),
      operator('IsStronglyConnected', [0], 'isStronglyConnected', { result: 'boolean' }),
    ],
  },
  UndirectedGraphs: {
    extends: [],
    operators: [
      operator('SimplePath', [0], 'undirectedSimplePaths'),
      operator('AreConnectedIn', [0, 0, 0], 'hasUndirectedPath', { result: 'boolean' }),
      operator('ConnectedComponents', [0], 'connectedComponents'),
    ],
  },
  SVG: {
    extends: [],
    operators: [
      operator('SVGElemToString', [0], 'svgElementToString'),
      operator('NodeOfRingNetwork', [0, 0, 0, 0, 0], 'nodeOfRingNetwork'),
      operator('PointOnLine', [0, 0, 0], 'pointOnLine'),
    ],
  },
  VectorClocks: {
    extends: ['Naturals', 'Sequences', 'Functions'],
    operators: [operator('CausalOrder', [0, 1, 1, 1], 'causalOrder')],
  },
};
