import { Buffer } from 'node:buffer';
import { closeSync, openSync, readSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { TextDecoder } from 'node:util';
import { getHeapStatistics } from 'node:v8';
import { LogProblem, LogReader } from './conformance/index.ts';
import type { Log } from './conformance/index.ts';

export interface ReadLogsOptions {
  /** Larger logs are read only this far, and the report says so. Default: a twentieth of Node's heap limit. */
  readonly maxMegabytes?: number | undefined;
  /** The name of a file in messages. Default: its path. */
  readonly nameOf?: (path: string) => string;
}

const chunkBytes = 1 << 16;
const mostLineCharacters = 1 << 26;
/** A short line still costs the memory of an event. */
const leastLineCost = 300;

/** Expands paths to a list of distinct files. A folder contributes its .log, .jsonl and .ndjson files. */
export function logFilesIn(paths: readonly string[]): readonly string[] {
  const files = paths.flatMap((path) => {
    if (!statSync(path).isDirectory()) return [path];
    return readdirSync(path, { withFileTypes: true })
      .filter((entry) => !entry.isDirectory() && /^[^.].*\.(?:log|jsonl|ndjson)$/i.test(entry.name))
      .map(({ name }) => join(path, name))
      .sort();
  });
  return [...new Map(files.map((file) => [resolve(file), file])).values()];
}

/** Reads log files and folders. Throws LogProblem or a file system error. */
export function readLogs(
  paths: readonly string[],
  { maxMegabytes, nameOf = (path) => path }: ReadLogsOptions = {},
): readonly Log[] {
  const reader = new LogReader();
  const files = logFilesIn(paths).map((path) => ({
    parser: reader.open(nameOf(path)),
    lines: linesOf(path, nameOf(path)),
    time: -Infinity,
  }));
  let budget = maxMegabytes === undefined ? getHeapStatistics().heap_size_limit / 20 : maxMegabytes * 2 ** 20;
  let open = files;
  try {
    while (open.length > 0) {
      // Read in time order, so that all logs are cut at the same moment if the budget runs out.
      const file = open.reduce((earliest, other) => (other.time < earliest.time ? other : earliest));
      const { parser } = file;
      const { log } = parser;
      const line = file.lines.next();
      if (line.done === true || budget <= 0) {
        if (line.done !== true) log.unread = { file: log.file, line: parser.lines + 1 };
        open = open.filter((other) => other !== file);
        continue;
      }
      budget -= Math.max(line.value.length, leastLineCost);
      parser.add(line.value);
      file.time = log.events.at(-1)?.time ?? log.steps.at(-1)?.sequence ?? parser.lines;
    }
  } finally {
    for (const { lines } of files) lines.return();
  }
  return files.map(({ parser }) => parser.log);
}

function* linesOf(path: string, name: string): Generator<string, void> {
  const descriptor = openSync(path, 'r');
  try {
    const chunk = Buffer.allocUnsafe(chunkBytes);
    let decoder: TextDecoder | undefined;
    let rest = '';
    for (let length = readSync(descriptor, chunk); length > 0; length = readSync(descriptor, chunk)) {
      const bytes = chunk.subarray(0, length);
      decoder ??= decoderFor(bytes, name);
      const lines = decoder.decode(bytes, { stream: true }).split('\n');
      lines[0] = rest + (lines[0] ?? '');
      rest = lines.pop() ?? '';
      if (rest.length > mostLineCharacters)
        throw new LogProblem(name, 'A line is longer than 64 MiB. A log needs one JSON object on each line.');
      yield* lines;
    }
    if (rest !== '') yield rest;
  } finally {
    closeSync(descriptor);
  }
}

/** PowerShell redirects output as UTF-16 with a byte order mark. */
function decoderFor(start: Buffer, name: string): TextDecoder {
  const mark = start.toString('hex', 0, 2);
  if (mark === '1f8b') throw new LogProblem(name, 'The file is compressed. Unpack it with gunzip first.');
  return new TextDecoder(mark === 'fffe' ? 'utf-16le' : mark === 'feff' ? 'utf-16be' : 'utf-8');
}
