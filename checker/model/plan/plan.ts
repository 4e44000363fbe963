import type {
  FormulaLevel,
  Levels,
  Core,
  Diagnostic,
  LoweredOperator,
  LoweredSpec,
  ModelLayout,
  PhaseResult,
  Span,
} from '../../../compiler/internals.ts';
import { levelOf, errorAt } from '../../../compiler/internals.ts';
import type { Expressions } from './expressions.ts';
import type { FormulaPlan } from './formula-plan.ts';
import { FormulaPlanner } from './formula-planner.ts';
import type { BoundSpec } from './front-end.ts';
import { otherThanFormula } from './kinds.ts';
import type { NamedExpression } from './names.ts';
import { definitionSpan } from './names.ts';
import type { SpecificationPlan } from './specification.ts';
import { SpecificationPlanner } from './specification.ts';
import { translation } from './translation.ts';
import type { Unfolding } from './unfold.ts';

export type Role =
  | 'specification'
  | 'init'
  | 'next'
  | 'invariant'
  | 'property'
  | 'constraint'
  | 'actionConstraint'
  | 'symmetry'
  | 'view'
  | 'postcondition'
  | 'possible'
  | 'nodes'
  | 'mayCrash'
  | 'recovery';

/** An expression and its role in the configuration. */
export interface NamedRole {
  readonly role: Role;
  readonly expression: NamedExpression;
}

/** A predicate, identified by its expression index. */
export interface PlannedPredicate {
  readonly name: string;
  readonly span: Span;
  readonly index: number;
  readonly isAction?: boolean;
}
export interface PlannedProperty {
  readonly name: string;
  readonly span: Span;
  readonly formula: FormulaPlan;
}

/** Everything a model evaluates, as indices into its program's expressions. */
export interface Plan {
  readonly invariants: readonly PlannedPredicate[];
  readonly constraints: readonly PlannedPredicate[];
  readonly actionConstraints: readonly PlannedPredicate[];
  readonly properties: readonly PlannedProperty[];
  readonly assumptions: readonly PlannedPredicate[];
  readonly symmetry: readonly PlannedPredicate[];
  readonly view: PlannedPredicate | undefined;
  readonly postconditions: readonly PlannedPredicate[];
  readonly possible: readonly PlannedPredicate[];
  readonly specification: SpecificationPlan;
}

/** A role with the lowered definition of its expression. */
export interface FilledRole extends NamedRole {
  readonly definition: LoweredOperator;
}

/** Plans the evaluation of every entry of the configuration, and adds the code it needs to `expressions`. */
export class Planner {
  private readonly diagnostics: Diagnostic[] = [];
  private readonly spec: LoweredSpec;
  private readonly overridden: BoundSpec['overridden'];
  private readonly named: readonly FilledRole[];
  private readonly expressions: Expressions;
  private readonly levels: Levels;
  private readonly unfolding: Unfolding;
  private readonly layout: ModelLayout;
  private readonly formulas: FormulaPlanner;

  constructor(
    bound: BoundSpec,
    named: readonly FilledRole[],
    expressions: Expressions,
    levels: Levels,
    unfolding: Unfolding,
    layout: ModelLayout,
  ) {
    this.layout = layout;
    this.spec = bound.spec;
    this.overridden = bound.overridden;
    this.named = named;
    this.expressions = expressions;
    this.levels = levels;
    this.unfolding = unfolding;
    this.formulas = new FormulaPlanner(expressions, levels, this.unfolding, layout);
  }

  plan(): PhaseResult<Plan | undefined> {
    if (this.layout.variables.length === 0) this.reportWithoutStates();
    const invariants = this.predicates('invariant', levelOf.state, 'an invariant must be a state predicate');
    const constraints = this.predicates(
      'constraint',
      levelOf.state,
      'a constraint must be a state predicate',
    );
    const actionConstraints = this.predicates(
      'actionConstraint',
      levelOf.action,
      'an action constraint must be an action',
    );
    const symmetry = this.predicates(
      'symmetry',
      levelOf.constant,
      'a symmetry must be a constant set of permutations',
    );
    const [view] = this.predicates('view', levelOf.state, 'a view must be a state function');
    const postconditions = this.predicates(
      'postcondition',
      levelOf.constant,
      'a postcondition can only use constants and TLCGet',
    );
    const possible = this.predicates(
      'possible',
      levelOf.action,
      '_POSSIBLE needs a state predicate or an action',
    );
    const properties = this.filling('property').flatMap(({ expression, definition }) => {
      const core = bodyOf(definition);
      if (!this.isFormula(expression, core)) return [];
      const { name } = expression;
      if (this.levels.of(core) === levelOf.action) {
        this.reportLevel('property', expression, levelOf.action, 'a property must be a temporal formula');
        return [];
      }
      return [{ name, span: definitionSpan(definition), formula: this.formulas.plan(core) }];
    });
    const assumptions = this.spec.assumptions.map((core, number) => ({
      name: `assumption ${number + 1}`,
      span: core.span,
      index: this.expressions.addOnce(core),
    }));
    const specification = this.specification();
    this.diagnostics.push(...this.formulas.diagnostics);
    const { diagnostics } = this;
    const plan = {
      invariants,
      constraints,
      actionConstraints,
      properties,
      assumptions,
      symmetry,
      view,
      postconditions,
      possible,
      specification,
    };
    return { value: diagnostics.length > 0 ? undefined : plan, diagnostics };
  }

  /** A module without variables has no states, so nothing would be checked. */
  private reportWithoutStates(): void {
    for (const { expression } of [
      ...this.filling('invariant'),
      ...this.filling('property'),
      ...this.filling('possible'),
    ])
      this.diagnostics.push(
        errorAt(
          'MP110',
          expression.span,
          `${expression.name} cannot be checked, because the module has no variables.`,
          {
            hint: `Write ASSUME ${expression.name} in the spec.`,
          },
        ),
      );
  }

  private filling(role: Role): readonly FilledRole[] {
    return this.named.filter((filled) => filled.role === role);
  }

  private predicates(role: Role, highest: number, what: string): readonly PlannedPredicate[] {
    return this.filling(role).flatMap(({ expression, definition }) => {
      const core = bodyOf(definition);
      if (role !== 'symmetry' && role !== 'view' && !this.isFormula(expression, core)) return [];
      const level = this.levels.of(core);
      if (level <= highest) {
        const unfolded = this.unfolding.actions(core);
        const index =
          role === 'postcondition' ? this.expressions.addOnce(unfolded) : this.expressions.add(unfolded);
        return [
          {
            name: expression.name,
            span: definitionSpan(definition),
            index,
            isAction: level === levelOf.action,
          },
        ];
      }
      this.reportLevel(role, expression, level, what);
      return [];
    });
  }

  private reportLevel(role: Role, { name, span }: NamedExpression, level: FormulaLevel, what: string): void {
    const remedy = remedyFor(role, name, level, span.source.name.startsWith('--'));
    this.diagnostics.push(
      errorAt(
        'MP211',
        span,
        `${name} is ${levelNames[level]}, but ${what}.`,
        remedy === undefined ? {} : { hint: remedy },
      ),
    );
  }

  /** Reports an error and returns false if the expression is clearly not a formula. */
  private isFormula({ name, span }: NamedExpression, core: Core): boolean {
    const other = otherThanFormula(core, this.unfolding);
    if (other !== undefined)
      this.diagnostics.push(errorAt('MP211', span, `${name} is ${other}, not a boolean.`));
    return other === undefined;
  }

  private specification(): SpecificationPlan {
    const planner = new SpecificationPlanner(
      this.formulas,
      this.expressions,
      this.levels,
      this.unfolding,
      this.layout,
    );
    const [whole] = this.filling('specification');
    const [init] = this.filling('init');
    const [next] = this.filling('next');
    const alone = init ?? next;
    if (whole !== undefined && alone !== undefined)
      this.diagnostics.push(
        errorAt(
          'MP110',
          alone.expression.span,
          'A configuration has either SPECIFICATION or INIT and NEXT, not both.',
          { hint: 'Remove SPECIFICATION, or remove INIT and NEXT.' },
        ),
      );
    else if (alone !== undefined && (init === undefined || next === undefined))
      this.diagnostics.push(
        errorAt('MP110', alone.expression.span, 'INIT and NEXT must be used together.', {
          hint: `Add ${init === undefined ? 'INIT' : 'NEXT'}, or use SPECIFICATION.`,
        }),
      );
    const plan = this.specificationBy(planner, whole, init, next);
    this.diagnostics.push(...planner.diagnostics);
    return plan;
  }

  private specificationBy(
    planner: SpecificationPlanner,
    whole: FilledRole | undefined,
    init: FilledRole | undefined,
    next: FilledRole | undefined,
  ): SpecificationPlan {
    if (whole !== undefined)
      return planner.ofFormula(bodyOf(whole.definition), whole.expression.name, whole.expression.span);
    if (init !== undefined && next !== undefined)
      return planner.ofPredicates(bodyOf(init.definition), bodyOf(next.definition));
    const { algorithm } = this.spec;
    const span = algorithm?.processes[0]?.span ?? algorithm?.instances[0]?.span;
    if (span !== undefined)
      return planner.ofFormula(this.overridden?.get('Spec') ?? translation('Spec', span), 'Spec', span);
    return (init ?? next) === undefined ? this.byUsualNames(planner) : planner.result();
  }

  /** A plain specification whose configuration names no behaviours: Spec, or else Init and Next. */
  private byUsualNames(planner: SpecificationPlanner): SpecificationPlan {
    const [whole, init, next] = ['Spec', 'Init', 'Next'].map((name): Core | undefined => {
      const found = this.spec.operators.find(
        ({ symbol, params }) => symbol.name === name && params.length === 0,
      );
      return (
        this.overridden?.get(name) ??
        (found && { kind: 'apply', operator: found.symbol, args: [], span: found.definition.body.span })
      );
    });
    const span = this.spec.variables[0]?.span;
    if (span === undefined) return planner.result();
    if (whole !== undefined) return planner.ofFormula(whole, 'Spec', whole.span);
    if (init !== undefined && next !== undefined) return planner.ofPredicates(init, next);
    this.diagnostics.push(
      errorAt('MP110', span, 'The module has variables, but defines neither Spec nor Init and Next.', {
        hint: 'Name SPECIFICATION, or INIT and NEXT, in a configuration. check --init-cfg writes one.',
      }),
    );
    return planner.result();
  }
}

const levelNames = ['a constant', 'a state function', 'an action', 'a temporal formula'] as const;

/** Suggests a correction that works verbatim. `isOption` is true if the formula came from the command line. */
function remedyFor(role: Role, name: string, level: FormulaLevel, isOption: boolean): string | undefined {
  const isAboutSteps = level === levelOf.action;
  switch (role) {
    case 'invariant':
    case 'property': {
      if (!isAboutSteps)
        return isOption
          ? `Check it as a property: --prop '${name}'.`
          : `Check it as a property: PROPERTY ${name}.`;
      const always = `[][${name}]_vars`;
      if (isOption) return `Check it on every step: --prop '${always}'.`;
      return `Check it on every step: add EveryStep == ${always} to the spec and PROPERTY EveryStep to the configuration, or use --prop '${always}'.`;
    }
    case 'constraint':
      return isAboutSteps
        ? `Use it to constrain steps: ACTION_CONSTRAINT ${name}.`
        : 'Remove the temporal operators.';
    case 'actionConstraint':
    case 'possible':
      return 'Remove the temporal operators.';
    case 'view':
      return isAboutSteps ? 'Remove the primes.' : 'Remove the temporal operators.';
    case 'postcondition':
      return level === levelOf.state ? `Check it on every state: INVARIANT ${name}.` : undefined;
    default:
      return undefined;
  }
}

/** The body of an added definition. */
export function bodyOf(definition: LoweredOperator): Core {
  if (definition.definition.kind !== 'operator') throw new Error('model: a function among the names');
  return definition.definition.body;
}
