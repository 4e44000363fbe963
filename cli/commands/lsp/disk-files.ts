import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Files } from '../../../tools/editor/index.ts';
import { isFolder, readTextIfThere } from '../../files.ts';

/** Holds read-only copies of built-in modules until the server ends. */
let copies: string | undefined;

/** An editor may also open buffers that are no files, such as `untitled:1`. */
export const diskFiles: Files = {
  read: (uri) => (uri.startsWith('file:') ? readTextIfThere(fileURLToPath(uri)) : undefined),
  list: (uri) => {
    const folder = uri.startsWith('file:') ? fileURLToPath(uri) : '';
    if (!isFolder(folder)) return [];
    return readdirSync(folder).filter((name) => /\.(?:tla|cfg)$/.test(name) && !isFolder(join(folder, name)));
  },
  publish: ({ name, text }) => {
    if (copies === undefined || !existsSync(copies)) {
      const folder = (copies = mkdtempSync(join(tmpdir(), 'mpcal-ts-modules-')));
      process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
    }
    const path = join(copies, name);
    if (!existsSync(path)) writeFileSync(path, text, { mode: 0o444 });
    return pathToFileURL(path).href;
  },
};
