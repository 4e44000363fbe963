/** Finds properties such as `<>(Done \/ TimeIsUp(clock))` in which only the excuse ever comes true. */
import type { DoubtfulExcuse, Formula } from '../model/formula.ts';
import { isWait } from '../model/wait-steps.ts';
import { stateAfter } from '../search/state-graph.ts';
import type { Emptiness } from './emptiness.ts';
import { LeafFailure } from './propositions.ts';
import { termOf } from './term-of.ts';
import type { Term } from './terms.ts';
import { YIELD_INTERVAL } from './work.ts';
import type { Work } from './work.ts';

/** How a property depends on its excuse. With `only`, no step reaches its goal. */
export type Excuse = 'only' | DoubtfulExcuse;

/** Most properties need their excuse in some behaviour, since a wait may begin at the end of time. That gives undefined. */
export function* excuseOf(emptiness: Emptiness, formula: Formula): Work<Excuse | undefined> {
  if (formula.kind === 'and') {
    let excuse: Excuse | undefined;
    for (const operand of formula.operands)
      if (excuse !== 'only') excuse = (yield* excuseOf(emptiness, operand)) ?? excuse;
    return excuse;
  }
  const { table } = emptiness;
  const isViolated = (stricter: Formula): Work<boolean> =>
    emptiness.isSatisfiable(table.not(termOf(table, stricter)));
  const strict = withoutTimeIsUp(formula) ?? formula;
  try {
    const lacksGoal = strict !== formula && !(yield* comesTrue(emptiness, termOf(table, goalOf(strict))));
    if (lacksGoal && (yield* isViolated(strict))) return 'only';
    for (const kind of ['futile', 'borrowed'] as const) {
      const sure = withLeaves(formula, ({ withoutExcuses }) => withoutExcuses?.(kind));
      if (sure !== formula && (yield* isViolated(sure))) return kind;
    }
    return undefined;
  } catch (error) {
    // The excuse guarded the rest of its predicate, so nothing has been shown.
    if (error instanceof LeafFailure) return undefined;
    throw error;
  }
}

/** The formula with FALSE for `TimeIsUp`. Undefined if it does not use that. */
export function withoutTimeIsUp(formula: Formula): Formula | undefined {
  const strict = withLeaves(formula, ({ unexcused }) => unexcused);
  return strict === formula ? undefined : strict;
}

/** Returns the same object if no leaf is replaced. */
function withLeaves(
  formula: Formula,
  replace: (leaf: Extract<Formula, { kind: 'state' }>) => Formula | undefined,
): Formula {
  const inner = (part: Formula): Formula => withLeaves(part, replace);
  if (formula.kind === 'state') return replace(formula) ?? formula;
  if ('operand' in formula) {
    const operand = inner(formula.operand);
    return operand === formula.operand ? formula : { ...formula, operand };
  }
  if ('left' in formula) {
    const left = inner(formula.left);
    const right = inner(formula.right);
    return left === formula.left && right === formula.right ? formula : { ...formula, left, right };
  }
  if (!('operands' in formula)) return formula;
  const operands = formula.operands.map(inner);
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
  return goal.isStateLevel && (yield* isLostOnlyByWaits(emptiness, goal));
}

/** A step that takes a call and answers it reaches the goal, although no state shows the open call unless it must wait. */
function* isLostOnlyByWaits(emptiness: Emptiness, goal: Term): Work<boolean> {
  const { graph, propositions, model } = emptiness;
  let isKept = false;
  for (let state = 0; state < graph.stateCount; state += 1) {
    if (state % YIELD_INTERVAL === 0) yield;
    if (!propositions.holdsInState(goal, state)) continue;
    for (const edge of emptiness.stepsFrom(state)) {
      const target = graph.edgeTargets[edge] ?? state;
      const holds = propositions.holdsInState(goal, target);
      if (holds && isKept) continue;
      if (
        isWait(model, graph.edgeSteps[edge] as number, graph.stateAt(state), stateAfter(graph, state, edge))
      )
        continue;
      if (!holds) return false;
      isKept = true;
    }
  }
  return isKept;
}
