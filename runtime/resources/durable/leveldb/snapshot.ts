import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { ByteReader, uint64At } from './byte-reader.ts';
import { asDamageIfMissing } from './damage.ts';
import { inspectDatabase } from './inspection.ts';
import type { DatabaseVisitor } from './inspection.ts';
import type { ListedTable } from './manifest.ts';
import { blockAt, Table } from './table.ts';

/** In a table, each key is followed by a byte for its kind, and seven for its sequence number. */
const tagBytes = 8;
const Kind = { Delete: 0, Put: 1 } as const;
/** A batch in a log starts with its sequence number and its length. */
const batchHeaderBytes = 12;
/** Keeping the index of every table would let the memory grow with the database. */
const indexesPerLevel = 3;

/** Keys are Latin-1 strings with a character for each byte, so that `<` compares them as LevelDB does. */
interface Keyed {
  readonly key: string;
}

interface Version extends Keyed {
  readonly sequence: number;
  /** Undefined for a deletion. */
  readonly value: Uint8Array | undefined;
}

/** A sorted tree: a level has tables, a table has blocks, and a block has versions. `key` bounds a branch from above. */
interface Branch extends Keyed {
  open(): Tree;
}
type Tree = readonly (Branch | Version)[];

/**
 * The entries of a database at one moment. It takes no lock and writes nothing. The tables stay open, so it remains valid
 * while another process compacts them. A table's checksums are verified as its blocks are read.
 */
export class Snapshot implements DatabaseVisitor {
  private readonly directory: string;
  private readonly files: number[] = [];
  private readonly logged = new Map<string, Version>();
  private readonly levels = new Map<number | string, Branch[]>();
  /** The tables that were read last, the latest at the end. */
  private readonly indexes = new Map<Table, Tree>();
  private trees: readonly Tree[] = [];

  private constructor(directory: string) {
    this.directory = directory;
  }

  /** Throws a Damage, also if another process replaces files at the wrong moment. */
  static async of(directory: string): Promise<Snapshot> {
    const snapshot = new Snapshot(directory);
    try {
      await inspectDatabase(directory, snapshot);
    } catch (error) {
      snapshot.close();
      throw error;
    }
    snapshot.trees = [[...snapshot.logged.values()], ...snapshot.levels.values()].map((tree) =>
      tree.sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0)),
    );
    return snapshot;
  }

  table(file: string, { level, size, largest }: ListedTable): void {
    const descriptor = this.openFile(file);
    const table = new Table(file, fstatSync(descriptor).size, size, (offset, length) => {
      const bytes = Buffer.allocUnsafe(length);
      return bytes.subarray(0, readSync(descriptor, bytes, 0, length, offset));
    });
    const key = latin1(largest.subarray(0, -tagBytes));
    const name = level === 0 ? file : level;
    const tables = this.levels.get(name) ?? [];
    this.levels.set(name, tables);
    tables.push({ key, open: () => this.indexOf(table) });
  }

  write(batch: Uint8Array): void {
    const operations = new ByteReader(batch.subarray(batchHeaderBytes));
    for (let sequence = uint64At(batch, 0); !operations.isAtEnd; sequence += 1) {
      const kind = operations.littleEndian(1);
      const key = latin1(operations.take(operations.varint()));
      const value = kind === Kind.Put ? operations.take(operations.varint()) : undefined;
      this.logged.set(key, { key, sequence, value });
    }
  }

  /** Yields the entries from `start` on, in the order of their keys' UTF-8 bytes, while they begin with `prefix`. */
  *entries(prefix: string, start: string): Generator<readonly [string, Uint8Array]> {
    const wanted = latin1(Buffer.from(prefix));
    const given = latin1(Buffer.from(start));
    const cursors = this.trees.map((tree) => versionsIn(tree, given > wanted ? given : wanted));
    const heads = cursors.map((cursor) => cursor.next().value);
    for (;;) {
      let key: string | undefined;
      for (const head of heads)
        if (head !== undefined && (key === undefined || head.key < key)) key = head.key;
      if (key?.startsWith(wanted) !== true) return;
      let newest: Version | undefined;
      for (let index = 0; index < heads.length; index += 1)
        for (let head = heads[index]; head?.key === key; head = heads[index] = cursors[index]?.next().value)
          if (newest === undefined || head.sequence > newest.sequence) newest = head;
      if (newest?.value !== undefined)
        yield [/[\x80-\xff]/.test(key) ? Buffer.from(key, 'latin1').toString() : key, newest.value];
    }
  }

  close(): void {
    this.trees = [];
    for (const descriptor of this.files.splice(0)) closeSync(descriptor);
  }

  private indexOf(table: Table): Tree {
    const { indexes } = this;
    const blocks = indexes.get(table) ?? blocksOf(table);
    indexes.delete(table);
    indexes.set(table, blocks);
    if (indexes.size > indexesPerLevel * this.levels.size)
      indexes.delete(indexes.keys().next().value as Table);
    return blocks;
  }

  private openFile(file: string): number {
    try {
      const descriptor = openSync(join(this.directory, file), 'r');
      this.files.push(descriptor);
      return descriptor;
    } catch (error) {
      throw asDamageIfMissing(file, error);
    }
  }
}

function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}

/** Keeps the block that was read last, since consecutive reads mostly need the same one. */
function blocksOf(table: Table): Tree {
  let last: { readonly offset: number; readonly versions: Tree } | undefined;
  return table.entriesIn(table.lists()[1], (key, keyBytes, handle): Branch => {
    const block = blockAt(new ByteReader(handle));
    return {
      key: key.toString('latin1', 0, keyBytes - tagBytes),
      open() {
        if (last?.offset !== block.offset)
          last = { offset: block.offset, versions: table.entriesIn(block, versionOf) };
        return last.versions;
      },
    };
  });
}

function versionOf(key: Buffer, keyBytes: number, value: Uint8Array): Version {
  const tag = keyBytes - tagBytes;
  return {
    key: key.toString('latin1', 0, tag),
    sequence: key.readUIntLE(tag + 1, 6) + key.readUInt8(tag + 7) * 2 ** 48,
    value: key[tag] === Kind.Put ? value : undefined,
  };
}

function* versionsIn(tree: Tree, start: string): Generator<Version, undefined> {
  let low = 0;
  let high = tree.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((tree[middle] as Keyed).key < start) low = middle + 1;
    else high = middle;
  }
  for (; low < tree.length; low += 1) {
    const part = tree[low] as Branch | Version;
    if ('open' in part) yield* versionsIn(part.open(), start);
    else yield part;
  }
}
