/**
 * A spec may use a built-in macro in a way for which a node has no resource, such as a channel that starts with a value.
 * The check passes, and `run` then refuses the spec. That is no doubt, because a host can bind a resource of its own.
 */
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function obstacleNotes(program: CheckedProgram): readonly Note[] {
  // With settings, program-report.ts names all parameters that lack a resource.
  if (program.hasSettings || program.builtInMacros.length === 0) return [];
  const parameters = program.parameters
    .filter(
      ({ mapping }) => mapping.macro !== undefined && mapping.uses !== '' && mapping.obstacle !== undefined,
    )
    .map(({ name, mapping }) => `${name} (${mapping.obstacle})`);
  if (parameters.length === 0) return [];
  return notesOfKind('host', [
    `Assumed: your host binds a resource of its own to ${[...new Set(parameters)].join(', ')}. A node cannot create one`,
  ]);
}
