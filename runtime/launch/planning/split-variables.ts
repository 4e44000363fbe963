/**
 * Processes that use different elements of a stored variable may run on different nodes. Each node then stores the
 * whole variable, but only its own elements are current there:
 *
 *     node a: store["tea"] = 7        node b: store["milk"] = 2, and store["tea"] as it was at first
 *
 * If a constant now gives `"tea"` to b, both nodes still open their variable, and the 7 is lost. So each node lists the
 * elements that it has used, and a later run must not use them elsewhere. It may leave one unused, which loses nothing.
 */
import { relative } from 'node:path';
import { defaultName } from '../../node/binding/stored-names.ts';
import type { Contents, UsedElements } from '../../node/inventory.ts';
import { toTlaString } from '../../tla/index.ts';
import { formatList } from '../refusal.ts';
import { storedDirectoryOf } from './data-folder.ts';
import type { Deployment, PlannedNode } from './deployment.ts';
import { isReplica } from './selection.ts';
import type { VariableUse } from './sharing.ts';

/** A global variable that a node stores as a whole. Its `indices` are those of this run. */
interface StoredVariable extends UsedElements {
  /** Its uses on other nodes. */
  readonly others: readonly VariableUse[];
}

/** A node's use of a variable in all its runs so far. */
interface PastUse extends UsedElements {
  /** Set if some run could use any element. It lists those that other nodes have got since, with a warning. */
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
    return [...names].map((name) => ({ name, others, ...(isKnown && { indices: indicesOf(own) }) }));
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

function earlierUseOf({ name }: StoredVariable, contents: Contents | undefined): PastUse | undefined {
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

export function movedElements(node: PlannedNode, deployment: Deployment): readonly MovedElement[] {
  const contents = storedDirectoryOf(deployment.folder, node.name)?.contents;
  return variablesOf(node, deployment).flatMap((variable) => {
    const userOf = otherUsersOf(variable);
    return (earlierUseOf(variable, contents)?.indices ?? []).flatMap((index) => {
      const user = userOf(index);
      return user === undefined ? [] : { entry: entryOf(variable.name, index, node), node: user };
    });
  });
}

/**
 * Warns if a node could use any element before, and now shares the variable. It may never have touched the elements of
 * the others, so this is no refusal.
 */
export function splitWarnings(node: PlannedNode, deployment: Deployment): readonly string[] {
  const contents = storedDirectoryOf(deployment.folder, node.name)?.contents;
  return variablesOf(node, deployment).flatMap((variable) => {
    const earlier = earlierUseOf(variable, contents);
    if (earlier?.anyExcept === undefined) return [];
    // `movedElements` deals with the listed indices.
    const settled = new Set([...earlier.anyExcept, ...(earlier.indices ?? [])]);
    const elements = indicesOf(variable.others)
      .filter((index) => !settled.has(index))
      .map((index) => `${variable.name}[${index}]`);
    if (elements.length === 0) return [];
    return `warning: ${relative('', node.directory as string)} has stored all of ${variable.name}, but other nodes now use ${formatList(elements)}, without the values from there. If they need those, put their processes on the node ${node.name}.`;
  });
}

/**
 * The inventory's part on elements. It keeps those that no node uses at present, since a later run may give them to
 * another node. It drops those that have moved, which `leaveBehind` has allowed.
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
