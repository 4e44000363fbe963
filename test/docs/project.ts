import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { folderWith } from '../cli/check-spec.ts';
import { countdown, root, savedFiles } from './pages.ts';

/** A temporary project with the countdown and the files that a page of the manual shows. */
export function projectFor(page: string): string {
  const folder = folderWith({
    'package.json': '{ "type": "module" }',
    ...countdown,
    ...savedFiles(page),
  });
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(root, join(folder, 'node_modules/mpcal-ts'));
  for (const name of ['specs', 'systems']) symlinkSync(join(root, name), join(folder, name));
  return folder;
}
