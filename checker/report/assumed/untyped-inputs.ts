/**
 * A model gets only the inputs that it lists, but `run` takes any line of JSON unless the parameter has a type. A program that
 * stores a malformed line can fail on it at every start. Only settings say that the program is `run` and stores data.
 */
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { storesData } from '../stored-data.ts';
import type { CheckedProgram } from './checked-program.ts';

export function untypedInputNotes(program: CheckedProgram): readonly Note[] {
  const { settings } = program.model.lowered;
  if (settings === undefined) return [];
  // The types of a resource that the host creates are unknown.
  const parameters = program.parameters.filter(({ mapping }) => mapping.obstacle === undefined);
  const untyped = parameters.filter(
    (one) => (one.model === 'Endpoint' || one.model === 'InputChannel') && one.reads === undefined,
  );
  if (untyped.length === 0 || !storesData(program.model.spec, settings, parameters)) return [];
  const names = [...new Set(untyped.map(({ name }) => name))].join(', ');
  const text = `Assumed: ${names} gets only inputs like those of the model. A run could store a malformed one, and fail on it at every start. Give it a type with @reads`;
  return [note('untyped-input', text)];
}
