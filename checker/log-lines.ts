import { Buffer } from 'node:buffer';
import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { TextDecoder } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { LogProblem } from './conformance/index.ts';

/** The bytes of a log, which can be read more than once. */
export interface LogSource {
  readonly name: string;
  chunks(): Iterable<Uint8Array>;
}

const chunkBytes = 1 << 16;
const mostLineCharacters = 1 << 26;
const mostUnpackedBytes = 2 ** 31;

/** A file as it is now; lines that are added later do not count. A pipe is read into memory. */
export function fileSource(path: string, name: string): LogSource {
  const status = statSync(path);
  if (!status.isFile()) {
    const bytes = readFileSync(path);
    return { name, chunks: () => [bytes] };
  }
  return {
    name,
    *chunks() {
      for (let position = 0; position < status.size;) {
        const chunk = Buffer.allocUnsafe(Math.min(chunkBytes, status.size - position));
        // Nothing stays open between chunks, because a run may have more files than a process may open.
        const descriptor = openSync(path, 'r');
        let length: number;
        try {
          length = readSync(descriptor, chunk, { position });
        } finally {
          closeSync(descriptor);
        }
        if (length === 0) throw new LogProblem(name, 'The file shrank while it was read. Validate a copy.');
        position += length;
        yield chunk.subarray(0, length);
      }
    },
  };
}

/** Returns a function that reads the lines. The contents of a compressed log stay in memory. Throws LogProblem. */
export function linesOf(source: LogSource): () => Generator<string, void> {
  const { name } = source;
  const unpacked = markOf(source.chunks()) === '1f8b' ? [unzipped(source)] : undefined;
  // PowerShell redirects output as UTF-16 with a byte order mark.
  const mark = markOf(unpacked ?? source.chunks());
  return function* () {
    const decoder = new TextDecoder(mark === 'fffe' ? 'utf-16le' : mark === 'feff' ? 'utf-16be' : 'utf-8');
    let rest = '';
    for (const chunk of unpacked ?? source.chunks())
      for (let start = 0; start < chunk.length; start += chunkBytes) {
        const lines = decoder.decode(chunk.subarray(start, start + chunkBytes), { stream: true }).split('\n');
        lines[0] = rest + (lines[0] ?? '');
        rest = lines.pop() ?? '';
        if (rest.length > mostLineCharacters)
          throw new LogProblem(
            name,
            'A line is longer than 64 MiB. A log needs one JSON object on each line.',
          );
        yield* lines;
      }
    if (rest !== '') yield rest;
  };
}

/** The first two bytes, in hexadecimal. */
function markOf(chunks: Iterable<Uint8Array>): string {
  let mark = '';
  for (const chunk of chunks) {
    mark += Buffer.from(chunk.subarray(0, 2)).toString('hex');
    if (mark.length >= 4) break;
  }
  return mark.slice(0, 4);
}

function unzipped(source: LogSource): Buffer {
  const packed = Buffer.concat([...source.chunks()]);
  try {
    // The last field has the size. With that much room, zlib need not join pieces, which would double the memory.
    const size = Math.min(packed.readUInt32LE(packed.length - 4), mostUnpackedBytes);
    return gunzipSync(packed, { chunkSize: size + chunkBytes, maxOutputLength: mostUnpackedBytes });
  } catch (error) {
    throw new LogProblem(
      source.name,
      `The file cannot be unpacked: it is damaged or larger than 2 GiB (${(error as Error).message}). Unpack it with gunzip first.`,
    );
  }
}
