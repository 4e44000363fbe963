/** The words of a schema's errors. Input may be huge or hostile, so they never quote more than the start of it. */
import { isPlainMap, isPlainObject, isPlainSet } from '../tla/host/plain.ts';
import { classOf } from '../tla/host/to-value.ts';
import { ModelValue, TlaObject, TlaRecord, TlaSet, TlaTuple } from '../tla/index.ts';

const SHOWN_CHARACTERS = 40;
const SHOWN_ITEMS = 12;

/** Completes "is ...". */
export function described(found: unknown): string {
  if (typeof found === 'string')
    return JSON.stringify(found.length > SHOWN_CHARACTERS ? `${found.slice(0, SHOWN_CHARACTERS)}...` : found);
  if (typeof found === 'bigint') return `the bigint ${found}`;
  if (typeof found === 'function' || typeof found === 'symbol') return `a ${typeof found}`;
  if (typeof found !== 'object' || found === null) return String(found);
  if (found instanceof TlaObject) return describedValue(found);
  if (Array.isArray(found)) return `an array of length ${found.length}`;
  if (isPlainSet(found)) return 'a Set';
  if (isPlainMap(found)) return 'a Map';
  return isPlainObject(found) ? 'an object' : `an instance of ${classOf(found)}`;
}

function describedValue(found: TlaObject): string {
  if (found instanceof ModelValue) return `the model value ${described(found.name).slice(1, -1)}`;
  if (found instanceof TlaTuple) return `a sequence of length ${found.length}`;
  if (found instanceof TlaRecord) return 'a record';
  return found instanceof TlaSet ? 'a set' : 'a function';
}

/** Such as `a, b or c`. */
export function listed(items: readonly string[], conjunction: 'and' | 'or'): string {
  const distinct = [...new Set(items)];
  if (distinct.length > SHOWN_ITEMS)
    distinct.splice(SHOWN_ITEMS, Infinity, `${distinct.length - SHOWN_ITEMS} more`);
  const last = distinct.pop() ?? 'nothing';
  return distinct.length === 0 ? last : `${distinct.join(', ')} ${conjunction} ${last}`;
}
