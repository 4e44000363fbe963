/**
 * Rewrites a lowered spec so that it uses a configuration's overrides.
 *
 * With `Nat <- Small`, the expression `x \in Nat` becomes `x \in Small`. Uses are replaced and definitions are not,
 * because an override may cover some uses of a definition and miss others. override-rules.ts decides which, and
 * translation-overrides.ts handles the formulas that only pcal.trans defines.
 *
 * The rewrite records what each override has replaced and missed. From that it reports the overrides that are circular,
 * that cannot be supported, or that have no effect.
 */
import { errorAt, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { reachableOperators } from '../emit/index.ts';
import {
  coreNodes,
  definitionChildren,
  mapArgument,
  mapDefinition,
  mapSpec,
  operatorUsedBy,
  stateDependencies,
} from '../lower/index.ts';
import type {
  Core,
  CoreArgument,
  LoweredOperator,
  LoweredSpec,
  OperatorSymbol,
  Replace,
} from '../lower/index.ts';
import { OverrideRules, isCopyOf } from './override-rules.ts';
import type { Overridden } from './override-rules.ts';
import { arityOf } from '../resolve/index.ts';
import type { Span } from '../source/index.ts';
import { isSamePlace, startsIn } from '../source/index.ts';
import { TranslatedFormulas, isTranslatedFormula } from './translation-overrides.ts';

export interface Override extends Overridden {
  /** The replacement: an operator, or a function that builds the expression for the arguments of a use. */
  readonly by: OperatorSymbol | ((args: readonly CoreArgument[], span: Span) => Core);
}

/** See `BoundSpec` for the fields. */
export interface OverriddenSpec {
  readonly spec: LoweredSpec;
  readonly added: readonly LoweredOperator[];
  readonly overridden: ReadonlyMap<string, Core>;
  readonly diagnostics: readonly Diagnostic[];
}

/** Of two overrides with the same precedence, the first applies. See `BindingOptions` for `namedElsewhere`. */
export function applyOverrides(
  spec: LoweredSpec,
  added: readonly LoweredOperator[],
  overrides: readonly Override[],
  namedElsewhere: readonly string[] | undefined,
): OverriddenSpec {
  const replacer = new Replacer(spec, overrides);
  const { replace } = replacer;
  const mapped = mapSpec(spec, replace);
  const dependencies = stateDependencies(mapped.operators.map(({ definition }) => definition));
  const operators = mapped.operators.map((operator) => ({
    ...operator,
    dependsOn: dependencies.get(operator.symbol),
  }));
  const overridden = new Map<string, Core>();
  for (const { name, target } of overrides)
    if (namedElsewhere?.includes(name.text) === true && arityOf(target) === 0)
      overridden.set(name.text, mapArgument(applied(target, [], name.span), replace) as Core);
  const ofTranslation = overrides.find(({ target }) => target.kind === 'translation');
  if (ofTranslation !== undefined)
    overridden.set('Spec', replacer.translated('Spec', [], ofTranslation.name.span));
  return {
    spec: { ...mapped, operators },
    added: added.map((operator) => ({
      ...operator,
      definition: mapDefinition(operator.definition, replace),
    })),
    overridden,
    diagnostics: replacer.problems(operators, namedElsewhere !== undefined),
  };
}

class Replacer {
  private readonly spec: LoweredSpec;
  private readonly overrides: readonly Override[];
  private readonly rules: OverrideRules;
  /** For each override, the symbols whose uses it has replaced: its target, and copies of that in instances. */
  private readonly replaced = new Map<Override, Set<OperatorSymbol>>();
  /** For each override, a use of the target itself that the override does not cover. */
  private readonly missed = new Map<Override, Span>();
  private readonly circular = new Set<Override>();
  /** The spec with overrides applied to its algorithm, which has the ids of the processes. It is built on first use. */
  private mappedAlgorithm: LoweredSpec | undefined;

  constructor(spec: LoweredSpec, overrides: readonly Override[]) {
    this.spec = spec;
    this.overrides = overrides;
    this.rules = new OverrideRules(spec.outline, spec.moduleName);
  }

  readonly replace: Replace = (core) => {
    const symbol =
      core.kind === 'name' && core.symbol.kind === 'translation' ? core.symbol : operatorOf(core);
    if (symbol?.kind === 'translation') return this.ofTranslation(symbol, core);
    const override = symbol && this.overrideOf(symbol, core.span);
    if (symbol === undefined || override === undefined) return undefined;
    const by = this.finalReplacement(override, new Set());
    const { span } = core;
    if (core.kind === 'operatorReference') {
      if (typeof by !== 'function') return { ...core, operator: by };
      return lambdaFor(symbol, (names) => by(names, span), span);
    }
    const args = core.kind === 'apply' ? core.args : [];
    // A parameterised instance passes its arguments before a definition's own.
    const own = args.slice(args.length - arityOf(typeof by === 'function' ? override.target : by));
    const mapped = own.map((argument) => mapArgument(argument, this.replace));
    return typeof by === 'function' ? by(mapped, span) : applied(by, mapped, span);
  };

  /** Rewrites a use of a name such as `Next`, if any formula of pcal.trans is overridden. */
  private ofTranslation(symbol: OperatorSymbol, core: CoreArgument): CoreArgument | undefined {
    if (
      !isTranslatedFormula(symbol.name) ||
      this.overrides.every(({ target }) => target.kind !== 'translation')
    )
      return undefined;
    const formula = (args: readonly CoreArgument[]): Core => this.translated(symbol.name, args, core.span);
    if (core.kind === 'operatorReference') return lambdaFor(symbol, formula, core.span);
    return formula(core.kind === 'apply' ? core.args.map((each) => mapArgument(each, this.replace)) : []);
  }

  /** A formula of pcal.trans, with the overrides of its parts. */
  translated(name: string, args: readonly CoreArgument[], span: Span): Core {
    const replacement = (part: string, self: readonly CoreArgument[]): Core | undefined => {
      const override = this.overrides.find(
        ({ target }) => target.kind === 'translation' && target.name === part,
      );
      if (override === undefined) return undefined;
      this.replaced.set(override, new Set([override.target]));
      const by = this.finalReplacement(override, new Set());
      const own = self.slice(0, arityOf(override.target));
      return typeof by === 'function' ? by(own, span) : applied(by, own, span);
    };
    // The ids of processes may be overridden too. The algorithm itself cannot name these formulas.
    this.mappedAlgorithm ??= mapSpec(
      { ...this.spec, operators: [], assumptions: [], annotations: [] },
      this.replace,
    );
    return new TranslatedFormulas(this.mappedAlgorithm, replacement, span).formula(name, args);
  }

  /**
   * The override with the best precedence for a use of `symbol`. Records what it replaces, and what the others miss.
   */
  private overrideOf(symbol: OperatorSymbol, at: Span | undefined): Override | undefined {
    let best: Override | undefined = undefined;
    let lowest: number = Infinity;
    for (const override of this.overrides) {
      const { target, module, by } = override;
      if (!isCopyOf(symbol, target)) continue;
      // `Nat <- [M] Small` may use the original in Small.
      if (module !== undefined && typeof by !== 'function' && at !== undefined && isInside(at, by)) continue;
      const precedence = this.rules.precedence(override, symbol, at);
      if (precedence !== undefined && precedence < lowest) {
        best = override;
        lowest = precedence;
      }
      const isTarget = symbol.kind === 'standard' || (symbol === target && target.kind !== 'constant');
      if (precedence === undefined && isTarget && at !== undefined) this.missed.set(override, at);
    }
    if (best !== undefined)
      this.replaced.set(best, (this.replaced.get(best) ?? new Set<OperatorSymbol>()).add(symbol));
    return best;
  }

  /**
   * Follows a chain of overrides. With `N <- Limit` and `Limit = 3`, N stands for 3. A constant is followed to its
   * replacement too. But if the replacement is a definition that `<-` replaces in turn, its own body counts.
   * @param before The overrides that the chain has passed, for detecting a cycle.
   */
  private finalReplacement(override: Override, before: Set<Override>): Override['by'] {
    const { by } = override;
    const next = typeof by === 'function' ? undefined : this.overrideOf(by, undefined);
    if (typeof by !== 'function' && by.kind !== 'constant' && typeof next?.by !== 'function') return by;
    if (next !== undefined && before.add(override).has(next)) this.circular.add(override);
    return next === undefined || before.has(next) ? by : this.finalReplacement(next, before);
  }

  /**
   * At most one diagnostic for each override, in the order of the settings. `operators` have been rewritten already.
   */
  problems(operators: readonly LoweredOperator[], warnsOfUnused: boolean): readonly Diagnostic[] {
    return this.overrides.toReversed().flatMap((override) => {
      const problem =
        this.failure(override, operators) ?? (warnsOfUnused ? this.warningOfNoEffect(override) : undefined);
      return problem === undefined ? [] : [problem];
    });
  }

  /**
   * The error of an override whose replacement uses the overridden name, or uses a name that an instance substitutes.
   * The second case would need a copy of the replacement for each instance, which is not supported.
   */
  private failure(override: Override, operators: readonly LoweredOperator[]): Diagnostic | undefined {
    const { name, by, target } = override;
    if (typeof by === 'function') return undefined;
    const body = operators.flatMap(({ symbol, definition }) =>
      symbol === by ? definitionChildren(definition) : [],
    );
    const used = reachableOperators(body, operators);
    const isRecursive = by.kind === 'function' || (by.kind === 'operator' && by.recursive);
    if (this.circular.has(override) || (!isRecursive && used.some(({ symbol }) => symbol === by)))
      return errorAt('MP110', name.span, `${by.name} uses ${name.text}, so it would be defined by itself.`, {
        hint: `Define ${by.name} without ${name.text}, or ${target.kind === 'translation' ? 'use it in a SPECIFICATION of your own' : 'reach the original through a named INSTANCE'}.`,
      });
    const copies = [...(this.replaced.get(override) ?? [])].filter((copy) => copy !== target);
    const rebound = this.spec.outline.rebindings.filter(({ prefix }) =>
      copies.some((copy) => copy.name.startsWith(prefix)),
    );
    const clash = coreNodes([...body, ...used.flatMap(({ definition }) => definitionChildren(definition))])
      .flatMap((node) => (node.kind === 'name' ? [node.symbol] : []))
      .find((symbol) => rebound.some(({ declaration }) => isSamePlace(symbol.span, declaration)));
    if (clash === undefined) return undefined;
    return errorAt(
      'MP801',
      name.span,
      `${name.text} is also overridden in an instance that substitutes ${clash.name}, which ${by.name} uses.`,
      {
        hint: `Pass ${clash.name} to ${name.text} as an argument, or use --engine tlc.`,
      },
    );
  }

  private warningOfNoEffect(override: Override): Diagnostic | undefined {
    const { name, target, module } = override;
    const missed = this.missed.get(override);
    if (missed !== undefined && module === undefined && !name.text.includes('!')) {
      const there = this.rules.moduleAt(missed);
      return warningAt(
        'MP110',
        name.span,
        `As in TLC, this does not override the ${name.text} of module ${there}.`,
        {
          related: [{ span: missed, message: 'the original is used here' }],
          hint: `Name the module that defines it, to override every use: ${name.text} <- [${this.rules.homeOf(target)}] Other.`,
        },
      );
    }
    return this.replaced.has(override) || target.kind === 'constant' ? undefined : unusedOverride(name);
  }
}

export function unusedOverride({ text, span }: Override['name']): Diagnostic {
  return warningAt('MP110', span, `This has no effect, because nothing uses this ${text}.`, {
    hint: 'Remove the line, or name the definition that the spec uses.',
  });
}

function isInside(place: Span, symbol: OperatorSymbol): boolean {
  return symbol.kind === 'operator' && startsIn(place, symbol.definition.span);
}

/** The operator or constant that a node applies or passes as an argument. */
export function operatorOf(core: CoreArgument): OperatorSymbol | undefined {
  if (core.kind === 'name') return core.symbol.kind === 'constant' ? core.symbol : undefined;
  return operatorUsedBy(core);
}

/** A LAMBDA with the arity of `symbol`, for places that pass the overridden operator as an argument. */
function lambdaFor(
  symbol: OperatorSymbol,
  bodyOf: (args: readonly Core[]) => Core,
  span: Span,
): CoreArgument {
  const params = Array.from(
    { length: arityOf(symbol) },
    () => ({ kind: 'parameter', name: 'a', span, arity: 0 }) as const,
  );
  const names = params.map((parameter): Core => ({ kind: 'name', symbol: parameter, span }));
  return { kind: 'lambda', params, body: bodyOf(names), span };
}

function applied(by: OperatorSymbol, args: readonly CoreArgument[], span: Span): Core {
  return (by.kind === 'constant' || by.kind === 'translation') && by.arity === 0
    ? { kind: 'name', symbol: by, span }
    : { kind: 'apply', operator: by, args, span };
}
