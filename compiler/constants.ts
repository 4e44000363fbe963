import { closest, errorAt, hasErrors, nameHint, warningAt } from './diagnostics/index.ts';
import type { Diagnostic, PhaseResult } from './diagnostics/index.ts';
import { mapCore, mapSpec, stateDependencies } from './lower/index.ts';
import type { Core, CoreArgument, LoweredOperator, LoweredSpec, OperatorSymbol } from './lower/index.ts';
import { copiesInInstances } from './instance-copies.ts';
import { ModulesOfText } from './modules-of-text.ts';
import type { ConstantSymbol } from './resolve/index.ts';
import type { Span } from './source/index.ts';
import { canonicalSpelling } from './syntax/index.ts';

/** A name and its position in a configuration. */
export interface NameAt {
  readonly text: string;
  readonly span: Span;
}

/** `N = 3` gives a constant a value, or overrides a definition with one. */
export interface GivenValue<V> {
  readonly name: NameAt;
  readonly value: V;
  /** `N = [M] 3` applies only inside module M. */
  readonly module: NameAt | undefined;
  readonly span: Span;
}
/** `N <- Other` replaces a constant or definition with another definition. */
export interface GivenReplacement {
  readonly name: NameAt;
  readonly by: NameAt;
  /** `N <- [M] Other` applies only inside module M. */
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
}

/** A spec with the configuration's values and replacements applied. */
export interface BoundSpec<V> {
  readonly spec: LoweredSpec;
  readonly added: readonly LoweredOperator[];
  readonly constants: readonly ConstantSymbol[];
  readonly values: ReadonlyMap<ConstantSymbol, V>;
}

/** A replacement that applies in one module or in all. */
interface Substitution {
  readonly module: string | undefined;
  readonly by: ConstantSymbol | LoweredOperator['symbol'];
  /** Restricts it to the uses at these spans. */
  readonly only?: ReadonlySet<Span>;
}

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
  private readonly substitutions = new Map<object, Substitution[]>();
  private readonly extraConstants: ConstantSymbol[] = [];
  private readonly modules = new ModulesOfText();
  /** The operators of standard modules that the spec uses. */
  private readonly standard = new Map<string, OperatorSymbol>();
  /** Modules that have expressions. */
  private readonly moduleNames = new Set<string>();

  constructor(spec: LoweredSpec, added: readonly LoweredOperator[], options: BindingOptions<V>) {
    this.spec = spec;
    this.added = added;
    this.options = options;
  }

  bind(given: GivenConstants<V>): PhaseResult<BoundSpec<V> | undefined> {
    if (given.values.length + given.replacements.length > 0) this.survey();
    for (const value of given.values) this.value(value);
    for (const replacement of given.replacements) this.replacement(replacement);
    this.reportMissing();
    const { diagnostics } = this;
    return { value: hasErrors(diagnostics) ? undefined : this.result(), diagnostics };
  }

  private survey(): void {
    mapSpec(this.spec, (core) => {
      this.moduleNames.add(this.modules.at(core.span));
      if ((core.kind === 'apply' || core.kind === 'operatorReference') && typeof core.operator !== 'string')
        if (core.operator.kind === 'standard') this.standard.set(core.operator.name, core.operator);
      return undefined;
    });
  }

  private value({ name, value, module, span }: GivenValue<V>): void {
    if (name.text === 'defaultInitValue' && this.targets(name, undefined).length === 0) {
      const { defaultInitValue = value } = this.options;
      if (value !== defaultInitValue)
        this.diagnostics.push(
          errorAt('MP110', span, 'defaultInitValue can only be the model value of the same name.', {
            hint: 'Write defaultInitValue = defaultInitValue, or remove the line.',
          }),
        );
      return;
    }
    const targets = this.targets(name, module);
    if (targets.length === 0) this.reportUnknown(name, module, this.options.isStrict?.(name.span) ?? false);
    for (const target of targets) {
      const arity = arityOf(target);
      if (arity > 0) {
        this.diagnostics.push(
          errorAt('MP110', span, `${name.text} takes ${countOf(arity)}, so it cannot have a value.`, {
            hint: `Define an operator Op with the same number of parameters, and write ${name.text} <- Op.`,
          }),
        );
        return;
      }
      if (target.kind === 'constant' && module === undefined) this.values.set(target, value);
      else {
        const constant: ConstantSymbol = { kind: 'constant', name: name.text, span: name.span, arity: 0 };
        this.extraConstants.push(constant);
        this.values.set(constant, value);
        this.substitute(target, { module: module?.text, by: constant });
      }
    }
  }

  private replacement({ name, by, module, span }: GivenReplacement): void {
    const targets = this.targets(name, module);
    const [other] = this.targets(by, undefined);
    if (targets.length === 0) this.reportUnknown(name, module, true);
    if (other === undefined) this.reportUnknown(by, undefined, true);
    if (other === undefined) return;
    if (other.kind !== 'operator' && other.kind !== 'function' && other.kind !== 'constant') {
      this.diagnostics.push(
        errorAt('MP110', by.span, `${by.text} is not a definition in the spec.`, {
          hint: 'Name a constant or a definition.',
        }),
      );
      return;
    }
    for (const target of targets) {
      // A parameterised instance passes its arguments before a definition's own.
      const isOfInstance = target.name.includes('!');
      if (isOfInstance ? arityOf(target) >= arityOf(other) : arityOf(target) === arityOf(other))
        this.substitute(target, { module: module?.text, by: other });
      else {
        const counts = `${name.text} takes ${countOf(arityOf(target))}, but ${by.text} takes ${countOf(arityOf(other))}.`;
        this.diagnostics.push(
          errorAt('MP202', span, counts, {
            hint: 'Use an operator that takes the same number of arguments.',
          }),
        );
        return;
      }
    }
  }

  /** A later substitution for the same target wins. */
  private substitute(target: OperatorSymbol, { module, by }: Substitution): void {
    // A constant has only one value, so setting it in its declaring module sets it everywhere.
    const isDeclaredThere =
      target.kind === 'constant' && target.span !== undefined && this.modules.at(target.span) === module;
    const substitution = { module: isDeclaredThere ? undefined : module, by };
    this.substitutions.set(target, [substitution, ...(this.substitutions.get(target) ?? [])]);
    for (const { symbol, uses } of copiesInInstances(target, this.spec.operators))
      this.substitutions.set(symbol, [
        ...(this.substitutions.get(symbol) ?? []),
        { ...substitution, only: uses },
      ]);
  }

  private hasValue(constant: ConstantSymbol): boolean {
    const substitutions = this.substitutions.get(constant) ?? [];
    return this.values.has(constant) || substitutions.some(({ module }) => module === undefined);
  }

  // --- names ---

  /** The symbols that a name refers to. A module with several instances has one for each. */
  private targets({ text }: NameAt, module: NameAt | undefined): readonly OperatorSymbol[] {
    const spelling = canonicalSpelling(text);
    const { constants, operators } = this.spec;
    const isMeant = ({ name }: { readonly name: string }): boolean => name === text || name === spelling;
    const constant = constants.find(isMeant);
    const operator = operators.find(({ symbol }) => isMeant(symbol))?.symbol;
    const standard = this.standard.get(text) ?? this.standard.get(spelling);
    const inModule =
      module === undefined
        ? []
        : this.definedIn(module.text).filter(
            (symbol) => symbol !== operator && isMeant({ name: ownName(symbol) }),
          );
    const everywhere = constant ?? operator ?? (inModule.length === 0 ? standard : undefined);
    return everywhere === undefined ? inModule : [everywhere, ...inModule];
  }

  private definedIn(module: string): readonly LoweredOperator['symbol'][] {
    return this.spec.operators.flatMap(({ symbol }) =>
      symbol.span !== undefined && this.modules.at(symbol.span) === module ? [symbol] : [],
    );
  }

  private reportUnknown(name: NameAt, module: NameAt | undefined, isError: boolean): void {
    if (module !== undefined && !this.moduleNames.has(module.text)) {
      this.diagnostics.push(
        errorAt(
          'MP201',
          module.span,
          `The spec has no module ${module.text} with definitions of its own.`,
          nameHint(
            closest(module.text, this.moduleNames),
            'Name a module that the spec extends or instantiates.',
          ),
        ),
      );
      return;
    }
    const at = isError ? errorAt : warningAt;
    const { constants, operators } = this.spec;
    const symbols = operators.map(({ symbol }) => symbol);
    const elsewhere = symbols.find((symbol) => symbol.name.includes('!') && ownName(symbol) === name.text);
    if (module === undefined && elsewhere?.span !== undefined) {
      const place = this.modules.at(elsewhere.span);
      this.diagnostics.push(
        at('MP201', name.span, `${name.text} is defined in module ${place}, which the spec instantiates.`, {
          hint: `Name the module: ${name.text} <- [${place}] Other, or ${name.text} = [${place}] 3.`,
        }),
      );
      return;
    }
    const known =
      module === undefined
        ? [...constants, ...symbols].map((symbol) => symbol.name)
        : this.definedIn(module.text).map(ownName);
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
    if (this.substitutions.size === 0)
      return { spec: this.spec, added: this.added, constants, values: this.values };
    const replace = (core: CoreArgument): CoreArgument | undefined => this.replaced(core, replace);
    const spec = mapSpec(this.spec, replace);
    const added = this.added.map((operator) =>
      operator.definition.kind === 'operator'
        ? {
            ...operator,
            definition: { ...operator.definition, body: mapCore(operator.definition.body, replace) },
          }
        : operator,
    );
    const dependencies = stateDependencies(spec.operators.map(({ definition }) => definition));
    const operators = spec.operators.map((operator) => ({
      ...operator,
      dependsOn: dependencies.get(operator.symbol),
    }));
    return { spec: { ...spec, operators }, added, constants, values: this.values };
  }

  private replaced(
    core: CoreArgument,
    replace: (core: CoreArgument) => CoreArgument | undefined,
  ): CoreArgument | undefined {
    if (core.kind === 'name') {
      const by = this.substituteFor(core.symbol, core);
      return by === undefined ? undefined : applied(by, [], core);
    }
    if (core.kind !== 'apply' && core.kind !== 'operatorReference') return undefined;
    const { operator } = core;
    if (typeof operator === 'string') return undefined;
    const by = this.substituteFor(operator, core);
    if (by === undefined) return undefined;
    if (core.kind === 'operatorReference') return { ...core, operator: by };
    const own = core.args.slice(core.args.length - arityOf(by));
    return applied(
      by,
      own.map((argument) => mapAny(argument, replace)),
      core,
    );
  }

  private substituteFor(symbol: object, core: CoreArgument): Substitution['by'] | undefined {
    const found = this.substitutions.get(symbol);
    if (found === undefined) return undefined;
    const module = this.modules.at(core.span);
    return found.find(
      (substitution) =>
        (substitution.module ?? module) === module && substitution.only?.has(core.span) !== false,
    )?.by;
  }
}

/** Returns `Days` for `P!Days`. */
function ownName({ name }: { readonly name: string }): string {
  return name.slice(name.lastIndexOf('!') + 1);
}

function countOf(arity: number): string {
  if (arity === 0) return 'no arguments';
  return arity === 1 ? '1 argument' : `${arity} arguments`;
}

function mapAny(
  argument: CoreArgument,
  replace: (core: CoreArgument) => CoreArgument | undefined,
): CoreArgument {
  if (argument.kind === 'operatorReference') return replace(argument) ?? argument;
  if (argument.kind === 'lambda') return { ...argument, body: mapCore(argument.body, replace) };
  return mapCore(argument, replace);
}

function applied(by: Substitution['by'], args: readonly CoreArgument[], core: CoreArgument): Core {
  return by.kind === 'constant' && by.arity === 0
    ? { kind: 'name', symbol: by, span: core.span }
    : { kind: 'apply', operator: by, args, span: core.span };
}

function arityOf(symbol: OperatorSymbol): number {
  if (symbol.kind === 'operator') return symbol.params.length;
  return symbol.kind === 'function' ? 0 : symbol.arity;
}
