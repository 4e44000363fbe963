/**
 * A model creates an input when a step reads it. So `[]<>(Len(results) = Len(inputs.taken))` also holds for a consumer that
 * hangs after its first input, and "every call is answered" for a server that quits.
 *
 * A server may well stop on purpose. So the note names the variable, but does not doubt the verdict.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { callsLeftIn } from '../../model/call-limits.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';
import { mostStranded } from './first-states.ts';

const sources = [
  { resource: 'Endpoint', noun: 'endpoint' },
  { resource: 'InputChannel', noun: 'input channel' },
] as const;

export function unreadCallNotes(program: CheckedProgram): readonly Note[] {
  // Once a clock has ended, a process that waits for a deadline reads nothing more. That is true only of the model.
  if (program.model.parts.waiting.checksLiveness !== true || program.parametersWith('Clock').length > 0)
    return [];
  return sources.flatMap(({ resource, noun }) => {
    const variables = new Set(program.parametersWith(resource).map(({ variable }) => variable));
    return [...variables]
      .filter((variable) => mayStayUnread(program, variable))
      .map(({ name }) =>
        note(
          'scope',
          `The spec may stop reading the ${noun} ${name} too early. To see the trace, check that its field left becomes 0 in the end`,
        ),
      );
  });
}

/** True if some state has calls left, and no later step takes one. */
function mayStayUnread(program: CheckedProgram, { name }: ProgramParameter['variable']): boolean {
  return program.model.slots.some(({ variable }, slot) => {
    if (variable !== name) return false;
    const vertices = program.firstStates(slot);
    const counts = new Map(vertices.map((vertex) => [vertex, callsLeftIn(vertex.values[slot] as Value)]));
    return mostStranded(vertices, counts, () => false) > 0;
  });
}
