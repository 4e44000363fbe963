/**
 * Implements `InstanceTable` on a node's own storage, which offers only keys and values in order. Finding the due
 * instances among a million must not read them all, so this file maintains indexes as further keys. They change in the
 * same batch as the row.
 *
 * Below `instances:NAME:`, the keys are:
 *
 * | key | value |
 * | --- | --- |
 * | `row:ID` | the instance |
 * | `base:ID` | an earlier version of a large state, if the row has only a patch against it |
 * | `group:STATUS:LABEL:PROGRAM:ID` | none: the index for `list` and `outdated` |
 * | `time:STATUS:TIME:ID` | none: the index for `timed` |
 *
 * A *group* is the set of rows that agree in status, label and program. The entry `instance-groups:NAME` has the size
 * of each group. So no row is read at the start, and memory holds no ids.
 *
 * Only one process can open such a storage, so nothing here forwards requests or moves instances.
 */
import { crc32 } from 'node:zlib';
import { ContextConfigError } from '../../kernel/index.ts';
import type { DurableStore, Storage, WriteBatch } from '../../kernel/index.ts';
import { escapedName, openBytes, sealBytes } from '../../resources/durable/durable-record.ts';
import { directoryOf } from '../../resources/durable/directory-size.ts';
import { crashLogIn } from './crashes/thread.ts';
import { patchBetween, patched } from './patch.ts';
import { encodeRow, rowOf, splitHeader, withHeader } from './rows.ts';
import type { InstanceFilter, InstanceReader, InstanceRow, InstanceStatus } from './table.ts';
import type { InstanceTable, TimedId } from './table.ts';

type PagedStorage = Required<Pick<Storage, 'get' | 'page'>>;

interface Group extends Pick<InstanceRow, 'status' | 'label' | 'program'> {
  count: number;
}

/** The earlier state against which a row is a patch. The row repeats the checksum, to detect the wrong base. */
interface Base {
  readonly state: Uint8Array;
  readonly checksum: number;
}

/** The base of each row that is stored as a patch. */
const bases = new WeakMap<InstanceRow, Base>();
/** Smaller states are always written whole. */
const leastPatchedBytes = 16_384;

const groupsPrefix = 'instance-groups:';
/** Times in keys are padded to this length, so that they sort as numbers. */
const timeDigits = 16;
const nothing = new Uint8Array();

/**
 * Makes an id ASCII without changing the order of ids: `~` and each higher code unit become `~` and four hex digits.
 */
function escapedId(id: string): string {
  if (!/[^\0-}]/.test(id)) return id;
  return id.replace(/[^\0-}]/g, (unit) => `~${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

function unescapedId(text: string): string {
  return text.replace(/~(.{4})/g, (_, code: string) => String.fromCharCode(parseInt(code, 16)));
}

/** Undefined if the record is damaged. */
function payloadOf(key: string, record: Uint8Array): Uint8Array | undefined {
  try {
    return openBytes(key, record);
  } catch {
    return undefined;
  }
}

function groupsIn(key: string, record: Uint8Array): { name: string; groups: Group[] } {
  return splitHeader(openBytes(key, record))[0] as ReturnType<typeof groupsIn>;
}

/** The names that `node.instances` was given for this storage, once they have had an instance. */
export async function instanceNames(storage: Pick<Storage, 'entries'>): Promise<string[]> {
  return (await storage.entries(groupsPrefix)).map(([key, record]) => groupsIn(key, record).name);
}

/** The reading half, which `mpcal-ts state` also uses without a node. */
export class EntryReader implements InstanceReader {
  protected readonly groupsKey: string;
  private readonly storage: PagedStorage;
  private readonly prefix: string;
  /** A cache of escaped labels, because each change of a row needs its label several times. */
  private readonly labels = new Map<string, string>();

  constructor(storage: Pick<Storage, 'get' | 'page'>, name: string) {
    if (storage.get === undefined || storage.page === undefined)
      throw new ContextConfigError('instances need a storage with the methods get and page');
    this.storage = storage as PagedStorage;
    this.prefix = `instances:${escapedName(name)}:`;
    this.groupsKey = groupsPrefix + escapedName(name);
  }

  /** True if the entry with this key is one of this table's. */
  hasKey(key: string): boolean {
    return key.startsWith(this.prefix) || key === this.groupsKey;
  }

  async get(id: string): Promise<InstanceRow | undefined> {
    const key = this.rowKey(id);
    const record = await this.storage.get(key);
    return record && this.rowIn(key, record);
  }

  /** Decodes a row, and applies its patch if it has one. Undefined if the row was deleted meanwhile. */
  private async rowIn(key: string, record: Uint8Array): Promise<InstanceRow | undefined> {
    const payload = payloadOf(key, record);
    if (payload === undefined) return this.damagedRow(key, record, 'has a wrong checksum or format');
    const [header, literals] = splitHeader(payload);
    const { id, checksum, pieces } = header as { id: string; checksum: number; pieces?: number[] };
    if (pieces === undefined) return rowOf(header, literals);
    const found = await this.storage.get(this.baseKey(id));
    const state = found && payloadOf(this.baseKey(id), found);
    if (state === undefined || crc32(state) !== checksum) {
      // A write may have come between our two reads. The row is only damaged if it is still the same.
      const newer = await this.storage.get(key);
      if (newer !== undefined && Buffer.compare(newer, record) === 0)
        return this.damagedRow(key, record, 'has lost its base');
      return newer && this.rowIn(key, newer);
    }
    const row = rowOf(header, patched(state, { pieces, literals }));
    bases.set(row, { state, checksum });
    return row;
  }

  /**
   * Describes an unreadable row as well as the indexes allow, so that deleting it also deletes its index entries. If
   * one is missed, the sweeps pass over it.
   */
  private async damagedRow(key: string, record: Uint8Array, problem: string): Promise<InstanceRow> {
    const id = unescapedId(key.slice(this.rowKey('').length));
    const groups = await this.groups();
    const entries = await Promise.all(groups.map((group) => this.storage.get(this.groupKey(group, id))));
    const {
      status = 'failed',
      label = '',
      program,
    } = groups.find((_, at) => entries[at] !== undefined) ?? {};
    const digits = /"time":(\d+)/.exec(Buffer.from(record).toString('latin1'))?.[1];
    const time = digits === undefined ? undefined : Number(digits);
    const damage = `the record ${key} ${problem}`;
    return { id, status, label, place: '', time, error: undefined, program, state: nothing, damage };
  }

  async list({ status, label, after = '', limit }: InstanceFilter): Promise<InstanceRow[]> {
    if (status === undefined && label === undefined) {
      const entries = await this.storage.page(this.rowKey(''), this.rowKey(after), limit);
      const page = await Promise.all(entries.map(([key, record]) => this.rowIn(key, record)));
      return page.every((row) => row !== undefined) ? page : this.list({ after, limit });
    }
    const fits = (row: Pick<Group, 'status' | 'label'> | undefined): boolean =>
      row !== undefined && row.status === (status ?? row.status) && row.label === (label ?? row.label);
    const rows: InstanceRow[] = [];
    // An instance may leave its group between the read of the index and that of its row. We then read further, because
    // a short page would look like the last one.
    for (let last: string | undefined = after; last !== undefined && rows.length < limit;) {
      const wanted = limit - rows.length;
      const ids: string[] = await this.idsIn(fits, last, wanted);
      for (const row of await Promise.all(ids.map((id) => this.get(id))))
        if (row && fits(row)) rows.push(row);
      last = ids[wanted - 1];
    }
    return rows;
  }

  async counts(): Promise<Record<InstanceStatus, number>> {
    const counts = { running: 0, waiting: 0, failed: 0, stopped: 0, finished: 0 };
    for (const { status, count } of await this.groups()) counts[status] += count;
    return counts;
  }

  async timed(status: InstanceStatus, after: TimedId | undefined, limit: number): Promise<TimedId[]> {
    const prefix = `${this.prefix}time:${status}:`;
    const from = after === undefined ? prefix : this.timeKey(status, after);
    return (await this.storage.page(prefix, from, limit)).map(([key]) => ({
      time: Number(key.slice(prefix.length, prefix.length + timeDigits)),
      id: unescapedId(key.slice(prefix.length + timeDigits + 1)),
    }));
  }

  outdated(current: string, after: string | undefined, limit: number): Promise<string[]> {
    return this.idsIn(({ program = current }) => program !== current, after ?? '', limit);
  }

  protected async groups(): Promise<Group[]> {
    const record = await this.storage.get(this.groupsKey);
    return record === undefined ? [] : groupsIn(this.groupsKey, record).groups;
  }

  protected rowKey(id: string): string {
    return `${this.prefix}row:${escapedId(id)}`;
  }

  protected baseKey(id: string): string {
    return `${this.prefix}base:${escapedId(id)}`;
  }

  protected groupKey({ status, label, program = '' }: Omit<Group, 'count'>, id = ''): string {
    let escaped = this.labels.get(label);
    if (escaped === undefined) {
      escaped = escapedName(label);
      this.labels.set(label, escaped);
    }
    return `${this.prefix}group:${status}:${escaped}:${program}:${escapedId(id)}`;
  }

  protected timeKey(status: InstanceStatus, { time, id }: TimedId): string {
    return `${this.prefix}time:${status}:${String(time).padStart(timeDigits, '0')}:${escapedId(id)}`;
  }

  /** The first `limit` ids after `after`, merged from all groups that fit. */
  private async idsIn(fits: (group: Group) => boolean, after: string, limit: number): Promise<string[]> {
    const pages = (await this.groups()).filter(fits).map(async (group) => {
      const prefix = this.groupKey(group);
      const entries = await this.storage.page(prefix, this.groupKey(group, after), limit);
      return entries.map(([key]) => unescapedId(key.slice(prefix.length)));
    });
    return [...new Set((await Promise.all(pages)).flat())].sort().slice(0, limit);
  }
}

/** One process has the storage, so its share is everything. All stays use its store. */
export class EntryTable extends EntryReader implements InstanceTable {
  readonly crashLog: InstanceTable['crashLog'];
  private readonly store: DurableStore;
  private readonly name: string;
  /** The groups that are not empty, by key, as of the last change that was added to a batch. */
  private readonly sizes = new Map<string, Group>();
  /** True if the batch that is being built will write `sizes` already. */
  private isCounting = false;

  private constructor(store: DurableStore, name: string) {
    super(store.storage, name);
    this.store = store;
    this.name = name;
    const directory = directoryOf(store.storage);
    if (directory !== undefined) this.crashLog = () => Promise.resolve(crashLogIn(directory, name));
  }

  static async open(store: DurableStore, name: string): Promise<EntryTable> {
    const table = new EntryTable(store, name);
    for (const group of await table.groups()) table.sizes.set(table.groupKey(group), group);
    return table;
  }

  storeFor(): DurableStore {
    return this.store;
  }

  collect(
    batch: WriteBatch,
    before: InstanceRow | undefined,
    after: InstanceRow | undefined,
  ): void | Iterator<void, void> {
    const old = this.indexKeys(before);
    const now = this.indexKeys(after);
    for (const key of old) if (!now.includes(key)) batch.delete(key);
    for (const key of now) if (!old.includes(key)) batch.put(key, nothing);
    const key = this.rowKey(((before ?? after) as InstanceRow).id);
    const patch = before && this.collectBase(batch, before, after);
    if (after === undefined) batch.delete(key);
    else batch.put(key, sealBytes(key, patch ?? encodeRow(after)));
    // The first index key names the group. The sizes change only if that does.
    if (old[0] === now[0]) return undefined;
    if (before !== undefined) this.count(before, -1);
    if (after !== undefined) this.count(after, 1);
    if (this.isCounting) return undefined;
    this.isCounting = true;
    return this.addSizes(batch);
  }

  owns(): boolean {
    return true;
  }

  forward(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  /**
   * Returns the new row as a patch, if a large state has changed only a little. Writes or deletes the base to match.
   * Each patch has all changes since the base, so a read never needs more than one.
   */
  private collectBase(
    batch: WriteBatch,
    before: InstanceRow,
    after: InstanceRow | undefined,
  ): Uint8Array | undefined {
    if (before.damage !== undefined) batch.delete(this.baseKey(before.id));
    const known = bases.get(before);
    const old = known?.state ?? before.state;
    if (old.length < leastPatchedBytes) return undefined;
    const key = this.baseKey(before.id);
    // Patches grow until the state is written whole again. A limit near the square root of its size minimises the sum
    // of both costs.
    const patch = after && patchBetween(old, after.state, 16 * Math.sqrt(old.length));
    if (after === undefined || patch === undefined) {
      if (known !== undefined) batch.delete(key);
      return undefined;
    }
    if (known === undefined) batch.put(key, sealBytes(key, old));
    const base = known ?? { state: old, checksum: crc32(old) };
    bases.set(after, base);
    return withHeader(
      { ...after, state: undefined, checksum: base.checksum, pieces: patch.pieces },
      patch.literals,
    );
  }

  private indexKeys(row: InstanceRow | undefined): string[] {
    if (row === undefined) return [];
    const { id, status, time } = row;
    return [this.groupKey(row, id), ...(time === undefined ? [] : [this.timeKey(status, { time, id })])];
  }

  private count({ status, label, program }: InstanceRow, change: number): void {
    const key = this.groupKey({ status, label, program });
    const group = this.sizes.get(key) ?? { status, label, program, count: 0 };
    group.count += change;
    if (group.count <= 0) this.sizes.delete(key);
    else this.sizes.set(key, group);
  }

  /**
   * Writes the sizes once for a whole batch. It is an iterator, because the store runs those after all rows have been
   * collected.
   */
  private addSizes(batch: WriteBatch): Iterator<void, void> {
    return {
      next: () => {
        const sizes = withHeader({ name: this.name, groups: [...this.sizes.values()] });
        batch.put(this.groupsKey, sealBytes(this.groupsKey, sizes));
        this.isCounting = false;
        return { done: true, value: undefined };
      },
    };
  }
}
