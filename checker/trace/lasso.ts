import { NOBODY, changesSpec, sameState, unlessStepFails } from '../model/index.ts';
import type { DecisivePart, NamedValue } from '../model/machine/explanation.ts';
import type { Alternative, Formula, Model, State, StepFairness } from '../model/index.ts';
import { canMove, movesBy } from './moves.ts';
import type { Path } from './trace.ts';

/** An infinite behaviour in which `states[backTo]` follows the last state. */
export interface Lasso {
  readonly states: readonly State[];
  readonly backTo: number;
  /** See PathEnd. */
  readonly reached?: State | undefined;
}

/** A path without a loop stutters in its last state. */
export function lassoOf({ states, end }: Pick<Path, 'states' | 'end'>): Lasso {
  return end?.kind === 'lasso'
    ? { states, backTo: end.backTo, reached: end.reached }
    : { states, backTo: states.length - 1 };
}

function successorIn({ states, backTo, reached }: Lasso, position: number): State {
  return states[position + 1] ?? reached ?? (states[backTo] as State);
}

/** Evaluates a temporal formula on the behaviour. Its leaves may throw TlaEvaluationError. */
export function holdsOn(formula: Formula, lasso: Lasso): boolean {
  return truths(formula, lasso)[0] === true;
}

/**
 * The conjunct of a violated formula that the behaviour violates, with the elements that its quantifiers picked.
 * Under a negation, it is a disjunct that holds. Undefined if that is the whole formula.
 */
export function falsePartOn(formula: Formula, lasso: Lasso): DecisivePart | undefined {
  const bound: NamedValue[] = [];
  let position = 0;
  let value = false;
  let chosen: Omit<DecisivePart, 'values'> | undefined;
  const nextFrom = (part: Formula, first: number): number => truths(part, lasso).indexOf(value, first);
  for (let part: Formula | undefined = formula; part !== undefined;) {
    bound.push(...(part.bound ?? []));
    if (part.kind === 'not') {
      part = part.operand;
      value = !value;
    } else if (part.kind === 'implies' && !value) part = part.right;
    else if ('operands' in part && part.kind === (value ? 'or' : 'and')) {
      part = part.operands.find((operand) => nextFrom(operand, position) === position);
      chosen = part?.span && { span: part.span, value };
    } else if ('operand' in part && part.kind === (value ? 'eventually' : 'always')) {
      part = part.operand;
      position = nextFrom(part, Math.min(position, lasso.backTo));
    } else break;
  }
  return chosen && { ...chosen, values: bound };
}

/** The truth value of a formula at each position of the behaviour. */
function truths(formula: Formula, lasso: Lasso): readonly boolean[] {
  const { states, backTo } = lasso;
  switch (formula.kind) {
    case 'constant':
      return states.map(() => formula.value);
    case 'state':
      return states.map((state) => formula.holds(state));
    case 'action':
      return states.map((state, i) => formula.holds(state, successorIn(lasso, i)));
    case 'not':
      return truths(formula.operand, lasso).map((truth) => !truth);
    case 'and':
    case 'or': {
      const all = formula.operands.map((operand) => truths(operand, lasso));
      const isAnd = formula.kind === 'and';
      return states.map((_, i) =>
        isAnd ? all.every((operand) => operand[i] === true) : all.some((operand) => operand[i] === true),
      );
    }
    case 'implies':
    case 'equivalent':
    case 'leadsTo':
      return binary(formula.kind, truths(formula.left, lasso), truths(formula.right, lasso), backTo);
    case 'always':
      return throughout(truths(formula.operand, lasso), backTo);
    case 'eventually':
      return eventually(truths(formula.operand, lasso), backTo);
  }
}

function binary(
  kind: 'implies' | 'equivalent' | 'leadsTo',
  left: readonly boolean[],
  right: readonly boolean[],
  backTo: number,
): readonly boolean[] {
  if (kind === 'equivalent') return left.map((truth, i) => truth === right[i]);
  if (kind === 'implies') return left.map((truth, i) => !truth || right[i] === true);
  const reached = eventually(right, backTo);
  return throughout(
    left.map((truth, i) => !truth || reached[i] === true),
    backTo,
  );
}

/** Evaluates [] at each position. The future of a position inside the loop is the whole loop. */
function throughout(truth: readonly boolean[], backTo: number): readonly boolean[] {
  return truth.map((_, i) => truth.slice(Math.min(i, backTo)).every(Boolean));
}

function eventually(truth: readonly boolean[], backTo: number): readonly boolean[] {
  return truth.map((_, i) => truth.slice(Math.min(i, backTo)).some(Boolean));
}

/** True if repeating the loop for ever satisfies the fairness condition. */
export function isFair(model: Model, fairness: StepFairness, lasso: Lasso): boolean {
  const loop = lasso.states.slice(lasso.backTo);
  const enabled = loop.map((state) => changingSuccessors(model, fairness.steps, state));
  const taken = loop.some((state, i) => {
    const next = successorIn(lasso, lasso.backTo + i);
    const isWait = model.onlyRemovesMarks?.(next, state) === true;
    const substitutes = isWait ? [] : changingSuccessors(model, fairness.substitutes ?? [], state);
    return [...(enabled[i] ?? []), ...substitutes].some((successor) => sameState(successor, next));
  });
  if (taken) return true;
  const isEnabled = (successors: readonly State[]): boolean => successors.length > 0;
  return fairness.strong ? !enabled.some(isEnabled) : !enabled.every(isEnabled);
}

/** The successors that differ from the state. A step that changes nothing does not count as taken. */
function changingSuccessors(model: Model, steps: Iterable<number>, state: State): readonly State[] {
  return [...steps]
    .flatMap((step) => unlessStepFails([], () => movesBy(model, state, step)))
    .filter((next) => changesSpec(model, state, next));
}

/** True if a path ends by stuttering in a state that a step of the spec could change. */
export function stopsEarly(model: Model, { states, end }: Path): boolean {
  return end?.kind === 'stuttering' && canMove(model, states.at(-1) as State);
}

/** The steps of processes without any fairness that stand still at the end of a path, though they could always move. */
export function neglectedBy(model: Model, { states, steps, end }: Path): readonly number[] {
  if (end?.kind !== 'lasso' && end?.kind !== 'stuttering') return [];
  const loop = states.slice(end.kind === 'lasso' ? end.backTo : -1);
  const taken = end.kind === 'lasso' ? [...steps, end.step].slice(end.backTo) : [];
  const fair = model.fairness.flatMap((one) => [...one.steps]);
  const excused = new Set([NOBODY, ...[...taken, ...fair].map((step) => model.steps[step]?.process)]);
  return model.steps.flatMap(({ process, fault }, step) => {
    const isEnabled = (state: State): boolean => changingSuccessors(model, [step], state).length > 0;
    return !excused.has(process) && fault === undefined && loop.every(isEnabled) ? [step] : [];
  });
}

/** The alternatives that the loop at the end of a path is offered but never takes. */
export function starvedBy(model: Model, { states, steps, end }: Path): readonly Alternative[] {
  if (end?.kind !== 'lasso') return [];
  const loop = [...steps, end.step].flatMap((step, at) => {
    if (at < end.backTo) return [];
    return (
      model.alternativesOf?.(states[at] as State, step)?.(successorIn(lassoOf({ states, end }), at)) ?? []
    );
  });
  const taken = new Set(loop.flatMap((one) => one.taken));
  return loop
    .flatMap(({ offered }) => offered)
    .flatMap((offer) => (offer.some((one) => taken.has(one)) ? [] : [offer[0]]));
}
