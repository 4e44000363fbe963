import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { EntryReader, instanceNames } from '../../../runtime/node/instances/entry-table.ts';
import { openPostgresReader } from '../../../runtime/postgres/reader.ts';
import { openLevelReader } from '../../../runtime/resources/durable/level-reader.ts';
import { storedVariables } from '../../../runtime/resources/durable/stored-variables.ts';
import type { StoredVariable } from '../../../runtime/resources/durable/stored-variables.ts';
import { causeOf, withoutPasswords } from '../../failures.ts';
import type { StateArguments } from './index.ts';
import { archetypeGroups, instanceGroup } from './items.ts';
import type { Group } from './items.ts';

export interface Source {
  /** Instances by name, and then durable archetypes. */
  groups(): AsyncIterable<Group>;
  variables(): AsyncIterable<StoredVariable>;
  close(): Promise<void>;
}

/** Creates and changes nothing. */
export function openSource(
  { source: given, schema }: StateArguments,
  workingDirectory: string,
): Promise<Source> {
  if (/^(postgres(ql)?:\/\/|socket:)/.test(given)) return openDatabase(given, schema);
  const path = resolve(workingDirectory, given);
  if (schema !== undefined) throw new Error('--schema needs the URL of a database');
  if (existsSync(path)) return openDirectory(path, given);
  const shown = withoutPasswords(given);
  throw new Error(`${shown} is neither a folder nor a URL of the form postgres://USER@HOST/DATABASE`);
}

async function openDatabase(url: string, schema: string | undefined): Promise<Source> {
  const reader = await openPostgresReader(url, { schema });
  return {
    async *groups() {
      if (!reader.exists)
        throw new Error(
          `${reader.description} has no tables of mpcal-ts in ${schema ?? 'the default schema'}. See --schema.`,
        );
      for (const [name, instances] of reader.instances) yield instanceGroup(name, instances);
      for (const [name, storage] of reader.storages) yield* archetypeGroups(storage, `${name}/`);
    },
    async *variables() {
      for (const [owner, storage] of reader.storages)
        for await (const { name, read } of storedVariables(storage)) yield { name: `${owner}/${name}`, read };
    },
    close: () => reader.close(),
  };
}

async function openDirectory(path: string, shown: string): Promise<Source> {
  requireDatabase(path, shown);
  const storage = await openLevelReader(path);
  return {
    async *groups() {
      for (const name of await instanceNames(storage))
        yield instanceGroup(name, new EntryReader(storage, name));
      yield* archetypeGroups(storage);
    },
    variables: () => storedVariables(storage),
    close: () => storage.close(),
  };
}

function requireDatabase(path: string, shown: string): void {
  let names: string[];
  try {
    names = readdirSync(path);
  } catch (cause) {
    const isFile = (cause as NodeJS.ErrnoException).code === 'ENOTDIR';
    throw new Error(
      `${shown} cannot be read: ${isFile ? 'it is a file, not a data directory' : causeOf(cause)}`,
      { cause },
    );
  }
  // With any of these, a missing file is damage.
  if (names.some((name) => /^(CURRENT|MANIFEST-\d+|\d{6,}\.(log|ldb))$/.test(name))) return;
  const inside = names.filter((name) => existsSync(join(path, name, 'CURRENT'))).sort();
  const choice = inside.slice(0, 5).map((name) => join(shown, name));
  const remedy =
    inside.length > 0 ? `Try ${choice.join(' or ')}.` : 'Name the directory that was given to openNode.';
  throw new Error(`${shown} is not a data directory. ${remedy}`);
}
