/**
 * The `next` of a page is its last key, but a long key does not fit into the next URL. Its start and its hash then stand
 * in for it. Any server finds the key again, so none has to remember a listing. A key that is not text goes in hexadecimal.
 */
import { createHash } from 'node:crypto';
import { Problem } from '../gateway/problems.ts';
import { bytesOf, storedForm } from '../protocol/bytes.ts';
import type { Keyspace } from './keyspace.ts';

/** The room for `prefix` and `after`, when percent-encoded. The rest of the 16 KB is for headers. */
const roomBytes = 12_000;
/** Decoding puts U+FFFD where the text of a key ends. */
const headPattern = /^[^\ufffd]{0,200}/u;
const cursorPattern = /^(.{0,200})~sha256~([\da-f]{64})$/su;
const bytesPattern = /^~bytes~((?:[\da-f]{2})+)$/u;

function hashOf(key: string): string {
  return createHash('sha256').update(bytesOf(key)).digest('hex');
}

/** @param key In its stored form. */
export function cursorOf(key: string, prefix = ''): string {
  const whole = key.isWellFormed() ? key : `~bytes~${bytesOf(key).toString('hex')}`;
  const fits = new URLSearchParams({ prefix, key: whole }).toString().length <= roomBytes;
  if (fits && !cursorPattern.test(key) && !bytesPattern.test(key)) return whole;
  return `${headPattern.exec(bytesOf(key).toString())?.[0]}~sha256~${hashOf(key)}`;
}

/** Returns the key after which a listing continues. Throws RAFTKVS_BAD_REQUEST if a deletion has made that unknown. */
export async function keyOfCursor(keyspace: Keyspace, cursor: string): Promise<string> {
  const bytes = storedForm(Buffer.from(bytesPattern.exec(cursor)?.[1] ?? '', 'hex'));
  if (!bytes.isWellFormed()) return bytes;
  const [, head, hash] = cursorPattern.exec(cursor) ?? [];
  if (head === undefined) return cursor;
  const { found, isEmpty } = await keyspace.findKey(head, (key) => hashOf(key) === hash);
  if (found !== undefined) return found;
  if (isEmpty) return head;
  const message =
    'the long key at which the last page ended was deleted, and others begin like it; list again';
  throw new Problem('RAFTKVS_BAD_REQUEST', message);
}
