/**
 * A configuration can keep states out of a search in three ways: a constraint cuts them off, and a SYMMETRY or a VIEW
 * merges them with others. A violation in such a state goes unseen, so a check that passes says what it has left out.
 *
 * These notes doubt nothing, because the user has asked for each. checker/liveness/doubts.ts tests the merging for liveness.
 */
import type { Model } from '../model/index.ts';
import { safetyChecksOf } from '../search/index.ts';
import { notesOfKind } from './notes.ts';
import type { Note } from './notes.ts';

export function unexploredNotes(model: Model): readonly Note[] {
  return notesOfKind('scope', [...constraintTexts(model), ...symmetryTexts(model), ...viewTexts(model)]);
}

/** A check of liveness has a note of its own on the constraints. */
function constraintTexts(model: Model): readonly string[] {
  const names = [...model.constraints, ...model.actionConstraints].map(({ name }) => name);
  if (names.length === 0 || safetyChecksOf(model).temporal.length > 0) return [];
  const subject = names.length === 1 ? 'constraint' : 'constraints';
  return [`Nothing beyond the ${subject} ${names.join(', ')} was checked`];
}

/** Nothing if the text of the spec shows that the SYMMETRY is right. */
function symmetryTexts(model: Model): readonly string[] {
  const asymmetry = model.hasSymmetry ? model.asymmetry?.('safety') : undefined;
  if (asymmetry === undefined) return [];
  const { kind, name } = asymmetry;
  const cause = kind === 'constant' ? `the constant ${name} singles out some` : `${name} may single out one`;
  return [
    `Assumed: the values that SYMMETRY exchanges are alike, although ${cause}. Check a smaller model without it`,
  ];
}

function viewTexts(model: Model): readonly string[] {
  if (!model.hasView) return [];
  const { always, actions } = safetyChecksOf(model);
  if (always.length + actions.length === 0) return [];
  return ['Assumed: states with the same VIEW have the same steps, and satisfy the same invariants'];
}
