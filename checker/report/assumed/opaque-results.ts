/**
 * A model may list `Ok(d1)` for a task whose real result is a record. The model value can be compared with anything, as in
 * `doc = 0`, and the record cannot. A type would tell the check the real kind, and let the program refuse any other.
 */
import { modelValueNamesIn } from '../../../runtime/tla/leaves.ts';
import { standInsIn } from '../../model/program-constants.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function opaqueResultNotes(program: CheckedProgram): readonly Note[] {
  const { model } = program;
  if (model.lowered.settings === undefined) return [];
  const untyped = program.parametersWith('Task').filter(({ reads }) => reads === undefined);
  if (untyped.length === 0) return [];
  // A marker such as `Nil` is a model value in the program too.
  const standIns = standInsIn(
    model,
    model.processes.map(({ self }) => self ?? false),
  );
  const texts = untyped.flatMap((task) => {
    const name = modelValueNamesIn(program.initialValueOf(task) ?? false).find((one) => standIns.has(one));
    if (name === undefined) return [];
    return `Assumed: the results of ${task.name} can be compared with anything, as the model value ${name} can. A real record or number cannot. List small results of the real kind, or give them a type with @reads`;
  });
  return notesOfKind('other-kind', [...new Set(texts)]);
}
