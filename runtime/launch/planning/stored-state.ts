/**
 * Each node's directory lists what it holds. Other settings or an edited spec could leave that behind, and the run would
 * then start from the initial values as if it had resumed.
 */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { defaultName } from '../../node/binding/stored-names.ts';
import type { SystemNode } from '../../node/index.ts';
import { toTlaString } from '../../tla/index.ts';
import { at, listed, Refusal } from '../refusal.ts';
import { directoriesIn } from './data-folder.ts';
import type { DataFolder } from './data-folder.ts';
import type { Deployment, PlannedNode } from './deployment.ts';
import { isMaker } from './parameters.ts';
import type { BoundProcess } from './parameters.ts';

const listFile = 'CONTENTS';
/** An empty file. Release 0.3.0 did not write it, and stored the model values of the configuration as they are. */
const stringsFile = 'STRING-IDS';

/** Tells whether the resource that a user's `create` gives for a parameter is stored. */
type StoredTest = (process: BoundProcess, parameter: string) => boolean;

function contentsOf({ self, processes }: PlannedNode, isStored: StoredTest): readonly string[] {
  const entries = processes.flatMap((process) => [
    ...(process.durable === false ? [] : [`the durable archetype ${process.title}`]),
    ...process.references.flatMap(({ name, plan, given }) => {
      if (isMaker(given) && isStored(process, name)) return `the resource ${name} of ${process.title}`;
      if (plan?.isStored !== true) return [];
      return `the variable ${plan.options['name'] ?? defaultName(process, plan, self)} of ${toTlaString(self)}`;
    }),
  ]);
  return [...new Set(entries)];
}

/** Call it before the node's first section. */
export async function listContents(
  { keepsModelValues }: Deployment,
  node: PlannedNode,
  _opened: SystemNode,
  isStored: StoredTest,
): Promise<void> {
  if (node.directory === undefined) return;
  const path = join(node.directory, listFile);
  const lines = contentsOf(node, isStored).map((entry) => `${entry}\n`);
  if (!keepsModelValues) writeFileSync(join(node.directory, stringsFile), '', { flush: true });
  writeFileSync(`${path}.new`, lines.join(''), { flush: true });
  renameSync(`${path}.new`, path);
}

/** Each list in a data folder, by the name of its directory. */
function listsIn(data: string): (readonly [directory: string, lines: readonly string[]])[] {
  return directoriesIn(data).flatMap((directory) => {
    const path = join(data, directory, listFile);
    if (!existsSync(path)) return [];
    const text = at('--data', () => readFileSync(path, 'utf8'), 'Name another folder.');
    return [[directory, text.split(/\r?\n/).filter((line) => line !== '')] as const];
  });
}

/** The form in which a data folder has the model values of the configuration. Undefined if it is new. */
export function storedFormOfIds({ path: data }: DataFolder): 'strings' | 'model values' | undefined {
  const lists = listsIn(data);
  if (lists.length === 0) return undefined;
  return lists.some(([directory]) => existsSync(join(data, directory, stringsFile)))
    ? 'strings'
    : 'model values';
}

/**
 * The program's constants say whether its ids are model values, and a newly written program may differ from the one that
 * has stored the data. Throws a Refusal.
 * @param isNew The program was written after release 0.3.0.
 */
export function requireStoredForm(
  { data, keepsModelValues, settings }: Deployment,
  folder: DataFolder,
  isNew: boolean,
): void {
  const stored = storedFormOfIds(folder);
  if (keepsModelValues && stored === 'strings')
    throw new Refusal(
      `${data} has its ids as strings, but the program's constants have model values. Give it strings. If the data have none of those values yet, delete the files STRING-IDS there.`,
    );
  if (
    isNew &&
    !keepsModelValues &&
    stored === 'model values' &&
    settings.get('keepModelValues') === undefined
  )
    throw new Refusal(
      `${data} was written by release 0.3.0, which stored model values as they are. If its program had any, give this one the same constants. If not, add keepModelValues: false to the settings.`,
    );
}

/** Throws a Refusal if the data folder holds something that this run would not read. */
export function requireAllResumed({ data, nodes }: Deployment): void {
  const problems = listsIn(data).flatMap(([folder, lines]) => {
    const node = nodes.find(({ directory }) => basename(directory ?? '') === folder);
    const resumed = node === undefined ? [] : contentsOf(node, () => true);
    const left = lines.filter((entry) => !resumed.includes(entry));
    const path = relative('', join(data, folder, listFile));
    return left.length === 0 ? [] : `${path}: this run would not resume ${listed(left)}.`;
  });
  if (problems.length > 0)
    throw new Refusal(
      [
        ...problems,
        '  Pass the settings of the earlier run, with the same nodes. Give a renamed variable its old name with the option name.',
        `  To start afresh, pass --data with a new folder. To go on without an entry, delete its line in ${listFile}.`,
      ].join('\n'),
    );
}
