/**
 * Applies the CONSTANTS of a configuration to a lowered spec, with the meaning that they have in TLC.
 *
 *     N = 3               gives the constant N a value
 *     Limit = 3           overrides the definition Limit with a value
 *     F(1, _) = 3         gives the operator F a value for some arguments
 *     Nat <- Small        replaces a constant or an operator with a definition
 *     Nat <- [M] Small    does so for the Nat of module M
 *
 * This file finds the symbol that each setting names, and reports those that do not fit. The first form only fills a
 * table of values. Each other form becomes an `Override`, which overrides.ts applies to the spec's expressions.
 *
 * The compiler does not know the runtime's values, so their type `V` is opaque here. A value that must appear in an
 * expression is represented by a new constant that has this value.
 */
import { closest, errorAt, hasErrors, nameHint, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic, PhaseResult } from '../diagnostics/index.ts';
import { spanText } from '../source/index.ts';
import { mapSpec } from '../lower/index.ts';
import type { Core, CoreArgument, LoweredOperator, LoweredSpec, OperatorSymbol } from '../lower/index.ts';
import { OverrideRules, ownName } from './override-rules.ts';
import { applyOverrides, operatorOf, unusedOverride } from './overrides.ts';
import type { Override } from './overrides.ts';
import { arityOf, describeArity, standardModules } from '../resolve/index.ts';
import type { ConstantSymbol, Symbol as SpecSymbol } from '../resolve/index.ts';
import type { Span } from '../source/index.ts';
import { canonicalSpelling } from '../syntax/index.ts';
import { isTranslatedFormula } from './translation-overrides.ts';

/** A name and its position in a configuration. */
export interface NameAt {
  readonly text: string;
  readonly span: Span;
}

/** `N = 3` gives a constant a value, or overrides a definition with one. */
export interface GivenValue<V> {
  readonly name: NameAt;
  readonly value: V;
  /** `F(1, _) = 3` gives a constant operator its value for some arguments. Undefined stands for any argument. */
  readonly args?: readonly (V | undefined)[] | undefined;
  /** `N = [M] 3` means the N of module M. */
  readonly module: NameAt | undefined;
  readonly span: Span;
}
/** `N <- Other` replaces a constant or definition with another definition. */
export interface GivenReplacement {
  readonly name: NameAt;
  readonly by: NameAt;
  /** `N <- [M] Other` means the N of module M. */
  readonly module: NameAt | undefined;
  readonly span: Span;
}

/** Constants and definitions set from outside the spec. The last setting of a name wins. */
export interface GivenConstants<V> {
  readonly values: readonly GivenValue<V>[];
  readonly replacements: readonly GivenReplacement[];
}

export interface BindingOptions<V> {
  /**
   * The only value allowed for `defaultInitValue`, unless the spec declares that name. If omitted, any value is
   * allowed.
   */
  readonly defaultInitValue?: V;
  /** Returns the hint for constants that have no value. If omitted, constants may stay unset. */
  readonly askFor?: (missing: readonly ConstantSymbol[]) => string;
  /** Returns true if setting an unknown name at this span is an error rather than a warning. */
  readonly isStrict?: (span: Span) => boolean;
  /** Definitions that the caller may use by name. If this is given, overrides that nothing uses get a warning. */
  readonly namedElsewhere?: readonly string[];
}

/** A spec with the configuration's values and replacements applied. */
export interface BoundSpec<V> {
  readonly spec: LoweredSpec;
  /** The caller's extra definitions, with the same replacements. */
  readonly added: readonly LoweredOperator[];
  /** The spec's constants, followed by those that were created to hold the values of overrides. */
  readonly constants: readonly ConstantSymbol[];
  readonly values: ReadonlyMap<ConstantSymbol, V>;
  /** The expressions that stand for those names in `namedElsewhere` that are overridden. */
  readonly overridden?: ReadonlyMap<string, Core>;
}

/** The keywords that may stand on the right of `<-`. They have no symbols. */
const predefined: Readonly<Record<string, (span: Span) => Core>> = {
  TRUE: (span) => ({ kind: 'boolean', value: true, span }),
  FALSE: (span) => ({ kind: 'boolean', value: false, span }),
  BOOLEAN: (span) => ({ kind: 'builtinSet', name: 'BOOLEAN', span }),
  STRING: (span) => ({ kind: 'builtinSet', name: 'STRING', span }),
};

/**
 * Binds a configuration to a spec, for both `check` and `eval`. `added` holds extra definitions that see the same
 * constants.
 */
export function bindConstants<V>(
  spec: LoweredSpec,
  added: readonly LoweredOperator[],
  given: GivenConstants<V>,
  options: BindingOptions<V>,
): PhaseResult<BoundSpec<V> | undefined> {
  return new ConstantBinder(spec, added, options).bind(given);
}

class ConstantBinder<V> {
  private readonly spec: LoweredSpec;
  private readonly added: readonly LoweredOperator[];
  private readonly options: BindingOptions<V>;
  private readonly diagnostics: Diagnostic[] = [];
  private readonly values = new Map<ConstantSymbol, V>();
  /** In reverse order of the settings. Among equal overrides the first applies, so the last setting wins. */
  private readonly overrides: Override[] = [];
  private readonly extraConstants: ConstantSymbol[] = [];
  private readonly rules: OverrideRules;

  constructor(spec: LoweredSpec, added: readonly LoweredOperator[], options: BindingOptions<V>) {
    this.spec = spec;
    this.added = added;
    this.options = options;
    this.rules = new OverrideRules(spec.outline, spec.moduleName);
  }

  bind(given: GivenConstants<V>): PhaseResult<BoundSpec<V> | undefined> {
    const cases = given.values.filter(({ args }) => args !== undefined);
    const values = given.values.filter(({ args }) => args === undefined);
    this.reportRepeated([...values, ...given.replacements]);
    for (const value of values) this.bindValue(value);
    for (const text of new Set(cases.map(({ name }) => name.text)))
      this.bindTable(cases.filter(({ name }) => name.text === text));
    for (const replacement of given.replacements) this.bindReplacement(replacement);
    this.reportMissing();
    const { diagnostics } = this;
    if (hasErrors(diagnostics)) return { value: undefined, diagnostics };
    // Applying the overrides can add further errors.
    const value = this.result();
    return { value: hasErrors(diagnostics) ? undefined : value, diagnostics };
  }

  private bindValue({ name, value, module, span }: GivenValue<V>): void {
    const target = this.findTarget(name, module);
    if (name.text === 'defaultInitValue' && target === undefined) {
      const { defaultInitValue = value } = this.options;
      if (value !== defaultInitValue)
        this.error(
          span,
          'defaultInitValue can only be the model value of the same name.',
          'Write defaultInitValue = defaultInitValue, or remove the line. With --translation, check takes any value.',
        );
    } else if (target === undefined) {
      const isStrict = this.options.isStrict?.(name.span) ?? false;
      // The Toolbox lists each model value as `r1 = r1`. That deserves no warning, unless it looks like a misspelt
      // name.
      const isToolboxModelValue =
        /^(\w+)\s*=\s*\1$/.test(spanText(span)) &&
        closest(name.text, this.symbols().map(ownName)) === undefined;
      if (isStrict || !isToolboxModelValue) this.reportUnknown(name, module, isStrict);
    } else if (target.kind === 'constant' && target.arity > 0)
      this.error(
        span,
        `${name.text} takes ${describeArity(target.arity)}, so it cannot have a value.`,
        `Define an operator Op with the same number of parameters, and write ${name.text} <- Op.`,
      );
    else if (
      target.kind === 'standard' &&
      module !== undefined &&
      this.rules.isInJava(target, name.text, module.text)
    )
      this.diagnostics.push(
        warningAt('MP110', span, `As in TLC, this has no effect, because ${name.text} is built in.`, {
          hint: `Define an operator Other with that value, and write ${name.text} <- [${module.text}] Other.`,
        }),
      );
    else if (target.kind === 'constant' && module === undefined) this.values.set(target, value);
    else {
      const constant = this.constantFor(value, name);
      this.overrides.unshift({
        name,
        target,
        module: module?.text,
        isValue: true,
        by: (_, at) => ({ ...constant, span: at }),
      });
    }
  }

  /** Creates a constant with this value, and returns an expression that names it. */
  private constantFor(value: V, { text, span }: NameAt): Core {
    const symbol: ConstantSymbol = { kind: 'constant', name: text, span, arity: 0 };
    this.extraConstants.push(symbol);
    this.values.set(symbol, value);
    return { kind: 'name', symbol, span };
  }

  /** Turns all settings such as `F(1) = 2` of one operator into a CASE over its arguments. */
  private bindTable(rows: readonly GivenValue<V>[]): void {
    const { name, module } = rows[0] as GivenValue<V>;
    const target = this.findTarget(name, module);
    if (target === undefined) return this.reportUnknown(name, module, true);
    const misfit = rows.find(({ args }) => args?.length !== arityOf(target));
    if (misfit !== undefined)
      return this.error(
        misfit.span,
        `${name.text} takes ${describeArity(arityOf(target))}.`,
        'Give one value, or _, for each.',
      );
    const cases = rows.map(({ args = [], value }) => ({
      keys: args.map((key) => (key === undefined ? undefined : this.constantFor(key, name))),
      value: this.constantFor(value, name),
    }));
    const by = (args: readonly CoreArgument[], span: Span): Core => {
      const arms = cases.map(({ keys, value }) => {
        const tests = keys.map((key, position): Core =>
          key === undefined
            ? { kind: 'boolean', value: true, span }
            : { kind: 'primitive', operator: '=', args: [args[position] as Core, key], span },
        );
        return { condition: { kind: 'primitive', operator: '/\\', args: tests, span } as const, value };
      });
      return { kind: 'case', arms, other: undefined, span };
    };
    this.overrides.unshift({ name, target, module: module?.text, isValue: true, by });
  }

  private bindReplacement({ name, by, module, span }: GivenReplacement): void {
    const target = this.findTarget(name, module);
    const literal = Object.hasOwn(predefined, by.text) ? predefined[by.text] : undefined;
    const other: Override['by'] | undefined =
      literal === undefined ? this.findTarget(by, undefined) : (_, at) => literal(at);
    if (target === undefined) this.reportUnknown(name, module, true);
    if (other === undefined) this.reportUnknown(by, undefined, true);
    if (target === undefined || other === undefined) return;
    const wanted = arityOf(target);
    const found = typeof other === 'function' ? undefined : arityOf(other);
    if (target.kind === 'constant' && wanted === 0) this.reportNonConstant(name, by, other);
    // A parameterised instance passes its arguments before a definition's own.
    if (found === undefined || wanted === found || (target.name.includes('!') && wanted > found))
      this.overrides.unshift({ name, target, module: module?.text, by: other });
    else
      this.diagnostics.push(
        errorAt(
          'MP202',
          span,
          `${name.text} takes ${describeArity(wanted)}, but ${by.text} takes ${describeArity(found)}.`,
          {
            hint: 'Use an operator that takes the same number of arguments.',
          },
        ),
      );
  }

  /** True if the constant has a value, or an override that covers all its uses. */
  private hasValue(constant: ConstantSymbol): boolean {
    const everywhere = constant.span && this.rules.moduleAt(constant.span);
    return (
      this.values.has(constant) ||
      this.overrides.some(({ target, module = everywhere }) => target === constant && module === everywhere)
    );
  }

  // --- names ---

  /**
   * The symbol that a setting names: the one visible in the root module, or with `[M]` the one that M defines or
   * imports.
   */
  private findTarget({ text }: NameAt, module: NameAt | undefined): OperatorSymbol | undefined {
    const names = [text, canonicalSpelling(text)];
    const visible = names.map((name) => this.spec.outline.visible.get(name)).find(isOverridable);
    if (text.includes('!')) return this.findQualified(text, module);
    if (module === undefined) return visible;
    const named = this.symbols().filter((symbol) => names.includes(ownName(symbol)));
    const isOfModule = (symbol: OperatorSymbol): boolean => this.rules.homeOf(symbol) === module.text;
    const candidates = [...(visible === undefined ? [] : [visible]), ...named];
    return candidates.find(isOfModule) ?? candidates.find((symbol) => this.rules.has(module.text, symbol));
  }

  /** The target of `I!Op`. */
  private findQualified(text: string, module: NameAt | undefined): OperatorSymbol | undefined {
    const operator = canonicalSpelling(ownName({ name: text }));
    const written = text.slice(0, text.lastIndexOf('!') + 1) + operator;
    const candidates = this.symbols().filter((symbol) => ownName(symbol) === operator);
    return (
      candidates.find(({ name }) => module === undefined && name === written) ??
      candidates.find((symbol) =>
        this.rules.hasQualified(module?.text ?? this.spec.moduleName, written, symbol),
      )
    );
  }

  /** The definitions, including those of instances in a LET, and the standard operators in use. */
  private symbols(): readonly OperatorSymbol[] {
    const symbols = new Set<OperatorSymbol>(this.spec.operators.map(({ symbol }) => symbol));
    mapSpec(this.spec, (core) => {
      const symbol = operatorOf(core);
      if (symbol?.kind === 'standard' || (isOverridable(symbol) && symbol.name.includes('!')))
        symbols.add(symbol);
      return undefined;
    });
    return [...symbols];
  }

  // --- problems ---

  private error(span: Span, message: string, hint: string): void {
    this.diagnostics.push(errorAt('MP110', span, message, { hint }));
  }

  private reportNonConstant(constant: NameAt, by: NameAt, definition: Override['by']): void {
    if (this.spec.operators.find(({ symbol }) => symbol === definition)?.dependsOn === undefined) return;
    this.diagnostics.push(
      warningAt('MP110', by.span, `${by.text} is not constant, so TLC rejects it for ${constant.text}.`, {
        hint: `Use a definition without variables, or make ${constant.text} a definition.`,
      }),
    );
  }

  /** `settings` are in the order in which they take effect. */
  private reportRepeated(settings: readonly (GivenValue<V> | GivenReplacement)[]): void {
    const keyOf = ({ name, module }: GivenReplacement | GivenValue<V>): string =>
      `${name.text} ${module?.text}`;
    const last = new Map(settings.map((setting) => [keyOf(setting), setting]));
    for (const setting of settings) {
      const { span } = last.get(keyOf(setting)) ?? setting;
      if (span.source === setting.span.source && span !== setting.span)
        this.diagnostics.push(
          warningAt('MP110', setting.span, `This has no effect, because ${setting.name.text} is set twice.`, {
            related: [{ span, message: 'this one is used' }],
            hint: 'Remove one of them.',
          }),
        );
    }
  }

  /** Reports a name without a target, with the most specific reason that applies. */
  private reportUnknown(name: NameAt, module: NameAt | undefined, isError: boolean): void {
    const { outline, constants, operators } = this.spec;
    const at = isError ? errorAt : warningAt;
    const standard = Object.entries(standardModules).find(([each]) => each === module?.text)?.[1];
    if (standard !== undefined && Object.hasOwn(standard.operators, canonicalSpelling(name.text))) {
      this.diagnostics.push(unusedOverride(name));
      return;
    }
    if (module !== undefined && !outline.modules.has(module.text)) {
      this.diagnostics.push(
        at(
          'MP201',
          module.span,
          `The spec has no module ${module.text} with definitions of its own.`,
          nameHint(
            closest(module.text, outline.modules.keys()),
            'Name a module that the spec extends or instantiates.',
          ),
        ),
      );
      return;
    }
    const symbols = operators.map(({ symbol }) => symbol);
    const elsewhere = this.symbols().find((symbol) => ownName(symbol) === canonicalSpelling(name.text));
    if (module === undefined && elsewhere !== undefined) {
      const place = this.rules.homeOf(elsewhere);
      const reason = elsewhere.name.includes('!')
        ? 'which the spec instantiates'
        : 'but the root module does not import it';
      const withValue = elsewhere.kind === 'standard' ? '' : `, or ${name.text} = [${place}] 3`;
      this.diagnostics.push(
        at('MP201', name.span, `${name.text} is defined in module ${place}, ${reason}.`, {
          hint: `Name the module: ${name.text} <- [${place}] Other${withValue}.`,
        }),
      );
      return;
    }
    const known =
      module === undefined
        ? [...constants, ...symbols].map((symbol) => symbol.name)
        : symbols.filter((symbol) => this.rules.has(module.text, symbol)).map(ownName);
    const where = module === undefined ? 'The spec' : `Module ${module.text}`;
    this.diagnostics.push(
      at(
        'MP201',
        name.span,
        `${where} has no constant or definition ${name.text}.`,
        nameHint(
          closest(name.text, known),
          `Define or declare ${name.text} in the spec, or remove the line.`,
        ),
      ),
    );
  }

  private reportMissing(): void {
    const { askFor } = this.options;
    const missing = this.spec.constants.filter((constant) => !this.hasValue(constant));
    const [first, ...others] = missing;
    if (first?.span === undefined || askFor === undefined) return;
    const names = missing.map(({ name }) => name).join(', ');
    this.diagnostics.push(
      errorAt(
        'MP210',
        first.span,
        `${missing.length === 1 ? 'A constant has' : 'Constants have'} no value: ${names}.`,
        {
          related: others.flatMap(({ name, span }) =>
            span === undefined ? [] : [{ span, message: `${name} has no value either` }],
          ),
          hint: askFor(missing),
        },
      ),
    );
  }

  // --- result ---

  private result(): BoundSpec<V> {
    const constants = [...this.spec.constants, ...this.extraConstants];
    if (this.overrides.length === 0)
      return { spec: this.spec, added: this.added, constants, values: this.values };
    const { spec, added, overridden, diagnostics } = applyOverrides(
      this.spec,
      this.added,
      this.overrides,
      this.options.namedElsewhere,
    );
    this.diagnostics.push(...diagnostics);
    return { spec, added, constants, values: this.values, overridden };
  }
}

function isOverridable(symbol: SpecSymbol | undefined): symbol is OperatorSymbol {
  if (symbol?.kind === 'translation') return isTranslatedFormula(symbol.name);
  return ['constant', 'operator', 'function', 'standard'].includes(symbol?.kind ?? '');
}
