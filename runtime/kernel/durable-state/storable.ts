/** Tests whether a variable has a stored form, at the cost of what has changed in it. */
import { changesBetween } from '../../tla/functions/function-changes.ts';
import { TlaFunction } from '../../tla/functions/function.ts';
import { elementsAddedTo } from '../../tla/functions/tuple.ts';
import { encodeValue, isRecord, makeTupleFrom, TlaTuple } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { EnumeratedSet } from '../../tla/sets/enumerated-set.ts';

/** Smaller collections are encoded sooner than compared. */
const leastSize = 33;
/** After a larger change, the whole may have become too large. */
const smallChangeBytes = 1 << 16;

/** Throws a TlaCodecError. `passed` is an earlier value of the variable that has a stored form. */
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
  const next =
    now instanceof EnumeratedSet &&
    before instanceof EnumeratedSet &&
    Math.min(now.size, before.size) >= leastSize
      ? changesBetween(before.tree, now.tree)
      : (now instanceof TlaFunction || isRecord(now)) && (before instanceof TlaFunction || isRecord(before))
        ? changesBetween(before, now)
        : undefined;
  if (next === undefined) return now;
  const parts: Value[] = [];
  for (let change = next(); change !== undefined; change = next()) {
    if (change.after === undefined) continue;
    parts.push(change.key);
    if (!(now instanceof EnumeratedSet)) parts.push(newParts(change.after, change.before));
  }
  return makeTupleFrom(parts);
}
