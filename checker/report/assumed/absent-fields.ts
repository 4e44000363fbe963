/**
 * With `Limits = [size |-> 2]` in the model and `Limits: { length: 50 }` in the settings, `Limits.size` fails only in the
 * program. But a table such as `Prices` rightly has other keys than its model. So an absent key counts if the code names it.
 */
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function absentFieldNotes(program: CheckedProgram): readonly Note[] {
  const absent = program.model.lowered.settings?.rehearsal?.kinds?.absentFields ?? [];
  if (absent.length === 0) return [];
  const named = new Set(
    program.expressions.flatMap((node) => {
      if (node.kind === 'field') return node.name;
      return node.kind === 'functionApplication'
        ? node.args.flatMap((index) => (index.kind === 'string' ? index.value : []))
        : [];
    }),
  );
  const texts = absent
    .filter(({ field }) => named.has(field))
    .map(
      ({ name, place, field }) =>
        `Assumed: no step reads the field ${field} of ${name}, which the model has and the setting lacks (${place}). Add it there, or check without it`,
    );
  return notesOfKind('other-kind', [...new Set(texts)]);
}
