import { uint32At } from './byte-reader.ts';
import { maskedCrc32c } from '../../../crc32.ts';

/**
 * The format of LevelDB's write-ahead logs and MANIFEST: 32 KB blocks of record fragments, each preceded by a checksum,
 * a length and a type. The end of a block is padding if no header fits there.
 */
const blockBytes = 32_768;
const headerBytes = 7;
const FragmentType = { Zero: 0, Full: 1, First: 2, Middle: 3, Last: 4 } as const;

export interface LogRecord {
  /** Position of its first fragment. */
  readonly offset: number;
  readonly data: Uint8Array;
}

/** The point at which a log becomes unreadable. */
export interface LogFault {
  /** The offset of the first damaged record. */
  readonly offset: number;
  readonly reason: string;
  /** True if the log ends there or continues with zeros, as after a power failure during a write. */
  readonly isEnd: boolean;
  /** True if an intact record follows. */
  readonly isFollowed: boolean;
}

export interface LogContent {
  readonly records: readonly LogRecord[];
  readonly fault: LogFault | undefined;
}

/** The records of a log up to its end, or to the first fault. */
export function readLog(bytes: Uint8Array): LogContent {
  const records: LogRecord[] = [];
  let fragments: Uint8Array[] = [];
  let offset = 0;
  let position = 0;
  const faultAt = (reason: string, isEnd: boolean): LogContent => {
    const isFollowed = hasRecordAfter(bytes, position);
    return { records, fault: { offset, reason, isEnd: isEnd && !isFollowed, isFollowed } };
  };
  for (;;) {
    const rest = blockBytes - (position % blockBytes);
    if (rest < headerBytes) position += rest;
    if (fragments.length === 0) offset = position;
    if (position >= bytes.length) {
      return fragments.length === 0 ? { records, fault: undefined } : faultAt('is incomplete', true);
    }
    const fragment = fragmentAt(bytes, position);
    if (typeof fragment === 'string') return faultAt(fragment, isEndAt(bytes, position));
    const { type, data } = fragment;
    const begins = type === FragmentType.Full || type === FragmentType.First;
    if (begins === fragments.length > 0) return faultAt('lacks a fragment', false);
    fragments.push(data);
    position += headerBytes + data.length;
    if (type === FragmentType.Full || type === FragmentType.Last) {
      records.push({ offset, data: fragments.length === 1 ? data : Buffer.concat(fragments) });
      fragments = [];
    }
  }
}

interface Fragment {
  readonly type: number;
  readonly data: Uint8Array;
}

/** Returns the fragment at an offset, or the reason it is invalid. */
function fragmentAt(bytes: Uint8Array, position: number): Fragment | string {
  const start = position + headerBytes;
  if (start > bytes.length) return 'is incomplete';
  const length = (bytes[position + 4] as number) + (bytes[position + 5] as number) * 256;
  const type = bytes[position + 6] as number;
  const end = start + length;
  if (end > position + blockBytes - (position % blockBytes)) return 'has an impossible length';
  if (end > bytes.length) return 'is incomplete';
  if (uint32At(bytes, position) !== maskedCrc32c(bytes, position + 6, end)) return 'has a wrong checksum';
  if (type < FragmentType.Full || type > FragmentType.Last) return 'has an unknown type';
  return { type, data: bytes.subarray(start, end) };
}

/** True if only zeros or one partial fragment remain. */
function isEndAt(bytes: Uint8Array, position: number): boolean {
  if (bytes.subarray(position).every((byte) => byte === 0)) return true;
  return fragmentAt(bytes, position) === 'is incomplete';
}

/** Searches for an intact record after a fault: at every offset of the same block, and then block by block. */
function hasRecordAfter(bytes: Uint8Array, fault: number): boolean {
  const beginsAt = (position: number): boolean => {
    const type = bytes[position + headerBytes - 1];
    const begins = type === FragmentType.Full || type === FragmentType.First;
    return begins && typeof fragmentAt(bytes, position) !== 'string';
  };
  const nextBlock = fault - (fault % blockBytes) + blockBytes;
  const end = Math.min(nextBlock, bytes.length);
  for (let position = fault + 1; position < end; position += 1) if (beginsAt(position)) return true;
  for (let block = nextBlock; block < bytes.length; block += blockBytes) {
    let position = block;
    for (;;) {
      const fragment = fragmentAt(bytes, position);
      if (typeof fragment === 'string') break;
      if (beginsAt(position)) return true;
      position += headerBytes + fragment.data.length;
      if (position >= block + blockBytes - headerBytes) break;
    }
  }
  return false;
}
