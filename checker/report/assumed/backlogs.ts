/**
 * `NewMailboxes` has no capacity, but a real sender blocks once about two thousand of its messages are unread. That is harmless
 * while the reader reads on, and the runtime frees senders that wait for each other. It hangs a program whose reader first
 * waits for something else, which the sender provides only after its loop:
 *
 *     send: while (sent < Jobs) { sent := sent + 1; jobs[worker] := sent };        wait: await orders[self] = "go";
 *     go:   orders[worker] := "go";                                                work: ... jobs[self] ...
 */
import { anyCore, stepsWithin } from '../../../compiler/internals.ts';
import type { LoweredArchetype, Section, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { isInput, labelsAfter, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';

export function backlogNotes(program: CheckedProgram): readonly Note[] {
  if (!program.model.parts.waiting.checksProgress) return [];
  const mailboxes = program.parametersWith('TcpMailbox').filter(({ mapping }) => mapping.isBounded !== true);
  const texts = new Set<string>();
  for (const sender of mailboxes)
    for (const { section, body, later } of burstsOf(program, sender)) {
      const readers = mailboxes.filter(
        ({ variable, mapping }) => variable === sender.variable && mapping.uses.includes('r'),
      );
      const [wait] = readers.flatMap((reader) => waitsInstead(program, reader, later));
      if (wait === undefined) continue;
      texts.add(
        `Assumed: ${sender.variable.name} holds all that the loop at ${body.name}.${section.label} (${placeTextOf(section.span)}) sends, while its reader waits at ${wait}. A real sender blocks at a full mailbox. Let the reader take the messages as they come, or check with NewBoundedMailboxes`,
      );
    }
  return [...texts].map((text) => note('backlog', text));
}

/** A loop that sends to one mailbox without waiting for any input. */
interface Burst {
  readonly body: LoweredArchetype;
  readonly section: Section;
  /** The other variables that the sender writes after the loop, and not in it. */
  readonly later: readonly ProgramParameter['variable'][];
}

function burstsOf(program: CheckedProgram, sender: ProgramParameter): readonly Burst[] {
  const { declaration } = sender;
  const takesNoInput = ({ body }: Section): boolean => !program.readBy(body, declaration).some(isInput);
  const writtenIn = (sections: readonly Section[]): Burst['later'] =>
    sections.flatMap(({ body }) => program.writtenBy(body, declaration)).map(({ variable }) => variable);
  return program.bodiesOf(declaration).flatMap((body) =>
    body.sections.filter(takesNoInput).flatMap((section) => {
      const loop = reachedFrom(section, body, takesNoInput).filter((one) =>
        reachedFrom(one, body, takesNoInput).includes(section),
      );
      const sends = stepsWithin(section.body).filter(
        (step) => step.kind === 'write' && program.writtenBy([step], declaration).includes(sender),
      );
      if (!loop.includes(section) || sends.every((send) => variesIn(loop, send))) return [];
      const inLoop = writtenIn(loop);
      const later = writtenIn(reachedFrom(section, body, () => true)).filter((one) => !inLoop.includes(one));
      return [{ body, section, later }];
    }),
  );
}

/** True if the loop changes the index of the write, as a broadcast does. */
function variesIn(loop: readonly Section[], send: Step): boolean {
  const changed = new Set<object>(
    loop
      .flatMap(({ body }) => stepsWithin(body))
      .flatMap((step): object[] => {
        if (step.kind === 'set') return [step.target];
        return step.kind === 'choose' ? [step.symbol] : [];
      }),
  );
  const indices = send.kind === 'write' ? send.indices : [];
  return indices.some((index) => anyCore(index, (node) => node.kind === 'name' && changed.has(node.symbol)));
}

/** The labels at which a reader waits for one of the variables, and cannot read its mailbox instead. */
function waitsInstead(
  program: CheckedProgram,
  reader: ProgramParameter,
  awaited: Burst['later'],
): readonly string[] {
  return program.bodiesOf(reader.declaration).flatMap(({ name, sections }) =>
    sections.flatMap(({ label, body }) => {
      const read = program.readBy(body, reader.declaration);
      const hasGuard = stepsWithin(body).some(({ kind }) => kind === 'await');
      const waits = read.some((one) => awaited.includes(one.variable) && (hasGuard || isInput(one)));
      return waits && !read.includes(reader) ? [`${name}.${label}`] : [];
    }),
  );
}

/** The sections that follow one in one step or more, if only those count that are `isPassable`. */
function reachedFrom(
  start: Section,
  { sections }: LoweredArchetype,
  isPassable: (section: Section) => boolean,
): readonly Section[] {
  const after = ({ body }: Section): readonly Section[] =>
    sections.filter((one) => labelsAfter(body).includes(one.label) && isPassable(one));
  const reached = new Set(after(start));
  // Iterating over a Set also visits the elements added on the way.
  for (const section of reached) for (const next of after(section)) reached.add(next);
  return [...reached];
}
