/**
 * Splits a specification into its initial predicate, its next-state relation and its temporal assumptions. The plan
 * uses the algorithm's compiled sections wherever it can. Here `Init`, `Next`, `Spec` and `P` come from pcal.trans:
 *
 *     specification                                     fields of the plan
 *     Spec                                              assumptions: the algorithm's fairness
 *     Init /\ x > 0 /\ [][Next /\ x' < 9]_vars          initialFilters: x > 0; stepFilters: x' < 9
 *     Init /\ [][P(1)]_vars /\ WF_vars(P(1))            steps: those of P(1); assumptions: the WF
 *     TypeOK /\ [][Next \/ Crash]_vars                  initial: TypeOK; actions: Next, Crash
 *     Init /\ h = 0 /\ [][Next /\ h' = x]_<<vars, h>>   initial and actions, because the algorithm does not set h
 *     Start /\ [][A \/ B]_v, without an algorithm       initial: Start; transitions: A, B
 */
import type {
  Levels,
  Core,
  CoreApply,
  CoreArgument,
  Diagnostic,
  ModelLayout,
  ModelVariable,
  Span,
} from '../../../compiler/internals.ts';
import {
  anyCore,
  conjunctsOf,
  errorAt,
  isTranslation,
  levelOf,
  variablesBeside,
} from '../../../compiler/internals.ts';
import type { Expressions } from './expressions.ts';
import type { FormulaPlan, StepsPlan } from './formula-plan.ts';
import type { FormulaPlanner } from './formula-planner.ts';
import { InitialPredicate } from './initial-predicate.ts';
import { stepNameOf, translation } from './translation.ts';
import type { TransitionTree } from './transitions.ts';
import { TransitionPlanner } from './transitions.ts';
import type { Unfolding } from './unfold.ts';

/** The behaviours to explore, expressed as restrictions and extensions of the algorithm's. */
export interface SpecificationPlan {
  /** The initial predicate, or undefined if the algorithm supplies the initial states. */
  readonly initial: PlannedInitial | undefined;
  /** Indices of the predicates that filter the algorithm's initial states. */
  readonly initialFilters: readonly number[];
  /** The algorithm steps to take. An empty list means no restriction. */
  readonly steps: readonly StepsPlan[];
  /** Indices of the predicates that filter steps. */
  readonly stepFilters: readonly number[];
  /** The disjuncts of a next-state relation that goes beyond the algorithm's steps. */
  readonly actions: readonly PlannedAction[];
  /** The steps of a specification without an algorithm. */
  readonly transitions: readonly TransitionTree[];
  /** Fairness and other formulas about whole behaviours. */
  readonly assumptions: readonly FormulaPlan[];
}

/** The initial predicate. `place` is its index in the program's transitions. */
export interface PlannedInitial {
  readonly span: Span;
  readonly index: number;
}

/** An action that is more than a set of algorithm steps. `place` is its index in the program's transitions. */
export interface PlannedAction {
  readonly name: string;
  readonly span: Span;
  readonly index: number;
  /** True if every step of the action is also a step of the algorithm. */
  readonly isOfAlgorithm: boolean;
  /** True if the action may contain a step of the algorithm. */
  readonly hasSteps: boolean;
  /** The action's name if pcal.trans defines it, and if it determines every variable. It then needs no code of its own. */
  readonly translated: string | undefined;
}

/** `[A]_v` in a specification, or NEXT. */
interface StepFormula {
  readonly action: Core;
  /** The formula that holds for every step, including those that leave v unchanged. */
  readonly boxed: Core;
}

/** The conjuncts of a specification, by role. */
interface Conjuncts {
  readonly initParts: readonly Core[];
  readonly nextParts: readonly StepFormula[];
  readonly assumptions: readonly FormulaPlan[];
}

const noConjuncts: Conjuncts = { initParts: [], nextParts: [], assumptions: [] };

/** Plans the specification that a configuration names. Use one planner for each specification. */
export class SpecificationPlanner {
  readonly diagnostics: Diagnostic[] = [];
  private readonly planner: FormulaPlanner;
  private readonly expressions: Expressions;
  private readonly levels: Levels;
  private readonly unfolding: Unfolding;
  private readonly layout: ModelLayout;
  private initial: PlannedInitial | undefined;
  private readonly initialFilters: number[] = [];
  private readonly steps: StepsPlan[] = [];
  private readonly stepFilters: number[] = [];
  private readonly assumptions: FormulaPlan[] = [];
  private readonly actions: PlannedAction[] = [];
  private readonly transitions: TransitionTree[] = [];

  constructor(
    planner: FormulaPlanner,
    expressions: Expressions,
    levels: Levels,
    unfolding: Unfolding,
    layout: ModelLayout,
  ) {
    this.planner = planner;
    this.layout = layout;
    this.expressions = expressions;
    this.levels = levels;
    this.unfolding = unfolding;
  }

  /** Plans the temporal formula named by SPECIFICATION. */
  ofFormula(core: Core, name: string, at: Span): SpecificationPlan {
    const { initParts, nextParts, assumptions } = this.split(core);
    this.assumptions.push(...assumptions);
    const hint = this.isPlain
      ? 'Write Init /\\ [][Next]_vars, or name INIT and NEXT in the configuration.'
      : 'Write Init /\\ [][Next]_vars /\\ ... with the names that pcal.trans defines.';
    if (initParts.length === 0) this.problem(at, `${name} has no initial predicate.`, hint);
    else this.init(initParts);
    if (nextParts.length === 0) this.problem(at, `${name} has no next-state relation.`, hint);
    else this.next(nextParts);
    return this.result();
  }

  /** Plans the pair named by INIT and NEXT. */
  ofPredicates(init: Core, next: Core): SpecificationPlan {
    if (this.levels.of(init) > levelOf.state) {
      const hint = 'Remove primes and temporal operators, as in x = 0.';
      this.problem(init.span, `${nameOf(init) ?? 'INIT'} is not a state predicate.`, hint);
    } else this.init([init]);
    this.next([{ action: next, boxed: next }]);
    return this.result();
  }

  /** The plan so far, which is initially empty. */
  result(): SpecificationPlan {
    const { initial, initialFilters, steps, stepFilters, actions, transitions, assumptions } = this;
    return { initial, initialFilters, steps, stepFilters, actions, transitions, assumptions };
  }

  /** Sorts the conjuncts of a formula by role, unfolding definitions as needed. */
  private split(core: Core): Conjuncts {
    if (core.kind === 'primitive' && core.operator === '/\\') {
      const parts = core.args.map((part) => this.split(part));
      return {
        initParts: parts.flatMap((part) => part.initParts),
        nextParts: parts.flatMap((part) => part.nextParts),
        assumptions: parts.flatMap((part) => part.assumptions),
      };
    }
    if (isTranslation(core, 'Spec')) {
      const next = translation('Next', core.span);
      return {
        initParts: [translation('Init', core.span)],
        nextParts: [{ action: next, boxed: boxOf(next, translation('vars', core.span)) }],
        assumptions: [{ kind: 'algorithmFairness' }],
      };
    }
    if (this.levels.of(core) <= levelOf.state) return { ...noConjuncts, initParts: [core] };
    const boxed =
      core.kind === 'primitive' && core.operator === '[]' ? this.unfolded(core.args[0] as Core) : undefined;
    if (boxed?.kind === 'action' && boxed.box)
      return { ...noConjuncts, nextParts: [{ action: boxed.action, boxed }] };
    const unfolded =
      core.kind === 'let' ? this.unfolding.withoutLet(core, () => true) : this.unfolding.once(core);
    if (unfolded !== undefined && unfolded !== core) return this.split(unfolded);
    const plan = this.planner.plan(core);
    if (forbidsPrefixes(plan))
      this.problem(
        core.span,
        'A specification cannot restrict its states or steps with this formula.',
        'Conjoin the condition to Init and Next, or name it under CONSTRAINT or ACTION_CONSTRAINT.',
      );
    return { ...noConjuncts, assumptions: [plan] };
  }

  private unfolded(core: Core): Core {
    const once = this.unfolding.once(core);
    return once === undefined ? core : this.unfolded(once);
  }

  /** True if the module declares variables outside the algorithm. */
  private get hasExtraVariables(): boolean {
    return variablesBeside(this.layout).length > 0;
  }

  private init(parts: readonly Core[]): void {
    const filters = this.hasExtraVariables
      ? undefined
      : this.otherConjuncts(parts, (part) => isTranslation(part, 'Init'));
    if (filters === undefined) this.ownInit(parts);
    else this.initialFilters.push(...filters.map((part) => this.expressions.add(part)));
  }

  /** Plans an initial predicate that must enumerate its own states. */
  private ownInit(parts: readonly Core[]): void {
    const [first] = parts;
    if (first === undefined) return;
    const predicate = new InitialPredicate(this.layout, this.levels, this.unfolding);
    const args = parts.map((part) => predicate.action(part));
    const { missing } = predicate;
    const { span } = this.isPlain ? (this.unfolding.once(first) ?? first) : first;
    // In a plain specification this is an evaluation error, as in TLC. A constant conjunct may leave no state to complete:
    // the Toolbox writes `FALSE /\ x = 0` for a model without behaviours.
    const mayBeFalse = args.flatMap(conjunctsOf).some((part) => this.levels.of(part) === levelOf.constant);
    if (missing.length > 0 && !this.isPlain && !mayBeFalse) {
      this.missing(span, missing);
      return;
    }
    const whole: Core = { kind: 'primitive', operator: '/\\', args, span };
    const index = this.expressions.addTransition({ core: whole, ranges: [], isInitial: true });
    this.initial = { span, index };
  }

  private missing(span: Span, missing: readonly ModelVariable[]): void {
    const names = missing.map(({ name }) => name);
    const what = names.join(', ');
    const [name = ''] = names;
    if (missing.every(({ isBeside }) => isBeside))
      this.problem(
        span,
        `No initial value is given for ${what}. The algorithm does not initialise variables declared with VARIABLE.`,
        `Check a specification that initialises it: Init /\\ ${name} = ... /\\ [][Next /\\ ${name}' = ...]_<<vars, ${name}>>. Or declare ${name} in the algorithm.`,
      );
    else
      this.problem(
        span,
        `The initial predicate does not include the Init of the algorithm, and gives no value to ${what}.`,
        `Write Init /\\ ... with the Init that pcal.trans defines, or add ${name} = ... or ${name} \\in ... as a conjunct.`,
      );
  }

  /** True if there is no algorithm. */
  private get isPlain(): boolean {
    return this.layout.pc === undefined;
  }

  /** Reports a next-state relation that cannot describe a step. FALSE is the usual way to say that there are none. */
  private isAction(next: Core): boolean {
    const level = this.levels.of(next);
    const body = this.unfolding.once(next) ?? next;
    if (level === levelOf.action || (body.kind === 'boolean' && !body.value)) return true;
    const [cause, hint] =
      level === levelOf.temporal
        ? ['it is a temporal formula', 'Name it under SPECIFICATION, or name the A of [][A]_vars under NEXT.']
        : ['it has no primed variable', "Give each variable a next value: x' = x + 1, or UNCHANGED x."];
    this.problem(body.span, `${nameOf(next) ?? 'The next-state relation'} is not an action: ${cause}.`, hint);
    return false;
  }

  private next(parts: readonly StepFormula[]): void {
    if (this.isPlain && parts.length === 1 && !parts.every(({ action }) => this.isAction(action))) return;
    if (this.hasExtraVariables || this.isPlain) {
      this.nextTogether(parts);
      return;
    }
    for (const [position, { action }] of parts.entries()) {
      let steps: StepsPlan | undefined;
      const filters = this.otherConjunctsOf(
        action,
        (part) => (steps ??= this.planner.steps(part)) !== undefined,
      );
      if (filters === undefined || steps === undefined) continue;
      if (steps.kind !== 'named' || steps.name !== 'Next') this.steps.push(steps);
      this.filter([...filters, ...parts.toSpliced(position, 1).map(({ boxed }) => boxed)]);
      return;
    }
    const [first, ...others] = parts;
    if (first === undefined) return;
    this.alternatives(first.action, 'Next');
    this.filter(others.map(({ boxed }) => boxed));
  }

  /**
   * Plans formulas that may each determine only part of a step. Each action is conjoined with the boxed form of the
   * others, the algorithm's first.
   */
  private nextTogether(parts: readonly StepFormula[]): void {
    const ofAlgorithm = parts.filter(({ action }) => isOfAlgorithm(this.unfolding.actions(action)));
    const ordered = [...ofAlgorithm, ...parts.filter((part) => !ofAlgorithm.includes(part))];
    for (const one of ordered) {
      const { action } = one;
      const args = ordered.map((part) => (part === one ? action : part.boxed));
      const whole: Core =
        args.length === 1 ? action : { kind: 'primitive', operator: '/\\', args, span: action.span };
      this.alternatives(whole, nameOf(action) ?? 'Next');
    }
  }

  private filter(parts: readonly Core[]): void {
    this.stepFilters.push(...parts.map((part) => this.expressions.add(this.unfolding.actions(part))));
  }

  /** Plans each disjunct of an action under the name of its definition. */
  private alternatives(core: Core, name: string, calls: readonly CoreApply[] = []): void {
    if (this.isPlain) {
      const planner = new TransitionPlanner(
        this.expressions,
        this.levels,
        this.unfolding,
        this.assumptions.length > 0,
      );
      this.transitions.push(...planner.alternatives(core, name));
      return;
    }
    if (core.kind === 'primitive' && core.operator === '\\/') {
      for (const part of core.args) this.alternatives(part, name, calls);
      return;
    }
    const unfolded = this.unfolding.once(core);
    if (core.kind === 'apply' && unfolded !== undefined && !isRecursion(core)) {
      this.alternatives(unfolded, core.operator.name, [...calls, core]);
      return;
    }
    const named = nameOf(core) ?? name;
    const action = this.unfolding.actions(this.unfolding.noted(calls, core));
    const index = this.expressions.addTransition({ core: action, ranges: [] });
    const isTranslated = core.kind === 'name' && stepNameOf(core) !== undefined && !this.hasExtraVariables;
    this.actions.push({
      name: named,
      span: core.span,
      index,
      isOfAlgorithm: isOfAlgorithm(action),
      hasSteps: anyCore(action, (node) => stepNameOf(node) !== undefined || isRecursion(node)),
      translated: isTranslated ? named : undefined,
    });
  }

  /** The conjuncts of all parts except the wanted one, or undefined if it is not among them. */
  private otherConjuncts(
    parts: readonly Core[],
    isWanted: (part: Core) => boolean,
  ): readonly Core[] | undefined {
    for (const [position, part] of parts.entries()) {
      const rest = this.otherConjunctsOf(part, isWanted);
      if (rest !== undefined) return [...rest, ...parts.toSpliced(position, 1)];
    }
    return undefined;
  }

  /** Like `otherConjuncts`, for one expression. Looks through definitions. */
  private otherConjunctsOf(core: Core, isWanted: (part: Core) => boolean): readonly Core[] | undefined {
    if (isWanted(core)) return [];
    if (core.kind === 'primitive' && core.operator === '/\\') return this.otherConjuncts(core.args, isWanted);
    const unfolded = this.unfolding.once(core);
    return unfolded === undefined ? undefined : this.otherConjunctsOf(unfolded, isWanted);
  }

  private problem(span: Span | undefined, message: string, hint: string): void {
    if (span !== undefined) this.diagnostics.push(errorAt('MP211', span, message, { hint }));
  }
}

/** True for `[]P` and `[][A]_v`, also under conjunctions. The search would ignore them, since only liveness checking uses assumptions. */
function forbidsPrefixes(plan: FormulaPlan, isAlways = false): boolean {
  switch (plan.kind) {
    case 'state':
    case 'action':
      return isAlways;
    case 'always':
      return forbidsPrefixes(plan.operand, true);
    case 'and':
      return plan.operands.some((operand) => forbidsPrefixes(operand, isAlways));
    case 'forAll':
      return forbidsPrefixes(plan.body, isAlways);
    default:
      return false;
  }
}

function isRecursion(core: CoreArgument): boolean {
  return core.kind === 'apply' && core.operator.kind === 'operator' && core.operator.recursive;
}

/** `[A]_v` */
function boxOf(action: Core, subscript: Core): Core {
  return { kind: 'action', box: true, action, subscript, span: action.span };
}

/** True if every step of an unfolded action is a step of the algorithm. */
function isOfAlgorithm(action: Core): boolean {
  switch (action.kind) {
    case 'name':
      return action.symbol.kind === 'translation';
    case 'apply':
      return action.operator.kind === 'translation';
    case 'action':
      return !action.box && isOfAlgorithm(action.action);
    case 'quantifier':
      return action.quantifier === '\\E' && isOfAlgorithm(action.body);
    case 'let':
      return isOfAlgorithm(action.body);
    case 'if':
      return isOfAlgorithm(action.then) && isOfAlgorithm(action.else);
    case 'primitive':
      if (action.operator === '/\\') return action.args.some(isOfAlgorithm);
      return action.operator === '\\/' && action.args.every(isOfAlgorithm);
    default:
      return false;
  }
}

/** The name of an action: A for `\E i \in S : A(i)`. */
function nameOf(core: Core): string | undefined {
  if (core.kind === 'quantifier') return nameOf(core.body);
  if (core.kind === 'name' && core.symbol.kind === 'translation') return core.symbol.name;
  return core.kind === 'apply' ? core.operator.name : undefined;
}
