/**
 * TLA+ values and operators, used by generated code, the kernel and host programs. Every operator that can fail takes
 * the Site of its expression as an optional last parameter.
 *
 * sets/ and functions/ have the value classes with their built-in operators, and codec/ the binary format. An operator
 * of a standard or community module goes in that module's file under modules/, and is exported below.
 */

// ---- values
export type { Value } from './value.ts';
export { TlaObject, compare, sameValue, toTlaString } from './value.ts';
export { ModelValue, defaultInitValue, modelValue } from './model-value.ts';
export { TlaFunctionLike } from './functions/function-like.ts';
export { LazyFunction } from './functions/lazy-function.ts';
export { TlaTuple, emptyTuple } from './functions/tuple.ts';
export { RecordShape, TlaRecord, recordShape } from './functions/record.ts';
export { TlaFunction, canonicalFunction } from './functions/function.ts';
export { TlaSet } from './sets/set.ts';
export { hashOf, secondHashOf } from './hash.ts';
export { ValueMap } from './value-map.ts';

// ---- errors
export type { Site } from './site.ts';
export { site } from './site.ts';
export { TlaAssertionError, TlaEvaluationError, asEvaluationError, fail, failAssertion } from './errors.ts';

// ---- literals and constructors
export { Bool, emptySet, makeSet } from './sets/enumerated-set.ts';
export { Any, Int, Nat, Real, Str } from './sets/infinite-sets.ts';
export {
  makeFunction,
  makeFunctionFromEntries,
  makeFunctionMany,
  makeRecord,
  makeRecordFromObject,
  makeRecursiveFunction,
  makeTuple,
  makeTupleFrom,
  recordMaker,
} from './functions/function-literals.ts';
export { cartesianProduct, functionSet, makeRecordSet, powerSet, seqSet } from './sets/operators.ts';
export { interval } from './integers.ts';

// ---- values from host programs
export { TlaValueError } from './host/refusal.ts';
export { requireValue } from './host/require-value.ts';
export * as unchecked from './unchecked.ts';

// ---- coercion
export {
  asBoolean,
  asFunction,
  asInteger,
  asSet,
  asString,
  asTuple,
  isBoolean,
  isFunctionLike,
  isInteger,
  isModelValue,
  isRecord,
  isSet,
  isString,
  isTuple,
  tupleComponents,
} from './coerce.ts';

// ---- operators
export { equals, notEquals } from './equality.ts';
export {
  add,
  divide,
  greaterOrEqual,
  greaterThan,
  lessOrEqual,
  lessThan,
  modulo,
  multiply,
  negate,
  power,
  realDivide,
  subtract,
} from './integers.ts';
export {
  bigUnion,
  cardinality,
  choose,
  difference,
  elementAt,
  elementCount,
  elements,
  exists,
  forAll,
  intersection,
  isFiniteSet,
  memberOf,
  notMemberOf,
  setFilter,
  setOnDemand,
  setMap,
  setMapMany,
  subsetOf,
  union,
} from './sets/operators.ts';
export { setHeapLimit } from './memory.ts';
export {
  countWhere,
  differenceWith,
  inDomain,
  inFiltered,
  inInterval,
  unionOfMap,
  unionWith,
} from './fused.ts';
export { singletonFunction } from './functions/function-literals.ts';
export { mergeFunctions, withoutKey } from './functions/function-merge.ts';
export { applyFunction, domain, except, exceptPath, fieldOf } from './functions/operators.ts';
export { append, concat, head, len, selectSeq, subSeq, tail } from './functions/sequences.ts';
export { lazy } from './lazy.ts';

// ---- surroundings
export {
  printLine,
  printValue,
  setOutputHook,
  setRandomSource,
  setStatisticsSource,
  setSurroundings,
  setWarningHook,
  withStatistics,
  withoutOutput,
} from './hooks.ts';
export type { Surroundings } from './hooks.ts';

// ---- text and bytes
export { TlaParseError, parseTlaValue } from './parse.ts';
export { changesBetween } from './functions/function-changes.ts';
export { TlaCodecError, decodeValue, encodeValue } from './codec/index.ts';

// ---- modules
export type { CatalogueEntry, ModuleCatalogue, ParameterKind } from './modules/catalogue.ts';
export { catalogue } from './modules/catalogue.ts';
export {
  bagCardinality,
  bagDifference,
  bagIn,
  bagOfAll,
  bagSum,
  bagToSet,
  bagUnion,
  copiesIn,
  emptyBag,
  isABag,
  isSubBag,
  setToBag,
  subBag,
} from './modules/bags.ts';
export {
  bagAdd,
  bagRemove,
  bagRemoveAll,
  foldBag,
  foldBagLeft,
  mapThenFoldBag,
  productBag,
  sumBag,
} from './modules/bags-ext.ts';
export {
  assertEq,
  assertError,
  assertThat,
  permutations,
  print,
  printT,
  randomElement,
  sortSeq,
  clearRegisters,
  isExitRequested,
  counterExample,
  tlcTrace,
  toTrace,
  tlcCache,
  tlcEval,
  tlcFP,
  tlcGet,
  tlcGetAndSet,
  tlcGetOrDefault,
  tlcModelValue,
  tlcDefer,
  tlcNoOp,
  tlcSet,
  toStringOf,
} from './modules/tlc.ts';
export { randomSetOfSubsets, randomSubset, testRandomSetOfSubsets } from './modules/randomization.ts';
export {
  choices,
  chooseUnique,
  flattenSet,
  foldSet,
  kSubset,
  mapThenSumSet,
  max,
  min,
  productSet,
  quantify,
  reduceSet,
  sumSet,
  symDiff,
} from './modules/finite-sets-ext.ts';
export {
  antiFunction,
  bijection,
  existsBijection,
  existsInjection,
  existsSurjection,
  foldFunction,
  foldFunctionOnSet,
  injection,
  inverse,
  isBijection,
  isInjection,
  isInjective,
  isRestriction,
  isSurjection,
  pointwise,
  pointwiseWith,
  range,
  restrict,
  restrictDomain,
  restrictValues,
  sumFunction,
  sumFunctionOnSet,
  surjection,
} from './modules/functions.ts';
export { mapThenFoldSet } from './modules/folds.ts';
export {
  appendTo,
  boundedSeq,
  commonPrefixes,
  cons,
  contains,
  flattenSeq,
  foldLeft,
  foldLeftDomain,
  foldRight,
  foldRightDomain,
  foldSeq,
  front,
  indices,
  insertAt,
  interleave,
  isPrefix,
  isSorted,
  isStrictPrefix,
  isStrictSuffix,
  isSuffix,
  last,
  longestCommonPrefix,
  prefixes,
  remove,
  removeAt,
  replaceAll,
  replaceAt,
  reverse,
  seqMod,
  setToAllKPermutations,
  setToSeq,
  setToSeqs,
  setToSortSeq,
  snoc,
  suffixes,
  sumSeq,
  toBag,
  toSet,
  tupleOfSet,
  zip,
} from './modules/sequences-ext.ts';
export {
  allSubSeqs,
  indexFirstSubSeq,
  removeFirst,
  removeFirstMatch,
  replaceAllSubSeqs,
  replaceFirstSubSeq,
  replaceSubSeqAt,
  selectInSeq,
  selectInSubSeq,
  selectLastInSeq,
  selectLastInSubSeq,
  subSeqs,
} from './modules/sequences-ext-search.ts';
export {
  jsonDeserialize,
  jsonSerialize,
  jsonSerializeFunction,
  ndJsonDeserialize,
  ndJsonSerialize,
  toJson,
  toJsonArray,
  toJsonObject,
} from './modules/json.ts';
export {
  atoi,
  ioEnv,
  deserializeText,
  environmentVariable,
  javaTime,
  serialize,
  zeroPadN,
} from './modules/io-utils.ts';
export { csvRead, csvRecords, csvWrite, csvWriteRecord } from './modules/csv.ts';
export { bitAnd, bitNot, bitOr, bitXor, shiftRight } from './modules/bitwise.ts';
export { binomial, factorial, factorials } from './modules/combinatorics.ts';
export {
  connectedComponents,
  dotDiGraph,
  hasPath,
  hasUndirectedPath,
  isStronglyConnected,
  simplePaths,
  undirectedSimplePaths,
} from './modules/graphs.ts';
export { chiSquare } from './modules/statistics.ts';
export { nodeOfRingNetwork, pointOnLine, svgElementToString } from './modules/svg.ts';
export { causalOrder } from './modules/vector-clocks.ts';
