import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { decodeText } from '../../compiler/source/index.ts';
import type { Surroundings } from '../../runtime/tla/index.ts';

/** The files, environment and clock of this process. Every thread of a check makes its own. */
export function processSurroundings(): Surroundings {
  return {
    readText: (path) => {
      if (!existsSync(path)) return undefined;
      const decoded = decodeText(readFileSync(path));
      if ('problem' in decoded) throw new Error(decoded.problem);
      return decoded.text;
    },
    writeText: (path, text, mode) => {
      writeFileSync(path, text, { flag: mode === 'append' ? 'a' : 'w' });
    },
    createFoldersFor: (path) => {
      mkdirSync(dirname(path), { recursive: true });
    },
    environment: () => process.env,
    milliseconds: () => Date.now(),
  };
}

/** A collision-resistant hash of the text. Node's crypto is slow to load, and most searches need none. */
export function digestOf(text: string): string {
  return process.getBuiltinModule('node:crypto').createHash('sha256').update(text).digest('hex');
}
