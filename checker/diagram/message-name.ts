import type { Value } from '../../runtime/tla/index.ts';
import { ModelValue, TlaRecord, TlaTuple, toTlaString } from '../../runtime/tla/index.ts';
import type { Arrow } from './diagram.ts';
import type { SpecIndex } from './spec-index.ts';

/** The box of the receiver has the whole message. */
const longestArguments = 240;
const mostFields = 3;
/** The likelier names come first. */
const tagFields = [/^m?(?:type?|tpe|kind|tag)$/i, /(?:type|kind|tag)$|^(?:op|cmd)$/i];
const addressField = /^m?(?:from|to|src|dst|source|dest|sender|receiver)$/i;

/**
 * Names a message by its tag: a field such as `type`, `kind` or `op` of a record, the first element of a tuple, or the
 * message itself. Any other record is named after the definition that has its fields, or else after those fields. The
 * rest is named after `variable`.
 */
export function messageName(
  message: Value,
  variable: string,
  spec: SpecIndex,
): Required<Pick<Arrow, 'name' | 'args'>> {
  const parts = partsOf(message);
  const nameOf = ([field, value]: Part): string | undefined => {
    if (typeof value === 'string' || value instanceof ModelValue) return spec.nameOf(String(value));
    if (typeof value !== 'number') return undefined;
    if (field !== undefined) return spec.nameOfCode(field, value) ?? `${field} ${value}`;
    return value === message ? spec.nameOfCode(variable, value) : undefined;
  };
  const fields = parts.flatMap(([field]) => field ?? []);
  const candidates =
    fields.length === 0
      ? parts.slice(0, 1)
      : tagFields.flatMap((pattern) => parts.filter(([field = '']) => pattern.test(field)));
  const tag = candidates.find((part) => nameOf(part) !== undefined);
  const contents = fields.filter((field) => !addressField.test(field));
  const shape = contents.slice(0, mostFields).join('+');
  const args = parts
    .filter((part) => part !== tag)
    .sort((a, b) => rankOf(a) - rankOf(b))
    .map(([field, value]) => (field === undefined ? '' : `${field} = `) + toTlaString(value))
    .join(', ');
  return {
    name:
      (tag && nameOf(tag)) ??
      spec.nameOfRecord(fields) ??
      (shape || (fields.length > 0 ? 'message' : variable)),
    args: args.length <= longestArguments ? args : `${args.slice(0, longestArguments)}…`,
  };
}

type Part = readonly [field: string | undefined, value: Value];

/** A line has room for a few fields. Numbers and flags say most in least space, and the arrow shows the addresses. */
function rankOf([field, value]: Part): number {
  if (field === undefined) return 0;
  return addressField.test(field) ? 2 : Number(typeof value !== 'number' && typeof value !== 'boolean');
}

function partsOf(message: Value): readonly Part[] {
  if (message instanceof TlaRecord)
    return Array.from({ length: message.size }, (_, at) => [String(message.keyAt(at)), message.valueAt(at)]);
  const elements = message instanceof TlaTuple && message.length > 0 ? message.toArray() : [message];
  return elements.map((element) => [undefined, element]);
}
