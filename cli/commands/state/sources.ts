import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { EntryReader, instanceNames } from '../../../runtime/node/instances/entry-table.ts';
import { openPostgresReader } from '../../../runtime/postgres/tables/reader.ts';
import { openLevelReader } from '../../../runtime/resources/durable/level-reader.ts';
import { storedResourceNames, storedVariables } from '../../../runtime/resources/durable/stored-variables.ts';
import type { StoredVariable } from '../../../runtime/resources/durable/stored-variables.ts';
import { withoutPasswords } from '../../failures.ts';
import { isDatabaseUrl, requireDataDirectory } from '../../storage/places.ts';
import type { StateArguments } from './arguments.ts';
import { archetypeGroups, instanceGroup } from './items.ts';
import type { Group } from './items.ts';

export interface Source {
  /** Instances by name, and then durable archetypes. */
  groups(): AsyncIterable<Group>;
  variables(): AsyncIterable<StoredVariable>;
  /** Those of the variables, and of the replicas, CRDTs and logs. */
  resourceNames(): AsyncIterable<string>;
  close(): Promise<void>;
}

/** Creates and changes nothing. */
export function openSource(
  { source: given, schema }: StateArguments,
  workingDirectory: string,
): Promise<Source> {
  if (isDatabaseUrl(given)) return openDatabase(given, schema);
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
    async *resourceNames() {
      for (const [owner, storage] of reader.storages)
        for await (const name of storedResourceNames(storage)) yield `${owner}/${name}`;
    },
    close: () => reader.close(),
  };
}

async function openDirectory(path: string, shown: string): Promise<Source> {
  requireDataDirectory(path, shown);
  const storage = await openLevelReader(path);
  return {
    async *groups() {
      for (const name of await instanceNames(storage))
        yield instanceGroup(name, new EntryReader(storage, name));
      yield* archetypeGroups(storage);
    },
    variables: () => storedVariables(storage),
    resourceNames: () => storedResourceNames(storage),
    close: () => storage.close(),
  };
}
