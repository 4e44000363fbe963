import { existsSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path';
import type { Source } from '../compiler/internals.ts';
import { hasOwnConfig } from './config/index.ts';

export function configBeside(specPath: string): string {
  return join(dirname(specPath), `${basename(specPath, '.tla')}.cfg`);
}

/**
 * The path of a spec's configuration, for the command line and the library alike. A `given` one may lack its ending, and
 * is returned even if it is missing. Otherwise tries <name>.cfg beside the spec, a CONFIG <name> block after the module,
 * models/<name>.cfg and models/MC.cfg.
 */
export function findConfig(
  spec: Source,
  specPath: string,
  given: string | undefined,
  exists: (path: string) => boolean = existsSync,
): string | undefined {
  if (typeof given === 'string') return [given, `${given}.cfg`].find(exists) ?? given;
  const beside = configBeside(specPath);
  if (exists(beside)) return beside;
  if (hasOwnConfig(spec)) return specPath;
  return [basename(beside), 'MC.cfg'].map((name) => join(dirname(specPath), 'models', name)).find(exists);
}

/**
 * The configuration of an earlier spec, if the caller has named only that of the new one. A copy of the spec's folder
 * has the constants of its time, so its file of that name comes first.
 */
export function counterpartOf(given: string, specPath: string, earlierPath: string): string {
  const inFolder = relative(dirname(specPath), given);
  if (inFolder.startsWith(`..${sep}`) || isAbsolute(inFolder)) return given;
  const own = join(dirname(earlierPath), inFolder);
  return [own, `${own}.cfg`].find((path) => existsSync(path)) ?? given;
}
