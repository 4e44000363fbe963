/**
 * A run that looks for its data in the wrong place starts from the initial values, and nobody may notice. So the place
 * must not depend on where the command is typed, or on which process of a node comes first.
 *
 *     till.data/          the *data folder*, by default beside the spec
 *       front/            the *directory* of the node `front`: one LevelDB database
 *
 * This file finds the data folder, and reads the inventory of each directory (node/inventory.ts). It takes no lock and
 * writes nothing, so it also works while other nodes are running there.
 */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { reasonOf } from '../../kernel/errors.ts';
import { archetypeEntry, readInventory } from '../../node/inventory.ts';
import type { Inventory } from '../../node/inventory.ts';
import { titleOf } from '../../node/launched-state.ts';
import { openLevelReader } from '../../resources/durable/level-reader.ts';
import type { StorageReader } from '../../resources/durable/level-reader.ts';
import { isStore } from '../../resources/durable/nested-stores.ts';
import { storedArchetypes } from '../../resources/durable/stored-variables.ts';
import { hasCode } from '../../resources/errors.ts';
import { asString, fieldOf } from '../../tla/index.ts';
import { orRefuse, Refusal } from '../refusal.ts';
import type { Settings } from './settings.ts';
import { dataOfNamesake, dataWithoutSpec } from './stray-data.ts';
import type { StrayData } from './stray-data.ts';

/** Release 0.3.0 lists the contents of a directory in this file. */
const contentsFile = 'CONTENTS';
/** Each attempt takes a tenth of a second or more. */
const mostAttempts = 100;

export interface StoredDirectory extends Inventory {
  readonly name: string;
  /** The reason why it cannot be read. Its inventory is then unknown. */
  readonly damage?: string;
  /** The durable archetypes that it holds beyond its list of contents. */
  readonly unlistedStates?: readonly UnlistedState[];
}

export interface UnlistedState {
  /** The name under which it is stored, such as `main`. */
  readonly name: string;
  /** The title of the process that has stored it, such as `ATill("front")`. */
  readonly title: string;
}

/** It is plain data, so the supervisor can send it to each node. */
export interface DataFolder {
  readonly path: string;
  /** Those with stored data, sorted by name. */
  readonly directories: readonly StoredDirectory[];
  readonly notes: readonly string[];
  /** Set if the folder is new, and its data may be elsewhere. */
  readonly strayData?: StrayData;
}

/** A data folder that is empty, or does not exist yet. */
export function noStoredData(path: string): DataFolder {
  return { path, directories: [], notes: [] };
}

/**
 * The name of a node's directory. It is never empty, has no slash, and does not begin with a dot, whatever the id is.
 */
export function folderNameOf(node: string): string {
  return encodeURIComponent(node).replace(/^\./, '%2E') || '%';
}

export function storedDirectoryOf({ directories }: DataFolder, node: string): StoredDirectory | undefined {
  const wanted = folderNameOf(node);
  return directories.find(({ name }) => name === wanted);
}

/**
 * Finds the data folder of the spec `module`, and reads its directories. Rejects with a Refusal.
 * @param home The folder that holds the data unless the settings name another.
 */
export async function findDataFolder(settings: Settings, module: string, home: string): Promise<DataFolder> {
  const given = settings.get<string>('data')?.value;
  const usual = resolve(home, `${module}.data`);
  const earlier = resolve(`${module}.data`);
  if (given === undefined && existsSync(earlier) && !isSameFolder(earlier, usual)) {
    // Release 0.3.0 kept the data in the current folder, so we use those if that release wrote them. Data of a later
    // release in that place may belong to another spec of the same name, so we never use them.
    const directories = await directoriesIn(earlier);
    const isEarlier = ({ name, contents }: StoredDirectory): boolean =>
      contents === undefined || existsSync(join(earlier, name, contentsFile));
    if (directories.some(isEarlier))
      return { path: earlier, directories, notes: [warningOf(earlier, usual)] };
    if (directories.length > 0 && !existsSync(usual))
      return { ...noStoredData(usual), strayData: dataOfNamesake(module, usual) };
  }
  if (given === undefined && !existsSync(usual)) {
    const strayData = dataWithoutSpec(usual);
    return { ...noStoredData(usual), ...(strayData && { strayData }) };
  }
  const path = given ?? usual;
  const directories = await directoriesIn(path);
  return { path, directories, notes: storeWarnings(path, directories) };
}

/** The option `directory` of a host program names one store, so a user may well pass that as the data folder. */
function storeWarnings(path: string, directories: readonly StoredDirectory[]): readonly string[] {
  if (!isStore(path)) return [];
  if (directories.length > 0)
    return [
      `warning: a host program has used ${relative('', path) || '.'} itself as its directory. This run resumes only the directories in it, and not the host's data. To share data, give the host the directory of a node.`,
    ];
  return [
    `warning: ${relative('', path) || '.'} is the directory of one node, and this run does not resume its data. Pass --data with a folder that has a directory for each node, named after that node.`,
  ];
}

function warningOf(earlier: string, usual: string): string {
  return existsSync(usual)
    ? `warning: using ${relative('', earlier)}, but a run from another folder would use the other data in ${relative('', usual)}. Name the right one as data in the file of --settings.`
    : `warning: using ${relative('', earlier)}, which a run from another folder would not find. Name it as data in the file of --settings, or move it to ${relative('', usual)}.`;
}

async function directoriesIn(path: string): Promise<readonly StoredDirectory[]> {
  const directories: StoredDirectory[] = [];
  for (const name of storesIn(path)) directories.push({ name, ...(await inspect(join(path, name))) });
  return directories;
}

function isSameFolder(existing: string, other: string): boolean {
  return existsSync(other) && realpathSync(existing) === realpathSync(other);
}

/**
 * The nearest folder with a package.json, outside `node_modules`. The program's own folder is only the last resort,
 * because a build may empty it.
 */
export function projectOf(folderOfProgram: string): string {
  for (let folder = folderOfProgram; folder !== dirname(folder); folder = dirname(folder))
    if (existsSync(join(folder, 'package.json')) && !folder.includes('node_modules')) return folder;
  return folderOfProgram;
}

/** The names of the nodes' directories. The folder may have other things too, such as `lost+found`. */
function storesIn(path: string): readonly string[] {
  const names = existsSync(path) ? orRefuse('--data', () => readdirSync(path), 'Name another folder.') : [];
  return names
    .filter((name) => isStore(join(path, name)) || existsSync(join(path, name, contentsFile)))
    .sort();
}

/**
 * Reading needs no lock, but fails if a running node keeps replacing the files. We then try again, since that node has
 * data, and this run must agree with it on their ids.
 */
async function inspect(directory: string): Promise<Omit<StoredDirectory, 'name'>> {
  for (let attempt = 1; attempt <= mostAttempts; attempt += 1)
    try {
      return await inventoryIn(directory);
    } catch (error) {
      if (error instanceof Refusal) throw error;
      if (!hasCode(error, 'STORAGE_LOCKED'))
        return { owner: undefined, contents: undefined, damage: reasonOf(error) };
    }
  throw new Refusal(
    `${relative('', directory)}: another process replaces its files too often to read them. Start again when that is less busy.`,
  );
}

async function inventoryIn(directory: string): Promise<Omit<StoredDirectory, 'name'>> {
  const file = join(directory, contentsFile);
  const text = existsSync(file)
    ? orRefuse('--data', () => readFileSync(file, 'utf8'), 'Name another folder.')
    : undefined;
  const reader = await openLevelReader(directory);
  try {
    const inventory = await readInventory(
      reader,
      text?.split(/\r?\n/).filter((line) => line !== ''),
    );
    return { ...inventory, unlistedStates: await unlistedStatesIn(reader, inventory) };
  } finally {
    await reader.close();
  }
}

async function unlistedStatesIn(reader: StorageReader, { contents }: Inventory): Promise<UnlistedState[]> {
  const listed = new Set(contents?.entries);
  const states: UnlistedState[] = [];
  for await (const { name, read } of storedArchetypes(reader)) {
    if (listed.has(archetypeEntry(name))) continue;
    try {
      const state = await read();
      states.push({ name, title: titleOf(asString(fieldOf(state, 'archetype')), fieldOf(state, 'self')) });
    } catch (error) {
      // A state may have been left behind because it is damaged. That must not hide the inventory.
      if (!hasCode(error, 'STORAGE_CORRUPT')) throw error;
    }
  }
  return states;
}
