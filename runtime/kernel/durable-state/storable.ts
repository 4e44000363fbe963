/**
 * Tests whether a variable has a stored form.
 *
 * A value such as an infinite set cannot be encoded. If the store found that out, it would fail, and with it all
 * instances that share it. So an instance tests its variables before each commit. Encoding a large variable each time
 * would be too slow, so only the parts that differ from its last tested value are encoded.
 */
import { changesBetween } from '../../tla/functions/function-changes.ts';
import { TlaFunction } from '../../tla/functions/function.ts';
import { elementsAddedTo } from '../../tla/functions/tuple.ts';
import { encodeValue, isRecord, makeTupleFrom, TlaTuple } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { EnumeratedSet } from '../../tla/sets/enumerated-set.ts';

/** Smaller collections are faster to encode than to compare. */
const leastSize = 33;
/** After a larger change, the whole may have become too large. */
const smallChangeBytes = 1 << 16;

/** Throws a TlaCodecError if `value` has no stored form. `passed` is an earlier value of the variable that has one. */
export function requireEncoding(value: Value, passed: Value | undefined): void {
  const parts = newParts(value, passed);
  if (encodeValue(enclosed(parts)).length > smallChangeBytes && parts !== value) encodeValue(enclosed(value));
}

/** Nests a value as deeply as a procedure's variable lies in the stored state, since the encoding limits the depth. */
function enclosed(value: Value, levels = 4): Value {
  return levels === 0 ? value : enclosed(makeTupleFrom([value]), levels - 1);
}

/** A value with all parts of `now` that `before` lacks, each at its depth. */
function newParts(now: Value, before: Value | undefined): Value {
  if (now === before) return true;
  if (before === undefined) return now;
  if (now instanceof TlaTuple && before instanceof TlaTuple && now.size >= leastSize)
    return makeTupleFrom([...elementsAddedTo(before, now)]);
  const next = changesIn(now, before);
  if (next === undefined) return now;
  const parts: Value[] = [];
  for (let change = next(); change !== undefined; change = next()) {
    if (change.after === undefined) continue;
    parts.push(change.key);
    if (!(now instanceof EnumeratedSet)) parts.push(newParts(change.after, change.before));
  }
  return makeTupleFrom(parts);
}

/** Iterates over the changes between two large sets, or two functions or records. Undefined for other values. */
function changesIn(now: Value, before: Value): ReturnType<typeof changesBetween> | undefined {
  if (now instanceof EnumeratedSet && before instanceof EnumeratedSet)
    return Math.min(now.size, before.size) >= leastSize ? changesBetween(before.tree, now.tree) : undefined;
  if ((now instanceof TlaFunction || isRecord(now)) && (before instanceof TlaFunction || isRecord(before)))
    return changesBetween(before, now);
  return undefined;
}
