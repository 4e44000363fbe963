/**
 * A nested archetype gets one request at a time. If it leaves one unanswered, no user of its resource can go on, not even the
 * one that it waits for:
 *
 *     if (request.tpe = WRITE_REQ) { await free + request.value >= 0; ... }
 *
 * The model has that deadlock too. But such a spec is checked without deadlocks, because its archetype ends up idle.
 */
import { hasBehaviour } from '../../../compiler/internals.ts';
import { fieldOf, TlaRecord, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { elementsOf } from '../../model/machine/callers.ts';
import { isNestedChannel } from '../../model/plan/program-plan.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';
import { strandedIn } from './first-states.ts';
import type { Vertex } from './first-states.ts';

const MOST_STATES = 10_000;

export function openRequestNotes(program: CheckedProgram): readonly Note[] {
  if (!program.builtInMacros.includes('Nested')) return [];
  const readers = program.parameters.filter((one) => isNestedChannel(one) && one.mapping.uses.includes('r'));
  return readers.flatMap((reader) => noteOn(program, reader) ?? []);
}

function noteOn(program: CheckedProgram, reader: ProgramParameter): Note | undefined {
  const slots = program.slotsOf(reader);
  const busyIn = ({ values }: Vertex): readonly TlaRecord[] =>
    slots.flatMap((slot) => usersIn(values[slot] as Value)).filter(isBusy);
  const vertices = program.firstStates(slots[0], MOST_STATES);
  const counts = new Map(vertices.map((vertex) => [vertex, busyIn(vertex).length]));
  const stranded = strandedIn(vertices, counts, () => false).flatMap(busyIn);
  if (stranded.length === 0) {
    const text = `Only some states were searched for a request to ${reader.name} that never gets an answer`;
    const isWhole = vertices.length > 0 && vertices.every(({ successors }) => successors !== undefined);
    return isWhole ? undefined : note('scope', text);
  }
  const request = openRequestOf(stranded.at(-1) as TlaRecord);
  const subject = request === undefined ? 'A request' : `The request ${toTlaString(request)}`;
  const text = `${subject} to ${reader.name} may never get an answer, and it then holds up all users of that nested archetype. To make a step wait, answer ABORTED`;
  if (isSelfContained(program, reader)) return note('no-answer', text);
  return note(
    'scope',
    `${text}. This is harmless if the archetype waits only because the model's other inputs have run out`,
  );
}

/** Each `NewNested` in the value of a variable, which may be a map. It stands for the users of one nested archetype. */
export function usersIn(value: Value): readonly TlaRecord[] {
  return value instanceof TlaRecord && value.get('asked') !== undefined
    ? [value]
    : partsOf(value).flatMap(usersIn);
}

/** True if they have begun, and have more to ask. An element of a map may have no archetype, and then never begins. */
function isBusy(users: TlaRecord): boolean {
  if (openRequestOf(users) !== undefined || fieldOf(users, 'status') !== 'idle') return true;
  return fieldOf(users, 'left') !== 0 && partsOf(fieldOf(users, 'committed')).length > 0;
}

/** The request that has been read, or that a guard has refused. A guard that refuses all leaves no trace in the state. */
function openRequestOf(users: TlaRecord): Value | undefined {
  return partsOf(users.get('arrived') ?? fieldOf(users, 'asked'))[0];
}

export function partsOf(value: Value): readonly Value[] {
  return elementsOf(value, 1).map(([, part]) => part);
}

/** True if only a further request could end the wait of the archetype. */
function isSelfContained(program: CheckedProgram, reader: ProgramParameter): boolean {
  const hasPlainProcesses = program.model.spec.layout.declarations.some(
    ({ instance }) => instance === undefined,
  );
  const mayEndWait = (one: ProgramParameter): boolean => {
    const isRead = one.mapping.uses.includes('r');
    if (one.variable === reader.variable) return isRead;
    const isVariable = one.mapping.macro === undefined || hasBehaviour(one.model, 'holdsValue');
    if (!isVariable) return one.model !== 'OutputChannel';
    return (
      isRead && (hasPlainProcesses || one.mapping.isOwnElement === true || program.usersOf(one).length > 1)
    );
  };
  return !program.parameters.some(
    (one) => one.declaration === reader.declaration && one !== reader && mayEndWait(one),
  );
}
