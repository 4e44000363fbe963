/** Describes, for the note of real-load.ts, the ways in which a program may have more to do than its model. */
import { abbreviate } from '../../../runtime/tla/errors.ts';
import { outlineOf, outlineOfName } from '../../config/index.ts';
import type { ProgramSettings } from '../../config/index.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { replacedValues } from '../program-report.ts';
import type { CheckedProgram } from './checked-program.ts';

/** The values that the search did not have, such as `Window = 5000 (2 in the model)`. */
export function uncheckedValues(program: CheckedProgram, settings: ProgramSettings): readonly string[] {
  return [...valuesOfFile(program, settings), ...valuesOfModule(settings)];
}

function valuesOfFile(program: CheckedProgram, settings: ProgramSettings): readonly string[] {
  if (settings.rehearsal === undefined)
    return replacedValues(program.model, settings).map((name) => `the ${name} of ${settings.file}`);
  return program.givenValues.flatMap(({ name, text, outline, checked }) => {
    if (checked === undefined) return outline === outlineOfName ? [] : `${name} = ${text}`;
    return outline === outlineOf(checked) ? [] : `${name} = ${text} (${abbreviate(checked)} in the model)`;
  });
}

/** A check does not load the user's module, which can give any constant or value parameter. */
function valuesOfModule({ modulePlace }: ProgramSettings): readonly string[] {
  return modulePlace === undefined ? [] : [`any values that the module of ${modulePlace} gives`];
}

/** The program's values that have a larger integer or size than `room`, such as `Window = 5000`. */
export function valuesAbove(room: number, { rehearsal }: ProgramSettings): readonly string[] {
  return (rehearsal?.values ?? [])
    .filter(({ largest }) => largest > room)
    .map(({ name, text }) => `${name} = ${text}`);
}

/** A model lists a few small inputs and calls. */
export function hostInputs(program: CheckedProgram): readonly string[] {
  return namesOfRead(program, ['InputChannel', 'Endpoint']).map((name) => `any load on ${name}`);
}

/** A few real results or files can be too many bytes for a mailbox. */
export function foreignData(program: CheckedProgram): readonly string[] {
  return namesOfRead(program, ['Task', 'FileSystem']).map((name) => `data of any size from ${name}`);
}

function namesOfRead(
  program: CheckedProgram,
  models: readonly ProgramParameter['model'][],
): readonly string[] {
  return program.parameters
    .filter(({ model, mapping }) => models.includes(model) && mapping.uses.includes('r'))
    .map(({ name }) => name);
}
