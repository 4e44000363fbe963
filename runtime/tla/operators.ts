/**
 * The values and operators that generated code uses. They trust their arguments. Every operator that can fail takes the
 * Site of its expression as an optional last parameter. A file that also exports helpers has its operators listed.
 */
export { asBoolean, asSet, tupleComponents } from './coerce.ts';
export * from './equality.ts';
export { fail, failAssertion } from './errors.ts';
export * from './fused.ts';
export * from './integers.ts';
export { mayOutlast } from './completion.ts';
export { LateReads } from './late-reads.ts';
export * from './lazy.ts';
export { defaultInitValue } from './model-value.ts';
export * from './removals.ts';
export * from './site.ts';

export { makeFunction, makeFunctionMany, makeRecursiveFunction } from './functions/function-literals.ts';
export { makeRecord, makeTuple, recordMaker, singletonFunction } from './functions/function-literals.ts';
export { mergeFunctions } from './functions/function-merge.ts';
export * from './functions/operators.ts';
export { recordShape } from './functions/record.ts';
export * from './functions/sequences.ts';
export { emptyTuple } from './functions/tuple.ts';
export { Bool, emptySet, makeSet } from './sets/enumerated-set.ts';
export { Any, Int, Nat, Real, Str } from './sets/infinite-sets.ts';
export {
  bigUnion, cardinality, cartesianProduct, choose, difference, elementAt, elementCount, elements, exists,
  forAll, functionSet, intersection, isFiniteSet, makeRecordSet, memberOf, notMemberOf, powerSet, seqSet,
  setFilter, setMap, setMapMany, setOnDemand, subsetOf, union,
} from './sets/operators.ts'; // prettier-ignore

export * from './modules/bags-ext.ts';
export {
  bagCardinality, bagDifference, bagIn, bagOfAll, bagSum, bagToSet, bagUnion, copiesIn, emptyBag, isABag,
  isSubBag, setToBag, subBag,
} from './modules/bags.ts'; // prettier-ignore
export * from './modules/bitwise.ts';
export { binomial, factorial, factorials } from './modules/combinatorics.ts';
export * from './modules/csv.ts';
export * from './modules/finite-sets-ext.ts';
export { mapThenFoldSet } from './modules/folds.ts';
export {
  antiFunction, bijection, existsBijection, existsInjection, existsSurjection, foldFunction,
  foldFunctionOnSet, injection, inverse, isBijection, isInjection, isInjective, isRestriction, isSurjection,
  pointwise, pointwiseWith, range, restrict, restrictDomain, restrictValues, sumFunction, sumFunctionOnSet,
  surjection,
} from './modules/functions.ts'; // prettier-ignore
export * from './modules/graphs.ts';
export * from './modules/io-utils.ts';
export {
  jsonDeserialize, jsonSerializeFunction, ndJsonDeserialize, ndJsonSerialize, toJson, toJsonArray,
  toJsonObject,
} from './modules/json.ts'; // prettier-ignore
export * from './modules/randomization.ts';
export * from './modules/sequences-ext-search.ts';
export * from './modules/sequences-ext.ts';
export * from './modules/statistics.ts';
export * from './modules/svg.ts';
export {
  assertEq, assertError, assertThat, counterExample, permutations, print, printT, randomElement, sortSeq,
  tlcCache, tlcDefer, tlcEval, tlcFP, tlcGet, tlcGetAndSet, tlcGetOrDefault, tlcModelValue, tlcNoOp, tlcSet,
  tlcTrace, toStringOf, toTrace,
} from './modules/tlc.ts'; // prettier-ignore
export * from './modules/vector-clocks.ts';
