import type { Surroundings } from '../runtime/tla/index.ts';

/** Surroundings that read and write files in a map. The path `./log.ndjson` has the key `log.ndjson`. */
export function memorySurroundings(
  files: Map<string, string> = new Map(),
  environment: Readonly<Record<string, string>> = {},
): Surroundings {
  const nameOf = (path: string): string => path.replace(/^\.\//, '');
  return {
    readText: (path) => files.get(nameOf(path)),
    writeText: (path, text, mode) => {
      files.set(nameOf(path), (mode === 'append' ? (files.get(nameOf(path)) ?? '') : '') + text);
    },
    environment: () => environment,
    milliseconds: () => Date.now(),
  };
}
