/** Reads .tar.gz files, so that the tests need no `tar` program. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';

const blockBytes = 512;
const types = { file: '0', directory: '5' } as const;

export interface ArchivedFile {
  readonly path: string;
  readonly mode: number;
  readonly content: Uint8Array;
}

/** Lists the files of an archive with ustar headers. Throws for links and extended headers. */
export function archivedFiles(archive: string): readonly ArchivedFile[] {
  const files: ArchivedFile[] = [];
  let rest = gunzipSync(readFileSync(archive));
  const field = (start: number, length: number): string =>
    rest.toString('utf8', start, start + length).replace(/\0[^]*/u, '');
  while (field(0, 100) !== '') {
    const path = join(field(345, 155), field(0, 100));
    const mode = parseInt(field(100, 8), 8);
    const size = parseInt(field(124, 12), 8);
    const type = field(156, 1);
    if (type === types.file)
      files.push({ path, mode, content: rest.subarray(blockBytes, blockBytes + size) });
    else if (type !== types.directory)
      throw new Error(`${archive}: ${path} has the unsupported type ${type}`);
    rest = rest.subarray(blockBytes * (1 + Math.ceil(size / blockBytes)));
  }
  return files;
}

/** Writes the files of an archive under `folder`. */
export function unpack(archive: string, folder: string): void {
  for (const { path, mode, content } of archivedFiles(archive)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content, { mode });
  }
}
