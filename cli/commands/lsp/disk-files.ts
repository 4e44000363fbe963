import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Files } from '../../../editor/index.ts';
import { isFolder, readTextIfThere } from '../../files.ts';

/** An editor may also open buffers that are no files, such as `untitled:1`. */
export const diskFiles: Files = {
  read: (uri) => (uri.startsWith('file:') ? readTextIfThere(fileURLToPath(uri)) : undefined),
  list: (uri) => {
    const folder = uri.startsWith('file:') ? fileURLToPath(uri) : '';
    if (!isFolder(folder)) return [];
    return readdirSync(folder).filter((name) => /\.(?:tla|cfg)$/.test(name) && !isFolder(join(folder, name)));
  },
};
