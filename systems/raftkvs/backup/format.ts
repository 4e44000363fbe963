import { createHash } from 'node:crypto';
import { compare } from 'mpcal-ts/runtime';
import { z } from 'zod';
import { byteLengthOf, bytesOf, isStoredForm, storedForm } from '../protocol/bytes.ts';
import { faultOf } from '../protocol/operation-checks.ts';
import { noLease } from '../protocol/operations.ts';
import type { StoredPair } from '../protocol/operations.ts';
import { requestLimitBytes } from '../protocol/requests.ts';
import { isRulesName } from '../protocol/rules-names.ts';

/**
 * A backup is a file of JSON lines: a header, one line for each lease, one for each pair, and the SHA-256 of all earlier
 * lines. A pair is `[key, value, created, modified, version]`, followed by its lease if it has one.
 *
 *     {"format":"raftkvs-backup","version":2,"cluster":"9f2c...","index":7,"keys":2,"revision":4,"leases":1,"level":7}
 *     {"lease":"00000000000000ab","ttl":60}
 *     ["colour","blue",2,3,2]
 *     ["lock",{"base64":"/w=="},4,4,1,"00000000000000ab"]
 *     {"sha256":"5d41..."}
 *
 * A store without revisions has version 1, in which a pair is `[key, value]`.
 */

const format = 'raftkvs-backup';
export const latestVersion = 2;

const count = z.int().nonnegative();
const plainHeader = z.object({
  cluster: z.string(),
  index: z.int(),
  keys: count,
  rules: z.string().refine(isRulesName).optional(),
});
/** The restored cluster must be able to count on. */
const revisedHeader = plainHeader.extend({
  revision: z
    .int()
    .min(1)
    .max(2 ** 51),
  leases: count,
  level: count.optional(),
});

/** The name of the cluster, the log index of the state, the number of its pairs, and its rules if they are edited. */
export type BackupHeader = z.infer<typeof plainHeader> & {
  /** Both are absent if the store has no revisions. */
  readonly revision?: number | undefined;
  readonly leases?: number | undefined;
  /** The cluster's level of features. Releases up to 0.3.0 leave it out. */
  readonly level?: number | undefined;
};

export const leaseSchema = z.object({ lease: z.string(), ttl: z.int() });

export type SavedLease = z.infer<typeof leaseSchema>;

/** A line as a server sends it, with the key and the value in their stored form. */
export type BackupRow = SavedLease | [key: string, value: string, ...rest: (number | string)[]];

/** Turns the parts of a backup into bytes, in the order of the file. */
export class BackupEncoder {
  private readonly hash = createHash('sha256');
  private hasRevisions = false;

  header({ cluster, index, keys, revision, leases, level, rules }: BackupHeader): Buffer {
    this.hasRevisions = revision !== undefined;
    const version = this.hasRevisions ? latestVersion : 1;
    return this.lines([{ format, version, cluster, index, keys, revision, leases, level, rules }]);
  }

  rows(rows: readonly BackupRow[]): Buffer {
    return this.lines(
      this.hasRevisions ? rows.map((row) => ('lease' in row ? row : row.map(written))) : rows,
    );
  }

  private lines(values: readonly object[]): Buffer {
    const bytes = Buffer.from(values.map((value) => `${JSON.stringify(value)}\n`).join(''));
    this.hash.update(bytes);
    return bytes;
  }

  end(): { readonly sha256: string; readonly bytes: Buffer } {
    const sha256 = this.hash.digest('hex');
    return { sha256, bytes: lastLine(sha256) };
  }
}

function written(item: string | number): unknown {
  const isBytes = typeof item === 'string' && !item.isWellFormed() && isStoredForm(item);
  return isBytes ? { base64: bytesOf(item).toString('base64') } : item;
}

function lastLine(sha256: string): Buffer {
  return Buffer.from(`${JSON.stringify({ sha256 })}\n`);
}

/** The message completes a sentence that starts with the name of the file. */
export class BadBackup extends Error {}

const notABackup = 'is not a backup of raftkvs. Make one with "raftkvs-client backup FILE"';

function damaged(cause: string): BadBackup {
  return new BadBackup(`is damaged: ${cause}. Use another copy`);
}

/**
 * Passes each lease and each pair of a backup to `take`, and returns the header. They may be used only once that has
 * happened, because the checksum comes last. Pairs without revisions get revision 1. Throws BadBackup.
 */
export async function decodeBackup(
  chunks: AsyncIterable<Buffer>,
  take: (item: SavedLease | StoredPair) => void,
): Promise<BackupHeader> {
  const hash = createHash('sha256');
  let header: BackupHeader | undefined;
  let number = 0;
  let rows = 0;
  const leases = new Set<unknown>();
  let lastKey: string | undefined;
  const readLine = (line: Buffer): void => {
    number += 1;
    if (header === undefined) {
      header = headerOf(parsed(line));
      rows = (header.leases ?? 0) + header.keys;
    } else if (number <= (header.leases ?? 0) + 1) take(leaseOf(parsed(line), number, leases));
    else if (number <= rows + 1) {
      const pair = pairOf(parsed(line), number, header.revision, leases);
      // A key that came twice could belong to two leases.
      if (header.revision !== undefined && lastKey !== undefined && compare(lastKey, pair.key) >= 0)
        throw damaged(`line ${number} is out of order`);
      lastKey = pair.key;
      take(pair);
    } else if (number > rows + 2) throw damaged('it continues after its checksum');
    else if (!line.equals(lastLine(hash.copy().digest('hex')))) throw damaged('its checksum does not match');
    hash.update(line);
  };
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    for (let end = rest.indexOf('\n'); end >= 0; end = rest.indexOf('\n')) {
      readLine(rest.subarray(0, end + 1));
      rest = rest.subarray(end + 1);
    }
    if (rest.length > longestLineBytes) break;
  }
  if (header === undefined) throw new BadBackup(notABackup);
  if (rest.length > longestLineBytes) throw damaged(`line ${number + 1} is too long`);
  const pairs = Math.max(0, number - 1 - (header.leases ?? 0));
  if (number < rows + 2) throw damaged(`it is cut off after ${pairs} of ${header.keys} pairs`);
  if (rest.length > 0) throw damaged('it continues after its checksum');
  return header;
}

/** JSON takes up to six bytes for a character. */
const longestLineBytes = 6 * requestLimitBytes + 128;

function parsed(line: Buffer): unknown {
  try {
    return JSON.parse(line.toString());
  } catch {
    return undefined;
  }
}

function headerOf(line: unknown): BackupHeader {
  const kind = z.object({ format: z.literal(format), version: z.int() }).safeParse(line).data;
  if (kind === undefined) throw new BadBackup(notABackup);
  if (kind.version !== 1 && kind.version !== latestVersion)
    throw new BadBackup(
      `has format ${kind.version}, but this version reads only 1 and ${latestVersion}. Upgrade raftkvs`,
    );
  const header = (kind.version === 1 ? plainHeader : revisedHeader).safeParse(line).data;
  if (header === undefined) throw damaged('its first line is incomplete');
  return header;
}

/** Adds the lease to `known`. */
function leaseOf(line: unknown, number: number, known: Set<unknown>): SavedLease {
  const saved = leaseSchema.safeParse(line).data;
  if (
    saved === undefined ||
    known.has(saved.lease) ||
    faultOf({ op: 'grant', id: saved.lease, ttl: saved.ttl, at: 0 })
  )
    throw damaged(`line ${number} is not a new lease`);
  known.add(saved.lease);
  return saved;
}

function pairOf(
  line: unknown,
  number: number,
  revision: number | undefined,
  leases: ReadonlySet<unknown>,
): StoredPair {
  const items = Array.isArray(line) ? (line as unknown[]) : [];
  const key = stringOf(items[0]);
  const value = stringOf(items[1]);
  const isWhole = revision === undefined ? items.length === 2 : items.length === 5 || items.length === 6;
  if (
    !isWhole ||
    key === undefined ||
    value === undefined ||
    byteLengthOf(key) + byteLengthOf(value) > requestLimitBytes
  )
    throw damaged(`line ${number} is not a key with its value`);
  const [created = 1, modified = 1, version = 1, lease = noLease] = items.slice(2);
  const isCount = (item: unknown, most: number): item is number =>
    typeof item === 'number' && Number.isInteger(item) && item >= 1 && item <= most;
  if (!isCount(modified, revision ?? 1) || !isCount(created, modified) || !isCount(version, 2 ** 51))
    throw damaged(`line ${number} has impossible revisions`);
  if (lease !== noLease && !leases.has(lease)) throw damaged(`line ${number} names an unknown lease`);
  return { key, value, created, modified, version, lease: lease as string };
}

function stringOf(item: unknown): string | undefined {
  if (typeof item === 'string') return item;
  const base64 = (item as { readonly base64?: unknown } | null | undefined)?.base64;
  return typeof base64 === 'string' ? storedForm(Buffer.from(base64, 'base64')) : undefined;
}
