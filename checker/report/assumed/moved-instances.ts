/**
 * To the model, an instance that moves between processes on PostgreSQL restarts. A crash may lose its last writes, but it
 * never reorders them. A real move may leave the former process alive, with writes that it has yet to deliver:
 *
 *     A hands 1 to a slow consumer, and queues 2      A loses its connection to the database
 *     B resumes the instance, and hands over 3        A hands over 2
 *
 * The runtime cannot prevent that. B cannot tell whether A is slow or dead, and A could only keep the order by dropping
 * outputs that hosts rely on. Messages are in the same position, because A and B are two senders to their receiver.
 *
 * No spec or setting tells an instance from another durable archetype. So the doubt has a kind of its own, which a program
 * without such instances can accept without accepting anything else. Released checks had no settings, and must keep
 * their verdicts, so without settings it is only a note.
 */
import { isMailbox } from '../../../compiler/internals.ts';
import type { Core, CoreArgument, Span } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { environmentExpressionsOf, observersOf, symbolInFormulas, useOfOrder } from './output-order.ts';

export function movedInstanceNotes(program: CheckedProgram): readonly Note[] {
  const notes = [...outputNotes(program), ...messageNotes(program)];
  const kind = program.hasSettings ? 'moved-instance' : 'host';
  return [...new Set(notes)].map((text) => note(kind, text));
}

function outputNotes(program: CheckedProgram): readonly string[] {
  return program.parametersWith('OutputChannel').flatMap((output) => {
    if (!isWrittenByMover(program, output)) return [];
    const use = useOfOrder(program, observersOf(program, true), output) ?? useOverTime(program, output);
    if (use === undefined) return [];
    return `Assumed: the outputs in ${output.variable.name} keep their order across a restart, which a formula reads (${placeTextOf(use)}). If ${output.instance.archetype} runs as instances on PostgreSQL, one that moves may overtake its earlier outputs. Then use a task or statements`;
  });
}

/** An archetype that reads a mailbox is tied to the address of one node, so only a pure sender can move. */
function messageNotes(program: CheckedProgram): readonly string[] {
  const mailboxes = [...program.parametersWith('TcpMailbox'), ...program.parametersWith('RelaxedMailbox')];
  return mailboxes.flatMap((mailbox) => {
    const readsMailbox = parametersBeside(program, mailbox).some(
      ({ model, mapping }) => isMailbox(model) && mapping.uses.includes('r'),
    );
    if (readsMailbox || !isWrittenByMover(program, mailbox)) return [];
    return `Assumed: the messages of ${mailbox.name} keep their order across a restart (${mailbox.mapping.place}). If ${mailbox.instance.archetype} runs as instances on PostgreSQL, one that moves may overtake its earlier messages. Then use a task or statements`;
  });
}

/** Instances on PostgreSQL are durable, and the node refuses them any other durable resource. */
function isWrittenByMover(program: CheckedProgram, parameter: ProgramParameter): boolean {
  if (!program.isDurable(parameter.declaration) || !parameter.mapping.uses.includes('w')) return false;
  return !parametersBeside(program, parameter).some(
    ({ model, mapping }) => (model === 'Persistent' || model === 'PersistentLog') && mapping.uses !== '',
  );
}

/** All `ref` parameters of the same process declaration. */
function parametersBeside(
  program: CheckedProgram,
  { declaration }: ProgramParameter,
): readonly ProgramParameter[] {
  return program.parameters.filter((one) => one.declaration === declaration);
}

/**
 * A formula that reads no position can still see the order, if it compares two moments. `[][Has(3) => Has(2)' = Has(2)]_out`
 * does, and so does `[](Has(3) /\ ~Has(2) => []~Has(2))`. A process of the environment can remember whatever it reads.
 */
function useOverTime(program: CheckedProgram, output: ProgramParameter): Span | undefined {
  const symbol = symbolInFormulas(output);
  const { unfoldings } = program;
  const underAlways = unfoldings.nodesBehind(operandsOf(program.formulas, ['[]', '~>']));
  const later = [...operandsOf(program.formulas, ["'"]), ...operandsOf(underAlways, ['[]'])];
  return unfoldings
    .nodesBehind([...later, ...environmentExpressionsOf(program)])
    .find((node) => node.kind === 'name' && node.symbol === symbol)?.span;
}

function operandsOf(nodes: readonly CoreArgument[], operators: readonly string[]): readonly Core[] {
  return nodes.flatMap((node) =>
    node.kind === 'primitive' && operators.includes(node.operator) ? node.args : [],
  );
}
