/** Messages in the JSON of etcd's gateway. Bytes are in base64, integers are strings, and defaults are left out. */
import { messageOf } from '../../../shared/text.ts';
import { bytesOf, storedForm } from '../../protocol/bytes.ts';
import { mostDepth } from '../grpc.ts';
import { boolean, bytes, hexId, int64, integer, Message, text, unsignedHexId } from '../protobuf.ts';
import type { Field, Kind } from '../protobuf.ts';
import { etcdError, ownError } from '../statuses.ts';
import { parseExactly, spellingOf, stringOf } from './tokens.ts';

type Data = Record<string, unknown>;

interface Form {
  readonly expected: string;
  /** Undefined if the JSON does not fit. */
  readonly read: (json: unknown) => unknown;
  readonly write: (value: never) => unknown;
}

/** etcd takes the quotes off, and reads the rest as JSON. So it accepts " 7 ", and "null" for zero, but not "07". */
const quoted = /^" *([^ ]+) *"$/u;

/** Undefined unless the text is an integer in plain digits that has at most this many bits. */
function integerOf(digits: string, bits: number, isSigned: boolean): bigint | undefined {
  if (!/^-?(?:0|[1-9]\d{0,19})$/u.test(digits) || (!isSigned && digits.startsWith('-'))) return undefined;
  const value = BigInt(digits);
  return (isSigned ? BigInt.asIntN(bits, value) : BigInt.asUintN(bits, value)) === value ? value : undefined;
}

function integerForm<T>(
  convert: (value: bigint) => T,
  write: (value: T) => string = String,
  isSigned = true,
): Form {
  const read = (json: unknown): T | undefined => {
    const spelling = spellingOf(json);
    const digits = quoted.exec(spelling)?.[1] ?? spelling;
    const value = digits === 'null' ? 0n : integerOf(digits, 64, isSigned);
    return value === undefined ? undefined : convert(value);
  };
  const expected = `${isSigned ? 'an' : 'an unsigned'} integer of 64 bits, without a fraction or an exponent`;
  return { expected, read, write };
}

function readBytes(json: unknown): string | undefined {
  if (Array.isArray(json)) {
    const isByte = (item: unknown): boolean =>
      item === null || (typeof item === 'number' && (item & 0xff) === item);
    return json.every(isByte) ? storedForm(Buffer.from(json as number[])) : undefined;
  }
  const base64 = stringOf(json);
  if (base64 === undefined) return undefined;
  const letters = base64.replace(/[\r\n]/gu, '');
  const isBase64 = letters.length % 4 === 0 && !/[^A-Za-z\d+/=]|=[^=]|===/u.test(letters);
  return isBase64 ? storedForm(Buffer.from(letters, 'base64')) : undefined;
}

const hexOf = (value: bigint): string => BigInt.asUintN(64, value).toString(16).padStart(16, '0');
const safest = Number.MAX_SAFE_INTEGER;

const forms = new Map<Kind<unknown>, Form>([
  [integer, integerForm((value) => Math.max(-safest, Math.min(Number(value), safest)))],
  [int64, integerForm((value) => value)],
  [hexId, integerForm(hexOf, (id) => String(BigInt.asIntN(64, BigInt(`0x${id}`))))],
  [unsignedHexId, integerForm(hexOf, (id) => String(BigInt(`0x${id}`)), false)],
  [
    boolean,
    {
      expected: 'true or false',
      read: (json) => (typeof json === 'boolean' ? json : undefined),
      write: Boolean,
    },
  ],
  [text, { expected: 'a string', read: stringOf, write: String }],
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
        if (names.includes(json as string)) return names.indexOf(json as string);
        const value = json === null ? 0n : integerOf(spellingOf(json), 32, true);
        return value === undefined ? undefined : Number(value);
      },
      write: (value: number) => names[value] ?? value,
    }
  );
}

/** Returns a draft. As in etcd, unknown names are ignored. Throws a Status. */
export function parseJson(type: Message<unknown>, source: string): unknown {
  let json: unknown;
  try {
    json = parseExactly(source);
  } catch (error) {
    throw ownError('INVALID_ARGUMENT', `the request is not JSON: ${messageOf(error)}`);
  }
  return read(type, json, 'request', 0);
}

function refuse(path: string, expected: string): never {
  throw ownError('INVALID_ARGUMENT', `${path} must be ${expected}`);
}

function read(kind: Kind<unknown>, json: unknown, path: string, depth: number): unknown {
  const { item } = kind;
  if (kind instanceof Message) return readFields(kind.fields, json, path, depth + 1);
  if (item === undefined) return formOf(kind).read(json) ?? refuse(path, formOf(kind).expected);
  return Array.isArray(json)
    ? json.map((each, index) => read(item, each, `${path}[${index}]`, depth))
    : refuse(path, 'a list');
}

function readFields(fields: readonly Field[], json: unknown, path: string, depth: number): Data {
  // Only transactions can nest.
  if (depth > 2 * mostDepth) throw etcdError('tooManyOperations');
  if (typeof json !== 'object' || json === null || Array.isArray(json)) refuse(path, 'an object');
  const draft: Data = {};
  let chosen: string | undefined;
  for (const { name, protoName, kind, isChoice } of fields) {
    // etcd also takes a name in camel case.
    const value = (protoName.includes('_') ? (json as Data)[name] : undefined) ?? (json as Data)[protoName];
    if (value === undefined || value === null) continue;
    if (isChoice && chosen !== undefined) refuse(`${path}.${protoName}`, `left out beside ${chosen}`);
    if (isChoice) chosen = protoName;
    draft[name] = read(kind, value, `${path}.${protoName}`, depth);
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
  let last = '';
  let closing = '';
  let output = '{';
  for (const part of parts) {
    for (const [name, value] of Object.entries(jsonOf(type, type.decode(part)) as Data)) {
      const whole = JSON.stringify(value);
      const isList = Array.isArray(value);
      const open = isList ? whole.slice(0, -1) : whole;
      output += name === last ? `,${open.slice(1)}` : `${closing}${last && ','}"${name}":${open}`;
      last = name;
      closing = isList ? ']' : '';
    }
    if (output.length < 64 * 1024) continue;
    yield output;
    output = '';
  }
  yield `${output}${closing}}`;
}
