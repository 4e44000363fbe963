/**
 * If a user forgets `--settings`, regroups the nodes or renames a variable, a run no longer reads some of its stored
 * data. It would start from the initial values, and look as if it had resumed.
 *
 * So each node records a list of what it stores, and a later run is refused unless it would resume every entry:
 *
 *     s.data/2: this run would not resume the durable archetype A(2).
 *
 * The setting `leaveBehind` waives single entries. The list is only a guard, and no data are ever deleted.
 */
import { join, relative } from 'node:path';
import type { Plan } from '../../node/binding/plan.ts';
import { defaultName } from '../../node/binding/stored-names.ts';
import type { SystemNode } from '../../node/index.ts';
import { archetypeEntry, entriesLeftBy, writeContents } from '../../node/inventory.ts';
import type { Contents } from '../../node/inventory.ts';
import { parseTlaValue, toTlaString } from '../../tla/index.ts';
import { nameOf } from '../json.ts';
import { formatList, Refusal } from '../refusal.ts';
import { storedDirectoryOf, folderNameOf } from './data-folder.ts';
import type { DataFolder, StoredDirectory } from './data-folder.ts';
import type { Deployment, PlannedNode } from './deployment.ts';
import { statesOfHost, unlistedDataWarnings } from './host-data.ts';
import type { BoundProcess } from './parameters.ts';
import { isMaker } from './resource-options.ts';
import type { Settings } from './settings.ts';
import { elementEntriesOf, elementsToStore, movedElements, splitWarnings } from './split-variables.ts';
import { idsToStore } from './stored-ids.ts';

type EntriesByDirectory = ReadonlyMap<string, readonly string[]>;

/** Tells whether the resource that a user's `create` gives for a parameter is stored. */
type StoredTest = (process: BoundProcess, parameter: string) => boolean;

/** All that a node stores. Inventories on disk and users' settings have these texts, so they must never change. */
function entriesOf(node: PlannedNode, isStored: StoredTest): readonly string[] {
  const entries = node.processes.flatMap((process) => [
    ...(process.durable === false ? [] : [archetypeEntry(process.title)]),
    ...process.references.flatMap(({ name, plan, given }) => {
      if (isMaker(given) && isStored(process, name)) return `the resource ${name} of ${process.title}`;
      return plan?.isStored === true ? variableEntry(process, plan, node) : [];
    }),
  ]);
  return [...new Set(entries)];
}

/** The entry of a stored variable in the list of its node. */
export function variableEntry(process: BoundProcess, plan: Plan, { self }: PlannedNode): string {
  return `the variable ${plan.options['name'] ?? defaultName(process, plan, self)} of ${toTlaString(self)}`;
}

/** Writes a node's list into its store. Call it before the first section, so that no data reach the disk unlisted. */
export async function recordContents(
  deployment: Deployment,
  node: PlannedNode,
  { store }: SystemNode,
  isStored: StoredTest,
): Promise<void> {
  if (store === undefined) return;
  const { folder, settings } = deployment;
  const earlier = storedDirectoryOf(folder, node.name)?.contents;
  const constants = constantsOfFile(settings, earlier);
  await writeContents(store, {
    entries: entriesOf(node, isStored),
    node: node.name,
    fileLines: earlier?.fileLines ?? [],
    ...(constants.length > 0 && { constantsOfFile: constants }),
    ...idsToStore(deployment, earlier),
    ...elementsToStore(node, deployment, earlier),
  });
}

/**
 * The constants that a file of settings has given for a directory. A run without such a file leaves them as they were.
 */
function constantsOfFile(settings: Settings, earlier: Contents | undefined): readonly string[] {
  if (!settings.hasFile) return earlier?.constantsOfFile ?? [];
  return settings.entries('constants').flatMap(([name, { folder }]) => (folder === undefined ? [] : name));
}

/**
 * Warns if the data were written with constants from a file of settings, and this run has no such file. Release 0.3.0
 * allowed that, so it is no refusal.
 */
export function forgottenSettingsWarnings(
  settings: Settings,
  { path, directories }: DataFolder,
): readonly string[] {
  const names = settings.hasFile
    ? []
    : directories.flatMap(({ contents }) => contents?.constantsOfFile ?? []);
  if (names.length === 0) return [];
  return [
    `warning: the data in ${relative('', path)} were written with ${formatList(names)} from a file of settings, and this run has no such file. Pass it with --settings, or pass --data with a new folder.`,
  ];
}

/**
 * Rejects with a Refusal if the data folder holds something that this run would not read, and `leaveBehind` does not
 * name it. Resolves with a warning for each case in which it cannot tell.
 */
export async function requireAllResumed(deployment: Deployment): Promise<readonly string[]> {
  const { folder, nodes, settings } = deployment;
  const users = new Map(
    nodes.filter(({ directory }) => directory !== undefined).map((node) => [folderNameOf(node.name), node]),
  );
  // Only a running node can tell which of the user's resources are stored, so here we assume that all are.
  const resumed = new Map([...users].map(([name, node]) => [name, entriesOf(node, () => true)]));
  const leaveBehind = leaveBehindIn(settings, (name) => {
    const node = users.get(name);
    return node === undefined ? [] : [...(resumed.get(name) ?? []), ...elementEntriesOf(node, deployment)];
  });
  const problems: string[] = [];
  for (const directory of folder.directories) {
    const { name, contents, damage } = directory;
    const path = relative('', join(folder.path, name));
    const node = users.get(name);
    // A node reports the damage to its own directory when it opens that.
    if (damage !== undefined && node === undefined)
      throw new Refusal(
        `${path}: no node of this run uses the directory, and it cannot be read. To go on without it, move it out of the data folder.\n  The cause: ${damage}`,
      );
    const named = leaveBehind.get(name) ?? [];
    const missed = node === undefined ? [] : await missedEntries(node, directory, deployment);
    const explained = missed.filter(({ entry }) => !named.includes(entry));
    const left = [
      ...entriesLeftBy([...(resumed.get(name) ?? []), ...named], contents),
      ...explained.map(({ entry }) => entry),
    ];
    if (left.length === 0) continue;
    problems.push(`${path}: this run would not resume ${formatList(left)}.`);
    problems.push(...new Set(explained.map(({ reason }) => `  ${reason}`)));
    if (node === undefined) problems.push(...renamedNodeAdvice(directory, deployment));
    leaveBehind.set(name, [...named, ...left]);
  }
  if (problems.length > 0)
    throw new Refusal(
      [
        ...problems,
        '  Pass the settings of the earlier run, with the same nodes.',
        '  Give a renamed variable its old name, in the spec or with the option name. That option cannot distinguish the processes of one archetype on a node.',
        '  To start afresh, pass --data with a new folder. To go on without that state, set this key in the file of --settings:',
        `    leaveBehind: ${yamlOf(leaveBehind)}`,
      ].join('\n'),
    );
  const warnings = [...unlistedDataWarnings(deployment, resumed)];
  for (const node of users.values()) warnings.push(...(await splitWarnings(node, deployment)));
  return warnings;
}

/**
 * A node is named after a process, so a new id can give it a new directory. If exactly one node without data would
 * resume all of this unused directory, returns the setting that gives it the old name.
 */
function renamedNodeAdvice(
  { owner, contents }: StoredDirectory,
  { nodes, folder }: Deployment,
): readonly string[] {
  if (owner === undefined || contents?.node === undefined) return [];
  const self = parseTlaValue(owner);
  const [heir, ...others] = nodes.filter(
    (node) =>
      storedDirectoryOf(folder, node.name) === undefined &&
      entriesLeftBy(
        entriesOf({ ...node, self }, () => true),
        contents,
      ).length === 0,
  );
  if (heir === undefined || others.length > 0) return [];
  const ids = [...new Set(heir.processes.map((process) => quoted(nameOf(process.self))))];
  return [
    `  If ${contents.node} has become the node ${heir.name}, keep its old name in the file of --settings:`,
    `    nodes: { ${quoted(contents.node)}: { processes: [${ids.join(', ')}] } }`,
  ];
}

/** Something that a directory holds beyond the entries of its list, and that this run would start anew. */
interface MissedEntry {
  /** Its text in `leaveBehind`. */
  readonly entry: string;
  /** A sentence for the refusal. */
  readonly reason: string;
}

async function missedEntries(
  node: PlannedNode,
  directory: StoredDirectory,
  deployment: Deployment,
): Promise<readonly MissedEntry[]> {
  const states = statesOfHost(node, directory).map(({ name, title }) => ({
    entry: archetypeEntry(name),
    reason: `A host program has stored ${title} under the name ${name}, and only a host program can resume it there.`,
  }));
  const elements = (await movedElements(node, deployment)).map(({ entry, node: user }) => ({
    entry,
    reason: `The node ${user} now uses elements that ${node.name} has stored, and would not find their values.`,
  }));
  return [...states, ...elements];
}

/**
 * Reads `leaveBehind`. Throws a Refusal if it names something that the run resumes, since later runs would not guard
 * that.
 */
function leaveBehindIn(
  settings: Settings,
  resumedIn: (directory: string) => readonly string[],
): Map<string, readonly string[]> {
  const all = new Map<string, readonly string[]>();
  for (const [directory, { value, place }] of settings.entries('leaveBehind')) {
    const named = value as readonly string[];
    const resumed = new Set(resumedIn(directory));
    const used = named.filter((entry) => resumed.has(entry));
    if (used.length > 0)
      throw new Refusal(
        `${place}: this run keeps ${formatList(used)} in the directory ${directory}. Remove that from leaveBehind. To start afresh, also pass --data with a new folder.`,
      );
    all.set(directory, named);
  }
  return all;
}

/** The value of `leaveBehind` on one line, for the user to copy. */
function yamlOf(all: EntriesByDirectory): string {
  const fields = [...all].map(
    ([directory, entries]) => `${quoted(directory)}: [${entries.map(quoted).join(', ')}]`,
  );
  return `{ ${fields.join(', ')} }`;
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
