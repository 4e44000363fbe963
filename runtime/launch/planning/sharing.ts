/**
 * In the model, all processes see one global variable. If two of them run on different nodes, each node has its own
 * copy, and the program silently does something that was never checked:
 *
 *     variables count = 0;
 *     process (P \in 1..2) == instance A(ref count);
 *
 * `holdingsOf` tells the placement what each process shares, so that these two get one node. `sharingProblem` refuses
 * the run if the settings keep them apart. Processes that use disjoint elements, such as `v[self]`, share nothing.
 *
 * A resource of the user's own is trusted to span nodes, unless it is one of our local variables or channels.
 */
import { staysOnOneNode } from '../../../catalogue/placement.ts';
import type { Holding } from '../../../catalogue/placement.ts';
import { isMailbox } from '../../../catalogue/resource-models.ts';
import { Channel, LocalSharedVariable } from '../../resources/index.ts';
import { ReplicatedVariable } from '../../resources/replicated/replicated-variable.ts';
import { toTlaString, ValueMap } from '../../tla/index.ts';
import { nameOf } from '../json.ts';
import { formatList } from '../refusal.ts';
import type { BoundProcess, Reference } from './parameters.ts';

/** A parameter that refers to a global variable, with its process. */
export interface VariableUse extends Reference {
  readonly process: BoundProcess;
}

export function usesByVariable(
  processes: readonly BoundProcess[],
): ReadonlyMap<string, readonly VariableUse[]> {
  const uses = new Map<string, VariableUse[]>();
  for (const process of processes)
    for (const reference of process.references) {
      const { variable } = reference.mapping;
      if (variable === undefined) continue;
      if (!uses.has(variable)) uses.set(variable, []);
      uses.get(variable)?.push({ ...reference, process });
    }
  return uses;
}

/** True if the parameter is mapped via a built-in mailbox, or via the length of one. */
export function isOfMailboxes({ mapping: { macro, isOwnMacro } }: Reference): boolean {
  return isOwnMacro !== true && (isMailbox(macro) || macro === 'MailboxLength');
}

/**
 * True for a user's resource that cannot span nodes. Each node loads the module, and so gets its own variable or
 * channel.
 */
export function staysOnNode(given: unknown): boolean {
  if (given instanceof ReplicatedVariable) return false;
  return given instanceof LocalSharedVariable || given instanceof Channel;
}

/** The uses of one process that tie it to any other with the same element. */
export function holdingsOf<Key>(process: Key, { references }: BoundProcess): Holding<Key>[] {
  return references.flatMap(({ mapping, plan, elements }) =>
    plan !== undefined && staysOnOneNode(mapping, elements !== undefined)
      ? { process, variable: mapping.variable as string, elements: elements?.map((one) => toTlaString(one)) }
      : [],
  );
}

/** The text of the refusal if two nodes use one element of the variable, and otherwise undefined. */
export function sharingProblem(variable: string, all: readonly VariableUse[]): string | undefined {
  // `staysOnOneNode` exempts a mapping that the node cannot bind. But the user's resource for it may still be local.
  const uses = all.filter(({ mapping, plan, elements }) =>
    plan === undefined && mapping.obstacle !== undefined
      ? mapping.isShared === true
      : staysOnOneNode(mapping, elements !== undefined),
  );
  // A use on another node conflicts if it touches any element, and one of the two resources is local.
  const conflictOf = (use: VariableUse, others: readonly VariableUse[]): VariableUse | undefined =>
    others.find(
      (other) =>
        other.process.node !== use.process.node &&
        other.elements?.length !== 0 &&
        [other, use].some(({ plan, given }) => plan !== undefined || staysOnNode(given)),
    );
  const describe = (use: VariableUse, conflicting: VariableUse, part: string): string => {
    const isMailboxUse = isOfMailboxes(use);
    const cause = isMailboxUse
      ? `both read the mailbox ${part}, which can only be on one node`
      : `share ${part}, and each node would only have a copy`;
    const remedy = isMailboxUse ? 'Give each its own mailbox' : 'Use mailboxes, Replicated or Crdt';
    const ids = (isMailboxUse ? [conflicting, use] : uses).map(({ process }) => nameOf(process.self));
    return `${use.mapping.place}: ${conflicting.process.title} and ${use.process.title} ${cause}.\n  ${remedy}, or put them on one node in the file of --settings: nodes: { main: { processes: [${formatList(ids)}] } }`;
  };
  const users = new ValueMap<VariableUse[]>();
  for (const use of uses) {
    const ofWhole = use.elements === undefined ? conflictOf(use, uses) : undefined;
    if (ofWhole !== undefined) return describe(ofWhole, use, variable);
    for (const element of use.elements ?? []) {
      const earlier = users.get(element) ?? [];
      const conflicting = conflictOf(use, earlier);
      if (conflicting !== undefined)
        return describe(use, conflicting, `${variable}[${toTlaString(element)}]`);
      users.set(element, [...earlier, use]);
    }
  }
  return undefined;
}
