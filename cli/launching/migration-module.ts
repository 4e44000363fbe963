/** Loads the module in which a host keeps its `version` and `migrate`, for `check` and `state`. */
import { Console } from 'node:console';
import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { reasonOf } from '../../runtime/kernel/errors.ts';
import type { DurableStateOptions } from '../../runtime/kernel/index.ts';
import { migrationIn, noMigrate } from '../../runtime/launch/planning/migration.ts';
import { prepareForUserModules } from './compiled-module.ts';

export interface MigrationModule extends DurableStateOptions {
  /** The named exports, and the fields of the default export. */
  readonly exports: Readonly<Record<string, unknown>>;
}

/** `name` is the path as the user wrote it. The module may be TypeScript. */
export async function loadMigration(
  path: string,
  name: string,
): Promise<MigrationModule | { readonly problem: string }> {
  if (!existsSync(path))
    return {
      problem: `cannot read ${name}: no such file. Name the module that exports version and migrate.`,
    };
  prepareForUserModules();
  // The standard output may be JSON.
  globalThis.console = new Console(process.stderr);
  let loaded: Record<string, unknown>;
  try {
    loaded = (await import(pathToFileURL(path).href)) as typeof loaded;
  } catch (error) {
    return { problem: `${name}: the module does not load: ${reasonOf(error)}` };
  }
  const exports: typeof loaded = { ...(loaded['default'] as object), ...loaded };
  if (exports['migrate'] === undefined && typeof exports['default'] === 'function')
    return { problem: noMigrate(name).message };
  try {
    return { exports, ...migrationIn(exports, name) };
  } catch (refusal) {
    return { problem: reasonOf(refusal) };
  }
}
