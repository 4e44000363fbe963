import { randomBytes } from 'node:crypto';
import type { Level } from 'level';
import { ResourceError } from '../errors.ts';
import type { IdentifiedStorage } from './identified-storage.ts';
import { Location } from './leveldb/location.ts';

/** Separates user keys from the storage's metadata. */
export const dataPrefix = 'data:';
const ownerKey = 'meta:identity';
export const incarnationKey = 'meta:incarnation';

export type Database = Level<string, Uint8Array>;

export type Identity = Pick<IdentifiedStorage, 'incarnation' | 'origin'>;

/**
 * Reads a database's owner and incarnation. Initialises both in a new database, and gives a copy a new incarnation.
 * @param owner The expected owner, or undefined to accept any. A mismatch throws STORAGE_IDENTITY_MISMATCH.
 * @param aliases Other names of that owner.
 */
export async function identify(
  database: Database,
  directory: string,
  owner: string | undefined,
  aliases: readonly string[] = [],
): Promise<Identity & { readonly location: Location; readonly identity: string | undefined }> {
  const [foundOwner, found] = (await database.getMany([ownerKey, incarnationKey])).map(textOf);
  const keys = await database.keys({ limit: 3 }).all();
  const hasData = keys.some((key) => key !== ownerKey && key !== incarnationKey);
  if (owner !== undefined && ![owner, ...aliases].some((name) => name === foundOwner)) {
    if (foundOwner !== undefined) {
      throw mismatch(directory, `belongs to "${foundOwner}", but "${owner}" was to use it`);
    }
    if (hasData) throw mismatch(directory, `does not say whose data it holds, but "${owner}" was to use it`);
    await setOwner(database, owner);
  }
  const location = new Location(directory);
  const { identity, isRecorded } = identityBy(found, hasData, (recorded) => location.matches(recorded));
  if (!isRecorded)
    await put(
      database,
      incarnationKey,
      [identity.incarnation, identity.origin, ...location.record()].join('\n'),
    );
  return { ...identity, location, identity: foundOwner ?? owner };
}

/** The identity that `identify` would give to a directory with data. Changes nothing. */
export function identityOf(directory: string, record: Uint8Array | undefined): Identity {
  return identityBy(textOf(record), true, (recorded) => {
    try {
      return new Location(directory, true).matches(recorded);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
      throw error;
    }
  }).identity;
}

function identityBy(
  found: string | undefined,
  hasData: boolean,
  matches: Location['matches'],
): { readonly identity: Identity; readonly isRecorded: boolean } {
  const [incarnation = '', origin, ...recorded] = found?.split('\n') ?? [];
  const inherited = found === undefined ? 'upgrade' : 'copy';
  const isSame = matches(recorded);
  const identity: Identity = isSame
    ? { incarnation, origin: origin as Identity['origin'] }
    : { incarnation: randomBytes(8).toString('hex'), origin: hasData ? inherited : 'empty' };
  const predatesStamps = recorded.length === 1;
  return { identity, isRecorded: isSame && !predatesStamps };
}

export function setOwner(database: Database, owner: string): Promise<void> {
  return put(database, ownerKey, owner);
}

function put(database: Database, key: string, text: string): Promise<void> {
  return database.put(key, new TextEncoder().encode(text), { sync: true });
}

function textOf(bytes: Uint8Array | undefined): string | undefined {
  return bytes === undefined ? undefined : new TextDecoder().decode(bytes);
}

function mismatch(directory: string, what: string): ResourceError {
  return new ResourceError(
    'STORAGE_IDENTITY_MISMATCH',
    `the database in ${directory} ${what}; choose another data directory`,
  );
}
