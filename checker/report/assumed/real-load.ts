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
import { outsideLoad, searchAbove, uncheckedValues, valuesAbove } from './load-sources.ts';
import type { SearchExtent } from './load-sources.ts';
import { SteadyReaders } from './steady-readers.ts';
import { bytesText, loopsWithSurplus } from './surplus.ts';

/** A check with settings whose search has passed. */
interface Check {
  readonly program: CheckedProgram;
  readonly settings: ProgramSettings;
  readonly search: SearchExtent;
}

/** A buffer of the program. */
interface RealBuffer {
  /** Its name and its limits, such as `net (1,024 messages or 16 MiB)`. */
  readonly title: string;
  /** The values of the program for which the search has not tested those limits. */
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

export function realLoadNotes(program: CheckedProgram, search: SearchExtent): readonly Note[] {
  const { lowered, parts } = program.model;
  const { settings } = lowered;
  if (settings === undefined || !parts.waiting.checksProgress) return [];
  // The real values are unknown then, and the verdict has the doubt `no-start`.
  if (settings.rehearsal?.refusal !== undefined) return [];

  const check = { program, settings, search };
  const ofCalls = callRisks(check);
  const risks = [...blockingRisks(check), ...countingRisks(check), ...losingRisks(check), ...ofCalls].filter(
    (risk) => loadOf(risk).length > 0,
  );
  if (risks.length === 0) return [];

  const load = unique(risks.flatMap(loadOf)).join(', and for ');
  const causes = unique(risks.map(({ buffer }) => buffer.title)).map((title) => {
    const fillers = risks.filter(({ buffer }) => buffer.title === title).map(({ filler }) => filler);
    return `${unique(fillers).join(' or ')} may fill ${title}`;
  });
  // The model of an endpoint has no capacity that a user could lower.
  const trial =
    ofCalls.length > 0 ? '' : ', or if a model with capacities of 1 and more load than fits passes too';
  const text = `Assumed: the buffers have room for ${load}. But ${causes.join(', and ')}. ${mortalReadersText(program)}Accept this if all that can be under way at once fits${trial}`;
  return [note('real-load', text)];
}

function mortalReadersText(program: CheckedProgram): string {
  const readers = (['TcpMailbox', 'Channel'] as const)
    .flatMap((kind) => program.parametersWith(kind))
    .filter(
      ({ mapping, declaration }) =>
        mapping.uses.includes('r') && program.processesOf(declaration).some((one) => program.mayDie(one)),
    );
  const names = unique(readers.map(({ instance }) => instance.name));
  return names.length === 0
    ? ''
    : `Declare ${names.join(' and ')} fair, because a reader without fairness may stop reading. `;
}

/** If there is none, the search has had all the load of the program. */
function loadOf({ buffer, inputs }: Risk): readonly string[] {
  return [...buffer.values, ...inputs];
}

function unique(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)];
}

/** A sender blocks at a full TCP mailbox or channel. */
function blockingRisks(check: Check): readonly Risk[] {
  const { program } = check;
  const readers = new SteadyReaders(program);
  return (['TcpMailbox', 'Channel'] as const).flatMap((kind) => {
    const loops = loopsWithSurplus(program, kind);
    return program
      .parametersWith(kind)
      .filter(({ mapping, declaration }) => mapping.uses.includes('w') && !readers.takeAllOf(declaration))
      .flatMap((sender) => {
        const buffer = (kind === 'Channel' ? channelOf : mailboxOf)(check, sender);
        const loop = loops.find(({ parameter }) => parameter === sender);
        if (loop !== undefined)
          return { buffer, filler: `the loop at ${loop.place}`, inputs: outsideLoad(program) };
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
function countingRisks(check: Check): readonly Risk[] {
  const { program } = check;
  return program.parametersWith('MailboxLength').map((counter) => ({
    buffer: mailboxOf(check, counter),
    filler: `the messages that ${counter.name} counts`,
    inputs: meetsOnlyLiterals(program, counter) ? [] : outsideLoad(program),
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

/**
 * The model of a relaxed mailbox may lose any message too. So only a fair delivery, which a property may need, hides a loss.
 * A loop that pauses for a timeout is no exception, since the reader may pause for longer.
 */
function losingRisks(check: Check): readonly Risk[] {
  const { program } = check;
  if (safetyChecksOf(program.model).temporal.length === 0) return [];
  return loopsWithSurplus(program, 'RelaxedMailbox').map(({ place, parameter }) => ({
    buffer: mailboxOf(check, parameter),
    filler: `the loop at ${place}`,
    inputs: outsideLoad(program),
  }));
}

/** A step may wait for more calls than can be open, or for a call that no longer gets in. */
function callRisks(check: Check): readonly Risk[] {
  const { program } = check;
  return loopsWithSurplus(program, 'Endpoint').map(({ place, parameter }) => ({
    buffer: endpointOf(check, parameter),
    filler: `the loop at ${place}`,
    inputs: outsideLoad(program),
  }));
}

function mailboxOf(check: Check, argument: ProgramParameter): RealBuffer {
  const { program, settings } = check;
  const { variable } = argument;
  const users = program.parameters.filter((one) => one.variable === variable && isMailbox(one.model));
  const room = smallestCapacityOf(users, settings, 'receiveChanSize', defaultMailboxCapacity);
  const bytes = smallestCapacityOf(users, settings, 'receiveChanBytes', defaultMailboxBytes);
  // The model gives its bound to each sender. But the TCP senders of a node share the real room, and so do all relaxed ones.
  const nodes = program.startedWritersOf(argument);
  const sharers = users.some(({ model }) => model === 'RelaxedMailbox') ? [nodes.flat()] : nodes;
  const senderCount = Math.max(1, ...sharers.map(({ length }) => length));
  const isInModel = (program.boundOfMailboxes(argument) ?? Infinity) * senderCount <= room;
  const unchecked = uncheckedValues(program, settings);
  return {
    title: `${variable.name} (${grouped(room)} messages or ${bytesText(bytes)})`,
    values: isInModel || unchecked.length > 0 ? unchecked : checkedLoadAbove(room, check, argument),
  };
}

/** Even a search with the real constants proves nothing about a capacity that the model lacks. */
function checkedLoadAbove(
  room: number,
  { program, settings, search }: Check,
  argument: ProgramParameter,
): readonly string[] {
  const large = valuesAbove(room, settings);
  return large.length > 0 ? large : searchAbove(room, program, argument, search);
}

/** With the same constants, a channel has its real capacity in the model. */
function channelOf({ program, settings }: Check, { variable }: ProgramParameter): RealBuffer {
  return { title: `the channel ${variable.name}`, values: uncheckedValues(program, settings) };
}

function endpointOf({ program, settings }: Check, endpoint: ProgramParameter): RealBuffer {
  const capacity = smallestCapacityOf([endpoint], settings, 'capacity', defaultEndpointCapacity);
  return {
    title: `${endpoint.name} (${grouped(Math.min(capacity, mostPendingLines))} open calls)`,
    values: uncheckedValues(program, settings),
  };
}
