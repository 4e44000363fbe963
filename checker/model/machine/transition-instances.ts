import { TlaEvaluationError, elementCount, elements, tupleComponents } from '../../../runtime/tla/index.ts';
import type { Site, Value } from '../../../runtime/tla/index.ts';
import type { Ranges } from './actions.ts';
import type { Evaluator } from './evaluator.ts';
import type { Range } from '../plan/formula-plan.ts';
import { siteOf } from '../sites.ts';
import type { PlannedTransition, TransitionTree } from '../plan/transitions.ts';

/** An action gets at most this many steps. Further ranges stay loops within each step. */
const MOST_INSTANCES = 256;
/** The state graph stores the number of a step in 16 bits. */
const MOST_STEPS = 0xffff;

/** A step of the model: an action with one element of each of its outermost ranges. */
export interface TransitionInstance extends PlannedTransition {
  readonly site: Site;
  readonly ranges: Ranges;
  /** The values of the names that each of these ranges binds. */
  readonly bound: readonly (readonly Value[])[];
}

/** Expands the constant ranges around actions in TLC's order: `\E i \in 1..2 : A(i) \/ B(i)` is A(1), B(1), A(2), B(2). */
export function instancesOf(
  trees: readonly TransitionTree[],
  evaluator: Evaluator,
): readonly TransitionInstance[] {
  const expand = (
    tree: TransitionTree,
    ranges: Ranges,
    bound: TransitionInstance['bound'],
    room: number,
  ): readonly TransitionInstance[] => {
    if (!('range' in tree)) return [{ ...tree, site: siteOf(tree.span), ranges, bound }];
    const choices = room === 0 ? [] : choicesIn(tree.range, bound.flat(), room, evaluator);
    if (choices.length === 0) return tree.within.flatMap((inner) => expand(inner, ranges, bound, 0));
    return choices.flatMap(({ element, values }) =>
      tree.within.flatMap((inner) =>
        expand(inner, [...ranges, [element]], [...bound, values], room / choices.length),
      ),
    );
  };
  const actions = trees.flatMap((tree) => expand(tree, [], [], 0)).length;
  return trees.flatMap((tree) => expand(tree, [], [], Math.min(MOST_INSTANCES, MOST_STEPS / actions)));
}

/** None if there are more than `most`, or if the range has no value. The step itself then reports the error, with a trace. */
function choicesIn(
  { set, symbols, isTuple }: Range,
  bound: readonly Value[],
  most: number,
  evaluator: Evaluator,
): readonly { readonly element: Value; readonly values: readonly Value[] }[] {
  try {
    const all = evaluator.evaluate(set, [], [], bound);
    if (elementCount(all) > most) return [];
    return elements(all).map((element) => ({
      element,
      values: isTuple ? tupleComponents(element, symbols.length) : [element],
    }));
  } catch (error) {
    if (error instanceof TlaEvaluationError) return [];
    throw error;
  }
}
