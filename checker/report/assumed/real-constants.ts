/**
 * A check keeps the model's small constants, and the settings give the program its real ones. With `Window = 2` all
 * messages fit into a mailbox, and with `Window: 5000` two processes may block each other for ever.
 *
 * A constant can reach a buffer in too many ways to follow: through a message, a countdown, or five sends in each round. So
 * this rule evaluates nothing. It doubts the verdict whenever the real constants are not those of the search, unless the
 * text alone shows that the buffers stay short (surplus.ts).
 */
import { grouped, isMailbox } from '../../../compiler/internals.ts';
import {
  defaultEndpointCapacity,
  defaultMailboxCapacity,
  mostPendingLines,
} from '../../../runtime/load-limits.ts';
import { abbreviate } from '../../../runtime/tla/errors.ts';
import { outlineOf, outlineOfName } from '../../config/index.ts';
import type { ProgramSettings } from '../../config/index.ts';
import { smallestCapacityOf } from '../../model/plan/capacities.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { safetyChecksOf } from '../../search/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { replacedValues } from '../program-report.ts';
import type { CheckedProgram } from './checked-program.ts';
import { loopsWithSurplus } from './surplus.ts';

/** A buffer that larger constants may fill. */
interface Risk {
  /** Such as `the loop at ABoss.send (s.tla:7:5) may fill net`. */
  readonly cause: string;
  /** The capacity of the real buffer. Undefined if the model blocks there too. */
  readonly hiddenCapacity: number | undefined;
}

export function realConstantNotes(program: CheckedProgram): readonly Note[] {
  const { lowered, parts } = program.model;
  const { settings } = lowered;
  if (settings === undefined || !parts.waiting.checksProgress) return [];
  // The real values are unknown then, and the verdict has the doubt `no-start`.
  if (settings.rehearsal?.refusal !== undefined) return [];

  const risks = [
    ...mailboxRisks(program, settings),
    ...channelRisks(program),
    ...callRisks(program, settings),
  ];
  if (risks.length === 0) return [];
  const room = Math.min(...risks.flatMap(({ hiddenCapacity }) => hiddenCapacity ?? []));
  const unchecked = uncheckedValues(program, settings);
  const values = unchecked.length > 0 ? unchecked : constantsAbove(room, program);
  if (values.length === 0) return [];

  const causes = [...new Set(risks.map(textOf))].join(', and ');
  const remedy =
    unchecked.length > 0 ? 'Or check with the real values' : 'Or give the model the real capacities';
  const text = `Assumed: the buffers have room for a program with ${values.join(', ')}. But ${causes}. Accept this if all that can be under way at once fits. ${remedy}`;
  return [note('real-constants', text)];
}

function textOf({ cause, hiddenCapacity }: Risk): string {
  return hiddenCapacity === undefined ? cause : `${cause} (room for ${grouped(hiddenCapacity)})`;
}

/** The values of the settings that the search did not have, such as `Window = 5000 (2 in the model)`. */
function uncheckedValues(program: CheckedProgram, settings: ProgramSettings): readonly string[] {
  if (settings.rehearsal === undefined)
    return replacedValues(program.model, settings).map((name) => `the ${name} of ${settings.file}`);
  return program.givenValues.flatMap(({ name, text, outline, checked }) => {
    if (checked === undefined) return outline === outlineOfName ? [] : `${name} = ${text}`;
    return outline === outlineOf(checked) ? [] : `${name} = ${text} (${abbreviate(checked)} in the model)`;
  });
}

/** A search with the real constants proves nothing about a capacity that its model lacks. */
function constantsAbove(room: number, program: CheckedProgram): readonly string[] {
  return [...program.constants].flatMap(([name, value]) =>
    typeof value === 'number' && value > room ? `${name} = ${value}` : [],
  );
}

function mailboxRisks(program: CheckedProgram, settings: ProgramSettings): readonly Risk[] {
  const hiddenCapacityOf = ({ variable }: ProgramParameter): number | undefined => {
    const users = program.parameters.filter((one) => one.variable === variable && isMailbox(one.model));
    const capacity = smallestCapacityOf(users, settings, 'receiveChanSize', defaultMailboxCapacity);
    return (program.boundOfMailboxes({ variable }) ?? Infinity) > capacity ? capacity : undefined;
  };
  // The model of a relaxed mailbox may lose any message, so only a fair delivery can hide an overflow.
  const hasProperty = safetyChecksOf(program.model).temporal.length > 0;
  const loops = [
    ...loopsWithSurplus(program, 'TcpMailbox'),
    ...(hasProperty ? loopsWithSurplus(program, 'RelaxedMailbox') : []),
  ];
  return [
    ...loops.map(({ place, parameter }) => ({
      cause: `the loop at ${place} may fill ${parameter.variable.name}`,
      hiddenCapacity: hiddenCapacityOf(parameter),
    })),
    ...program.parametersWith('MailboxLength').map((counter) => ({
      cause: `${counter.name} may wait for more messages than ${counter.variable.name} holds`,
      hiddenCapacity: hiddenCapacityOf(counter),
    })),
  ];
}

/** A channel has its real capacity in the model. All its writers share that, so they can fill it without a loop. */
function channelRisks(program: CheckedProgram): readonly Risk[] {
  const ofLoops = loopsWithSurplus(program, 'Channel').map(
    ({ place, parameter }) => `the loop at ${place} may fill the channel ${parameter.variable.name}`,
  );
  const ofCrowds = program
    .parametersWith('Channel')
    .filter((channel) => program.startedWritersOf(channel).flat().length > program.writersOf(channel).length)
    .map(({ variable }) => `more processes than in the model may fill the channel ${variable.name}`);
  return [...ofLoops, ...ofCrowds].map((cause) => ({ cause, hiddenCapacity: undefined }));
}

function callRisks(program: CheckedProgram, settings: ProgramSettings): readonly Risk[] {
  return loopsWithSurplus(program, 'Endpoint').map(({ place, parameter }) => ({
    cause: `the loop at ${place} may keep many calls of ${parameter.name} open`,
    hiddenCapacity: Math.min(
      smallestCapacityOf([parameter], settings, 'capacity', defaultEndpointCapacity),
      mostPendingLines,
    ),
  }));
}
