/**
 * Decides which processes of a spec form a node. The launcher starts these nodes, and the checker crashes them, so both
 * must come to one answer.
 *
 * Each process id is a node of its own, unless the settings list it under another, or it shares something that exists on
 * one node only. For example, if the processes 1 and 4 both use `state[1]`, then 4 joins the node of 1.
 */
import { bindableModelOf, isMailbox } from './resource-models.ts';
import type { Mapping } from './resource-models.ts';

export interface Member {
  /** Its id as the settings write it: a string without its quotes, and any other value in the notation of TLA+. */
  readonly id: string;
  /** The name of its `process` declaration. */
  readonly declaration: string;
}

/** An entry of `nodes` in the settings. */
export interface ListedNode {
  readonly name: string;
  /** Ids, or names of declarations. Undefined stands for the node's own name. */
  readonly processes: readonly string[] | undefined;
  /** Its line in the settings. */
  readonly place: string;
}

/** A process's use of a variable for which `staysOnOneNode` holds. */
export interface Holding<Process> {
  readonly process: Process;
  readonly variable: string;
  /** The first indices that it uses, or the mailboxes that it reads, in the notation of TLA+. Undefined stands for all. */
  readonly elements: readonly string[] | undefined;
}

/** Two processes that must be on one node, because of this variable. */
export interface Tie<Process> {
  readonly first: Process;
  readonly second: Process;
  readonly variable: string;
}

/**
 * True if all processes that use the same element through such a mapping must be on one node.
 * @param hasElements The spec tells which elements the process uses. The settings say who reads any other mailbox.
 */
export function staysOnOneNode(mapping: Mapping, hasElements: boolean): boolean {
  const model = bindableModelOf(mapping);
  // The host creates any other resource, which may span nodes.
  if (model === undefined || mapping.obstacle !== undefined || mapping.variable === undefined) return false;
  if (isMailbox(model) || model === 'MailboxLength') return hasElements;
  // A model often has one variable for the timers of all nodes, since it only counts their expiries.
  if (mapping.claim !== undefined && (model === 'Timer' || model === 'ElectionTimer')) return false;
  return mapping.isShared === true;
}

/** True if each file system behind this mapping gets a folder of its own, unless the settings have the option `subfolders`. */
export function hasSubfoldersByDefault({ claim, variable }: Mapping): boolean {
  return claim !== undefined && variable === undefined;
}

/** The nodes on which the settings place the processes of a spec. */
export interface Listing<Process> {
  /** The node of each process that it names. */
  readonly homes: Map<Process, string>;
  /** The names that stand for no process, each with its entry. */
  readonly strangers: readonly { readonly name: string; readonly node: ListedNode }[];
  /** The first process that it puts on two nodes. The caller must refuse that. */
  readonly conflict:
    { readonly process: Process; readonly first: string; readonly second: ListedNode } | undefined;
}

export function listingOf<Process extends Member>(
  all: readonly Process[],
  nodes: readonly ListedNode[],
): Listing<Process> {
  const homes = new Map<Process, string>();
  const strangers: Listing<Process>['strangers'][number][] = [];
  let conflict: Listing<Process>['conflict'];
  for (const node of nodes)
    for (const name of node.processes ?? [node.name]) {
      const members = membersNamed(name, all);
      if (members.length === 0) strangers.push({ name, node });
      for (const process of members) {
        const first = homes.get(process) ?? node.name;
        if (first !== node.name) conflict ??= { process, first, second: node };
        homes.set(process, first);
      }
    }
  return { homes, strangers, conflict };
}

/** The processes that a name in `ListedNode.processes` stands for. An id hides a declaration of the same name. */
function membersNamed<Process extends Member>(name: string, all: readonly Process[]): Process[] {
  const byId = all.filter(({ id }) => id === name);
  return byId.length > 0 ? byId : all.filter(({ declaration }) => declaration === name);
}

/** Enough ties to connect all processes that use one element. Their number is linear in that of the elements. */
export function tiesAmong<Process>(holdings: readonly Holding<Process>[]): Tie<Process>[] {
  const wholeUsers = new Map<string, Process>();
  for (const { process, variable, elements } of holdings)
    if (elements === undefined && !wholeUsers.has(variable)) wholeUsers.set(variable, process);
  const firstUsers = new Map<string, Process>();
  const ties: Tie<Process>[] = [];
  for (const { process, variable, elements = [''] } of holdings)
    for (const element of elements) {
      const key = `${variable} ${element}`;
      const first = wholeUsers.get(variable) ?? firstUsers.get(key) ?? process;
      firstUsers.set(key, first);
      if (first !== process) ties.push({ first, second: process, variable });
    }
  return ties;
}

/**
 * The name of each process's node. A group of tied processes joins the first listed node among them. If the settings
 * have put a tie's ends on two nodes, they stay there, and the caller must refuse that.
 * @param listed The nodes that the settings give to some processes.
 */
export function nodesOf<Process extends Member>(
  all: readonly Process[],
  listed: ReadonlyMap<Process, string>,
  ties: readonly Tie<Process>[],
): Map<Process, string> {
  const nodes = new Map<Process, string>();
  for (const group of groupsOf(all, [...ties, ...tiesOfIds(all.filter((one) => !listed.has(one)))])) {
    const common =
      group.map((one) => listed.get(one)).find((name) => name !== undefined) ?? groupName(group, all);
    for (const process of group) nodes.set(process, listed.get(process) ?? common);
  }
  return nodes;
}

/** Two archetypes may run under one id. */
function tiesOfIds<Process extends Member>(all: readonly Process[]): Tie<Process>[] {
  return tiesAmong(all.map((process) => ({ process, variable: 'self', elements: [process.id] })));
}

/** A group that has all processes of its first declaration is named after that, whichever id comes first. */
function groupName(group: readonly Member[], all: readonly Member[]): string {
  const [{ id, declaration }] = group as readonly [Member];
  const countIn = (some: readonly Member[]): number =>
    some.filter((one) => one.declaration === declaration).length;
  const count = countIn(group);
  return count > 1 && count === countIn(all) ? declaration : id;
}

/** The connected groups. They and their members keep the order of `all`. */
function groupsOf<Process>(all: readonly Process[], ties: readonly Tie<Process>[]): Process[][] {
  const sets = new Map(all.map((process) => [process, new Set([process])]));
  for (const { first, second } of ties) {
    const one = sets.get(first) as Set<Process>;
    const other = sets.get(second) as Set<Process>;
    if (one === other) continue;
    const larger = one.size >= other.size ? one : other;
    for (const process of larger === one ? other : one) sets.set(process, larger.add(process));
  }
  const groups = new Map<unknown, Process[]>();
  for (const process of all) {
    const group = groups.get(sets.get(process)) ?? [];
    group.push(process);
    groups.set(sets.get(process), group);
  }
  return [...groups.values()];
}
