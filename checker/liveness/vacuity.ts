import type { Formula } from '../model/index.ts';
import { describeFormula } from './describe.ts';
import type { Emptiness } from './emptiness.ts';
import { LeafFailure, STUTTER } from './propositions.ts';
import type { Term } from './terms.ts';
import { termOf } from './term-of.ts';
import { YIELD_INTERVAL } from './work.ts';
import type { Work } from './work.ts';

/** Part of a property holds vacuously: the left side of `operator` is never true in any behaviour. */
export interface VacuityNote {
  readonly operator: '~>' | '=>';
  /** The left side, in TLA+ notation. */
  readonly never: string;
}

/** Finds the implications in a property that are never triggered. */
export function* vacuityOf(emptiness: Emptiness, formula: Formula): Work<readonly VacuityNote[]> {
  // The instances of a quantifier read alike. One that is triggered makes the note false for all.
  const notes = new Map<string, VacuityNote | undefined>();
  for (const { operator, left, isInitial } of implicationsOf(formula, true)) {
    const never = describeFormula(left);
    const key = operator + never;
    if (notes.has(key) && notes.get(key) === undefined) continue;
    notes.set(key, (yield* canBeTrue(emptiness, left, isInitial)) ? undefined : { operator, never });
  }
  return [...notes.values()].filter((note) => note !== undefined);
}

interface Implication {
  readonly operator: VacuityNote['operator'];
  readonly left: Formula;
  /** Only the beginning of a behaviour matters. */
  readonly isInitial: boolean;
}

/**
 * Collects the implications in positive positions. Under a negation, an untriggered implication does not weaken the
 * property.
 */
function implicationsOf(formula: Formula, isInitial: boolean): readonly Implication[] {
  switch (formula.kind) {
    case 'and':
    case 'or':
      return formula.operands.flatMap((each) => implicationsOf(each, isInitial));
    case 'always':
    case 'eventually':
      return implicationsOf(formula.operand, false);
    case 'implies':
      return [{ operator: '=>', left: formula.left, isInitial }, ...implicationsOf(formula.right, isInitial)];
    case 'leadsTo':
      return [{ operator: '~>', left: formula.left, isInitial: false }];
    default:
      return [];
  }
}

function* canBeTrue(emptiness: Emptiness, left: Formula, isInitial: boolean): Work<boolean> {
  const { table } = emptiness;
  const term = termOf(table, left);
  try {
    if (term.isPropositional) return yield* holdsSomewhere(emptiness, term, isInitial);
    const wanted = isInitial ? term : table.eventually(term);
    return yield* emptiness.isSatisfiable(wanted);
  } catch (error) {
    // The property held without evaluating its left side here, so vacuity has not been shown.
    if (error instanceof LeafFailure) return true;
    throw error;
  }
}

function* holdsSomewhere(emptiness: Emptiness, term: Term, isInitial: boolean): Work<boolean> {
  const { graph, propositions, paths } = emptiness;
  for (const state of isInitial ? graph.initialStates : paths.order) {
    if (state % YIELD_INTERVAL === 0) yield;
    if (propositions.holdsOnStep(term, state, STUTTER)) return true;
    if (term.isStateLevel) continue;
    for (const edge of emptiness.stepsFrom(state)) {
      if (propositions.holdsOnStep(term, state, edge)) return true;
    }
  }
  return false;
}
