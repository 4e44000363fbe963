/**
 * A model with one worker says nothing about a race between two:
 *
 *     look: mine := next;  take: next := mine + 1      \* each ticket is unique with `Workers = {1}`
 *
 * This rule finds a declaration that has several processes in the program, which can affect each other, but fewer than two in
 * the model.
 */
import { hasBehaviour, isReplica } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function loneProcessNotes(program: CheckedProgram): readonly Note[] {
  const textsByDeclaration = new Map<number, string>();
  for (const argument of program.parameters) {
    const { declaration, instance, variable } = argument;
    if (textsByDeclaration.has(declaration) || program.processesOf(declaration).length > 1) continue;
    const count = program.startedCountOf(argument);
    if (count < 2 || !affectsOthers(program, argument)) continue;
    textsByDeclaration.set(
      declaration,
      `Assumed: the ${count} processes of ${instance.name} do not disturb each other, although they share ${variable.name}. Check a model with at least two`,
    );
  }
  return notesOfKind('other-program', [...textsByDeclaration.values()]);
}

/** True if the argument is shared, and its process takes something out of it, or writes something that a step or a claim reads. */
function affectsOthers(program: CheckedProgram, { model, mapping, variable }: ProgramParameter): boolean {
  // The replicas of a CRDT merge, even if the spec gives each its own element.
  const isOwn = mapping.isOwnElement === true && !isReplica(model);
  if (mapping.variable === undefined || isOwn) return false;
  if (mapping.uses.includes('r') && hasBehaviour(model, 'consumes')) return true;
  if (!mapping.uses.includes('w')) return false;
  return (
    program.parameters.some((one) => one.variable === variable && one.mapping.uses.includes('r')) ||
    program.isReadByClaim(variable, ['invariant', 'property'])
  );
}
