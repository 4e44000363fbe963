/** HTTP/2's compression of headers (RFC 7541). */
import { headerLimitBytes } from '../exchange.ts';
import type { Fields, RequestHeaders } from '../exchange.ts';
import { decodeHuffman } from './huffman.ts';
import { isValue, mayFollow } from './request-headers.ts';
import { Violation } from './wire.ts';

type Entry = readonly [name: string, value: string];

const tableLimitBytes = 4_096;

const staticTable: readonly Entry[] =
  `:authority|:method=GET|:method=POST|:path=/|:path=/index.html|:scheme=http
:scheme=https|:status=200|:status=204|:status=206|:status=304|:status=400|:status=404|:status=500|accept-charset
accept-encoding=gzip, deflate|accept-language|accept-ranges|accept|access-control-allow-origin|age|allow|authorization
cache-control|content-disposition|content-encoding|content-language|content-length|content-location|content-range
content-type|cookie|date|etag|expect|expires|from|host|if-match|if-modified-since|if-none-match|if-range
if-unmodified-since|last-modified|link|location|max-forwards|proxy-authenticate|proxy-authorization|range|referer
refresh|retry-after|server|set-cookie|strict-transport-security|transfer-encoding|user-agent|vary|via|www-authenticate`
    .split(/[|\n]/u)
    .map((entry) => entry.split('='))
    .map(([name = '', value = '']) => [name, value]);

function sizeOf(entry: Entry): number {
  return entry[0].length + entry[1].length + 32;
}

/** Must see every block of headers of its connection, in order. */
export class HeaderDecoder {
  /** The size of the last block's headers, as HTTP/2 counts it. Those beyond the limit were left out. */
  listBytes = 0;
  /** True if the last block has a header that HTTP/2 forbids, or has it in the wrong place. */
  isMalformed = false;
  /** The newest entry is the last. */
  private readonly table: Entry[] = [];
  private tableBytes = 0;
  private limitBytes = tableLimitBytes;
  private block: Buffer = Buffer.alloc(0);
  private position = 0;
  /** The headers of `block`, unless it has changed the table. Most clients repeat their last block. */
  private repeatable: RequestHeaders | undefined = undefined;

  /** Throws a Violation. */
  decode(block: Buffer): RequestHeaders {
    if (this.repeatable !== undefined && block.equals(this.block)) return this.repeatable;
    const headers = new Map<string, string>();
    this.block = Buffer.from(block);
    this.repeatable = headers;
    this.position = this.listBytes = 0;
    this.isMalformed = false;
    let isAfterRegular = false;
    while (this.position < block.length) {
      const first = block[this.position] as number;
      if (first >> 5 === 1) {
        this.resize(this.integer(5));
        continue;
      }
      const entry = first >= 0x80 ? this.entry(this.integer(7)) : this.literal(first >= 0x40);
      const [name, value] = entry;
      this.listBytes += sizeOf(entry);
      if (this.listBytes > headerLimitBytes) {
        // The type says in which protocol the request must be refused.
        if (name === 'content-type') headers.set(name, value);
        continue;
      }
      this.isMalformed ||= !mayFollow(name, headers, isAfterRegular) || !isValue(value);
      isAfterRegular ||= !name.startsWith(':');
      const before = headers.get(name);
      headers.set(name, before === undefined ? value : `${before}, ${value}`);
    }
    return headers;
  }

  private literal(isKept: boolean): Entry {
    const index = this.integer(isKept ? 6 : 4);
    const entry: Entry = [index === 0 ? this.string() : this.entry(index)[0], this.string()];
    if (!isKept) return entry;
    this.table.push(entry);
    this.tableBytes += sizeOf(entry);
    this.resize(this.limitBytes);
    return entry;
  }

  private resize(limitBytes: number): void {
    if (limitBytes > tableLimitBytes) throw new Violation('compression', 'the table of headers is too large');
    this.limitBytes = limitBytes;
    this.repeatable = undefined;
    while (this.tableBytes > limitBytes) this.tableBytes -= sizeOf(this.table.shift() as Entry);
  }

  private entry(index: number): Entry {
    const entry =
      index <= staticTable.length ? staticTable[index - 1] : this.table.at(staticTable.length - index);
    if (entry === undefined) throw new Violation('compression', `no header has the index ${index}`);
    return entry;
  }

  private string(): string {
    const isCoded = (this.block[this.position] ?? 0) >= 0x80;
    const start = this.skip(this.integer(7));
    const { block, position } = this;
    return isCoded ? decodeHuffman(block, start, position) : block.toString('latin1', start, position);
  }

  private integer(prefixBits: number): number {
    const full = (1 << prefixBits) - 1;
    let value = (this.block[this.skip(1)] as number) & full;
    if (value < full) return value;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.block[this.skip(1)] as number;
      value += (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    throw new Violation('compression', 'a number in the headers is too large');
  }

  /** Returns the former position. */
  private skip(bytes: number): number {
    if ((this.position += bytes) > this.block.length)
      throw new Violation('compression', 'a header is cut short');
    return this.position - bytes;
  }
}

/** Tells a peer that our blocks need no table. */
export const noTable = Buffer.of(0x20);

const blocks = new WeakMap<Fields, Buffer>();

/** Uses only the static table, so a block is the same on every connection. */
export function encodeFields(fields: Fields): Buffer {
  let block = blocks.get(fields);
  if (block === undefined)
    blocks.set(fields, (block = Buffer.from(Object.entries(fields).flatMap(bytesOfEntry))));
  return block;
}

function bytesOfEntry([name, value]: Entry): number[] {
  const index = staticTable.findIndex(([known]) => known === name) + 1;
  if (staticTable[index - 1]?.[1] === value) return [0x80 | index];
  const texts = index === 0 ? [name, value] : [value];
  return bytesOfInteger(index, 4).concat(
    ...texts.map((text) => [...bytesOfInteger(text.length, 7), ...Buffer.from(text, 'latin1')]),
  );
}

function bytesOfInteger(value: number, prefixBits: number): number[] {
  const full = (1 << prefixBits) - 1;
  if (value < full) return [value];
  const bytes = [full];
  let rest = value - full;
  for (; rest >= 0x80; rest >>= 7) bytes.push(0x80 | (rest & 0x7f));
  return [...bytes, rest];
}
