import { closeSync, openSync, readSync } from 'node:fs';
import { dirname } from 'node:path';
import type { CheckpointPieces } from '../../../checker/index.ts';
import { causeOf, InputProblem } from '../../failures.ts';
import { OutputFile, isAbsentOrMarked, isFolder, probeOutput } from '../../files.ts';

const magic = Buffer.from('mpcal-ts checkpoint 1\n');
const lengthBytes = 8;

/** Throws InputProblem if saving would fail, or would replace anything but an earlier checkpoint. */
export function refuseCheckpointFile(path: string, shown: string): void {
  try {
    probeOutput(path);
    if (!isFolder(dirname(path))) throw new Error('its folder does not exist');
    if (!isAbsentOrMarked(path, magic.toString())) throw new Error('it would overwrite another kind of file');
  } catch (error) {
    throw cannotSave(shown, error);
  }
}

function cannotSave(path: string, cause: unknown): InputProblem {
  return new InputProblem(`cannot save the search to ${path}: ${causeOf(cause)}`, { cause });
}

/** Writes a checkpoint atomically. Throws InputProblem. */
export async function writeCheckpoint(path: string, pieces: CheckpointPieces): Promise<void> {
  let file: OutputFile | undefined;
  try {
    file = new OutputFile(path);
    file.write(magic);
    for await (const piece of pieces) {
      const length = Buffer.alloc(lengthBytes);
      length.writeBigUInt64LE(BigInt(piece.byteLength));
      file.write(length);
      file.write(piece);
    }
    file.sync();
    file.commit();
  } catch (error) {
    throw cannotSave(path, error);
  } finally {
    file?.end();
  }
}

/** Reads a checkpoint one piece at a time. Throws InputProblem if the file is not a checkpoint. */
export function* readCheckpoint(path: string): Generator<Uint8Array> {
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch (error) {
    throw new InputProblem(`cannot read ${path}: ${causeOf(error)}`, { cause: error });
  }
  try {
    const head = readUpTo(file, magic.byteLength);
    if (!magic.equals(head)) throw new InputProblem(`${path} is not a saved search`);
    for (;;) {
      const length = readUpTo(file, lengthBytes);
      if (length.byteLength < lengthBytes) return;
      const wanted = Number(length.readBigUInt64LE());
      if (wanted > mostBytes) throw new InputProblem(`${path} is damaged`);
      const piece = readUpTo(file, wanted);
      if (piece.byteLength < wanted) throw new InputProblem(`${path} is truncated`);
      yield piece;
    }
  } finally {
    closeSync(file);
  }
}

/** A piece must fit in one typed array. */
const mostBytes = 2 ** 33;

function readUpTo(file: number, count: number): Buffer {
  const bytes = Buffer.alloc(count);
  let at = 0;
  while (at < count) {
    const read = readSync(file, bytes, at, count - at, null);
    if (read === 0) break;
    at += read;
  }
  return bytes.subarray(0, at);
}
