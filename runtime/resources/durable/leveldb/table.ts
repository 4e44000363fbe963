import { ByteReader, uint32At } from './byte-reader.ts';
import { maskedCrc32c } from '../../../crc32.ts';
import { Damage } from './damage.ts';
import { decompressSnappy } from './snappy.ts';

const footerBytes = 48;
const magicNumber = [0x8b80fb57, 0xdb477524] as const;
/** Each block is followed by its compression type and a checksum. */
const trailerBytes = 5;
const Compression = { None: 0, Snappy: 1 } as const;

interface Block {
  readonly offset: number;
  readonly size: number;
}

/** Checks all checksums of a table: a file of sorted entries in blocks, with an index of the blocks at its end. */
export function checkTable(file: string, bytes: Uint8Array): void {
  const footer = bytes.subarray(-footerBytes);
  const isTable =
    footer.length === footerBytes &&
    uint32At(footer, footerBytes - 8) === magicNumber[0] &&
    uint32At(footer, footerBytes - 4) === magicNumber[1];
  if (!isTable) throw new Damage(file, 'is damaged: it does not end as a table');
  let position = bytes.length - footerBytes;
  try {
    const handles = new ByteReader(footer);
    for (const list of [blockAt(handles), blockAt(handles)]) {
      position = list.offset;
      for (const block of blocksIn(checkedBlock(file, bytes, list))) checkedBlock(file, bytes, block);
    }
  } catch (cause) {
    if (cause instanceof Damage) throw cause;
    throw new Damage(file, `is damaged: there is no list of blocks at byte ${position}`, { cause });
  }
}

function blockAt(handle: ByteReader): Block {
  return { offset: handle.varint(), size: handle.varint() };
}

/** Verifies a block and returns it as stored, including its compression byte. */
function checkedBlock(file: string, bytes: Uint8Array, { offset, size }: Block): Uint8Array {
  const end = offset + size + 1;
  if (offset + size + trailerBytes > bytes.length - footerBytes) {
    throw new Damage(file, `is damaged: the block at byte ${offset} is outside the file`);
  }
  if (uint32At(bytes, end) !== maskedCrc32c(bytes, offset, end)) {
    throw new Damage(file, `is damaged: the block at byte ${offset} has a wrong checksum`);
  }
  return bytes.subarray(offset, end);
}

/** Yields the blocks listed in an index block. */
function* blocksIn(stored: Uint8Array): Generator<Block> {
  const content = stored.subarray(0, -1);
  const list = stored.at(-1) === Compression.Snappy ? decompressSnappy(content) : content;
  // The entries are followed by the restart points and their count.
  const wholeKeys = uint32At(list, list.length - 4);
  const entries = new ByteReader(list.subarray(0, list.length - 4 * (wholeKeys + 1)));
  while (!entries.isAtEnd) {
    entries.varint();
    const keyBytes = entries.varint();
    const valueBytes = entries.varint();
    entries.take(keyBytes);
    yield blockAt(new ByteReader(entries.take(valueBytes)));
  }
}
