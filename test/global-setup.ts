import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Gives the run a folder for bundled threads, and keeps the built command's bytecode out of the user's cache. */
export function setup(): (() => void) | undefined {
  // Every project calls this.
  if (process.env['MPCAL_TEST_FOLDER'] !== undefined) return undefined;
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-test-'));
  process.env['MPCAL_TEST_FOLDER'] = folder;
  process.env['MPCAL_CODE_CACHE'] = join(folder, 'code-cache');
  return () => rmSync(folder, { recursive: true });
}
