/**
 * In the model, each input channel and endpoint offers its next value at any time. `run` takes all of them from one stream, and
 * pauses while too many lines are pending. So a process that finishes one input before it begins another may wait for a line
 * behind thousands that it does not want yet.
 *
 * That depends on the order of the lines, and a host program has no such stream. So the note does not doubt the verdict.
 */
import { grouped } from '../../../compiler/internals.ts';
import { mostPendingLines } from '../../../runtime/load-limits.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function sharedInputNotes(program: CheckedProgram): readonly Note[] {
  if (!program.model.parts.waiting.checksProgress) return [];
  const channels = program.parametersWith('InputChannel');
  // held-calls.ts covers a spec that has only endpoints.
  if (channels.length === 0) return [];
  const names = new Set([...channels, ...program.parametersWith('Endpoint')].map(({ name }) => name));
  if (names.size < 2) return [];
  const text = `Assumed: the inputs ${[...names].join(', ')} do not hold each other up. \`run\` reads no further line while ${grouped(mostPendingLines)} are pending`;
  return [note('scope', text)];
}
