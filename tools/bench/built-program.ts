import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));

function newestChange(directory: string): number {
  let newest = 0;
  for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || !entry.name.endsWith('.ts')) continue;
    newest = Math.max(newest, statSync(join(entry.parentPath, entry.name)).mtimeMs);
  }
  return newest;
}

/**
 * Node's arguments for a built raftkvs program, which starts ten times faster than the sources. Undefined if the build
 * is missing or stale.
 */
export function builtProgram(name: 'server' | 'client' | 'demo'): readonly string[] | undefined {
  const stamp = join(root, 'dist', '.built');
  const script = join(root, 'dist', 'systems', 'raftkvs', `${name}.js`);
  if (!existsSync(stamp) || !existsSync(script)) return undefined;
  const built = statSync(stamp).mtimeMs;
  const isCurrent = ['systems', 'runtime', 'generated'].every(
    (folder) => newestChange(join(root, folder)) <= built,
  );
  return isCurrent ? [script] : undefined;
}
