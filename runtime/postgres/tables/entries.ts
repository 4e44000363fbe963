import { createHash } from 'node:crypto';
import type { Storage, StorageOperation } from '../../kernel/index.ts';
import { fromHex, packed } from './bytes.ts';
import type { Changes, Session } from '../connection/session.ts';

/** An index cannot hold a long key. The column `key` has this many bytes of it, and `rest` has the others. */
const indexedBytes = 1024;

/** UTF-8 of each code unit. Unlike text, it holds any string, and sorts as JavaScript does. No byte is 0xff. */
function encodeKey(key: string): Buffer {
  const bytes: number[] = [];
  for (let index = 0; index < key.length; index += 1) {
    const unit = key.charCodeAt(index);
    if (unit < 0x80) bytes.push(unit);
    else if (unit < 0x800) bytes.push(0xc0 | (unit >> 6), 0x80 | (unit & 63));
    else bytes.push(0xe0 | (unit >> 12), 0x80 | ((unit >> 6) & 63), 0x80 | (unit & 63));
  }
  return Buffer.from(bytes);
}

function decodeKey(hex: string | null | undefined): string {
  return Buffer.from(hex ?? '', 'hex')
    .toString('latin1')
    .replace(/[\xc0-\xdf].|[\xe0-\xef]../gsu, (bytes) => {
      const [first = 0, ...others] = Buffer.from(bytes, 'latin1');
      return String.fromCharCode(others.reduce((unit, byte) => (unit << 6) | (byte & 63), first & 31));
    });
}

/** The columns `key`, `digest` and `rest`. */
function columnsOf(key: string): [Buffer, Buffer, Buffer] {
  const bytes = encodeKey(key);
  const rest = bytes.subarray(indexedBytes);
  return [
    bytes.subarray(0, indexedBytes),
    rest.length === 0 ? rest : createHash('sha256').update(rest).digest(),
    rest,
  ];
}

/** The keys and values of one name. The caller holds its lock if it writes. */
export class Entries implements Required<Pick<Storage, 'entries' | 'keys' | 'page' | 'get'>> {
  private readonly session: Session;
  private readonly number: number;
  private readonly table: string;

  constructor(session: Session, number: number) {
    this.session = session;
    this.number = number;
    this.table = `${session.database.schema}.entries`;
  }

  entries(prefix: string): ReturnType<Storage['entries']> {
    return this.scan(prefix, prefix, Infinity, 'value');
  }

  async keys(prefix: string): Promise<readonly string[]> {
    return (await this.scan(prefix, prefix, Infinity, "''")).map(([key]) => key);
  }

  page(prefix: string, after: string, limit: number): ReturnType<Storage['entries']> {
    return this.scan(prefix, after < prefix ? prefix : `${after}\0`, limit, 'value');
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    return (await this.getAll([key]))[0];
  }

  async getAll(keys: readonly string[]): Promise<(Uint8Array | undefined)[]> {
    const columns = keys.map(columnsOf);
    const rows = await this.session.read(
      `select (select encode(value, 'hex') from ${this.table} where number = $1 and key = given.key and digest = given.digest)
        from unnest($2::bytea[], $3::bytea[]) with ordinality as given (key, digest, place) order by place`,
      [this.number, columns.map(([key]) => key), columns.map(([, digest]) => digest)],
    );
    return rows.map(([value]) => (value === null ? undefined : fromHex(value)));
  }

  /** Copies the batch, and returns a function that writes it in one statement. */
  prepare(batch: readonly StorageOperation[]): () => Promise<unknown> {
    const changes = this.changesOf(batch);
    return () => this.session.write(...changes);
  }

  changesOf(batch: readonly StorageOperation[]): Changes {
    const latest = [...new Map(batch.map((operation) => [operation.key, operation])).values()];
    const keys = latest.map(({ key }) => columnsOf(key));
    const values = [
      this.number,
      latest.map(({ kind }) => kind === 'put'),
      ...[0, 1, 2].map((column) => keys.map((columns) => columns[column])),
      ...packed(latest.map((operation) => (operation.kind === 'put' ? operation.value : new Uint8Array()))),
    ];
    const text = `
      changes as (
        select * from unnest($2::boolean[], $3::bytea[], $4::bytea[], $5::bytea[], $7::integer[], $8::integer[])
          as given (is_put, key, digest, rest, start, length)
      ), deleted as (
        delete from ${this.table} where ctid = any(array(
          select (select ctid from ${this.table} where number = $1 and key = changes.key and digest = changes.digest)
          from changes where not is_put))
      ), stored as (
        insert into ${this.table} select $1, key, digest, rest, substr($6::bytea, start, length) from changes where is_put
        on conflict (number, key, digest) do update set value = excluded.value
      )`;
    return [text, values];
  }

  private async scan(
    prefix: string,
    first: string,
    limit: number,
    value: string,
  ): ReturnType<Storage['entries']> {
    const rows = await this.session.read(
      `select encode(key || rest, 'hex'), encode(${value}, 'hex') from ${this.table}
        where number = $1 and key between substr($2::bytea, 1, ${indexedBytes}) and $3::bytea
          and key || rest between $2 and $3
        order by key, rest limit $4`,
      [
        this.number,
        encodeKey(first),
        Buffer.concat([encodeKey(prefix), Buffer.of(0xff)]),
        limit === Infinity ? null : limit,
      ],
    );
    return rows.map(([key, bytes]) => [decodeKey(key), fromHex(bytes)]);
  }
}
