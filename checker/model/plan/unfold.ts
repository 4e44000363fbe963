import type {
  BoundNameSymbol,
  Diagnostic,
  Levels,
  Core,
  CoreApply,
  CoreArgument,
  CoreBound,
  CoreDefinition,
  CoreLet,
  DefinitionSymbol,
  LoweredOperator,
  Replace,
  Span,
} from '../../../compiler/internals.ts';
import {
  anyCore,
  coreChildren,
  definitionChildren,
  definitionUsedBy,
  freshCopy,
  hasEffects,
  impureDefinitions,
  levelOf,
  mapArgument,
  mapChildren,
  isExpression,
  isOfLibrary,
  isTranslation,
  mapCore,
  mapDefinition,
  specialised,
  substituted,
  usesOldValue,
  withNeededDefinitions,
  withOldValueNamed,
} from '../../../compiler/internals.ts';
import { EnabledVariables } from './enabled-variables.ts';
import type { NotedActions } from './noted-calls.ts';
import { withCallsNoted } from './noted-calls.ts';
import { lostPrimes } from './primed-parameters.ts';
import { UnfoldingBudget } from './unfolding-budget.ts';

/** Operators that may take part in determining a next value. */
const formulas: ReadonlySet<string> = new Set([
  '/\\',
  '\\/',
  '=>',
  '=',
  '\\in',
  '\\subseteq',
  'UNCHANGED',
  "'",
  '\\cdot',
]);

type OperatorDefinition = Extract<CoreDefinition, { kind: 'operator' }>;

function isExcuse({ name, span }: CoreApply['operator']): boolean {
  return name.endsWith('TimeIsUp') && span !== undefined && isOfLibrary(span.source);
}

/** Inlines definitions by substituting their arguments, which is how TLA+ defines application. */
export class Unfolding {
  private readonly definitions = new Map<DefinitionSymbol, CoreDefinition>();
  private readonly levels: Levels;
  /** Caches whether a definition uses ENABLED, directly or indirectly. */
  private readonly enabling = new Map<DefinitionSymbol, boolean>();
  private readonly impure: ReadonlySet<CoreDefinition>;
  /** Recursive definitions that are being unfolded. */
  private readonly underWay = new Set<DefinitionSymbol>();
  readonly enabledVariables: EnabledVariables;
  /** `TimeIsUp`, and the definitions that use it. */
  private readonly excusing = new Set<object>();
  private readonly budget = new UnfoldingBudget();
  private readonly notedActions: NotedActions;

  constructor(operators: readonly LoweredOperator[], levels: Levels, notedActions: NotedActions = new Map()) {
    this.notedActions = notedActions;
    for (const { symbol, definition } of operators) this.definitions.set(symbol, definition);
    for (const { symbol, definition } of operators)
      if (isExcuse(symbol) || this.hasExcuse(definition.body)) this.excusing.add(symbol);
    this.levels = levels;
    // A constant definition that prints is evaluated once, so using it has no effect.
    const repeated = operators.filter(
      ({ params, dependsOn }) => params.length > 0 || dependsOn !== undefined,
    );
    this.impure = new Set([
      ...impureDefinitions(this.definitions, 'prints'),
      ...impureDefinitions(new Map(repeated.map(({ symbol, definition }) => [symbol, definition]))),
    ]);
    this.enabledVariables = new EnabledVariables(
      {
        once: (core) => this.once(core),
        bodyOf: (symbol) => this.definitions.get(symbol)?.body,
        variableNamed: (core) => this.variableNamed(core),
      },
      levels,
    );
  }

  /** True if evaluating the expression may print, draw at random or use a register. */
  hasEffects(core: CoreArgument): boolean {
    return hasEffects(core, this.definitions, this.impure);
  }

  /** An action that was unfolded from `calls`. It records those that are noted. */
  noted(calls: readonly CoreApply[], action: Core): Core {
    return withCallsNoted(calls, action, this.notedActions, this.levels);
  }

  /** The expression with FALSE for `TimeIsUp`, except in recursions. Undefined if it does not use that. */
  withoutExcuses(core: Core): Core | undefined {
    if (!this.hasExcuse(core)) return undefined;
    return mapCore(core, (node) => {
      if (node.kind !== 'apply' || !this.excusing.has(node.operator)) return undefined;
      if (isExcuse(node.operator)) return { kind: 'boolean', value: false, span: node.span };
      const body = this.once(node);
      return body && this.withoutExcuses(body);
    });
  }

  private hasExcuse(core: Core): boolean {
    const { excusing } = this;
    return excusing.size > 0 && anyCore(core, (node) => node.kind === 'apply' && excusing.has(node.operator));
  }

  /** Warns of the calls in unfolded expressions that do not mean what TLA+ says. */
  warningsAbout(cores: readonly Core[]): readonly Diagnostic[] {
    return lostPrimes(cores, this.definitions, this.levels);
  }

  isBodyOfDefinition(span: Span): boolean {
    return [...this.definitions.values()].some(({ body }) => body.span === span);
  }

  /**
   * An application of a definition, unfolded once. Undefined for other expressions and for recursive operators. Arguments that `shares` selects are
   * bound by a LET, so that they are evaluated once. So are those with effects.
   */
  once(core: Core, shares?: (argument: Core) => boolean): Core | undefined {
    if (core.kind !== 'apply') return undefined;
    const { operator } = core;
    if (operator.kind !== 'operator' || operator.recursive) return undefined;
    const definition = this.definitions.get(operator);
    if (definition?.kind !== 'operator') return undefined;
    return this.budget.spend(this.applied(definition, core.args, shares), core.span);
  }

  /** An application of a recursive operator as a LET, transformed by `inside`. Undefined for other expressions, and within a mutual recursion. */
  recursion(core: Core, inside: (copy: Core) => Core): Core | undefined {
    if (core.kind !== 'apply' || core.operator.kind !== 'operator' || !core.operator.recursive)
      return undefined;
    const definition = this.definitions.get(core.operator);
    if (definition?.kind !== 'operator' || this.underWay.has(core.operator)) return undefined;
    this.underWay.add(core.operator);
    const result = inside(this.budget.spend(specialised(definition, core), core.span));
    this.underWay.delete(core.operator);
    return result;
  }

  private applied(
    definition: OperatorDefinition,
    args: readonly CoreArgument[],
    shares: ((argument: Core) => boolean) | undefined,
  ): Core {
    const { symbol: operator, params } = definition;
    const definitions: CoreDefinition[] = [];
    const given = params.map(({ name }, position): CoreArgument => {
      const argument = args[position] as CoreArgument;
      if (shares === undefined || !this.isWorthSharing(argument)) return argument;
      if (!this.hasEffects(argument) && !shares(argument)) return argument;
      const symbol = { ...operator, name, params: [], level: 'let', isVariableOfInstance: false } as const;
      definitions.push({ kind: 'operator', symbol, params: [], body: argument });
      return { kind: 'apply', operator: symbol, args: [], span: argument.span };
    });
    const unfolded = this.instantiated(definition, given, []);
    return definitions.length === 0
      ? unfolded
      : { kind: 'let', definitions, body: unfolded, span: unfolded.span };
  }

  /** The body of a definition with these arguments. `siblings` are the definitions of its LET. */
  private instantiated(
    { params, body }: OperatorDefinition,
    args: readonly CoreArgument[],
    siblings: readonly CoreDefinition[],
  ): Core {
    const firstKey = params.findIndex(({ isKey }) => isKey === true);
    if (firstKey < 0) return substituted(body, params, args);
    const keys = params.slice(firstKey);
    const ofKeys = substituted(body, params.slice(0, firstKey), args.slice(0, firstKey));
    return substituted(this.withKeysBound(ofKeys, keys, siblings), keys, args.slice(firstKey));
  }

  /**
   * With `g[i \in S] == f[i]'`, `g[x]` is `f'[x]` and not `f'[x']`. Nor does an ENABLED in g capture the prime of `g[x']`.
   * So wherever there are primes or ENABLED, a key is bound to its value first: by `\E k \in {i} : e` if e may determine a
   * variable, or else by `[k \in {i} |-> e][i]`.
   */
  private withKeysBound(
    body: Core,
    keys: OperatorDefinition['params'],
    siblings: readonly CoreDefinition[],
  ): Core {
    if (!this.needsUnfolding(withNeededDefinitions(body, [siblings]))) return body;
    // One branch may be a formula, and another a number.
    if (body.kind === 'if' || body.kind === 'case')
      return mapChildren(body, (part) => this.withKeysBound(part as Core, keys, siblings)) as Core;
    const { span } = body;
    let result = body;
    for (const key of keys) {
      const symbol: BoundNameSymbol = { kind: 'bound', binder: 'expression', name: key.name, span };
      const args: readonly Core[] = [{ kind: 'name', symbol: key, span }];
      const bounds: readonly CoreBound[] = [
        { patterns: [symbol], set: { kind: 'set', elements: args, span } },
      ];
      const binding = { bounds, body: substituted(result, [key], [{ kind: 'name', symbol, span }]), span };
      result = this.isFormula(body, siblings)
        ? { kind: 'quantifier', quantifier: '\\E', ...binding }
        : { kind: 'functionApplication', function: { kind: 'function', ...binding }, args, span };
    }
    return result;
  }

  /** True if the expression has a form that can determine a variable. `local` are the LET definitions around it. */
  private isFormula(core: Core, local: readonly CoreDefinition[], seen = new Set<CoreDefinition>()): boolean {
    const isFormula = (part: Core | undefined): boolean =>
      part !== undefined && this.isFormula(part, local, seen);
    switch (core.kind) {
      case 'quantifier':
      case 'action':
        return true;
      case 'primitive':
        return core.operator === "'" ? isTranslation(core.args[0], 'Init') : formulas.has(core.operator);
      case 'name':
        // A step of the algorithm, such as `Next`.
        return this.levels.of(core) === levelOf.action;
      case 'if':
        return isFormula(core.then) || isFormula(core.else);
      case 'case':
        return core.arms.some(({ value }) => isFormula(value)) || isFormula(core.other);
      case 'let':
        return this.isFormula(core.body, [...local, ...core.definitions], seen);
      default: {
        if (core.kind === 'apply' && core.operator.kind === 'translation') return true;
        const used = definitionUsedBy(core);
        const definition =
          used && (local.find(({ symbol }) => symbol === used) ?? this.levels.definitionOf(used));
        if (core.kind !== 'apply' || definition?.kind !== 'operator' || seen.has(definition)) return false;
        seen.add(definition);
        return isFormula(substituted(definition.body, definition.params, core.args));
      }
    }
  }

  private isWorthSharing(argument: CoreArgument): argument is Core {
    switch (argument.kind) {
      case 'name':
      case 'integer':
      case 'string':
      case 'boolean':
      case 'lambda':
      case 'operatorReference':
        return false;
      default:
        return this.levels.of(argument) <= levelOf.state && !this.usesEnabled(argument);
    }
  }

  /** True if an argument may be an action, an operator that makes one, or a primed variable: `Send(m, x, x')` may determine x'. */
  private isStep(argument: CoreArgument): boolean {
    const hasPrimes = this.levels.of(argument) >= levelOf.action;
    // An operator may prime its parameter, whatever it returns: `LAMBDA v : v' - v`.
    if (!isExpression(argument)) return hasPrimes || this.usesEnabled(argument);
    if (!hasPrimes) return false;
    switch (argument.kind) {
      case 'let':
        return this.isStep(argument.body);
      case 'quantifier':
      case 'action':
        return true;
      case 'apply':
        return argument.operator.kind !== 'standard';
      case 'if':
        return this.isStep(argument.then) || this.isStep(argument.else);
      case 'case':
        return (
          argument.arms.some(({ value }) => this.isStep(value)) ||
          (argument.other !== undefined && this.isStep(argument.other))
        );
      case 'primitive':
        return formulas.has(argument.operator);
      default:
        return false;
    }
  }

  /**
   * Unfolds every action definition, every definition that uses ENABLED, and state-level LET definitions. This is
   * needed because priming a parameter or a LET name primes its expression, not its value.
   */
  actions(core: Core): Core {
    const isEnabling = this.usesEnabled(core);
    if (this.levels.of(core) < levelOf.action && !isEnabling) return core;
    const unfolded = mapCore(core, this.unfoldAction);
    return isEnabling ? this.enabledVariables.prepare(unfolded) : unfolded;
  }

  /**
   * The definitions, with the actions unfolded in functions, recursions and those with ENABLED. Few of those are still in
   * use once the formulas are unfolded, so each is unfolded when its `definition` is first read.
   */
  operators(operators: readonly LoweredOperator[]): readonly LoweredOperator[] {
    return operators.map((operator) => {
      const { symbol } = operator;
      const isCalledAction =
        (symbol.kind === 'function' || symbol.recursive) &&
        this.levels.ofDefinition(symbol) === levelOf.action;
      if (!isCalledAction && !this.definitionUsesEnabled(symbol)) return operator;
      const unfold = (): CoreDefinition =>
        mapDefinition(mapDefinition(operator.definition, this.unfoldAction), this.prepareEnabled);
      let unfolded: CoreDefinition | undefined;
      return {
        ...operator,
        get definition() {
          return (unfolded ??= unfold());
        },
      };
    });
  }

  private readonly prepareEnabled: Replace = (node) =>
    node.kind === 'primitive' && node.operator === 'ENABLED'
      ? this.enabledVariables.prepare(node)
      : undefined;

  private usesEnabled(core: CoreArgument): boolean {
    return anyCore(core, (node) => {
      if (node.kind === 'primitive') return node.operator === 'ENABLED';
      const operator = definitionUsedBy(node);
      return operator !== undefined && this.definitionUsesEnabled(operator);
    });
  }

  private definitionUsesEnabled(symbol: DefinitionSymbol): boolean {
    const known = this.enabling.get(symbol);
    if (known !== undefined) return known;
    // A recursive call adds nothing that the other branches do not find.
    this.enabling.set(symbol, false);
    const definition = this.definitions.get(symbol);
    const says =
      definition !== undefined && definitionChildren(definition).some((child) => this.usesEnabled(child));
    this.enabling.set(symbol, says);
    return says;
  }

  private readonly unfoldAction: Replace = (node) => {
    if (node.kind === 'let' && this.needsUnfolding(node)) return this.withinLet(node);
    if (node.kind === 'primitive' && node.operator === 'UNCHANGED')
      return mapChildren(
        { ...node, args: node.args.map((operand) => this.asTuple(operand)) },
        this.unfoldAction,
      );
    if (node.kind === 'action')
      return mapChildren({ ...node, subscript: this.asTuple(node.subscript) }, this.unfoldAction);
    if (node.kind === 'operatorReference') return this.asLambda(node);
    if (node.kind !== 'apply' || node.operator.kind !== 'operator') return undefined;
    const symbol = node.operator;
    const isAction =
      this.levels.ofDefinition(symbol) >= levelOf.action ||
      this.definitionUsesEnabled(symbol) ||
      node.args.some((argument) => this.isStep(argument));
    if (!isAction) return this.variableNamed(node);
    const once = this.once(node, () => true);
    if (once !== undefined) return mapCore(this.noted([node], once), this.unfoldAction);
    return this.recursion(node, (copy) => mapCore(copy, this.unfoldAction));
  };

  /** Unfolds an operator with primes that is passed by its name, as in `SelectSeq(ids, HasChanged)`. */
  private asLambda(reference: CoreArgument): CoreArgument | undefined {
    const symbol = definitionUsedBy(reference);
    const definition = symbol && this.definitions.get(symbol);
    if (definition?.kind !== 'operator' || definition.symbol.recursive) return undefined;
    if (this.levels.of(reference) !== levelOf.action) return undefined;
    const { span } = reference;
    const params = definition.params.map((parameter) => ({ ...parameter }));
    const args = params.map((parameter): Core => ({ kind: 'name', symbol: parameter, span }));
    const body = mapCore({ kind: 'apply', operator: definition.symbol, args, span }, this.unfoldAction);
    return { kind: 'lambda', params, body, span };
  }

  /** Unfolds definitions of tuples, such as `Channel(c)!vars`, so that UNCHANGED sees their variables. */
  private asTuple(core: Core): Core {
    if (core.kind === 'tuple') return { ...core, elements: core.elements.map((part) => this.asTuple(part)) };
    if (
      core.kind !== 'apply' ||
      core.operator.kind !== 'operator' ||
      core.operator.isVariableOfInstance === true
    )
      return core;
    const unfolded = this.once(core);
    const tuple = unfolded && this.asTuple(unfolded);
    return tuple?.kind === 'tuple' ? tuple : core;
  }

  /** The variable that an application is an alias for. The variables of a parameterised instance are such aliases. */
  variableNamed(core: Core): Core | undefined {
    let named: CoreArgument | undefined = core;
    while (named?.kind === 'apply' && named.operator.kind === 'operator' && !named.operator.recursive) {
      const definition = this.definitions.get(named.operator);
      if (definition?.kind !== 'operator') return undefined;
      const { args } = named;
      const given = (name: CoreArgument): CoreArgument | undefined => {
        if (name.kind !== 'name') return undefined;
        const position = definition.params.findIndex((parameter) => parameter === name.symbol);
        return position < 0 ? name : args[position];
      };
      const { body } = definition;
      if (body.kind === 'apply') {
        const passed = body.args.map(given).filter((argument) => argument !== undefined);
        named = passed.length === body.args.length ? { ...body, args: passed } : undefined;
      } else named = given(body);
    }
    return named?.kind === 'name' && this.levels.of(named) === levelOf.state ? named : undefined;
  }

  /** True if the expression speaks of a next state, with a prime or under ENABLED. */
  private needsUnfolding(core: Core): boolean {
    return this.levels.of(core) >= levelOf.action || this.usesEnabled(core);
  }

  /** True if the LET applies this definition to an argument that `isStep`. */
  private isGivenStep({ symbol }: CoreDefinition, core: CoreLet): boolean {
    return anyCore(
      core,
      (node) =>
        node.kind === 'apply' &&
        node.operator === symbol &&
        node.args.some((argument) => this.isStep(argument)),
    );
  }

  /** Unfolds a LET around an action. Its state-level definitions are evaluated once, unless they are primed. */
  private withinLet(core: CoreLet): Core {
    const isAction = (definition: CoreDefinition): boolean =>
      definitionChildren(definition).some((child) => this.needsUnfolding(child)) ||
      this.isGivenStep(definition, core);
    const stated = this.withoutLet(core, isAction);
    if (stated !== core) return mapCore(stated, this.unfoldAction);
    const unfolded: CoreLet = {
      ...core,
      definitions: core.definitions.map((definition) => mapDefinition(definition, this.unfoldAction)),
      body: mapCore(core.body, this.unfoldAction),
    };
    // A step that passes through an inner LET shows only now.
    const passed = this.withoutLet(unfolded, (definition) => this.isGivenStep(definition, unfolded));
    if (passed !== unfolded) return mapCore(passed, this.unfoldAction);
    const primed = definitionsUnderPrimes(unfolded);
    return this.withoutLet(unfolded, ({ symbol }) => primed.has(symbol));
  }

  /** Inlines a LET's state-dependent definitions, or only those that are `wanted`. The rest stay in the LET. */
  withoutLet(
    core: CoreLet,
    wanted: (definition: CoreDefinition) => boolean = ({ kind }) => kind === 'operator',
  ): Core {
    const inlined = new Map<object, CoreDefinition>();
    // A function is inlined as `LET f[x \in S] == e IN f`.
    const isInline = ({ symbol }: CoreDefinition): boolean =>
      core.body.kind === 'apply' && core.body.operator === symbol;
    for (const definition of core.definitions) {
      // `old == @` must stay outside of other EXCEPTs, and no prime changes its value.
      if (
        definition.kind === 'operator' &&
        definition.params.length === 0 &&
        definition.body.kind === 'atSign'
      )
        continue;
      const canInline = definition.kind === 'operator' ? !definition.symbol.recursive : !isInline(definition);
      if (canInline && wanted(definition)) inlined.set(definition.symbol, definition);
    }
    if (inlined.size === 0) return core;
    if ([...inlined.values()].flatMap(definitionChildren).some(usesOldValue))
      return withOldValueNamed([core], core.span, ([named]) =>
        this.withoutLet(named as CoreLet, ({ symbol }) => inlined.has(symbol)),
      );
    const replace: Replace = (node) => {
      if ((node.kind !== 'apply' && node.kind !== 'operatorReference') || typeof node.operator === 'string')
        return undefined;
      const definition = inlined.get(node.operator);
      if (definition === undefined) return undefined;
      const { span } = node;
      if (definition.kind === 'function')
        return mapCore(
          freshCopy({ kind: 'let', definitions: [definition], body: node as Core, span }),
          replace,
        );
      const { params, body } = definition;
      if (node.kind === 'operatorReference')
        return { kind: 'lambda', params, body: mapCore(body, replace), span };
      const args = node.args.map((argument) => mapArgument(argument, replace));
      return mapCore(this.budget.spend(this.instantiated(definition, args, core.definitions), span), replace);
    };
    const body = mapCore(core.body, replace);
    const kept = core.definitions
      .filter(({ symbol }) => !inlined.has(symbol))
      .map((definition) => mapDefinition(definition, replace));
    return kept.length === 0 ? body : { ...core, definitions: kept, body };
  }
}

/** The definitions of a LET, and of the LETs inside it, that are evaluated in a state other than the current one. */
function definitionsUnderPrimes(outermost: CoreLet): ReadonlySet<object> {
  const own = new Map<object, CoreDefinition>();
  const found = new Set<object>();
  const collect = (core: CoreArgument, isPrimed: boolean): void => {
    if (core.kind === 'let') for (const inner of core.definitions) own.set(inner.symbol, inner);
    const symbol = isPrimed ? definitionUsedBy(core) : undefined;
    const definition = symbol && own.get(symbol);
    if (definition !== undefined && !found.has(definition.symbol)) {
      found.add(definition.symbol);
      for (const child of definitionChildren(definition)) collect(child, true);
    }
    if (core.kind === 'action') {
      collect(core.action, isPrimed);
      collect(core.subscript, true);
      return;
    }
    const primes = core.kind === 'primitive' && primingOperators.has(core.operator);
    for (const child of coreChildren(core)) collect(child, isPrimed || primes);
  };
  collect(outermost, false);
  return found;
}

const primingOperators: ReadonlySet<string> = new Set(["'", 'UNCHANGED', 'ENABLED', '\\cdot']);
