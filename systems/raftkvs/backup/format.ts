import { createHash } from 'node:crypto';
import { z } from 'zod';
import { isStorable, requestLimitBytes } from '../protocol/requests.ts';
import type { KeyValue } from '../protocol/requests.ts';

/**
 * A backup is a file of JSON lines: a header, one `[key, value]` for each pair, and the SHA-256 of all earlier lines.
 *
 *     {"format":"raftkvs-backup","version":1,"cluster":"9f2c...","index":7,"keys":1}
 *     ["colour","blue"]
 *     {"sha256":"5d41..."}
 */

const format = 'raftkvs-backup';
const version = 1;

const headerSchema = z.object({ cluster: z.string(), index: z.int(), keys: z.int().nonnegative() });

/** The name of the cluster, the log index of the state, and the number of its pairs. */
export type BackupHeader = z.infer<typeof headerSchema>;

/** Turns the parts of a backup into bytes, in the order of the file. */
export class BackupEncoder {
  private readonly hash = createHash('sha256');

  header({ cluster, index, keys }: BackupHeader): Buffer {
    return this.lines([{ format, version, cluster, index, keys }]);
  }

  lines(values: readonly object[]): Buffer {
    const bytes = Buffer.from(values.map((value) => `${JSON.stringify(value)}\n`).join(''));
    this.hash.update(bytes);
    return bytes;
  }

  end(): { readonly sha256: string; readonly bytes: Buffer } {
    const sha256 = this.hash.digest('hex');
    return { sha256, bytes: lastLine(sha256) };
  }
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
 * Passes each pair of a backup to `take`, and returns the header. The pairs may be used only once that has happened,
 * because the checksum comes last. Throws BadBackup.
 */
export async function decodeBackup(
  chunks: AsyncIterable<Buffer>,
  take: (pair: KeyValue) => void,
): Promise<BackupHeader> {
  const hash = createHash('sha256');
  let header: BackupHeader | undefined;
  let number = 0;
  const readLine = (line: Buffer): void => {
    number += 1;
    if (header === undefined) header = headerOf(parsed(line));
    else if (number <= header.keys + 1) take(pairOf(parsed(line), number));
    else if (number > header.keys + 2) throw damaged('it continues after its checksum');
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
  if (number < header.keys + 2) throw damaged(`it is cut off after ${number - 1} of ${header.keys} pairs`);
  if (rest.length > 0) throw damaged('it continues after its checksum');
  return header;
}

/** JSON takes up to six bytes for a character. */
const longestLineBytes = 6 * requestLimitBytes + 16;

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
  if (kind.version !== version)
    throw new BadBackup(
      `has format ${kind.version}, but this version reads only ${version}. Upgrade raftkvs`,
    );
  const header = headerSchema.safeParse(line).data;
  if (header === undefined) throw damaged('its first line is incomplete');
  return header;
}

function pairOf(line: unknown, number: number): KeyValue {
  const [key, value] = Array.isArray(line) && line.length === 2 ? (line as unknown[]) : [];
  if (typeof key !== 'string' || typeof value !== 'string' || !isStorable(key, value))
    throw damaged(`line ${number} is not a key with its value`);
  return [key, value];
}
