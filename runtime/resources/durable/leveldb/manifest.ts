import { ByteReader } from './byte-reader.ts';
import { Damage } from './damage.ts';
import { readLog } from './log-file.ts';

/** The files that make up a database, as its MANIFEST lists them. */
export interface Manifest {
  /** Write-ahead logs with lower numbers are obsolete. */
  readonly logNumber: number;
  /** The last sequence number in the MANIFEST. Every put and delete has one. */
  readonly lastSequence: number;
  /** By number. */
  readonly tables: ReadonlyMap<number, ListedTable>;
}

export interface ListedTable {
  /** Above level 0, the tables of a level do not overlap. */
  readonly level: number;
  readonly size: number;
  /** Its last key, with the sequence number. */
  readonly largest: Uint8Array;
}

const Tag = {
  Comparator: 1,
  LogNumber: 2,
  NextFileNumber: 3,
  LastSequence: 4,
  CompactPointer: 5,
  DeletedFile: 6,
  NewFile: 7,
  PreviousLogNumber: 9,
} as const;

/** Reads a MANIFEST: a log of changes to the set of files. */
export function readManifest(file: string, bytes: Uint8Array): Manifest {
  const { records, fault } = readLog(bytes);
  // A truncated last record is harmless, because LevelDB deletes the old files only after writing it.
  if (fault !== undefined && !fault.isEnd) {
    throw new Damage(file, `is damaged: the record at byte ${fault.offset} ${fault.reason}`);
  }
  const numbers = new Map<number, number>();
  const tables = new Map<number, ListedTable>();
  for (const { offset, data } of records) {
    try {
      applyEdit(new ByteReader(data), numbers, tables);
    } catch (cause) {
      throw new Damage(file, `is damaged: the record at byte ${offset} is no list of files`, { cause });
    }
  }
  const logNumber = numbers.get(Tag.LogNumber);
  const lastSequence = numbers.get(Tag.LastSequence);
  if (logNumber === undefined || lastSequence === undefined || !numbers.has(Tag.NextFileNumber)) {
    throw new Damage(file, `is cut off at byte ${bytes.length}`);
  }
  return { logNumber, lastSequence, tables };
}

function applyEdit(edit: ByteReader, numbers: Map<number, number>, tables: Map<number, ListedTable>): void {
  while (!edit.isAtEnd) {
    const tag = edit.varint();
    switch (tag) {
      case Tag.Comparator:
        edit.take(edit.varint());
        break;
      case Tag.LogNumber:
      case Tag.NextFileNumber:
      case Tag.LastSequence:
      case Tag.PreviousLogNumber:
        numbers.set(tag, edit.varint());
        break;
      case Tag.CompactPointer:
        edit.varint();
        edit.take(edit.varint());
        break;
      case Tag.DeletedFile:
        edit.varint();
        tables.delete(edit.varint());
        break;
      case Tag.NewFile: {
        const level = edit.varint();
        const number = edit.varint();
        const size = edit.varint();
        edit.take(edit.varint());
        tables.set(number, { level, size, largest: edit.take(edit.varint()) });
        break;
      }
      default:
        throw new RangeError(`unknown tag ${tag}`);
    }
  }
}
