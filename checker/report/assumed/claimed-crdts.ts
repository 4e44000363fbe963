/**
 * A CRDT gives less than any variable. It starts empty, and a read may miss the writes of other nodes. A macro of the
 * user's seldom says so:
 *
 *     mapping macro Add { read { yield $variable } write { yield $variable + $value } }
 *     if (seats < 1) { seats := 1; out := "admitted" }       \* one process in the model, and all of them in a run
 *
 * The check cannot tell whether a macro models that, so it doubts each such claim.
 */
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function claimedCrdtNotes(program: CheckedProgram): readonly Note[] {
  const claimed = program.parametersWith('Crdt').filter(({ mapping }) => mapping.claim !== undefined);
  return [...new Set(claimed.map(({ variable }) => variable.name))].map((name) =>
    note(
      'claim',
      `Assumed: the spec lets ${name} start empty, and lets a read miss the writes of other nodes, as the claimed Crdt does. A counter also refuses a negative number. Map through Crdt to check that`,
    ),
  );
}
