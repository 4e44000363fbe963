/** A compaction of all keys could take minutes. This divides them into ranges whose tables have a bounded size. */
import { ResourceError } from '../../errors.ts';

const pieceBytes = 16 * 2 ** 20;

/** Keys are UTF-8, which never has this byte. */
const unusedByte = 0xff;
const firstKey = Buffer.of(0);
const endOfKeys = Buffer.of(unusedByte);
const beyondTables = Buffer.of(unusedByte, unusedByte);
/** No table overlaps this range. */
export const emptyPiece: Piece = { start: beyondTables, end: beyondTables };

export interface TableRange {
  readonly level: number;
  readonly bytes: number;
  readonly smallest: Buffer;
  readonly largest: Buffer;
}

/** The keys from `start` up to, but not including, `end`. */
export interface Piece {
  readonly start: Buffer;
  readonly end: Buffer;
}

/** For example: ` 17:1048576['a' @ 5 : 1 .. 'd' @ 9 : 0]`. Each key has its sequence number and its kind. */
const tableLine = /^ \d+:(\d+)\['(.*?)' @ \d+ : \d \.\. '(.*)' @ \d+ : \d\]$/;

/** Parses LevelDB's property `leveldb.sstables`. The MANIFEST has the same, but behind all changes since the opening. */
export function tablesIn(property: string): TableRange[] {
  return property
    .split(/^--- level \d+ ---\n/m)
    .slice(1)
    .flatMap((lines, level) =>
      lines
        .split('\n')
        .slice(0, -1)
        .map((line) => tableOf(line, level)),
    );
}

function tableOf(line: string, level: number): TableRange {
  const [, bytes, smallest, largest] = tableLine.exec(line) ?? [];
  if (smallest === undefined || largest === undefined)
    throw new ResourceError('STORAGE_UNUSABLE', `LevelDB lists a table in an unknown form: ${line}`);
  return { level, bytes: Number(bytes), smallest: keyOf(smallest), largest: keyOf(largest) };
}

/** LevelDB does not escape a backslash, so a key may be misread. That only moves the border between two pieces. */
function keyOf(escaped: string): Buffer {
  const text = escaped.replace(/\\x([0-9a-f]{2})/g, (_, code: string) =>
    String.fromCharCode(parseInt(code, 16)),
  );
  return Buffer.from(text, 'latin1');
}

/** Consecutive pieces that cover all keys. */
export function piecesOf(tables: readonly TableRange[]): Piece[] {
  const pieces: Piece[] = [];
  let start: Buffer = firstKey;
  let bytes = 0;
  for (const table of tables.toSorted((a, b) => a.largest.compare(b.largest))) {
    bytes += table.bytes;
    const end = unusedKeyAfter(table.largest);
    if (bytes < pieceBytes || end.compare(start) <= 0 || end.compare(endOfKeys) >= 0) continue;
    pieces.push({ start, end });
    start = end;
    bytes = 0;
  }
  pieces.push({ start, end: endOfKeys });
  return pieces;
}

/** Keys that no entry can have: one inside each table that starts in the piece, and one at each of its ends. */
export function unusedKeysIn({ start, end }: Piece, tables: readonly TableRange[]): Buffer[] {
  const inner = tables
    .map(({ smallest }) => smallest)
    .filter((key) => key.compare(start) >= 0 && key.compare(end) < 0);
  return [...[start, ...inner].map(unusedKeyAfter), end];
}

function unusedKeyAfter(key: Buffer): Buffer {
  return Buffer.concat([key, Buffer.of(0, unusedByte)]);
}

/** An unused key after those of all pieces. The higher the count, the lower the key. */
export function fallingKey(count: number): Buffer {
  const key = Buffer.alloc(9, unusedByte);
  key.writeBigUInt64BE(BigInt(Number.MAX_SAFE_INTEGER - count), 1);
  return key;
}
