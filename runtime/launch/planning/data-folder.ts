/**
 * Finds the folder with the nodes' directories, and what these say of themselves. Neither may depend on where the command
 * is typed, or on which process of a node comes first.
 */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { ownerIn } from '../../node/owned-storage.ts';
import { openLevelReader } from '../../resources/durable/level-reader.ts';
import { at } from '../refusal.ts';
import type { Settings } from './settings.ts';

/** It is plain data, so the supervisor can send it to each node. */
export interface DataFolder {
  readonly path: string;
  /** By the name of each directory, the id of the node that has written it, in the notation of TLA+. */
  readonly ids: Readonly<Record<string, string>>;
  readonly notes: readonly string[];
}

export function noStoredData(path: string): DataFolder {
  return { path, ids: {}, notes: [] };
}

/** The name of a node's directory. */
export function folderNameOf(node: string): string {
  return encodeURIComponent(node).replace(/^\./, '%2E') || '%';
}

export function directoriesIn(path: string): readonly string[] {
  return existsSync(path) ? at('--data', () => readdirSync(path), 'Name another folder.').sort() : [];
}

/**
 * Throws a Refusal.
 * @param home The folder that holds the data unless the settings name another.
 */
export async function findDataFolder(settings: Settings, module: string, home: string): Promise<DataFolder> {
  const given = settings.get<string>('data')?.value;
  const usual = resolve(home, `${module}.data`);
  // Release 0.3.0 kept the data in the current folder.
  const earlier = resolve(`${module}.data`);
  const isEarlier = given === undefined && existsSync(earlier) && realpathSync('.') !== realpathSync(home);
  const path = given ?? (isEarlier ? earlier : usual);
  const ids: Record<string, string> = {};
  for (const name of directoriesIn(path)) {
    const id = await storedIdIn(join(path, name));
    if (id !== undefined) ids[name] = id;
  }
  const warning = `warning: using ${relative('', earlier)}, which a run from another folder would not find. Name it as data in the file of --settings, or move it to ${relative('', usual)}.`;
  return { path, ids, notes: isEarlier ? [warning] : [] };
}

/** A directory that cannot be read is no node's, or its node says why on opening it. */
async function storedIdIn(directory: string): Promise<string | undefined> {
  const reader = await openLevelReader(directory).catch(() => undefined);
  try {
    return reader && (await ownerIn(reader).catch(() => undefined));
  } finally {
    await reader?.close();
  }
}
