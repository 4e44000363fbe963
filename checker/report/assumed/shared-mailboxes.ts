/**
 * In the model, any process can read or count any mailbox. A real mailbox is on one node, and only the processes there can.
 * `run` puts them together if the spec tells which mailboxes they read. That is no doubt, because a host can do so too.
 *
 * If the spec does not tell, `run` refuses a reader until the settings list its mailboxes. But it starts a process that
 * only counts, as in `await queued[next] < 5`, and that step fails if the mailbox is elsewhere. So settings that leave
 * such a process apart from any reader get a doubt. So does a mailbox without a reader, because no node creates it.
 */
import { sameValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Placement, Resource } from '../../model/machine/placement.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import { absentDeclarationsOf, readsVariable } from './absent-processes.ts';
import type { CheckedProgram } from './checked-program.ts';

const readingModels: readonly unknown[] = ['TcpMailbox', 'RelaxedMailbox', 'MailboxLength'];

export function sharedMailboxNotes(program: CheckedProgram): readonly Note[] {
  const { placement } = program.model;
  if (placement === undefined) return [];
  const readers = placement.resources.filter(
    ({ parameter }) => readingModels.includes(parameter.model) && parameter.mapping.uses.includes('r'),
  );
  return [
    ...notesOfKind('host', [...commonMailboxTexts(program, readers), ...unknownMailboxTexts(readers)]),
    ...notesOfKind('distant-mailbox', distantMailboxTexts(program, placement, readers)),
  ];
}

/** One example for each variable. */
function commonMailboxTexts(program: CheckedProgram, readers: readonly Resource[]): Iterable<string> {
  const firstReaders = new Map<string, number>();
  const texts = new Map<object, string>();
  for (const { process, parameter, indices = [] } of readers)
    for (const index of indices) {
      const mailbox = `${parameter.variable.name}[${toTlaString(index)}]`;
      const first = firstReaders.get(mailbox) ?? process;
      firstReaders.set(mailbox, first);
      if (first === process || texts.has(parameter.variable)) continue;
      texts.set(
        parameter.variable,
        `Assumed: ${program.processName(first)} and ${program.processName(process)} run on one node, because both read or count ${mailbox}`,
      );
    }
  return texts.values();
}

function unknownMailboxTexts(readers: readonly Resource[]): readonly string[] {
  const names = readers.filter(({ indices }) => indices === undefined).map(({ parameter }) => parameter.name);
  if (names.length === 0) return [];
  return [
    `Assumed: each mailbox that is read or counted through ${[...new Set(names)].join(' or ')} is on the node of that process, and open by its first step. ` +
      'The spec does not tell run which those are, so put all readers of a mailbox on one node, and list its mailboxes in the settings or in your host',
  ];
}

/** One text for each parameter that may count a mailbox of another node. */
function distantMailboxTexts(
  program: CheckedProgram,
  { settings, nodes }: Placement,
  readers: readonly Resource[],
): readonly string[] {
  if (settings === undefined) return [];
  const nodeOf = new Map(nodes.flatMap((node) => node.map((process) => [process, node] as const)));
  const texts = new Map<string, string>();
  for (const { process, parameter, indices } of readers) {
    if (parameter.model !== 'MailboxLength' || indices !== undefined || texts.has(parameter.name)) continue;
    const risk = `A step fails if it counts a mailbox of another node, and run cannot tell which ones ${parameter.name} counts`;
    const sharers = readers.filter((other) => other.parameter.variable === parameter.variable);
    const distant = sharers.find((other) => nodeOf.get(other.process) !== nodeOf.get(process));
    const absent = absentReaderOf(parameter, program);
    const unread = program.keysOf(parameter).find((id) => !isCreated(id, sharers));
    if (absent !== undefined) {
      texts.set(
        parameter.name,
        `${settings.file} does not start ${absent}. ${risk}. Run ${absent} on the node of ${parameter.instance.name}`,
      );
    } else if (distant !== undefined) {
      const pair = `${program.processName(process)} and ${program.processName(distant.process)}`;
      // The program may have more ids than the model, so the remedy names declarations.
      const declarations = new Set(sharers.map((one) => one.parameter.instance.name));
      texts.set(
        parameter.name,
        `${settings.file} puts ${pair} on two nodes. ${risk}. Write nodes: { main: { processes: [${[...declarations].join(', ')}] } }`,
      );
    } else if (unread !== undefined) {
      const { name } = parameter.variable;
      texts.set(
        parameter.name,
        `No process reads ${name}[${toTlaString(unread)}], so no node has that mailbox. ` +
          `A step fails if it counts it, and run cannot tell which ones ${parameter.name} counts. Give ${name} only the mailboxes that a process reads`,
      );
    }
  }
  return [...texts.values()];
}

/** The settings must list the mailboxes of a reader whose indices are unknown. Those of a process that only counts have no such list. */
function isCreated(id: Value, users: readonly Resource[]): boolean {
  return users.some(
    ({ parameter, indices }) =>
      indices?.some((index) => sameValue(index, id)) ?? parameter.model !== 'MailboxLength',
  );
}

/** The name of an instance that reads the parameter's variable, and that runs elsewhere if at all. */
function absentReaderOf({ variable }: Resource['parameter'], program: CheckedProgram): string | undefined {
  return absentDeclarationsOf(program).find(
    (absent) => absent.declaration.instance !== undefined && readsVariable(absent, variable),
  )?.declaration.name;
}
