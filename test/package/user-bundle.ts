import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import type { BuildOptions } from 'esbuild';

export const countdown = `---- MODULE Countdown ----
EXTENDS Integers
(* --mpcal Countdown {
  archetype Count(ref left) { loop: while (left > 0) { left := left - 1 } }
  variable n = 3;
  process (P = 1) == instance Count(ref n);
} *)
====`;

/** Bundles a user's program against the built package, with esbuild's defaults. Throws on errors and warnings. */
export async function bundleOf(contents: string, options: BuildOptions): Promise<string> {
  const project = mkdtempSync(join(tmpdir(), 'mpcal-ts-user-'));
  try {
    mkdirSync(join(project, 'node_modules'));
    symlinkSync(fileURLToPath(new URL('../..', import.meta.url)), join(project, 'node_modules/mpcal-ts'));
    const stdin = { contents, resolveDir: project };
    const { outputFiles, warnings } = await build({
      ...options,
      stdin,
      bundle: true,
      preserveSymlinks: true,
      write: false,
    });
    if (warnings.length > 0) throw new Error(JSON.stringify(warnings));
    return outputFiles.map(({ text }) => text).join('');
  } finally {
    rmSync(project, { recursive: true });
  }
}
