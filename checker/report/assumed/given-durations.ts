/**
 * The settings give a timer its duration as `2s`, so users write `Ttl: 2s` for a constant too. But that is a string, and the
 * first step that computes `clock + Ttl` fails.
 */
import { abbreviate } from '../../../runtime/tla/errors.ts';
import { isModelValue } from '../../../runtime/tla/index.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function givenDurationNotes(program: CheckedProgram): readonly Note[] {
  const { settings } = program.model.lowered;
  if (settings === undefined) return [];
  const texts = program.givenValues.flatMap(({ name, text, duration, checked }) => {
    const isNameInModel =
      checked !== undefined &&
      (typeof checked === 'string' || isModelValue(checked) || abbreviate(checked) === text);
    if (duration === undefined || isNameInModel) return [];
    return `Assumed: no step computes with the "${duration}" that ${settings.file} gives for ${name}. It is a string, because only the options of resources take durations. Write a number, or accept this if the program needs that text`;
  });
  return notesOfKind('other-program', [...new Set(texts)]);
}
