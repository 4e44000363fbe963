import type { Levels, Core, CoreApply, Span, TransitionRange } from '../../../compiler/internals.ts';
import { levelOf, isExpression, isPatternTuple, patternSymbols } from '../../../compiler/internals.ts';
import type { Expressions } from './expressions.ts';
import type { CallPlan, Range } from './formula-plan.ts';
import type { Unfolding } from './unfold.ts';

/** A disjunct of the next-state relation. `place` is its index among the program's transitions. */
export interface PlannedTransition {
  readonly name: string;
  readonly span: Span;
  readonly index: number;
  /** The calls of which it is a disjunct, for fairness. */
  readonly partOf?: readonly EnclosingCall[];
}

/** A call whose successors are all steps of the model. */
export interface EnclosingCall extends CallPlan {
  /** The number of ranges around it. */
  readonly depth: number;
}

/** A disjunct, or several under `\E` over a constant range. */
export type TransitionTree =
  PlannedTransition | { readonly range: Range; readonly within: readonly TransitionTree[] };

/** The context of a disjunct. */
interface Around {
  readonly name: string;
  /** True once a disjunction was entered: from there on, `name` is more specific than Next. */
  readonly isDisjunct: boolean;
  readonly ranges: readonly TransitionRange[];
  /** State predicates that are conjoined on the left. */
  readonly guards: readonly Core[];
  /** The applications that were unfolded on the way here. */
  readonly calls: readonly CoreApply[];
  readonly partOf: readonly EnclosingCall[];
}

/** Splits a next-state relation into the named actions that traces and coverage show. The order of successors does not change. */
export class TransitionPlanner {
  private readonly expressions: Expressions;
  private readonly levels: Levels;
  private readonly unfolding: Unfolding;
  private readonly hasFairness: boolean;

  constructor(expressions: Expressions, levels: Levels, unfolding: Unfolding, hasFairness: boolean) {
    this.hasFairness = hasFairness;
    this.expressions = expressions;
    this.levels = levels;
    this.unfolding = unfolding;
  }

  alternatives(core: Core, name: string): readonly TransitionTree[] {
    return this.within(core, { name, isDisjunct: false, ranges: [], guards: [], calls: [], partOf: [] });
  }

  private within(core: Core, around: Around): readonly TransitionTree[] {
    if (core.kind === 'primitive' && core.operator === '\\/')
      return core.args.flatMap((part) => this.within(part, { ...around, isDisjunct: true }));
    if (core.kind === 'primitive' && core.operator === '/\\') {
      const guards = core.args.slice(0, -1);
      const last = core.args.at(-1) as Core;
      const isGuardedNext = !around.isDisjunct && guards.every((guard) => this.isPure(guard, levelOf.state));
      if (guards.length === 0 || (isGuardedNext && this.isDisjunction(last)))
        return this.within(last, { ...around, guards: [...around.guards, ...guards] });
    }
    // A guard would be evaluated again for every element.
    if (core.kind === 'quantifier' && core.quantifier === '\\E' && around.guards.length === 0) {
      const ranges = core.bounds.flatMap(({ patterns, set }) =>
        patterns.map((pattern) => ({ pattern, set })),
      );
      if (ranges.every(({ set }) => this.isPure(set, levelOf.constant)))
        return this.ranged(ranges, core.body, around);
    }
    const unfolded = this.unfolding.once(core, (argument) => this.levels.of(argument) > levelOf.constant);
    if (core.kind === 'apply' && unfolded !== undefined)
      return this.within(unfolded, {
        ...around,
        name: core.operator.name,
        calls: [...around.calls, core],
        partOf: [...around.partOf, ...this.enclosing(core, around)],
      });
    const { span } = core;
    const guarded: Core = { kind: 'primitive', operator: '/\\', args: [...around.guards, core], span };
    const index = this.expressions.addTransition({
      core: this.unfolding.actions(this.unfolding.noted(around.calls, guarded)),
      ranges: around.ranges,
    });
    const isNamed = around.isDisjunct && this.unfolding.isBodyOfDefinition(span);
    return [
      { name: (isNamed ? undefined : appliedIn(core)) ?? around.name, span, index, partOf: around.partOf },
    ];
  }

  /** None if guards restrict the call, or if its arguments are not constant. */
  private enclosing({ operator, args }: CoreApply, { guards, ranges }: Around): readonly EnclosingCall[] {
    if (!this.hasFairness || guards.length > 0) return [];
    const constants = args.filter(isExpression).filter((argument) => this.isPure(argument, levelOf.constant));
    if (constants.length < args.length) return [];
    const bound = ranges.flatMap(({ pattern }) => patternSymbols(pattern));
    return [
      { operator, args: constants.map((each) => this.expressions.add(each, bound)), depth: ranges.length },
    ];
  }

  private ranged(
    [first, ...others]: readonly TransitionRange[],
    body: Core,
    around: Around,
  ): readonly TransitionTree[] {
    if (first === undefined) return this.within(body, around);
    const bound = around.ranges.flatMap(({ pattern }) => patternSymbols(pattern));
    const range: Range = {
      set: this.expressions.add(first.set, bound),
      symbols: patternSymbols(first.pattern),
      isTuple: isPatternTuple(first.pattern),
    };
    return [{ range, within: this.ranged(others, body, { ...around, ranges: [...around.ranges, first] }) }];
  }

  private isPure(core: Core, level: number): boolean {
    return this.levels.of(core) <= level && !this.unfolding.hasEffects(core);
  }

  private isDisjunction(core: Core | undefined): boolean {
    if (core?.kind === 'apply') return this.isDisjunction(this.unfolding.once(core));
    return core?.kind === 'primitive' && core.operator === '\\/';
  }
}

/** The A of `\E m \in messages : A(m)`. */
function appliedIn(core: Core): string | undefined {
  if (core.kind === 'quantifier' || core.kind === 'let') return appliedIn(core.body);
  return core.kind === 'apply' && core.operator.kind === 'operator' ? core.operator.name : undefined;
}
