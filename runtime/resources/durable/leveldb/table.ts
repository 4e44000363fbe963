import { ByteReader, uint32At } from './byte-reader.ts';
import { maskedCrc32c } from '../../../crc32.ts';
import { Damage } from './damage.ts';
import { decompressSnappy } from './snappy.ts';

const footerBytes = 48;
const magicNumber = [0x8b80fb57, 0xdb477524] as const;
/** Each block is followed by its compression type and a checksum. */
const trailerBytes = 5;
const Compression = { None: 0, Snappy: 1 } as const;

export interface Block {
  readonly offset: number;
  readonly size: number;
}

/** A file of sorted entries in blocks, with an index of the blocks at its end. Methods throw a Damage. */
export class Table {
  private readonly file: string;
  private readonly size: number;
  private readonly read: (offset: number, length: number) => Uint8Array;

  /** @param listedSize The size that the MANIFEST gives. */
  constructor(file: string, size: number, listedSize: number, read: Table['read']) {
    if (size !== listedSize) throw new Damage(file, `has ${size} bytes instead of ${listedSize}`);
    this.file = file;
    this.size = size;
    this.read = read;
  }

  /** The two blocks that list all others: the filters, and the data. */
  lists(): readonly [filters: Block, index: Block] {
    const footer = this.read(Math.max(0, this.size - footerBytes), footerBytes);
    const isTable =
      footer.length === footerBytes &&
      uint32At(footer, footerBytes - 8) === magicNumber[0] &&
      uint32At(footer, footerBytes - 4) === magicNumber[1];
    if (!isTable) throw new Damage(this.file, 'is damaged: it does not end as a table');
    const handles = new ByteReader(footer);
    return this.parsing(this.size - footerBytes, () => [blockAt(handles), blockAt(handles)]);
  }

  /** Verifies a block and returns it as stored, including its compression byte. */
  checked({ offset, size }: Block): Uint8Array {
    if (offset + size + trailerBytes > this.size - footerBytes)
      throw new Damage(this.file, `is damaged: the block at byte ${offset} is outside the file`);
    const bytes = this.read(offset, size + trailerBytes);
    if (bytes.length < size + trailerBytes || uint32At(bytes, size + 1) !== maskedCrc32c(bytes, 0, size + 1))
      throw new Damage(this.file, `is damaged: the block at byte ${offset} has a wrong checksum`);
    return bytes.subarray(0, size + 1);
  }

  /** Converts each entry of a block. The buffer is reused for the next key. */
  entriesIn<T>(block: Block, convert: (key: Buffer, keyBytes: number, value: Uint8Array) => T): T[] {
    const stored = this.checked(block);
    return this.parsing(block.offset, () => {
      const packed = stored.subarray(0, -1);
      const content = stored.at(-1) === Compression.Snappy ? decompressSnappy(packed) : packed;
      // The entries are followed by the restart points and their count.
      const wholeKeys = uint32At(content, content.length - 4);
      const entries = new ByteReader(content.subarray(0, content.length - 4 * (wholeKeys + 1)));
      const found: T[] = [];
      for (let key = Buffer.allocUnsafe(128); !entries.isAtEnd;) {
        const shared = entries.varint();
        const added = entries.varint();
        const valueBytes = entries.varint();
        const suffix = entries.take(added);
        if (shared + added > key.length) key = Buffer.concat([key], 2 * (shared + added));
        key.set(suffix, shared);
        found.push(convert(key, shared + added, entries.take(valueBytes)));
      }
      return found;
    });
  }

  private parsing<T>(offset: number, parse: () => T): T {
    try {
      return parse();
    } catch (cause) {
      throw new Damage(this.file, `is damaged: there is no list of entries at byte ${offset}`, { cause });
    }
  }
}

export function blockAt(handle: ByteReader): Block {
  return { offset: handle.varint(), size: handle.varint() };
}

/** Checks all checksums of a table. */
export function checkTable(file: string, listedSize: number, bytes: Uint8Array): void {
  const table = new Table(file, bytes.length, listedSize, (at, length) => bytes.subarray(at, at + length));
  for (const list of table.lists())
    for (const block of table.entriesIn(list, (_key, _keyBytes, handle) => blockAt(new ByteReader(handle))))
      table.checked(block);
}
