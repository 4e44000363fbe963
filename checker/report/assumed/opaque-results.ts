/**
 * A model may list `Ok(d1)` for a task whose real result is a record. The model value can be compared with anything, as in
 * `doc = 0`, and the record cannot. A type would tell the check the real kind, and let the program refuse any other.
 */
import { isFunctionLike, isModelValue } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { entriesOf, modelValueNamesIn } from '../../../runtime/tla/leaves.ts';
import { constantsOf } from '../../model/program-constants.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function opaqueResultNotes(program: CheckedProgram): readonly Note[] {
  if (!program.hasSettings) return [];
  const untyped = program.parametersWith('Task').filter(({ reads }) => reads === undefined);
  if (untyped.length === 0) return [];
  const markers = markersOf(program);
  const texts = untyped.flatMap((task) => {
    const names = program.initialValuesOf(task).flatMap(listedResultsIn).flatMap(modelValueNamesIn);
    const name = names.find((one) => !markers.includes(one));
    if (name === undefined) return [];
    return `Assumed: the results of ${task.name} can be compared with anything, as the model value ${name} can. A real record or number cannot. List small results of the real kind, or give them a type with @reads`;
  });
  return notesOfKind('other-kind', [...new Set(texts)]);
}

/** The model values that the code names, such as `Nil`. A real task gives those very values. */
function markersOf({ model, expressions }: CheckedProgram): readonly string[] {
  const constants = constantsOf(model);
  return expressions.flatMap((node) => {
    const value = node.kind === 'name' ? constants[node.symbol.name] : undefined;
    return value !== undefined && isModelValue(value) ? value.name : [];
  });
}

/** The sets of results in the model of a task, or in a table of such models. */
function listedResultsIn(state: Value): readonly Value[] {
  const results = isFunctionLike(state) ? state.get('results') : undefined;
  return results === undefined ? entriesOf(state).flatMap(([, part]) => listedResultsIn(part)) : [results];
}
