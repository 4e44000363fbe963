/** Finds properties such as `<>(Done \/ TimeIsUp(clock))` in which only the excuse ever comes true. */
import type { Formula } from '../model/index.ts';
import type { Emptiness } from './emptiness.ts';
import { LeafFailure } from './propositions.ts';
import { termOf } from './term-of.ts';
import type { Term } from './terms.ts';
import { YIELD_INTERVAL } from './work.ts';
import type { Work } from './work.ts';

/**
 * True if a conjunct fails without its excuse, and no step reaches its goal. Most properties need their excuse in some
 * behaviour, since a wait may begin at the end of time. That alone is not worth a note.
 */
export function* holdsByExcuse(emptiness: Emptiness, formula: Formula, assumed: Term): Work<boolean> {
  if (formula.kind === 'and') {
    for (const operand of formula.operands)
      if (yield* holdsByExcuse(emptiness, operand, assumed)) return true;
    return false;
  }
  const strict = withoutExcuses(formula);
  if (strict === formula) return false;
  const { table } = emptiness;
  try {
    if (yield* comesTrue(emptiness, termOf(table, goalOf(strict)))) return false;
    return (
      (yield* emptiness.behaviourOf(table.and([table.not(termOf(table, strict)), assumed]))) !== undefined
    );
  } catch (error) {
    // The excuse guarded the rest of its predicate, so nothing has been shown.
    if (error instanceof LeafFailure) return false;
    throw error;
  }
}

/** Returns the same object if there are none. */
function withoutExcuses(formula: Formula): Formula {
  if (formula.kind === 'state') return formula.unexcused ?? formula;
  if ('operand' in formula) {
    const operand = withoutExcuses(formula.operand);
    return operand === formula.operand ? formula : { ...formula, operand };
  }
  if ('left' in formula) {
    const [left, right] = [withoutExcuses(formula.left), withoutExcuses(formula.right)];
    return left === formula.left && right === formula.right ? formula : { ...formula, left, right };
  }
  if (!('operands' in formula)) return formula;
  const operands = formula.operands.map(withoutExcuses);
  return operands.every((each, index) => each === formula.operands[index])
    ? formula
    : { ...formula, operands };
}

/** What a formula waits for, without its premises and temporal operators. */
function goalOf(formula: Formula): Formula {
  if (formula.kind === 'not') return { kind: 'not', operand: goalOf(formula.operand) };
  if ('operand' in formula) return goalOf(formula.operand);
  if ('right' in formula) return goalOf(formula.right);
  return 'operands' in formula ? { ...formula, operands: formula.operands.map(goalOf) } : formula;
}

function* comesTrue(emptiness: Emptiness, goal: Term): Work<boolean> {
  const { graph, propositions } = emptiness;
  // Goals tend to be among the last states.
  for (let state = graph.stateCount - 1; state >= 0; state -= 1) {
    if (state % YIELD_INTERVAL === 0) yield;
    if (goal.isStateLevel && propositions.holdsInState(goal, state)) continue;
    for (const edge of emptiness.stepsFrom(state)) {
      const holds = goal.isStateLevel
        ? propositions.holdsInState(goal, graph.edgeTargets[edge] as number)
        : propositions.holdsOnStep(goal, state, edge);
      if (holds) return true;
    }
  }
  return false;
}
