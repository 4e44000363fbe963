/**
 * A model's messages have no size, so no search can tell whether they fit into `receiveChanBytes` or `sendChanBytes`. With
 * too few bytes, a TCP sender blocks where the model goes on, and a relaxed one may lose the same message of each burst.
 */
import { isMailbox } from '../../../compiler/internals.ts';
import { defaultMailboxBytes } from '../../../runtime/load-limits.ts';
import { capacitiesOf, isInBytes } from '../../model/index.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function byteLimitNotes(program: CheckedProgram): readonly Note[] {
  const { lowered, parts } = program.model;
  const { settings } = lowered;
  if (settings === undefined || !parts.waiting.checksProgress) return [];
  const texts = program.parameters
    .filter(({ model }) => isMailbox(model))
    .flatMap((argument) => capacitiesOf(argument, settings))
    .filter((capacity) => isInBytes(capacity) && capacity.most < defaultMailboxBytes)
    .map(
      ({ option, most, place }) =>
        `Assumed: the program makes progress although ${place} lowers ${option} to ${most}. Remove that option, or accept this if it has room for all messages that must be under way at once`,
    );
  return notesOfKind('other-program', [...new Set(texts)]);
}
