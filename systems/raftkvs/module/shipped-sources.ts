import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Source } from '../../shared/spec-tools.ts';

export function shippedFolder(): string {
  return join(dirname(createRequire(import.meta.url).resolve('mpcal-ts/package.json')), 'specs/raftkvs');
}

export function shippedSources(): readonly Source[] {
  const folder = shippedFolder();
  return readdirSync(folder)
    .filter((name) => name.endsWith('.tla'))
    .map((name) => new Source(name, readFileSync(join(folder, name), 'utf8')));
}
