import { crc32 } from 'node:zlib';
import { DurableStore } from '../../kernel/durability/durable-store.ts';
import type { Storage } from '../../kernel/environment.ts';
import { reasonOf } from '../../kernel/errors.ts';
import { decodeReplacing } from '../../tla/codec/decode.ts';
import type { IntegerReplacer } from '../../tla/codec/decode.ts';
import { encodeAfterHeader } from '../../tla/codec/encode.ts';
import { TlaCodecError } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { ResourceError } from '../errors.ts';

/** The durability domain of persistent resources: a DurableStore, or an object with its storage. */
export interface DurableDomain {
  readonly storage: Storage;
}

/** The domain as a dependency list, or undefined if it is not a DurableStore. */
export function storesOf(domain: DurableDomain): readonly DurableStore[] | undefined {
  return domain instanceof DurableStore ? domain.alone : undefined;
}

export type StoredEntry = readonly [key: string, record: Uint8Array];

/** The storage, after pending writes of an earlier resource of the same name. */
export async function settledStorage(domain: DurableDomain): Promise<Storage> {
  if (domain instanceof DurableStore) {
    await new Promise<void>((resolve) => domain.release(resolve, () => resolve()));
  }
  return domain.storage;
}

/** Reads the records under `prefix`. */
export async function storedEntries(domain: DurableDomain, prefix: string): Promise<readonly StoredEntry[]> {
  return (await settledStorage(domain)).entries(prefix);
}

/** The keys of each kind of persistent resource begin with these. */
export const keyPrefixes = { value: 'value:', log: 'log:', structure: 'structure:', file: 'file:' } as const;

/**
 * Escapes a name for use in a storage key. Anything but letters, digits and `_` becomes `%` and its UTF-16 code. A name
 * then cannot contain a separator, and keys are ASCII, which every store sorts the same way.
 */
export function escapedName(name: string): string {
  return name.replace(/[^A-Za-z0-9_]/g, (unit) => `%${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

export function unescapedName(escaped: string): string {
  return escaped.replace(/%(.{4})/g, (_, code: string) => String.fromCharCode(parseInt(code, 16)));
}

const formatVersion = 1;
const headerBytes = 5;

/** Encodes a record: the format version, a checksum of key and value, and the value. */
export function sealRecord(key: string, value: Value): Uint8Array {
  return sealed(key, encodeAfterHeader(value, headerBytes));
}

/** The same for bytes that are no value. */
export function sealBytes(key: string, payload: Uint8Array): Uint8Array {
  const record = Buffer.allocUnsafe(headerBytes + payload.length);
  record.set(payload, headerBytes);
  return sealed(key, record);
}

function sealed(key: string, record: Buffer): Uint8Array {
  record[0] = formatVersion;
  record.writeUInt32BE(checksumOf(key, record.subarray(headerBytes)), 1);
  return record;
}

/** Decodes a record. Throws STORAGE_CORRUPT unless `sealRecord` produced it for this key. */
export function openRecord(
  key: string,
  record: Uint8Array,
  replace: IntegerReplacer = (integer) => refuseInteger(key, integer),
): Value {
  const payload = openBytes(key, record);
  try {
    return decodeReplacing(payload, replace);
  } catch (error) {
    if (!(error instanceof TlaCodecError)) throw error;
    throw corrupt(`the record ${key} is no value: ${reasonOf(error)}`, { cause: error });
  }
}

/** The payload of a record. Throws as `openRecord` does. */
export function openBytes(key: string, record: Uint8Array): Uint8Array {
  if (record.length < headerBytes) throw corrupt(`the record ${key} is cut off`);
  if (record[0] !== formatVersion) {
    throw corrupt(
      `the record ${key} has format ${record[0]}, but this version reads format ${formatVersion}`,
    );
  }
  const view = new DataView(record.buffer, record.byteOffset, record.byteLength);
  const payload = record.subarray(headerBytes);
  if (view.getUint32(1) !== checksumOf(key, payload)) throw corrupt(`the record ${key} has a wrong checksum`);
  return payload;
}

function refuseInteger(key: string, integer: number): never {
  throw corrupt(
    `the record ${key} holds the integer ${integer}, which is beyond 2^53 - 1. The record is intact: call repairStoredIntegers once to replace such numbers`,
  );
}

export function corrupt(what: string, options?: ErrorOptions): ResourceError {
  return new ResourceError('STORAGE_CORRUPT', `the stored data is corrupt: ${what}`, options);
}

/** The checksum includes the key, so a record under the wrong key is rejected. */
function checksumOf(key: string, payload: Uint8Array): number {
  return crc32(payload, crc32(key));
}

const claims = new WeakMap<Storage, Set<string>>();

/**
 * Runs `open` on a key that no other open resource uses. The resource gets the function that releases the key. A failure
 * releases it too.
 */
export async function withKey<T>(
  { storage }: DurableDomain,
  key: string,
  what: string,
  open: (releaseKey: () => void) => Promise<T>,
): Promise<T> {
  // JavaScript callers may pass the database itself, which has no `storage`.
  if (storage === undefined)
    throw new ResourceError(
      'RESOURCE_BAD_OPTION',
      `${what} needs a store; pass new DurableStore(storage, scheduler)`,
    );
  const keys = claims.get(storage) ?? new Set();
  if (keys.has(key)) {
    throw new ResourceError('RESOURCE_BAD_OPTION', `${what} is open already; give each its own name`);
  }
  claims.set(storage, keys.add(key));
  try {
    return await open(() => void keys.delete(key));
  } catch (error) {
    keys.delete(key);
    throw error;
  }
}
