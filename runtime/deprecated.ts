// Released exports of `mpcal-ts/runtime` that programs should no longer use. See tools/bundling/deprecations.ts.
// Modules compiled by earlier versions import many of them. New ones import generated.ts.

/** @deprecated Use `recordMaker`. If generated code uses it, compile again. */
export { makeRecord } from './tla/host/constructors.ts';
/** @deprecated Use `makeFunctionFromEntries` or `makeFunction`. If generated code uses it, compile again. */
export {
  canonicalFunction, makeFunctionMany, makeRecursiveFunction, singletonFunction,
} from './tla/host/constructors.ts'; // prettier-ignore
/** @deprecated Use `sameValue`. If generated code uses it, compile again. */
export { equals, notEquals } from './tla/index.ts';
/** @deprecated Use the members of `asSet(x)` or `asTuple(x)`. If generated code uses it, compile again. */
export {
  cardinality, concat, elementAt, elementCount, elements, head, len, memberOf, notMemberOf, subSeq, tail,
} from './tla/index.ts'; // prettier-ignore
/** @deprecated Call a compiled operator of your spec instead. If generated code uses it, compile again. */
export {
  bagAdd, bagOfAll, cons, exceptPath, insertAt, pointwise, replaceAll, replaceAt, setMap, setMapMany, snoc,
  unionWith,
} from './tla/host/operators.ts'; // prettier-ignore
/** @deprecated Call a compiled operator of your spec instead. If generated code uses it, compile again. */
export {
  add, allSubSeqs, antiFunction, Any, assertEq, assertThat, atoi, bagCardinality, bagDifference, bagIn,
  bagRemove, bagRemoveAll, bagSum, bagToSet, bagUnion, bigUnion, bijection, Bool, boundedSeq,
  cartesianProduct, choices, choose, chooseUnique, commonPrefixes, contains, copiesIn, countWhere, csvRead,
  csvRecords, csvWrite, deserializeText, difference, differenceWith, divide, emptyBag, exists,
  existsBijection, existsInjection, existsSurjection, flattenSeq, flattenSet, foldBag, foldFunction,
  foldFunctionOnSet, foldLeft, foldLeftDomain, foldRight, foldRightDomain, foldSeq, foldSet, forAll, front,
  functionSet, greaterOrEqual, greaterThan, indexFirstSubSeq, indices, inDomain, inFiltered, inInterval,
  injection, Int, interleave, intersection, inverse, ioEnv, isABag, isBijection, isFiniteSet, isInjection,
  isInjective, isPrefix, isRestriction, isStrictPrefix, isStrictSuffix, isSubBag, isSuffix, isSurjection,
  javaTime, jsonDeserialize, jsonSerialize, kSubset, last, lessOrEqual, lessThan, longestCommonPrefix,
  makeRecordSet, mapThenFoldSet, mapThenSumSet, max, mergeFunctions, min, modulo, multiply, Nat,
  ndJsonDeserialize, ndJsonSerialize, negate, permutations, power, powerSet, prefixes, print, printT,
  productBag, productSet, quantify, randomElement, randomSetOfSubsets, randomSubset, range, Real, realDivide,
  reduceSet, remove, removeAt, removeFirst, removeFirstMatch, replaceAllSubSeqs, replaceFirstSubSeq,
  replaceSubSeqAt, restrict, restrictDomain, restrictValues, reverse, selectInSeq, selectInSubSeq,
  selectLastInSeq, selectLastInSubSeq, selectSeq, seqMod, seqSet, serialize, setFilter, setToAllKPermutations,
  setToBag, setToSeq, setToSeqs, setToSortSeq, sortSeq, Str, subBag, subSeqs, subsetOf, subtract, suffixes,
  sumBag, sumSeq, sumSet, surjection, symDiff, tlcCache, tlcDefer, tlcEval, tlcFP, tlcGet, tlcGetAndSet,
  tlcGetOrDefault, tlcModelValue, tlcNoOp, tlcSet, toJson, toJsonArray, toJsonObject, toSet, toStringOf,
  tupleOfSet, union, unionOfMap, zeroPadN, zip,
} from './tla/index.ts'; // prettier-ignore
/** @deprecated Only for generated code. Compile the spec again. */
export { fail, failAssertion, site, lazy, tupleComponents, environmentVariable } from './tla/index.ts';
// Released programs may pass this entry to the code from `compileExpression`, which now uses these too.
/** @deprecated Only for generated code, which takes `mpcal-ts/runtime/generated`. */
export { mergeWithPair, setOnDemand } from './tla/index.ts';
/** @deprecated Only for generated code. Compile the spec again. */
export {
  BLOCKED, DONE, Frame, type MPCalJumpTable, type MPCalModule, type MPCalProcTable,
} from './kernel/index.ts'; // prettier-ignore
/** @deprecated Use `ValueMap` for a map whose keys are values. */
export { hashOf, secondHashOf } from './tla/index.ts';
/** @deprecated Use `Value`. */
export { TlaObject } from './tla/index.ts';
/** @deprecated Use `TlaFunctionLike`. */
export { LazyFunction, TlaFunction } from './tla/index.ts';
/** @deprecated It is the default, so leave out `withChooser`. */
export { FairChooser } from './kernel/index.ts';
/** @deprecated Use `newFailureDetector`. */
export { MonitorClient } from './net/index.ts';
/** @deprecated Use `newMonitor`. */
export { MonitorServer } from './net/index.ts';
/** @deprecated Use `Environment`. */
export type { NetEnvironment } from './net/index.ts';
/** @deprecated Use `Timer`. */
export type { NetTimer } from './net/index.ts';
/** @deprecated Use `DurableStore`. */
export type { DurableDomain } from './resources/durable/durable-record.ts';
/** @deprecated Internal, with no replacement. */
export {
  asEvaluationError, setHeapLimit, printLine, printValue, setStatisticsSource, withStatistics, withoutOutput,
  catalogue, clearRegisters, isExitRequested, type CatalogueEntry, type ModuleCatalogue, type ParameterKind,
} from './tla/index.ts'; // prettier-ignore
/** @deprecated Internal, with no replacement. */
export { dropCauses, newCounters, type NetContext } from './net/index.ts';
/** @deprecated Internal, with no replacement. */
export type { LabelFairness, MPCalCriticalSection, MPCalProc, Runnable, Waiter } from './kernel/index.ts';
