/**
 * Processes that use different elements of a stored variable may run on different nodes. Each node then stores the
 * whole variable, but only its own elements are current there:
 *
 *     node a: store["tea"] = 7        node b: store["milk"] = 2, and store["tea"] as it was at first
 *
 * If a constant now gives `"tea"` to b, both nodes still open their variable, and the 7 is lost. So each node lists the
 * elements that it has used, and a later run must not use them elsewhere. It may leave one unused, which loses nothing.
 * It may also move one that has its initial value on both nodes.
 */
import { relative } from 'node:path';
import { isReplica } from '../../../catalogue/resource-models.ts';
import { defaultName } from '../../node/binding/stored-names.ts';
import type { Contents, UsedElements } from '../../node/inventory.ts';
import { sameValue, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { entriesOf } from '../../tla/leaves.ts';
import { formatList } from '../refusal.ts';
import { storedDirectoryOf } from './data-folder.ts';
import type { Deployment, PlannedNode } from './deployment.ts';
import type { VariableUse } from './sharing.ts';
import { storedValueOf } from './stored-values.ts';

/** A global variable that a node stores as a whole. Its `indices` are those of this run. */
interface StoredVariable extends UsedElements {
  readonly initial: Value | undefined;
  /** Its uses on other nodes. */
  readonly others: readonly VariableUse[];
}

/** A node's use of a variable in all its runs so far. */
interface PastUse extends UsedElements {
  /** Set if some run could use any element. It lists those that other nodes have got since. */
  readonly anyExcept?: readonly string[];
}

/** An element that a node has stored, and that another node now uses. */
export interface MovedElement {
  /** Its text in `leaveBehind`. */
  readonly entry: string;
  /** The name of the node that now uses it. */
  readonly node: string;
}

/** The name on the disk. Undefined for a replica, and for a single element, which has an entry of its own. */
function storedNameOf({ process, plan }: VariableUse, { self }: PlannedNode): string | undefined {
  if (plan?.isStored !== true || plan.index !== undefined || isReplica(plan.model)) return undefined;
  return (plan.options['name'] as string | undefined) ?? defaultName(process, plan, self);
}

function variablesOf(node: PlannedNode, { uses }: Deployment): readonly StoredVariable[] {
  return [...uses.values()].flatMap((all) => {
    const own = all.filter(({ process }) => process.node === node.name);
    const others = all.filter(({ process, plan }) => process.node !== node.name && plan?.isStored === true);
    const names = new Set(own.flatMap((use) => storedNameOf(use, node) ?? []));
    const isKnown = own.every(({ elements }) => elements !== undefined);
    const initial = own.find((use) => storedNameOf(use, node) !== undefined)?.plan?.initial;
    return [...names].map((name) => ({ name, initial, others, ...(isKnown && { indices: indicesOf(own) }) }));
  });
}

function indicesOf(uses: readonly VariableUse[]): readonly string[] {
  return [...new Set(uses.flatMap(({ elements = [] }) => elements.map((index) => toTlaString(index))))];
}

/** Gives the other node that uses an element, if there is one. */
function otherUsersOf({ others }: StoredVariable): (index: string) => string | undefined {
  const ofWhole = others.find(({ elements }) => elements === undefined)?.process.node;
  const users = new Map(others.flatMap((use) => indicesOf([use]).map((index) => [index, use.process.node])));
  return (index) => users.get(index) ?? ofWhole;
}

function earlierUseOf({ name }: UsedElements, contents: Contents | undefined): PastUse | undefined {
  const use = contents?.usedElements?.find((one) => one.name === name);
  return use !== undefined && use.indices === undefined ? { name, anyExcept: [] } : use;
}

/** Users' settings have this text, so it must never change. */
function entryOf(name: string, index: string, { self }: PlannedNode): string {
  return `the element ${name}[${index}] of ${toTlaString(self)}`;
}

/** The elements that a node uses in this run, as `leaveBehind` would name them. */
export function elementEntriesOf(node: PlannedNode, deployment: Deployment): readonly string[] {
  return variablesOf(node, deployment).flatMap(({ name, indices = [] }) =>
    indices.map((index) => entryOf(name, index, node)),
  );
}

/** Those of the indices at which a node's stored copy differs from the initial value. */
async function changedAmong(
  indices: readonly string[],
  { name, initial }: Pick<StoredVariable, 'name' | 'initial'>,
  node: PlannedNode,
  { folder }: Deployment,
): Promise<readonly string[]> {
  const stored = indices.length === 0 ? undefined : await storedValueOf(folder, node.name, name);
  if (stored === undefined) return [];
  const now = elementsByIndex(stored);
  const atFirst = elementsByIndex(initial);
  return indices.filter((index) => {
    const found = now.get(index);
    const first = atFirst.get(index);
    return found !== undefined && (first === undefined || !sameValue(found, first));
  });
}

function elementsByIndex(value: Value | undefined): ReadonlyMap<string, Value> {
  const entries = value === undefined ? [] : entriesOf(value);
  return new Map(entries.map(([index, element]) => [toTlaString(index), element]));
}

/** Those of the indices whose new node would find a value that it once left behind. */
async function outdatedAmong(
  indices: readonly string[],
  variable: StoredVariable,
  deployment: Deployment,
): Promise<readonly string[]> {
  const userOf = otherUsersOf(variable);
  const outdated: (readonly string[])[] = [];
  for (const heir of deployment.nodes) {
    const use = variable.others.find(({ process }) => process.node === heir.name);
    const name = use && storedNameOf(use, heir);
    if (name === undefined) continue;
    // With `--node`, the new node may have started first. It then lists the element, and its value is current.
    const listed = new Set(
      earlierUseOf({ name }, storedDirectoryOf(deployment.folder, heir.name)?.contents)?.indices,
    );
    const arriving = indices.filter((index) => userOf(index) === heir.name && !listed.has(index));
    outdated.push(await changedAmong(arriving, { ...variable, name }, heir, deployment));
  }
  return outdated.flat();
}

/** The elements that have moved away from a node, unless they keep their values. Rejects with a Refusal. */
export async function movedElements(
  node: PlannedNode,
  deployment: Deployment,
): Promise<readonly MovedElement[]> {
  const contents = storedDirectoryOf(deployment.folder, node.name)?.contents;
  const elements: MovedElement[] = [];
  for (const variable of variablesOf(node, deployment)) {
    const userOf = otherUsersOf(variable);
    const moved =
      earlierUseOf(variable, contents)?.indices?.filter((index) => userOf(index) !== undefined) ?? [];
    const changed = await changedAmong(moved, variable, node, deployment);
    const outdated = await outdatedAmong(moved, variable, deployment);
    for (const index of new Set([...changed, ...outdated]))
      elements.push({ entry: entryOf(variable.name, index, node), node: userOf(index) as string });
  }
  return elements;
}

/**
 * Warns if a node could use any element before, and other nodes now use some that differ from the initial value. That
 * value may have been edited while the node never touched them, so this is no refusal.
 */
export async function splitWarnings(node: PlannedNode, deployment: Deployment): Promise<readonly string[]> {
  const contents = storedDirectoryOf(deployment.folder, node.name)?.contents;
  const warnings: string[] = [];
  for (const variable of variablesOf(node, deployment)) {
    const earlier = earlierUseOf(variable, contents);
    if (earlier?.anyExcept === undefined) continue;
    // `movedElements` deals with the listed indices.
    const settled = new Set([...earlier.anyExcept, ...(earlier.indices ?? [])]);
    const moved = indicesOf(variable.others).filter((index) => !settled.has(index));
    const elements = (await changedAmong(moved, variable, node, deployment)).map(
      (index) => `${variable.name}[${index}]`,
    );
    if (elements.length > 0)
      warnings.push(
        `warning: ${relative('', node.directory as string)} has stored all of ${variable.name}, but other nodes now use ${formatList(elements)}, without the values from there. If they need those, put their processes on the node ${node.name}.`,
      );
  }
  return warnings;
}

/**
 * The inventory's part on elements. It keeps those that no node uses at present, since a later run may give them to
 * another node. It drops those that have moved, which were unchanged or named in `leaveBehind`.
 */
export function elementsToStore(
  node: PlannedNode,
  deployment: Deployment,
  earlier: Contents | undefined,
): Pick<Contents, 'usedElements'> {
  const usedElements = variablesOf(node, deployment).map((variable): PastUse => {
    const { name, indices, others } = variable;
    const past = earlierUseOf(variable, earlier);
    const userOf = otherUsersOf(variable);
    const kept = past?.indices?.filter((index) => userOf(index) === undefined) ?? [];
    if (indices === undefined) return { name, indices: kept, anyExcept: [] };
    const anyExcept = past?.anyExcept && [...new Set([...past.anyExcept, ...indicesOf(others)])];
    return { name, indices: [...new Set([...kept, ...indices])], ...(anyExcept && { anyExcept }) };
  });
  return usedElements.length === 0 ? {} : { usedElements };
}
