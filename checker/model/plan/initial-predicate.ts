import type { Levels, Core, CoreLet, ModelLayout, ModelVariable } from '../../../compiler/internals.ts';
import { isTranslation, levelOf } from '../../../compiler/internals.ts';
import type { Unfolding } from './unfold.ts';

/**
 * Turns an initial predicate into an action: `x = e` and `x \in S` become `x' = e` and `x' \in S` where they may determine x. Nothing else needs a
 * prime, since the action runs with the state under construction as both of its states.
 */
export class InitialPredicate {
  /** The variables that some conjunct gives a value. */
  private readonly given = new Set<ModelVariable>();
  private readonly layout: ModelLayout;
  private readonly levels: Levels;
  private readonly unfolding: Unfolding;

  constructor(layout: ModelLayout, levels: Levels, unfolding: Unfolding) {
    this.layout = layout;
    this.levels = levels;
    this.unfolding = unfolding;
  }

  /** The variables that no predicate so far gives a value. */
  get missing(): readonly ModelVariable[] {
    return this.layout.variables.filter((variable) => !this.given.has(variable));
  }

  action(core: Core): Core {
    if (this.levels.of(core) === levelOf.constant) return core;
    const value = (part: Core): Core => this.unfolding.actions(part);
    switch (core.kind) {
      case 'primitive':
        return this.primitive(core);
      case 'name':
        if (!isTranslation(core, 'Init')) return core;
        for (const variable of this.layout.variables) if (!variable.isBeside) this.given.add(variable);
        return primed(core);
      case 'quantifier':
        return {
          ...core,
          bounds: core.bounds.map((bound) => ({ ...bound, set: value(bound.set) })),
          body: this.action(core.body),
        };
      case 'if':
        return {
          ...core,
          condition: value(core.condition),
          then: this.action(core.then),
          else: this.action(core.else),
        };
      case 'case':
        return {
          ...core,
          arms: core.arms.map((arm) => ({ condition: value(arm.condition), value: this.action(arm.value) })),
          other: core.other && this.action(core.other),
        };
      case 'let':
        return this.let(core);
      default: {
        const unfolded = this.unfolding.once(core, () => false);
        if (unfolded !== undefined) return this.action(unfolded);
        return this.unfolding.recursion(core, (copy) => this.action(copy)) ?? value(core);
      }
    }
  }

  /** Definitions that read variables are inlined: their values change as the predicate backtracks. */
  private let(core: CoreLet): Core {
    const inlined = this.unfolding.withoutLet(
      core,
      (definition) =>
        this.levels.ofDefinition(definition.symbol) > levelOf.constant ||
        (definition.kind === 'operator' && definition.params.length > 0),
    );
    if (inlined !== core) return this.action(inlined);
    const definitions = core.definitions.map((definition) => ({
      ...definition,
      body: this.action(definition.body),
    }));
    return { ...core, definitions, body: this.action(core.body) };
  }

  private primitive(core: Extract<Core, { kind: 'primitive' }>): Core {
    const [left, right] = core.args as readonly [Core, Core];
    switch (core.operator) {
      case '/\\':
      case '\\/':
        return { ...core, args: core.args.map((part) => this.action(part)) };
      case '=>':
        return { ...core, args: [this.unfolding.actions(left), this.action(right)] };
      case '=':
      case '\\in':
      case '\\subseteq': {
        const name = this.unfolding.variableNamed(left) ?? left;
        const variable = this.variableOf(name);
        if (variable === undefined) break;
        this.given.add(variable);
        return { ...core, args: [primed(name), this.unfolding.actions(right)] };
      }
      default:
    }
    return this.unfolding.actions(core);
  }

  private variableOf(core: Core | undefined): ModelVariable | undefined {
    if (core?.kind !== 'name') return undefined;
    const { symbol } = core;
    if (symbol.kind !== 'translation') return this.layout.bySymbol.get(symbol);
    const { pc, stack } = this.layout;
    return [pc, stack].find((variable) => variable?.name === symbol.name);
  }
}

function primed(core: Core): Core {
  return { kind: 'primitive', operator: "'", args: [core], span: core.span };
}
