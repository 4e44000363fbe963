/**
 * A program has more to do than its model: the settings give it larger constants, and its host any number of inputs. With
 * `Window = 2` all messages fit into a mailbox, and with `Window: 5000` two processes may block each other for ever.
 *
 * Such load can reach a buffer in too many ways to follow: through a message, a countdown, or five sends in each round. So
 * this rule evaluates nothing. It doubts a buffer that may get more load than in the search, unless the
 * text alone shows that the buffers stay short (surplus.ts) or keep being emptied (steady-readers.ts).
 */
import { grouped, isMailbox } from '../../../compiler/internals.ts';
import type { CoreArgument } from '../../../compiler/internals.ts';
import {
  defaultEndpointCapacity,
  defaultMailboxBytes,
  defaultMailboxCapacity,
  mostPendingLines,
} from '../../../runtime/load-limits.ts';
import type { ProgramSettings } from '../../config/index.ts';
import { smallestCapacityOf } from '../../model/plan/capacities.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { safetyChecksOf } from '../../search/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';
import { isComparison, operandsOf } from './data-flow.ts';
import { foreignLoad, numbersAbove, uncheckedValues, valuesAbove } from './load-sources.ts';
import { SteadyReaders } from './steady-readers.ts';
import { bytesText, loopsWithSurplus } from './surplus.ts';

/** A buffer of the program. */
interface RealBuffer {
  /** Its name and its limits, such as `net (1,024 messages or 16 MiB)`. */
  readonly title: string;
  /** The constants, value parameters and numbers for which the search has not tested those limits. */
  readonly values: readonly string[];
}

/** A way in which a buffer may fill up. */
interface Risk {
  readonly buffer: RealBuffer;
  /** Such as `the loop at ABoss.send (s.tla:7:5)`. */
  readonly filler: string;
  /** What may drive it beside the buffer's `values`, such as `any load from AFront.api`. */
  readonly inputs: readonly string[];
}

export function realLoadNotes(program: CheckedProgram): readonly Note[] {
  const { lowered, parts } = program.model;
  const { settings } = lowered;
  if (settings === undefined || !parts.waiting.checksProgress) return [];
  // The real values are unknown then, and the verdict has the doubt `no-start`.
  if (settings.rehearsal?.refusal !== undefined) return [];

  const risks = [
    ...blockingRisks(program, settings),
    ...countingRisks(program, settings),
    ...losingRisks(program, settings),
    ...callRisks(program, settings),
  ].filter((risk) => loadOf(risk).length > 0);
  if (risks.length === 0) return [];

  const load = unique(risks.flatMap(loadOf)).join(', and for ');
  const causes = unique(risks.map(({ buffer }) => buffer.title)).map((title) => {
    const fillers = risks.filter(({ buffer }) => buffer.title === title).map(({ filler }) => filler);
    return `${unique(fillers).join(' or ')} may fill ${title}`;
  });
  const text = `Assumed: the buffers have room for ${load}. But ${causes.join(', and ')}. Accept this if all that can be under way at once fits, or if a model with capacities of 1 passes too`;
  return [note('real-load', text)];
}

/** If there is none, the search has had all the load of the program. */
function loadOf({ buffer, inputs }: Risk): readonly string[] {
  return [...buffer.values, ...inputs];
}

function unique(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)];
}

/** A sender blocks at a full TCP mailbox or channel. */
function blockingRisks(program: CheckedProgram, settings: ProgramSettings): readonly Risk[] {
  const readers = new SteadyReaders(program);
  return (['TcpMailbox', 'Channel'] as const).flatMap((kind) => {
    const loops = loopsWithSurplus(program, kind);
    return program
      .parametersWith(kind)
      .filter(({ mapping, declaration }) => mapping.uses.includes('w') && !readers.takeAllOf(declaration))
      .flatMap((sender) => {
        const buffer = (kind === 'Channel' ? channelOf : mailboxOf)(program, settings, sender);
        const loop = loops.find(({ parameter }) => parameter === sender);
        if (loop !== undefined)
          return { buffer, filler: `the loop at ${loop.place}`, inputs: foreignLoad(program) };
        // Other values may also make a channel smaller, so that two writes fill it.
        if (kind === 'Channel') return { buffer, filler: `the writes to ${sender.name}`, inputs: [] };
        return isCrowded(program, sender)
          ? { buffer, filler: 'more senders than in the model', inputs: [] }
          : [];
      });
  });
}

/** The senders of one node share their room, so they can fill it without a loop. */
function isCrowded(program: CheckedProgram, sender: ProgramParameter): boolean {
  const nodes = program.startedWritersOf(sender);
  return nodes.some(({ length }) => length > 1) && nodes.flat().length > program.writersOf(sender).length;
}

/** A step may wait for a length that a mailbox never has. */
function countingRisks(program: CheckedProgram, settings: ProgramSettings): readonly Risk[] {
  return program.parametersWith('MailboxLength').map((counter) => ({
    buffer: mailboxOf(program, settings, counter),
    filler: `the messages that ${counter.name} counts`,
    inputs: meetsOnlyLiterals(program, counter) ? [] : foreignLoad(program),
  }));
}

/** True if each use of the length is a test such as `count[self] = 0`, which no input can change. */
function meetsOnlyLiterals(program: CheckedProgram, counter: ProgramParameter): boolean {
  const symbols = program.symbolsOf(counter);
  const temporaries = program.steps.flatMap((step) =>
    step.kind === 'read' && symbols.has(step.parameter) ? step.temporary : [],
  );
  const isLength = (node: CoreArgument): boolean =>
    (node.kind === 'temporary' && temporaries.includes(node.temporary)) ||
    (node.kind === 'nestedRead' && symbols.has(node.parameter));
  const tested: readonly CoreArgument[] = program.expressions
    .filter((node) => isComparison(node) && operandsOf(node).some(({ kind }) => kind === 'integer'))
    .flatMap(operandsOf);
  return program.expressions.filter(isLength).every((length) => tested.includes(length));
}

/** The model of a relaxed mailbox may lose any message too. So only a fair delivery, which a property may need, hides a loss. */
function losingRisks(program: CheckedProgram, settings: ProgramSettings): readonly Risk[] {
  if (safetyChecksOf(program.model).temporal.length === 0) return [];
  return loopsWithSurplus(program, 'RelaxedMailbox').map(({ place, parameter }) => ({
    buffer: mailboxOf(program, settings, parameter),
    filler: `the loop at ${place}`,
    inputs: foreignLoad(program),
  }));
}

/** A step may wait for more calls than can be open, or for a call that no longer gets in. */
function callRisks(program: CheckedProgram, settings: ProgramSettings): readonly Risk[] {
  return loopsWithSurplus(program, 'Endpoint').map(({ place, parameter }) => ({
    buffer: endpointOf(program, settings, parameter),
    filler: `the loop at ${place}`,
    inputs: foreignLoad(program),
  }));
}

function mailboxOf(
  program: CheckedProgram,
  settings: ProgramSettings,
  { variable }: ProgramParameter,
): RealBuffer {
  const users = program.parameters.filter((one) => one.variable === variable && isMailbox(one.model));
  const room = smallestCapacityOf(users, settings, 'receiveChanSize', defaultMailboxCapacity);
  const bytes = smallestCapacityOf(users, settings, 'receiveChanBytes', defaultMailboxBytes);
  const isInModel = (program.boundOfMailboxes({ variable }) ?? Infinity) <= room;
  return {
    title: `${variable.name} (${grouped(room)} messages or ${bytesText(bytes)})`,
    values: isInModel ? uncheckedValues(program, settings) : valuesBeyond(room, program, settings),
  };
}

/** With the same constants, a channel has its real capacity in the model. */
function channelOf(
  program: CheckedProgram,
  settings: ProgramSettings,
  { variable }: ProgramParameter,
): RealBuffer {
  return { title: `the channel ${variable.name}`, values: uncheckedValues(program, settings) };
}

function endpointOf(
  program: CheckedProgram,
  settings: ProgramSettings,
  endpoint: ProgramParameter,
): RealBuffer {
  const capacity = smallestCapacityOf([endpoint], settings, 'capacity', defaultEndpointCapacity);
  const room = Math.min(capacity, mostPendingLines);
  return {
    title: `${endpoint.name} (${grouped(room)} open calls)`,
    values: valuesBeyond(room, program, settings),
  };
}

/** For a capacity that the model lacks. Even a search with the real constants proves nothing about that. */
function valuesBeyond(room: number, program: CheckedProgram, settings: ProgramSettings): readonly string[] {
  const unchecked = uncheckedValues(program, settings);
  if (unchecked.length > 0) return unchecked;
  const large = valuesAbove(room, settings);
  return large.length > 0 ? large : numbersAbove(room, program);
}
