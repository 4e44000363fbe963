import { failIncomparable } from './errors.ts';
import type { Site } from './site.ts';
import { comparesWithAll, currentStandIns } from './stand-ins.ts';
import type { Value } from './value.ts';
import { Kind } from './value.ts';

/**
 * `=`. As in TLC, comparing values of different types is an error (code `incomparable`), while sets, tuples and
 * functions of different size, length or domain are simply unequal. A model value is comparable with everything.
 */
export function equals(a: Value, b: Value, at?: Site): boolean {
  // A separate comparison for each common type lets V8 avoid a call.
  if (typeof a === 'number' && typeof b === 'number') return a === b;
  if (typeof a === 'string' && typeof b === 'string') return a === b;
  if (a === b) return true;
  if (typeof a === 'object') {
    if (a.kind === Kind.ModelValue) return false;
    if (typeof b === 'object') {
      if (b.kind === Kind.ModelValue) return false;
      if (a.kind >> 4 === b.kind >> 4) return a.equalTo(b, at);
    }
    return ofOtherType(a, b, at);
  }
  if (typeof a === typeof b) return false;
  if (typeof b === 'object' && b.kind === Kind.ModelValue) return false;
  return ofOtherType(a, b, at);
}

function ofOtherType(a: Value, b: Value, at: Site | undefined): false {
  if (!comparesWithAll(a) && !comparesWithAll(b)) return failIncomparable(a, b, at);
  currentStandIns()?.onMixedKinds?.(a, b, at);
  return false;
}

/** `#`. */
export function notEquals(a: Value, b: Value, at?: Site): boolean {
  return !equals(a, b, at);
}
