/** Messages in the JSON of etcd's gateway. Bytes are in base64, integers are strings, and defaults are left out. */
import { messageOf } from '../../../shared/text.ts';
import { bytesOf, storedForm } from '../../protocol/bytes.ts';
import { boolean, bytes, hexId, int64, integer, Message, text, unsignedHexId } from '../protobuf.ts';
import type { Field, Kind } from '../protobuf.ts';
import { ownError } from '../statuses.ts';

type Data = Record<string, unknown>;

interface Form {
  readonly expected: string;
  /** Undefined if the JSON does not fit. */
  readonly read: (json: unknown) => unknown;
  readonly write: (value: never) => unknown;
}

/** JSON.parse would round long numbers, so they become strings with a zero byte in front. */
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/gsu;

function integerForm<T>(convert: (value: bigint) => T, write: (value: T) => string = String): Form {
  const read = (json: unknown): T | undefined => {
    const digits = Number.isSafeInteger(json) ? String(json) : json;
    if (typeof digits !== 'string' || !/^\0?-?\d{1,19}$/u.test(digits)) return undefined;
    const value = BigInt(digits.replace('\0', ''));
    return BigInt.asIntN(64, value) === value ? convert(value) : undefined;
  };
  return { expected: 'an integer of 64 bits', read, write };
}

function readBytes(json: unknown): string | undefined {
  if (Array.isArray(json) && json.every((byte) => typeof byte === 'number' && (byte & 0xff) === byte))
    return storedForm(Buffer.from(json as number[]));
  if (typeof json !== 'string') return undefined;
  const letters = json.replace(/[\r\n]/gu, '');
  const isBase64 = letters.length % 4 === 0 && !/[^A-Za-z\d+/=]|=[^=]|===/u.test(letters);
  return isBase64 ? storedForm(Buffer.from(letters, 'base64')) : undefined;
}

const hexOf = (value: bigint): string => BigInt.asUintN(64, value).toString(16).padStart(16, '0');
const safest = Number.MAX_SAFE_INTEGER;

const forms = new Map<Kind<unknown>, Form>([
  [integer, integerForm((value) => Math.max(-safest, Math.min(Number(value), safest)))],
  [int64, integerForm((value) => value)],
  [hexId, integerForm(hexOf, (id) => String(BigInt.asIntN(64, BigInt(`0x${id}`))))],
  [unsignedHexId, integerForm(hexOf, (id) => String(BigInt(`0x${id}`)))],
  [
    boolean,
    {
      expected: 'true or false',
      read: (json) => (typeof json === 'boolean' ? json : undefined),
      write: Boolean,
    },
  ],
  [
    text,
    { expected: 'a string', read: (json) => (typeof json === 'string' ? json : undefined), write: String },
  ],
  [
    bytes,
    {
      expected: 'base64 with padding',
      read: readBytes,
      write: (value: string) => bytesOf(value).toString('base64'),
    },
  ],
]);

/** Any other scalar is an enumeration. */
function formOf(kind: Kind<unknown>): Form {
  const { names = [] } = kind;
  return (
    forms.get(kind) ?? {
      expected: `one of ${names.join(', ')}`,
      read: (json) => {
        if (typeof json === 'number') return (json | 0) === json ? json : undefined;
        return names.includes(json as string) ? names.indexOf(json as string) : undefined;
      },
      write: (value: number) => names[value] ?? value,
    }
  );
}

/** Returns a draft. As in etcd, unknown names are ignored. Throws a Status. All strings of the source must be closed. */
export function parseJson(type: Message<unknown>, source: string): unknown {
  const exact = (token: string): string => (/^-?\d{16,}$/u.test(token) ? `"\\u0000${token}"` : token);
  let json: unknown;
  try {
    json = JSON.parse(/[:\s-]\d{16}/u.test(source) ? source.replace(stringOrNumber, exact) : source);
  } catch (error) {
    throw ownError('INVALID_ARGUMENT', `the request is not JSON: ${messageOf(error)}`);
  }
  return read(type, json, 'request');
}

function refuse(path: string, expected: string): never {
  throw ownError('INVALID_ARGUMENT', `${path} must be ${expected}`);
}

function read(kind: Kind<unknown>, json: unknown, path: string): unknown {
  const { item } = kind;
  if (kind instanceof Message) return readFields(kind.fields, json, path);
  if (item === undefined) return formOf(kind).read(json) ?? refuse(path, formOf(kind).expected);
  return Array.isArray(json)
    ? json.map((each, index) => read(item, each, `${path}[${index}]`))
    : refuse(path, 'a list');
}

function readFields(fields: readonly Field[], json: unknown, path: string): Data {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) refuse(path, 'an object');
  const draft: Data = {};
  let chosen: string | undefined;
  for (const { name, protoName, kind, isChoice } of fields) {
    // etcd also takes a name in camel case.
    const value = (protoName.includes('_') ? (json as Data)[name] : undefined) ?? (json as Data)[protoName];
    if (value === undefined || value === null) continue;
    if (isChoice && chosen !== undefined) refuse(`${path}.${protoName}`, `left out beside ${chosen}`);
    if (isChoice) chosen = protoName;
    draft[name] = read(kind, value, `${path}.${protoName}`);
  }
  return draft;
}

/** The JSON of a value or a draft, as data for JSON.stringify. */
export function jsonOf(kind: Kind<unknown>, value: unknown): unknown {
  const { item } = kind;
  if (item !== undefined) return (value as readonly unknown[]).map((each) => jsonOf(item, each));
  if (!(kind instanceof Message)) return formOf(kind).write(value as never);
  const json: Data = {};
  for (const field of kind.fields) {
    const inner = (value as Data)[field.name];
    if (inner === undefined || inner === field.kind.absent || (Array.isArray(inner) && inner.length === 0))
      continue;
    json[field.protoName] = jsonOf(field.kind, inner);
  }
  return json;
}

/** Translates the consecutive parts of an encoding one by one. Only a list may continue in the next part. */
export function* textsOf(type: Message<unknown>, parts: readonly Buffer[]): Generator<string, undefined> {
  let [last, closing, output] = ['', '', '{'];
  for (const part of parts) {
    for (const [name, value] of Object.entries(jsonOf(type, type.decode(part)) as Data)) {
      const [whole, isList] = [JSON.stringify(value), Array.isArray(value)];
      const open = isList ? whole.slice(0, -1) : whole;
      output += name === last ? `,${open.slice(1)}` : `${closing}${last && ','}"${name}":${open}`;
      [last, closing] = [name, isList ? ']' : ''];
    }
    if (output.length < 64 * 1024) continue;
    yield output;
    output = '';
  }
  yield `${output}${closing}}`;
}
