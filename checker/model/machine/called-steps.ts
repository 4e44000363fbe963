import type { Value } from '../../../runtime/tla/index.ts';
import { TlaEvaluationError, asEvaluationError, hashOf, makeTupleFrom } from '../../../runtime/tla/index.ts';
import { ValueMap } from '../../../runtime/tla/value-map.ts';
import type { CallPlan } from '../plan/formula-plan.ts';
import type { Evaluator } from './evaluator.ts';
import type { TransitionInstance } from './transition-instances.ts';

/** Finds the steps of a plain spec that make up an action such as `Send(p)`, so that its fairness needs no formula. */
export class CalledSteps {
  private readonly evaluator: Evaluator;
  /** By operator, and then by the tuple of the arguments. */
  private readonly steps = new Map<object, ValueMap<number[]>>();

  constructor(instances: readonly TransitionInstance[], evaluator: Evaluator) {
    this.evaluator = evaluator;
    instances.forEach(({ partOf = [], bound }, step) => {
      // Within a range that stayed a loop, a step takes the calls for several elements.
      for (const call of partOf.filter(({ depth }) => depth <= bound.length)) {
        const key = this.argumentsOf(call, bound.slice(0, call.depth).flat());
        if (key === undefined) continue;
        const calls = this.steps.get(call.operator) ?? new ValueMap<number[]>();
        const steps = calls.get(key) ?? [];
        steps.push(step);
        calls.set(key, steps);
        this.steps.set(call.operator, calls);
      }
    });
  }

  /** Undefined unless the call is a disjunct of Next. */
  of(call: CallPlan, bound: readonly Value[]): readonly number[] | undefined {
    const key = this.argumentsOf(call, bound);
    return key === undefined ? undefined : this.steps.get(call.operator)?.get(key);
  }

  /** Undefined if one has no value. The action may not need it. */
  private argumentsOf({ args }: CallPlan, bound: readonly Value[]): Value | undefined {
    try {
      const tuple = makeTupleFrom(args.map((index) => this.evaluator.evaluate(index, [], [], bound)));
      // A lazy part fails here, if at all.
      hashOf(tuple);
      return tuple;
    } catch (error) {
      if (asEvaluationError(error) instanceof TlaEvaluationError) return undefined;
      throw error;
    }
  }
}
