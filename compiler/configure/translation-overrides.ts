/**
 * Lets a configuration override a formula that pcal.trans would define, such as `Init` or the action of a label.
 *
 * The compiler never writes that translation. A model implements names such as `Next` directly from the sections, so
 * there is no body in which to replace anything. This file therefore spells out the formulas that contain an overridden
 * one, in the shape that pcal.trans gives them. If process P has the labels a and b, then `a <- Other` gives:
 *
 *     P(self) == Other(self) \/ b(self)
 *
 * `Next` and `Spec` contain P, so they are spelt out too. Every formula without an overridden part stays a name.
 */
import type { ModelDeclaration, ModelLayout } from '../emit/index.ts';
import { modelLayout, withDistinctLabels } from '../emit/index.ts';
import type { Core, CoreArgument, LoweredArchetype, LoweredSpec, Section } from '../lower/index.ts';
import type { BoundNameSymbol } from '../resolve/index.ts';
import { translatedName } from '../resolve/index.ts';
import type { Span } from '../source/index.ts';

/** True for the names of pcal.trans that a configuration may override. */
export function isTranslatedFormula(name: string): boolean {
  return (translatedName(name)?.kind ?? 'formula') === 'formula';
}

/** The override of a name, or undefined. It ignores `self` if the name takes no argument. */
type Replacement = (name: string, self: Self) => Core | undefined;
/** The id of a process, or nothing. */
type Self = readonly CoreArgument[];

export class TranslatedFormulas {
  private readonly layout: ModelLayout;
  private readonly replacement: Replacement;
  private readonly span: Span;
  /** Counts the overrides used so far. If it grows while a formula is built, that formula contains one. */
  private replaced = 0;

  /** Every node of the formulas gets `span` as its position. */
  constructor(spec: LoweredSpec, replacement: Replacement, span: Span) {
    this.layout = modelLayout(withDistinctLabels(spec).algorithm, spec.variables);
    this.replacement = replacement;
    this.span = span;
  }

  /** The override of a name, or its definition if that contains an override, or else the name itself. */
  formula(name: string, self: Self = []): Core {
    const { span, replaced } = this;
    const override = this.replacement(name, self);
    if (override !== undefined) this.replaced += 1;
    const whole = override ?? this.definitionOf(name, self);
    if (whole !== undefined && this.replaced > replaced) return whole;
    const symbol = { kind: 'translation', name, span: undefined, arity: self.length } as const;
    return self.length === 0
      ? { kind: 'name', symbol, span }
      : { kind: 'apply', operator: symbol, args: self, span };
  }

  /** The definition that pcal.trans gives a name. Undefined for a name without parts to override, such as a label. */
  private definitionOf(name: string, self: Self): Core | undefined {
    const { declarations, procedures } = this.layout;
    if (name === 'Spec') return this.specification();
    if (name === 'Next') return this.next();
    const bodies = [...procedures, ...declarations.map(({ body }) => body)];
    if (!isTranslatedFormula(name) || bodies.some((body) => hasLabel(body, name))) return undefined;
    const declared = declarations.find((each) => each.name === name && each.id !== undefined);
    const own = self.length === 0 && declared?.id !== undefined ? [declared.id] : self;
    if (declared !== undefined && declared.body.name !== name)
      return this.stepsOf(declared.body.name, declared.body, own);
    const body = bodies.find((each) => each.name === name);
    return body && this.labelsOf(body, own);
  }

  private labelsOf({ sections }: LoweredArchetype, self: Self): Core {
    return this.applied(
      '\\/',
      sections.map(({ label }) => this.formula(label, self)),
    );
  }

  /**
   * The action of a process or procedure. Its labels are listed if it has no name of its own: in an algorithm without
   * processes, or if a label has taken the name.
   */
  private stepsOf(name: string, body: LoweredArchetype, self: Self): Core {
    const isUnnamed = hasLabel(body, name) || (this.layout.isSequential && body.kind !== 'procedure');
    return isUnnamed ? this.labelsOf(body, self) : this.formula(name, self);
  }

  private actionOf(
    { name, body }: ModelDeclaration,
    procedures: readonly LoweredArchetype[],
    self: Self,
  ): Core {
    const called = procedures.map((procedure) => this.stepsOf(procedure.name, procedure, self));
    return this.applied('\\/', [this.stepsOf(name, body, self), ...called]);
  }

  private next(): Core {
    const { declarations, procedures, stuttersWhenDone } = this.layout;
    const steps = declarations.map((each) =>
      this.quantified('\\E', each, (self) => this.actionOf(each, procedures, self)),
    );
    return this.applied('\\/', [...steps, ...(stuttersWhenDone ? [this.formula('Terminating')] : [])]);
  }

  private specification(): Core {
    const { layout, span } = this;
    const step: Core = {
      kind: 'action',
      box: true,
      action: this.formula('Next'),
      subscript: this.formula('vars'),
      span,
    };
    const fair = layout.declarations.filter(({ fairness }) => fairness !== 'unfair');
    return this.applied('/\\', [
      this.formula('Init'),
      this.applied('[]', [step]),
      ...(layout.isFair ? [this.fair(false, this.formula('Next'))] : []),
      ...fair.map((each) => this.quantified('\\A', each, (self) => this.fairnessOf(each, self))),
    ]);
  }

  /** The conditions of `algorithmFairness` in the checker, as a formula. */
  private fairnessOf(declared: ModelDeclaration, self: Self): Core {
    const { span } = this;
    const procedures = this.layout.procedures.filter(
      ({ name }) => declared.unfairProcedures?.includes(name) !== true,
    );
    const marked = (mark: Section['fairness']): readonly Section[] =>
      [declared.body, ...procedures].flatMap(({ sections }) =>
        sections.filter(({ fairness }) => fairness === mark),
      );
    const all = this.formula('pc');
    const pc: Core =
      self.length === 0
        ? all
        : { kind: 'functionApplication', function: all, args: self as readonly Core[], span };
    const guards = marked('unfair').map(({ label }) =>
      this.applied('/=', [pc, { kind: 'string', value: label, span }]),
    );
    return this.applied('/\\', [
      this.fair(
        declared.fairness === 'strong',
        this.applied('/\\', [...guards, this.actionOf(declared, procedures, self)]),
      ),
      ...(declared.fairness === 'strong' ? [] : marked('strong')).map(({ label }) =>
        this.fair(true, this.formula(label, self)),
      ),
    ]);
  }

  private fair(strong: boolean, action: Core): Core {
    return { kind: 'fairness', strong, action, subscript: this.formula('vars'), span: this.span };
  }

  /** Quantifies over the ids of a process set. Each disjunct gets its own `\E`, so that traces can name it. */
  private quantified(
    quantifier: '\\A' | '\\E',
    { id, relation }: ModelDeclaration,
    of: (self: Self) => Core,
  ): Core {
    const { span } = this;
    if (id === undefined || relation === '=') return of(id === undefined ? [] : [id]);
    const symbol: BoundNameSymbol = { kind: 'bound', name: 'self', span, binder: 'expression' };
    const around = (body: Core): Core =>
      quantifier === '\\E' && body.kind === 'primitive' && body.operator === '\\/'
        ? { ...body, args: body.args.map(around) }
        : { kind: 'quantifier', quantifier, bounds: [{ patterns: [symbol], set: id }], body, span };
    return around(of([{ kind: 'name', symbol, span }]));
  }

  private applied(operator: string, args: readonly Core[]): Core {
    return { kind: 'primitive', operator, args, span: this.span };
  }
}

function hasLabel({ sections }: LoweredArchetype, name: string): boolean {
  return sections.some(({ label }) => label === name);
}
