import { readFileSync } from 'node:fs';

const text = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
export const manifest = JSON.parse(text) as Record<string, unknown>;

const strings = (part: unknown): readonly string[] =>
  typeof part === 'object' && part !== null ? Object.values(part).flatMap(strings) : [String(part)];

/** The files that package.json names as entry points. */
export const named = strings([manifest.bin, manifest.exports, manifest.imports]).map((path) =>
  path.replace(/^\.\//u, ''),
);
