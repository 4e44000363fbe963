/** Finds the state that two nodes would each have a copy of. */
import { staysOnOneNode } from '../../../catalogue/placement.ts';
import type { Holding } from '../../../catalogue/placement.ts';
import { isMailbox } from '../../../catalogue/resource-models.ts';
import { Channel, LocalSharedVariable } from '../../resources/index.ts';
import { ReplicatedVariable } from '../../resources/replicated/replicated-variable.ts';
import { toTlaString, ValueMap } from '../../tla/index.ts';
import { nameOf } from '../json.ts';
import { listed } from '../refusal.ts';
import type { BoundProcess, Reference } from './parameters.ts';

export interface Use extends Reference {
  readonly process: BoundProcess;
}

export function usesByVariable(processes: readonly BoundProcess[]): ReadonlyMap<string, readonly Use[]> {
  const uses = new Map<string, Use[]>();
  for (const process of processes)
    for (const reference of process.references) {
      const { variable } = reference.mapping;
      if (variable === undefined) continue;
      if (!uses.has(variable)) uses.set(variable, []);
      uses.get(variable)?.push({ ...reference, process });
    }
  return uses;
}

export function isOfMailboxes({ mapping: { macro, isOwnMacro } }: Reference): boolean {
  return isOwnMacro !== true && (isMailbox(macro) || macro === 'MailboxLength');
}

/** Each node loads the user's module, and so gets its own variable or channel. Other resources may span nodes. */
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

/** The refusal, if two nodes use one element of the variable. */
export function sharingProblem(variable: string, all: readonly Use[]): string | undefined {
  const uses = all.filter(({ mapping, plan, elements }) =>
    plan === undefined && mapping.obstacle !== undefined
      ? mapping.isShared === true
      : staysOnOneNode(mapping, elements !== undefined),
  );
  const rivalOf = (use: Use, others: readonly Use[]): Use | undefined =>
    others.find(
      (other) =>
        other.process.node !== use.process.node &&
        other.elements?.length !== 0 &&
        [other, use].some(({ plan, given }) => plan !== undefined || staysOnNode(given)),
    );
  const text = (use: Use, rival: Use, part: string): string => {
    const [cause, other] = isOfMailboxes(use)
      ? [`both read the mailbox ${part}, which can only be on one node`, 'Give each its own mailbox']
      : [`share ${part}, and each node would only have a copy`, 'Use mailboxes, Replicated or Crdt'];
    const ids = (isOfMailboxes(use) ? [rival, use] : uses).map(({ process }) => nameOf(process.self));
    return `${use.mapping.place}: ${rival.process.title} and ${use.process.title} ${cause}.\n  ${other}, or put them on one node in the file of --settings: nodes: { main: { processes: [${listed(ids)}] } }`;
  };
  const users = new ValueMap<Use[]>();
  for (const use of uses) {
    const ofWhole = use.elements === undefined ? rivalOf(use, uses) : undefined;
    if (ofWhole !== undefined) return text(ofWhole, use, variable);
    for (const element of use.elements ?? []) {
      const earlier = users.get(element) ?? [];
      const rival = rivalOf(use, earlier);
      if (rival !== undefined) return text(use, rival, `${variable}[${toTlaString(element)}]`);
      users.set(element, [...earlier, use]);
    }
  }
  return undefined;
}
