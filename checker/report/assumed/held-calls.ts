/**
 * A gate or a lock keeps a call open until a later call arrives. A model has only a few calls, so that later one always gets
 * in. A program takes no further call once too many are open, and then the waiting ones wait for ever.
 *
 * The limits are large, and such a spec is right for any load below them. So the note names them, but does not doubt the
 * verdict.
 */
import { grouped } from '../../../compiler/internals.ts';
import { defaultEndpointCapacity, mostPendingLines } from '../../../runtime/load-limits.ts';
import { fieldOf, TlaRecord } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { elementsOf } from '../../model/machine/callers.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';
import { mostStranded } from './first-states.ts';

export function heldCallNotes(program: CheckedProgram): readonly Note[] {
  // A hang breaks no invariant. But settings stand for `run`, which fails at its limit.
  if (!program.model.parts.waiting.checksProgress && !program.hasSettings) return [];
  // The state of a user's own macro may have any form.
  const endpoints = program.parametersWith('Endpoint').filter(({ mapping }) => mapping.claim === undefined);
  const holding = endpoints.filter((one) => program.slotsOf(one).some((slot) => holdsCalls(program, slot)));
  const names = new Set(holding.map(({ name }) => name));
  const limits = `An endpoint takes no further call while ${grouped(defaultEndpointCapacity)} are open, and \`run\` none while ${grouped(mostPendingLines)} are`;
  return [...names].map((name) =>
    note(
      'scope',
      `${name} keeps calls open while it waits for more, and the model has only a few. ${limits}`,
    ),
  );
}

/** True if several calls can be open in a state from which no step answers one. */
function holdsCalls(program: CheckedProgram, slot: number): boolean {
  const vertices = program.firstStates(slot);
  const counts = new Map(vertices.map((vertex) => [vertex, openCallsIn(vertex.values[slot] as Value)]));
  return mostStranded(vertices, counts, () => false) > 1;
}

/** The most calls that are open at one endpoint of a variable, which may be a map of endpoints. */
function openCallsIn(value: Value): number {
  const calls =
    value instanceof TlaRecord && value.get('left') !== undefined ? value.get('calls') : undefined;
  if (calls === undefined) return Math.max(0, ...elementsOf(value, 1).map(([, part]) => openCallsIn(part)));
  return elementsOf(calls, 1).filter(([, call]) => fieldOf(call, 'status') === 'open').length;
}
