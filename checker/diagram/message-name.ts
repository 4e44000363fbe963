import type { Value } from '../../runtime/tla/index.ts';
import { ModelValue, TlaRecord, TlaTuple, toTlaString } from '../../runtime/tla/index.ts';
import type { Arrow } from './diagram.ts';
import type { SpecIndex } from './spec-index.ts';

/** The box of the receiver has the whole message. */
const longestArguments = 240;
const tagField = /(?:type|kind|tag)$|^op$/i;
const addressField = /^m?(?:from|to|src|dst|source|dest|sender|receiver)$/i;

/**
 * Names a message by its tag: the field `type`, `mtype`, `kind`, `tag` or `op` of a record, the first element of a
 * tuple, or the message itself. A message without a tag is named after `variable`.
 */
export function messageName(
  message: Value,
  variable: string,
  spec: SpecIndex,
): Required<Pick<Arrow, 'name' | 'args'>> {
  const parts = partsOf(message);
  const tag = parts.find(
    ([field, value], index) =>
      (typeof value === 'string' || value instanceof ModelValue) &&
      (field === undefined ? index === 0 : tagField.test(field)),
  );
  const args = parts
    .filter((part) => part !== tag)
    .sort((a, b) => rankOf(a) - rankOf(b))
    .map(([field, value]) => (field === undefined ? '' : `${field} = `) + toTlaString(value))
    .join(', ');
  return {
    name: tag === undefined ? variable : spec.nameOf(String(tag[1])),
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
