/** The standard streams of raftkvs-client. */
import { isUtf8 } from 'node:buffer';
import { showSize } from '../../shared/size.ts';
import type { BackupProgress } from '../backup/transfer.ts';
import { RaftkvsError } from '../errors.ts';
import { requestLimitBytes } from '../protocol/requests.ts';

/** Reads all of standard input, unchanged. Rejects with RAFTKVS_BAD_REQUEST if it cannot be a value. */
export async function readValue(): Promise<string> {
  const refused = (reason: string): RaftkvsError =>
    new RaftkvsError('RAFTKVS_BAD_REQUEST', `standard input ${reason}`);
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > requestLimitBytes)
      throw refused(`has more than the ${requestLimitBytes} bytes that can be stored`);
  }
  const value = Buffer.concat(chunks);
  if (!isUtf8(value)) throw refused('is not UTF-8; encode binary values as text, for example with base64');
  return value.toString();
}

const progressMilliseconds = 1_000;

/** Reports a backup's progress on standard error: in place on a terminal, and otherwise in one line a second. */
export function progressReporter(): (progress: BackupProgress) => void {
  const { stderr } = process;
  let lastMilliseconds = -Infinity;
  return ({ keys, totalKeys, bytes }) => {
    const isDone = keys === totalKeys;
    if (!stderr.isTTY && !isDone && performance.now() < lastMilliseconds + progressMilliseconds) return;
    lastMilliseconds = performance.now();
    const line = `backup: ${keys} of ${totalKeys} keys, ${showSize(bytes)}`;
    // The cursor returns to the start, so that the next output replaces the line.
    stderr.write(stderr.isTTY ? `\u001B[K${isDone ? '' : line}\r` : `${line}\n`);
  };
}
