import type { Diagnostic, ImpureUse } from '../../compiler/internals.ts';
import { errorAt } from '../../compiler/internals.ts';
import type { BuiltModel, Model } from '../model/index.ts';
import { note, notesOfKind } from './notes.ts';
import type { Note } from './notes.ts';
import type { Finding } from './report.ts';
import { unexploredNotes } from './unexplored.ts';
import type { SearchStatistics } from '../search/index.ts';
import { placeOf, placeText } from '../trace/index.ts';

/**
 * Rejects random operators in steps and formulas, which an exhaustive search cannot cover. Initial values may be
 * random, because they are drawn once.
 */
export function randomnessErrors({ impurities }: Model): readonly Diagnostic[] {
  if (impurities === undefined) return [];
  return [...impurities.steps, ...impurities.formulas].filter(isDraw).map(({ operator, span }) =>
    errorAt('MP801', span, `${operator} draws at random, so the search cannot be exhaustive.`, {
      hint: 'Choose the element with `with x \\in S`, \\E or \\A, or simulate the spec.',
    }),
  );
}

function isDraw({ impurity }: ImpureUse): boolean {
  return impurity === 'draws';
}

function placesOf(uses: readonly ImpureUse[]): string {
  return uses.map(({ operator, span }) => `${operator} (${placeText(placeOf(span))})`).join(', ');
}

type Counts = Pick<SearchStatistics, 'initial' | 'distinct' | 'generated' | 'skipped'>;

/** Adds caveats to an `ok`, and downgrades it to `incomplete` if initial values or constants were drawn at random. */
export function qualifyVerdict(
  model: Model,
  finding: Finding,
  statistics: Counts,
  isReduced = false,
): { readonly finding: Finding; readonly notes: readonly Note[] } {
  if (finding.result !== 'ok' || model.variables.length === 0) return { finding, notes: [] };
  const notes = [
    ...notesOfKind('search-order', registerNotes(model)),
    ...notesOfKind('no-step', isReduced ? [] : stepNotes(model, statistics)),
    ...notesOfKind('no-claim', claimNotes(model)),
    ...unexploredNotes(model),
    ...(statistics.skipped ?? []).toSorted().map(skippedNote),
  ];
  const draws = model.impurities?.initialValues.filter(isDraw) ?? [];
  if (draws.length === 0) return { finding, notes };
  const message = `Nothing wrong was found with the values that were drawn at random: ${placesOf(draws)}`;
  return { finding: { ...finding, result: 'incomplete', message }, notes };
}

function skippedNote(formula: string): Note {
  const text = `${formula} was skipped in states where an output that it reads is unsent, and does not hold in some of them`;
  return note('scope', text);
}

/** The expressions in steps that read TLC registers or search statistics. */
export function readsOfRegisters({ impurities }: Model): readonly ImpureUse[] {
  return (impurities?.steps ?? []).filter(
    ({ operator, impurity }) => impurity === 'remembers' && operator !== 'TLCSet',
  );
}

/** Warns that the values in registers depend on the order of exploration. */
function registerNotes(model: Model): readonly string[] {
  const reads = readsOfRegisters(model);
  if (reads.length === 0) return [];
  return [
    `Steps depend on the order in which states are explored, so some states may have been missed: ${placesOf(reads)}`,
  ];
}

/** Warns if the search never left the initial states. */
function stepNotes(model: Model, { initial, distinct, generated }: Counts): readonly string[] {
  if (distinct > initial) return [];
  const isConstrained = model.constraints.length + model.actionConstraints.length > 0;
  if (isConstrained && generated > distinct)
    return ['Only initial states were checked: no step leads to a new state inside the constraints'];
  return ['Only initial states were checked: no step leads to a new state'];
}

/** The beginning of the note that no invariant or property was checked. */
export const nothingClaimed = 'No invariant or property was given';

/** Warns if there was no invariant or property to check. */
function claimNotes(model: Model & Partial<Pick<BuiltModel, 'lowered'>>): readonly string[] {
  const { invariants, properties, possible = [], checksDeadlock, lowered } = model;
  const ownInvariants = invariants.length - (lowered?.capacities?.length ?? 0);
  if (ownInvariants + properties.length + possible.length > 0) return [];
  const besides = checksDeadlock ? ', assertions and deadlock' : ' and assertions';
  return [`${nothingClaimed}: steps were checked for failing evaluations${besides} only`];
}
