/**
 * TLA+ values and operators, for the rest of the runtime and the checker.
 *
 * sets/ and functions/ have the value classes with their built-in operators, and codec/ the binary format. An operator
 * of a standard or community module goes in that module's file under modules/. operators.ts gathers them.
 */

// ---- values
export type { Value } from './value.ts';
export { TlaObject, compare, sameValue, toTlaString } from './value.ts';
export { ModelValue, modelValue } from './model-value.ts';
export { TlaFunctionLike } from './functions/function-like.ts';
export { LazyFunction } from './functions/lazy-function.ts';
export { TlaTuple } from './functions/tuple.ts';
export { RecordShape, TlaRecord } from './functions/record.ts';
export { TlaFunction, canonicalFunction } from './functions/function.ts';
export { TlaSet } from './sets/set.ts';
export { hashOf, secondHashOf } from './hash.ts';
export { ValueMap } from './value-map.ts';
export { TlaAssertionError, TlaEvaluationError, asEvaluationError } from './errors.ts';

// ---- values from host programs
export { TlaValueError } from './host/refusal.ts';
export { requireValue } from './host/require-value.ts';
export { fromValue } from './host/from-value.ts';
export { toValue } from './host/to-value.ts';
export type { Plain } from './host/plain.ts';
export {
  makeFunctionFromEntries,
  makeRecordFromObject,
  makeTupleFrom,
} from './functions/function-literals.ts';
export { asFunction, asInteger, asSet, asString, asTuple } from './coerce.ts';
export { isBoolean, isInteger, isModelValue, isString } from './coerce.ts';
export { isFunctionLike, isRecord, isSet, isTuple } from './coerce.ts';

// ---- operators
export * from './operators.ts';
export { withoutKey } from './functions/function-merge.ts';
export { jsonSerialize } from './modules/json.ts';
export { clearRegisters, isExitRequested } from './modules/tlc.ts';
export type { CatalogueEntry, ModuleCatalogue, ParameterKind } from './modules/catalogue.ts';
export { catalogue } from './modules/catalogue.ts';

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
export { setHeapLimit } from './memory.ts';

// ---- text and bytes
export { TlaParseError, parseTlaValue } from './parse.ts';
export { changesBetween } from './functions/function-changes.ts';
export { TlaCodecError, decodeValue, encodeValue } from './codec/index.ts';
