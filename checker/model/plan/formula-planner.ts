import type {
  Levels,
  BoundNameSymbol,
  Core,
  CoreArgument,
  CoreBound,
  CoreDefinition,
  Diagnostic,
  ModelLayout,
} from '../../../compiler/internals.ts';
import {
  anyCore,
  errorAt,
  isExpression,
  isPatternTuple,
  isTranslation,
  levelOf,
  patternSymbols,
  spanText,
  variablesBeside,
  withNeededDefinitions,
} from '../../../compiler/internals.ts';
import type { Expressions } from './expressions.ts';
import type { FormulaPlan, Range, StepsPlan } from './formula-plan.ts';
import { guardsFirst } from './guards-first.ts';
import type { Unfolding } from './unfold.ts';
import { stepNameOf, translation } from './translation.ts';

/** Each level doubles the cases that the automaton must tell apart. Ten levels already take seconds. */
const mostNestedEquivalences = 10;

const noSteps: StepsPlan = { kind: 'union', parts: [] };

/** Turns temporal formulas into plans, and adds their leaves to the model's expressions. */
export class FormulaPlanner {
  readonly diagnostics: Diagnostic[] = [];
  private readonly expressions: Expressions;
  private readonly levels: Levels;
  private readonly unfolding: Unfolding;
  private readonly layout: ModelLayout;
  private bound: readonly BoundNameSymbol[] = [];
  private lets: readonly CoreDefinition[] = [];
  private openEquivalences = 0;

  constructor(expressions: Expressions, levels: Levels, unfolding: Unfolding, layout: ModelLayout) {
    this.layout = layout;
    this.expressions = expressions;
    this.levels = levels;
    this.unfolding = unfolding;
  }

  /** `boxed` is true under an operator such as [], where actions are allowed. */
  plan(core: Core, boxed = false): FormulaPlan {
    return { span: core.span, ...this.planned(core, boxed) };
  }

  private planned(core: Core, boxed: boolean): FormulaPlan {
    const level = this.levels.of(core);
    if (core.kind === 'boolean') return { kind: 'constant', value: core.value };
    if (level <= levelOf.state) return this.leaf('state', core);
    if (level === levelOf.action) {
      if (boxed) return this.leaf('action', core);
      return this.problem(core, 'An action in a temporal formula must have the form [][A]_v or <><<A>>_v.');
    }
    switch (core.kind) {
      case 'primitive':
        return this.primitive(core, boxed);
      case 'quantifier':
        return this.ranges<FormulaPlan>(
          core.bounds,
          () => this.plan(core.body, boxed),
          (range, body) => ({ kind: core.quantifier === '\\A' ? 'forAll' : 'exists', range, body }),
        );
      case 'if':
        return this.conditional(core.condition, core.then, this.plan(core.else, boxed), boxed);
      case 'case': {
        // Without OTHER, the last resort is a CASE that fails as this one would.
        const holds: Core = { kind: 'boolean', value: true, span: core.span };
        const last = core.other ?? { ...core, arms: core.arms.map((arm) => ({ ...arm, value: holds })) };
        return core.arms.reduceRight(
          (otherwise, { condition, value }) => this.conditional(condition, value, otherwise, boxed),
          this.plan(last, boxed),
        );
      }
      case 'let':
        return this.let(core, boxed);
      case 'fairness':
        return this.fairness(core);
      case 'name':
        return this.named(core, core.symbol.name, boxed);
      case 'apply': {
        const unfolded = this.unfolding.once(core);
        if (unfolded !== undefined) return this.plan(unfolded, boxed);
        if (core.operator.kind === 'operator' && core.operator.recursive)
          return this.problem(
            core,
            `${core.operator.name} is recursive, and recursive temporal formulas are not supported.`,
          );
        return this.named(core, core.operator.name, boxed);
      }
      default:
        return this.problem(core, 'This kind of temporal formula cannot be checked.');
    }
  }

  /** A branch that is never taken is no sign of vacuity, so this is not written as an implication. */
  private conditional(condition: Core, then: Core, otherwise: FormulaPlan, boxed: boolean): FormulaPlan {
    const operand = this.plan(condition, boxed);
    return {
      kind: 'and',
      operands: [
        { kind: 'or', operands: [{ kind: 'not', operand }, this.plan(then, boxed)] },
        { kind: 'or', operands: [operand, otherwise] },
      ],
    };
  }

  private binary(
    kind: 'implies' | 'equivalent' | 'leadsTo',
    left: Core,
    right: Core,
    boxed: boolean,
  ): FormulaPlan {
    return { kind, left: this.plan(left, boxed), right: this.plan(right, boxed), leftText: textOf(left) };
  }

  private primitive(core: Extract<Core, { kind: 'primitive' }>, boxed: boolean): FormulaPlan {
    const { operator, args } = core;
    const [left, right] = args as readonly [Core, Core];
    switch (operator) {
      case '/\\':
      case '\\/':
        return {
          kind: operator === '/\\' ? 'and' : 'or',
          operands: args.map((operand) => this.plan(operand, boxed)),
        };
      case '~':
        return { kind: 'not', operand: this.plan(left, boxed) };
      case '=>':
        return this.binary('implies', left, right, boxed);
      case '<=>':
      case '\\equiv':
        return this.equivalence(core, left, right, boxed);
      case '[]':
        return { kind: 'always', operand: this.plan(left, true) };
      case '<>':
        return { kind: 'eventually', operand: this.plan(left, true) };
      case '~>':
        return this.binary('leadsTo', left, right, true);
      default:
        return this.problem(core, `The operator ${operator} cannot be checked.`);
    }
  }

  private equivalence(core: Core, left: Core, right: Core, boxed: boolean): FormulaPlan {
    if (this.openEquivalences === mostNestedEquivalences) {
      const message = `Temporal formulas are nested in more than ${mostNestedEquivalences} levels of <=>.`;
      const hint = 'Check each equivalence as a property of its own.';
      this.diagnostics.push(errorAt('MP109', core.span, message, { hint }));
      return { kind: 'constant', value: true };
    }
    this.openEquivalences += 1;
    const plan = this.binary('equivalent', left, right, boxed);
    this.openEquivalences -= 1;
    return plan;
  }

  /** Plans a formula that pcal.trans defines. */
  private named(core: Core, name: string, boxed: boolean): FormulaPlan {
    if (name === 'Termination') return { kind: 'eventually', operand: { kind: 'terminated' } };
    if (name !== 'Spec') return this.problem(core, `${name} cannot be checked as a temporal formula.`);
    const { span } = core;
    const next: Core = {
      kind: 'action',
      box: true,
      action: translation('Next', span),
      subscript: translation('vars', span),
      span,
    };
    return {
      kind: 'and',
      operands: [
        this.plan(translation('Init', span), boxed),
        { kind: 'always', operand: this.plan(next, true) },
        { kind: 'algorithmFairness' },
      ],
    };
  }

  /** Inlines a LET's action and temporal definitions. The others are repeated at every leaf. */
  private let(core: Extract<Core, { kind: 'let' }>, boxed: boolean): FormulaPlan {
    const body = this.unfolding.withoutLet(core);
    if (body.kind !== 'let') return this.plan(body, boxed);
    const before = this.lets;
    this.lets = [...before, ...body.definitions];
    const plan = this.plan(body.body, boxed);
    this.lets = before;
    return plan;
  }

  /** Plans a quantifier's body, and wraps it once for each bound name or tuple. */
  private ranges<T>(bounds: readonly CoreBound[], planBody: () => T, wrap: (range: Range, body: T) => T): T {
    const outside = this.bound;
    const wanted = bounds.flatMap(({ set, patterns }) =>
      patterns.map((pattern): Range => {
        if (this.levels.of(set) > levelOf.constant)
          this.problem(set, 'A temporal formula can only be quantified over a constant set.');
        const range: Range = {
          set: this.add(set),
          symbols: patternSymbols(pattern),
          isTuple: isPatternTuple(pattern),
        };
        this.bound = [...this.bound, ...range.symbols];
        return range;
      }),
    );
    const body = planBody();
    this.bound = outside;
    return wanted.reduceRight((inner, range) => wrap(range, inner), body);
  }

  // --- fairness ---

  private fairness(core: Extract<Core, { kind: 'fairness' }>): FormulaPlan {
    const { strong, action, subscript, span } = core;
    const taken: Core = { kind: 'action', box: false, action, subscript, span };
    const happens: FormulaPlan = {
      kind: 'always',
      operand: { kind: 'eventually', operand: this.leaf('action', taken) },
    };
    const disabled: FormulaPlan = {
      kind: 'not',
      operand: this.leaf('state', { kind: 'primitive', operator: 'ENABLED', args: [taken], span }),
    };
    const never: FormulaPlan = strong
      ? { kind: 'eventually', operand: { kind: 'always', operand: disabled } }
      : { kind: 'always', operand: { kind: 'eventually', operand: disabled } };
    // ENABLED lets a variable of an instance take any next value, so it may hold where there is no step.
    const isSubstituted = this.unfolding.enabledVariables.mentionsInstance(
      withNeededDefinitions(taken, [this.lets]),
    );
    const steps = this.isEverything(subscript) && !isSubstituted ? this.steps(action) : undefined;
    return { kind: 'fairness', strong, steps, formula: { kind: 'or', operands: [happens, never] } };
  }

  /** True if the subscript changes whenever any variable does. */
  private isEverything(subscript: Core): boolean {
    const { layout } = this;
    if (layout.pc === undefined) {
      const parts = this.componentsOf(subscript).flatMap((part) =>
        part.kind === 'name' ? [part.symbol] : [],
      );
      return layout.variables.every((variable) =>
        parts.some((part) => layout.bySymbol.get(part) === variable),
      );
    }
    if (variablesBeside(layout).length > 0) return false;
    if (isTranslation(subscript, 'vars')) return true;
    const unfolded = this.unfolding.once(subscript);
    return unfolded !== undefined && this.isEverything(unfolded);
  }

  private componentsOf(core: Core): readonly Core[] {
    if (core.kind === 'tuple') return core.elements.flatMap((element) => this.componentsOf(element));
    const unfolded = this.unfolding.once(core);
    return unfolded === undefined ? [core] : this.componentsOf(unfolded);
  }

  /**
   * The steps that make up an action, or undefined for any other kind of action. Each of `actors` must name the
   * process that takes them.
   */
  steps(action: Core, actors: readonly Core[] = []): StepsPlan | undefined {
    switch (action.kind) {
      case 'name':
      case 'apply': {
        const name = stepNameOf(action);
        const [self] = action.kind === 'apply' ? action.args : [];
        if (
          name !== undefined &&
          (self === undefined || (isExpression(self) && this.isConstant(self))) &&
          actors.every((actor) => isSameAtom(actor, self))
        )
          return { kind: 'named', name, self: self === undefined ? undefined : this.add(self) };
        const unfolded = action.kind === 'apply' ? this.unfolding.once(action) : undefined;
        const body = unfolded && this.steps(unfolded, actors);
        if (action.kind !== 'apply' || unfolded === undefined || this.layout.pc !== undefined) return body;
        const args = action.args.filter(isExpression).filter((argument) => this.isConstant(argument));
        if (args.length < action.args.length) return body;
        return {
          kind: 'call',
          operator: action.operator,
          args: args.map((argument) => this.add(argument)),
          body,
        };
      }
      case 'primitive': {
        if (action.operator === '/\\') return this.conjunction(action.args, actors);
        if (action.operator !== '\\/') return undefined;
        const parts = action.args.map((part) => this.steps(part, actors));
        const known = parts.filter((part) => part !== undefined);
        return known.length === parts.length ? { kind: 'union', parts: known } : undefined;
      }
      case 'if': {
        const [then, otherwise] = [action.then, action.else].map((part) =>
          part.kind === 'boolean' && !part.value ? noSteps : this.steps(part, actors),
        );
        return this.either(action.condition, then, otherwise);
      }
      case 'quantifier': {
        if (action.quantifier !== '\\E') return undefined;
        if (action.bounds.some(({ set }) => this.levels.of(set) > levelOf.constant)) return undefined;
        return this.ranges<StepsPlan | undefined>(
          action.bounds,
          () => this.steps(action.body, actors),
          (range, body) => (body === undefined ? undefined : { kind: 'exists', range, body }),
        );
      }
      default:
        return undefined;
    }
  }

  private either(
    condition: Core,
    then: StepsPlan | undefined,
    otherwise: StepsPlan | undefined,
  ): StepsPlan | undefined {
    if (then === undefined || otherwise === undefined || !this.isConstant(condition)) return undefined;
    return { kind: 'if', condition: this.add(condition), then, else: otherwise };
  }

  /** `pc[self] # "l" /\ P(self)`, as pcal.trans writes the fair part of a process. It may have constant guards too. */
  private conjunction(parts: readonly Core[], outerActors: readonly Core[]): StepsPlan | undefined {
    const labels: string[] = [];
    const actors = [...outerActors];
    const others: Core[] = [];
    for (const part of parts) {
      const test = otherLabel(part, this.layout);
      if (test === undefined) others.push(part);
      else {
        labels.push(test.label);
        actors.push(...test.actors);
      }
    }
    const guards = others.filter((part) => this.isConstant(part));
    const [only, second] = others.filter((part) => !guards.includes(part));
    const part = only !== undefined && second === undefined ? this.steps(only, actors) : undefined;
    return guards.reduceRight<StepsPlan | undefined>(
      (plan, guard) => this.either(guard, plan, noSteps),
      part && { kind: 'without', part, labels },
    );
  }

  // --- leaves ---

  private leaf(kind: 'state' | 'action', core: Core): FormulaPlan {
    const isConstant = this.isConstant(core);
    const leaf = { kind, text: textOf(core), span: core.span, index: this.add(core), isConstant };
    const strict =
      kind === 'state' ? this.unfolding.withoutExcuses(withNeededDefinitions(core, [this.lets])) : undefined;
    if (core.kind === 'action') return { ...leaf, onStuttering: core.box };
    if (strict === undefined) return leaf;
    return {
      ...leaf,
      unexcused: { ...leaf, index: this.expressions.add(this.unfolding.actions(strict), this.bound) },
    };
  }

  private isConstant(core: Core): boolean {
    const whole = withNeededDefinitions(core, [this.lets]);
    return this.levels.of(whole) === levelOf.constant && !this.unfolding.hasEffects(whole);
  }

  private add(core: Core): number {
    const used =
      this.lets.length > 0 &&
      anyCore(core, (node) => node.kind === 'apply' || node.kind === 'operatorReference');
    const whole: Core = used ? { kind: 'let', definitions: this.lets, body: core, span: core.span } : core;
    const unfolded = this.unfolding.actions(whole);
    return this.expressions.add(
      this.unfolding.hasEffects(unfolded) ? unfolded : guardsFirst(unfolded, this.levels),
      this.bound,
    );
  }

  private problem(core: Core, message: string): FormulaPlan {
    this.diagnostics.push(
      errorAt('MP211', core.span, message, {
        hint: 'Use [], <> and ~> with state predicates, and [][A]_v, WF_ and SF_ with actions.',
      }),
    );
    return { kind: 'constant', value: true };
  }
}

function textOf({ span }: Core): string {
  return spanText(span).replace(/\s+/g, ' ');
}

/** The label and the process in `pc[self] # "l"`. An algorithm without processes has `pc # "l"`. */
function otherLabel(
  core: Core,
  { isSequential }: ModelLayout,
): { readonly label: string; readonly actors: readonly Core[] } | undefined {
  if (core.kind !== 'primitive' || (core.operator !== '#' && core.operator !== '/=')) return undefined;
  const [place, label] = core.args;
  const [pc, ...actors] = place?.kind === 'functionApplication' ? [place.function, ...place.args] : [place];
  return isTranslation(pc, 'pc') && label?.kind === 'string' && actors.length === (isSequential ? 0 : 1)
    ? { label: label.value, actors }
    : undefined;
}

/** True for two occurrences of one name or literal. */
function isSameAtom(a: Core, b: CoreArgument | undefined): boolean {
  if (a.kind === 'name' && b?.kind === 'name') return a.symbol === b.symbol;
  return (a.kind === 'integer' || a.kind === 'string') && b?.kind === a.kind && a.value === b.value;
}
