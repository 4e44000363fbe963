import { messageLimitBytes } from '../frames.ts';
import { mostItems } from '../grpc.ts';
import { etcdError, ownError } from '../statuses.ts';

/** The largest message fits in base64, with its names. */
export const textLimitBytes = 2 * messageLimitBytes;

/** As in etcd. Only a field that is ignored can be this deep. */
const mostLevels = 10_000;

/** The commas and the opening brackets. */
const mostMarks = 4 * mostItems;

const [quote, backslash, comma, openBrace, closeBrace, openBracket, closeBracket] = Buffer.from('"\\,{}[]');
const spaces: ReadonlySet<number> = new Set(Buffer.from(' \t\r\n'));

/** Splits a body into JSON objects, and bounds the work of parsing each. The space before an object belongs to it. */
export class ObjectReader {
  /** The bytes of an incomplete object. */
  pendingBytes = 0;
  private buffer = Buffer.alloc(0);
  private depth = 0;
  private marks = 0;
  private place: 'outside' | 'string' | 'escape' = 'outside';

  get isInObject(): boolean {
    return this.depth > 0;
  }

  /** Returns the objects that a chunk completes, and ignores all that follows the last one wanted. Throws a Status. */
  read(chunk: Buffer, wanted: number, isTransaction = false): Buffer[] {
    const objects: Buffer[] = [];
    let start = 0;
    for (let end = 1; end <= chunk.length; end += 1) {
      const isEnd = this.endsWith(chunk[end - 1] as number);
      if (this.marks > mostMarks) throw tooManyItems(isTransaction);
      if (!isEnd) continue;
      objects.push(this.append(chunk.subarray(start, end)));
      this.buffer = Buffer.alloc(0);
      this.pendingBytes = this.marks = 0;
      start = end;
      if (objects.length === wanted) return objects;
    }
    this.append(chunk.subarray(start));
    return objects;
  }

  private append(part: Buffer): Buffer {
    const filled = this.pendingBytes + part.length;
    if (filled > textLimitBytes)
      throw ownError('RESOURCE_EXHAUSTED', `a request may have ${textLimitBytes} bytes of JSON`);
    if (filled > this.buffer.length)
      this.buffer = Buffer.concat([this.buffer], Math.max(filled, 2 * this.buffer.length));
    this.pendingBytes += part.copy(this.buffer, this.pendingBytes);
    return this.buffer.subarray(0, filled);
  }

  private endsWith(byte: number): boolean {
    if (this.place === 'outside') return this.endsOutside(byte);
    if (this.place === 'escape') this.place = 'string';
    else if (byte === backslash) this.place = 'escape';
    else if (byte === quote) this.place = 'outside';
    return false;
  }

  private endsOutside(byte: number): boolean {
    if (this.depth === 0 && byte !== openBrace && !spaces.has(byte))
      throw ownError('INVALID_ARGUMENT', 'a request must be a JSON object');
    if (byte === closeBrace || byte === closeBracket) return (this.depth -= 1) === 0;
    if (byte === quote) this.place = 'string';
    if (byte === openBrace || byte === openBracket) this.depth += 1;
    else if (byte !== comma) return false;
    this.marks += 1;
    if (this.depth > mostLevels)
      throw ownError('INVALID_ARGUMENT', `JSON may be nested ${mostLevels} levels deep`);
    return false;
  }
}

function tooManyItems(isTransaction: boolean): Error {
  return isTransaction
    ? etcdError('tooManyOperations')
    : ownError('INVALID_ARGUMENT', `a request may have ${mostMarks} items of JSON`);
}
