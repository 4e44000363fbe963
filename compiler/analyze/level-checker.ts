/**
 * Finds expressions whose TLA+ level is too high for their context, such as `x''` or an ASSUME about a variable.
 *
 * The hard part is an operator's parameters. `Next(v) == v' = v + 1` is fine, but `Next(x')` primes twice. So checking
 * a body records a *limit* for each parameter, and each application checks its arguments against those. With recursion,
 * a use can come before the fact that it needs, so passes repeat until nothing changes. A later pass skips the
 * definitions whose inputs are unchanged.
 *
 * Unlike `lower/levels.ts`, this runs on syntax trees that may contain errors. It computes a lower bound, so that it
 * never rejects a legal spec. For example, a primed constant is constant here.
 */
import type { RelatedSpan } from '../diagnostics/index.ts';
import type {
  Bindings,
  DefinitionSymbol,
  FormulaLevel,
  OperatorDefinitionSymbol,
  OperatorParameterSymbol,
  Symbol,
} from '../resolve/index.ts';
import { levelOf, levelOfConstruct, levelOfTranslated } from '../resolve/index.ts';
import { spanText } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import { bare } from '../syntax/index.ts';
import type { Application, Argument, Bound, Definition, Expression, Infix, Name } from '../syntax/index.ts';
import {
  applied,
  constantLevel,
  enabled,
  isAction,
  joined,
  fixedLevel,
  levelOfParameter,
  levelWords,
  limitOf,
  primed,
  sameLevel,
  through,
} from './levels.ts';
import type { Level } from './levels.ts';

export interface LevelProblem {
  readonly span: Span;
  readonly message: string;
  readonly hint: string;
  readonly related: readonly RelatedSpan[];
}

/** The highest level allowed for a parameter, and the use that imposes the limit. */
interface Limit {
  readonly max: FormulaLevel;
  readonly span: Span;
}

/** An argument with its level. Recomputing the level at every use would take exponential time. */
interface ArgumentLevel {
  readonly span: Span;
  readonly level: Level;
}

/** The result of checking one top-level definition. */
interface DefinitionCheck {
  readonly found: Map<string, LevelProblem>;
  /** The definitions and parameters whose levels and limits it has read. */
  readonly inputs: Set<Symbol>;
  /** The length of `changes` when this check began. Later changes to its inputs make it outdated. */
  readonly time: number;
}

const logical: ReadonlySet<string> = new Set(['/\\', '\\/', '=>', '<=>']);
const writeBox = 'Write [][A]_v or <><<A>>_v, where v lists the variables of the action.';

/** One pass is `begin`, `topLevel`, any calls of `require`, and `substitutions`. Repeat it while `needsAnotherPass`. */
export class LevelChecker {
  /** True if this pass made a discovery that calls for another pass. */
  needsAnotherPass = false;
  private found = new Map<string, LevelProblem>();
  private inputs = new Set<Symbol>();
  private readonly checked = new Map<DefinitionSymbol, DefinitionCheck>();
  /** The definitions and parameters whose level or limit has changed after a use, in that order. */
  private readonly changes: Symbol[] = [];
  private readonly bindings: Bindings;
  private readonly levels = new Map<DefinitionSymbol, Level>();
  private readonly limits = new Map<OperatorParameterSymbol, Limit>();
  /** Definitions that were used before their level was known. */
  private readonly assumed = new Set<DefinitionSymbol>();
  /** The assumed definitions that were first used by their own bodies. Checking that body again is enough for them. */
  private readonly selfAssumed = new Set<DefinitionSymbol>();
  /** The parameters that have been given an argument. */
  private readonly passed = new Set<OperatorParameterSymbol>();
  /** The names bound by \EE and \AA, which are variables. */
  private readonly flexible = new Set<Symbol>();

  /**
   * The operators created for instance substitutions, with their highest allowed level. Uses assume that the limit
   * holds.
   */
  private readonly substituted = new Map<Symbol, FormulaLevel>();

  constructor(bindings: Bindings) {
    this.bindings = bindings;
    for (const { declared, symbol, at } of bindings.substitutions) {
      const made = symbol.kind === 'operator' && symbol.definition.span === at;
      if (made && declared === 'variable') this.substituted.set(symbol, levelOf.state);
    }
  }

  get problems(): readonly LevelProblem[] {
    return [...this.found.values()];
  }

  begin(): void {
    this.needsAnotherPass = false;
    this.found = new Map();
  }

  topLevel(symbols: readonly DefinitionSymbol[]): void {
    const all = this.found;
    for (const symbol of symbols) {
      let checked = this.checked.get(symbol);
      if (checked === undefined || this.isOutdated(checked)) {
        checked = { found: new Map(), inputs: new Set(), time: this.changes.length };
        this.checked.set(symbol, checked);
        this.found = checked.found;
        this.inputs = checked.inputs;
        this.definition(symbol);
      }
      for (const [key, problem] of checked.found) if (!all.has(key)) all.set(key, problem);
    }
    this.found = all;
    this.inputs = new Set();
  }

  private isOutdated({ inputs, time }: DefinitionCheck): boolean {
    return this.changes.some((symbol, index) => index >= time && inputs.has(symbol));
  }

  private definitions(symbols: readonly DefinitionSymbol[]): void {
    for (const symbol of symbols) this.definition(symbol);
  }

  /**
   * Checks instances of modules with variables. Constants need constant substitutes, and variables need state-level
   * ones.
   */
  substitutions(): void {
    const { substitutions } = this.bindings;
    const withVariables = new Set(
      substitutions.flatMap(({ declared, instance }) => (declared === 'variable' ? [instance] : [])),
    );
    for (const { declared, name, symbol, at, instance, instanceParams } of substitutions) {
      if (declared === 'constant' && !withVariables.has(instance)) continue;
      const level =
        symbol.kind === 'operator' ? this.ofOperator(symbol, at, instanceParams) : this.ofSymbol(symbol);
      const what = `The substitution for ${declared} ${name.text}`;
      const hint =
        declared === 'constant'
          ? 'Use a constant expression. The module has variables, so its constants must not change.'
          : 'Use an expression without primes or temporal operators.';
      const related = [{ span: name.span, message: `the ${declared} is declared here` }];
      this.limit(level, declared === 'constant' ? levelOf.constant : levelOf.state, at, what, hint, related);
    }
  }

  /** The level of a substituted operator, ignoring its own parameters but not the instance's. */
  private ofOperator(symbol: OperatorDefinitionSymbol, at: Span, instanceParams: number): Level {
    const level = this.known(symbol);
    const isMade = symbol.definition.span === at;
    const own = new Set(symbol.params.slice(isMade ? instanceParams : 0));
    return { ...level, params: new Map([...level.params].filter(([param]) => !own.has(param))) };
  }

  /** Returns the expression's level, and reports an error if it exceeds `max`. */
  require(expression: Argument, max: FormulaLevel, what: string, hint: string): Level {
    const level = this.argument(expression);
    this.limit(level, max, expression.span, what, hint, []);
    return level;
  }

  /** Requires a level to be at most `max`. Reports it if it is higher, and limits the parameters that it depends on. */
  private limit(
    level: Level,
    max: FormulaLevel,
    span: Span,
    what: string,
    hint: string,
    related: readonly RelatedSpan[],
  ): void {
    for (const [param, effect] of level.params) {
      const limit = limitOf(effect, max);
      const known = this.limits.get(param);
      if (limit === levelOf.temporal || (known !== undefined && known.max <= limit)) continue;
      this.limits.set(param, { max: limit, span });
      if (!this.passed.has(param)) continue;
      this.changes.push(param);
      this.needsAnotherPass = true;
    }
    if (level.base <= max) return;
    const message = `${what} must be ${levelWords[max]}, but ${inWords(span)} is ${levelWords[level.base]}.`;
    this.report(span, message, hint, [...causeOf(level, span), ...related]);
  }

  private report(span: Span, message: string, hint: string, related: readonly RelatedSpan[]): void {
    const key = `${span.source.name}:${span.start}:${span.end}`;
    if (this.found.has(key)) return;
    this.found.set(key, { span, message, hint, related });
  }

  private definition(symbol: DefinitionSymbol): void {
    const { definition } = symbol;
    const wasAssumed = this.assumed.has(symbol);
    const level =
      definition.kind === 'operatorDefinition'
        ? this.of(definition.body)
        : joined([...this.ofBounds(definition.bounds), this.of(definition.body)]);
    if (!wasAssumed && this.assumed.has(symbol)) this.selfAssumed.add(symbol);
    const before = this.levels.get(symbol) ?? (this.assumed.has(symbol) ? constantLevel : level);
    const isChanged = before !== level && !sameLevel(before, level);
    if (isChanged || before.cause !== level.cause) this.changes.push(symbol);
    const isNew = isChanged && this.assumed.has(symbol);
    this.levels.set(symbol, level);
    if (isNew && this.selfAssumed.has(symbol)) this.definition(symbol);
    else if (isNew) this.needsAnotherPass = true;
  }

  private inner(definition: Definition): void {
    if (definition.kind === 'recursive') return;
    if (definition.kind === 'instanceDefinition') {
      this.definitions(this.bindings.letInstances.get(definition) ?? []);
      return;
    }
    const symbol = this.bindings.declarations.get(definition.name);
    if (symbol?.kind === 'operator' || symbol?.kind === 'function') this.definition(symbol);
    this.definitions(this.bindings.derived.get(definition) ?? []);
  }

  private argument(argument: Argument): Level {
    switch (argument.kind) {
      case 'operatorSymbol': {
        const symbol = this.bindings.references.get(argument);
        return symbol === undefined ? constantLevel : this.ofSymbol(symbol);
      }
      case 'lambda': {
        const { base, cause, params } = this.of(argument.body);
        const own = new Set<unknown>(argument.params.map((name) => this.bindings.declarations.get(name)));
        return { base, cause, params: new Map([...params].filter(([param]) => !own.has(param))) };
      }
      default:
        return this.of(argument);
    }
  }

  private given(argument: Argument): ArgumentLevel {
    return { span: argument.span, level: this.argument(argument) };
  }

  private ofSymbol(symbol: Symbol, args: readonly ArgumentLevel[] = [], at?: Span): Level {
    switch (symbol.kind) {
      case 'operator':
        return this.ofApplication(symbol, args);
      case 'function':
        return this.known(symbol);
      case 'constant':
      case 'standard':
        return joined(args.map(({ level }) => level));
      case 'parameter':
        if (args.length === 0) return levelOfParameter(symbol);
        return joined([levelOfParameter(symbol), ...args.map(({ level }) => level)]);
      case 'bound':
        return this.flexible.has(symbol) ? fixedLevel(levelOf.state, at ?? symbol.span) : constantLevel;
      case 'self':
        return constantLevel;
      case 'variable':
      case 'archetypeParameter':
        return fixedLevel(levelOf.state, at ?? symbol.span);
      case 'translation':
        return fixedLevel(levelOfTranslated(symbol.name), at);
    }
  }

  private known(symbol: DefinitionSymbol): Level {
    this.inputs.add(symbol);
    const level = this.levels.get(symbol);
    if (level !== undefined) return level;
    this.assumed.add(symbol);
    return constantLevel;
  }

  private ofApplication(
    symbol: Extract<DefinitionSymbol, { kind: 'operator' }>,
    args: readonly ArgumentLevel[],
  ): Level {
    const known = this.known(symbol);
    const most = this.substituted.get(symbol);
    const body = most === undefined || known.base <= most ? known : { ...known, base: most };
    if (symbol.params.length === 0) return body;
    const given = new Map<OperatorParameterSymbol, Level>();
    for (let index = 0; index < symbol.params.length; index++) {
      const param = symbol.params[index] as OperatorParameterSymbol;
      const argument = args[index];
      const level = argument?.level ?? constantLevel;
      given.set(param, level);
      this.passed.add(param);
      this.inputs.add(param);
      const limit = this.limits.get(param);
      if (limit === undefined || argument === undefined) continue;
      const what = `Argument ${param.name} of ${symbol.name}`;
      const hint = `Pass an argument that is ${levelWords[limit.max]}, or change how ${symbol.name} uses it.`;
      const related = [{ span: limit.span, message: 'used here' }];
      this.limit(level, limit.max, argument.span, what, hint, related);
    }
    return applied(body, given);
  }

  private of(expression: Expression): Level {
    switch (expression.kind) {
      case 'application':
        return this.ofName(expression);
      case 'infix':
        return this.ofInfix(expression);
      case 'fieldAccess':
        return this.of(expression.record);
      case 'number':
      case 'decimal':
      case 'string':
      case 'boolean':
      case 'builtinSet':
      case 'atSign':
      case 'error':
        return constantLevel;
      case 'mappingSpecial':
        return fixedLevel(levelOf.state, expression.span);
      case 'prefix':
      case 'postfix':
        return this.ofUnary(expression);
      case 'junction': {
        const levels = expression.items.map((item) => this.of(item));
        this.unmixed(expression.items, levels);
        return joined(levels);
      }
      case 'product':
        return this.all(expression.factors);
      case 'parenthesized':
      case 'macroArgument':
        return this.of(expression.inner);
      case 'tuple':
      case 'setEnumeration':
        return this.all(expression.elements);
      case 'setFilter':
        return this.all([expression.set, expression.predicate]);
      case 'setMap':
      case 'functionConstructor':
        return joined([...this.ofBounds(expression.bounds), this.of(expression.body)]);
      case 'functionApplication':
        return this.all([expression.function, ...expression.args]);
      case 'functionSet':
        return this.all([expression.domain, expression.range]);
      case 'record':
      case 'recordSet':
        return this.all(expression.fields.map(({ value }) => value));
      case 'except': {
        const parts = expression.updates.flatMap(({ path, value }) => [
          ...path.flatMap((step) => (step.kind === 'indexStep' ? step.args : [])),
          value,
        ]);
        return this.all([expression.base, ...parts]);
      }
      case 'quantifier':
        return this.ofQuantifier(expression);
      case 'choose':
        return this.all([...(expression.set === undefined ? [] : [expression.set]), expression.predicate]);
      case 'ifExpression':
        return this.all([expression.condition, expression.then, expression.else]);
      case 'case': {
        const arms = expression.arms.flatMap(({ condition, value }) => [condition, value]);
        return this.all([...arms, ...(expression.other === undefined ? [] : [expression.other])]);
      }
      case 'let':
        for (const definition of expression.definitions) this.inner(definition);
        return this.of(expression.body);
      case 'labelled':
        return this.of(expression.body);
      case 'action':
      case 'fairness': {
        const { action, subscript, kind, span } = expression;
        const form = kind === 'fairness' ? 'WF_v(A) and SF_v(A)' : '[A]_v and <<A>>_v';
        this.require(
          action,
          levelOf.action,
          `The action of ${form}`,
          'Remove the temporal operators from the action.',
        );
        this.require(subscript, levelOf.state, `The subscript of ${form}`, 'Use unprimed variables.');
        return fixedLevel(kind === 'fairness' ? levelOf.temporal : levelOf.action, span);
      }
    }
  }

  private all(expressions: readonly Expression[]): Level {
    return joined(expressions.map((expression) => this.of(expression)));
  }

  private ofBounds(bounds: readonly Bound[]): readonly Level[] {
    return bounds.map(({ set }) => this.of(set));
  }

  private ofName(application: Application): Level {
    const symbol = this.bindings.references.get(application);
    const { steps, args, name } = application;
    if (symbol === undefined) return constantLevel;
    if (steps.length + args.length === 0) return this.ofSymbol(symbol, undefined, name.span);
    const own =
      symbol.kind === 'standard' || steps.length === 0
        ? args
        : [...steps.flatMap((step) => step.args), ...args];
    const levels = own.map((argument) => this.given(argument));
    return this.ofSymbol(symbol, levels, name.span);
  }

  /** Long chains such as `1 + 2 + ...` nest to the left, so this iterates instead of recursing. */
  private ofInfix(chain: Infix): Level {
    if (chain.left.kind !== 'infix') return this.ofLink(chain, undefined);
    const links = [chain];
    for (let left: Expression = chain.left; left.kind === 'infix'; left = left.left) links.push(left);
    let level: Level | undefined;
    for (const link of links.reverse()) level = this.ofLink(link, level);
    return level ?? constantLevel;
  }

  /** `leftLevel` is the level of the left operand, if already known. */
  private ofLink(infix: Infix, leftLevel: Level | undefined): Level {
    const { operator, left, right, span } = infix;
    const symbol = this.bindings.references.get(infix);
    const levels = [leftLevel ?? this.of(left), this.of(right)] as const;
    if (symbol !== undefined) {
      const args = [
        { span: left.span, level: levels[0] },
        { span: right.span, level: levels[1] },
      ];
      return this.ofSymbol(symbol, args, infix.operatorSpan);
    }
    if (logical.has(operator)) this.unmixed([left, right], levels);
    if (levelOfConstruct(operator) === levelOf.temporal) {
      [left, right].forEach((operand, index) => {
        this.rejectAction(
          operand,
          levels[index],
          `${operator} needs a state predicate or a temporal formula`,
        );
      });
      return fixedLevel(levelOf.temporal, span);
    }
    if (operator === '\\cdot') {
      [left, right].forEach((operand, index) => {
        const level = levels[index] ?? constantLevel;
        this.limit(
          level,
          levelOf.action,
          operand.span,
          'An operand of \\cdot',
          'Remove the temporal operators.',
          [],
        );
      });
      return fixedLevel(levelOf.action, span);
    }
    return joined(levels);
  }

  private ofUnary(unary: Extract<Expression, { kind: 'prefix' | 'postfix' }>): Level {
    const { operator, operand, span } = unary;
    const symbol = this.bindings.references.get(unary);
    if (symbol !== undefined) return this.ofSymbol(symbol, [this.given(operand)], unary.operatorSpan);
    switch (operator) {
      case "'":
        return through(
          primed,
          this.require(operand, levelOf.state, 'A primed expression', primeHint(operand)),
          span,
        );
      case 'UNCHANGED': {
        const hint = "Remove the primes. UNCHANGED v already means v' = v.";
        return through(primed, this.require(operand, levelOf.state, 'The operand of UNCHANGED', hint), span);
      }
      case 'ENABLED': {
        const hint = 'Apply ENABLED to an action.';
        return through(enabled, this.require(operand, levelOf.action, 'The operand of ENABLED', hint), span);
      }
      case '[]':
      case '<>':
        this.temporal(operator, operand);
        return fixedLevel(levelOf.temporal, span);
      default:
        return this.of(operand);
    }
  }

  private temporal(operator: '[]' | '<>', operand: Expression): void {
    const level = this.of(operand);
    if (!isAction(level) || this.hasForm(operand, operator === '[]')) return;
    const form = operator === '[]' ? '[A]_v' : '<<A>>_v';
    const message = `${operator} is applied to ${inWords(operand.span)}, which is ${levelWords[2]} but not of the form ${form}.`;
    const hint = `Write ${operator}${form}, where v lists the variables of the action.`;
    this.report(operand.span, message, hint, causeOf(level, operand.span));
  }

  /** True if the action is `[A]_v` (or `<<A>>_v` if `box` is false), possibly through a definition. */
  private hasForm(expression: Expression, box: boolean): boolean {
    const inner = bare(expression);
    if (inner.kind === 'action') return inner.box === box;
    if (inner.kind === 'let' || inner.kind === 'labelled') return this.hasForm(inner.body, box);
    if (inner.kind !== 'application') return false;
    const symbol = this.bindings.references.get(inner);
    return symbol?.kind === 'operator' && !symbol.recursive && this.hasForm(symbol.definition.body, box);
  }

  private ofQuantifier(quantifier: Extract<Expression, { kind: 'quantifier' }>): Level {
    const { bounds, names, body, span } = quantifier;
    const temporal = levelOfConstruct(quantifier.quantifier) === levelOf.temporal;
    if (temporal) for (const name of names) this.bindFlexible(name);
    const sets = this.ofBounds(bounds);
    const level = this.of(body);
    if (temporal) {
      this.rejectAction(
        body,
        level,
        `${quantifier.quantifier} needs a state predicate or a temporal formula`,
      );
      return fixedLevel(levelOf.temporal, span);
    }
    if (level.base === levelOf.temporal) {
      bounds.forEach(({ set }, index) => {
        this.rejectAction(set, sets[index], 'the body of the quantifier is a temporal formula');
      });
    }
    return joined([...sets, level]);
  }

  private bindFlexible(name: Name): void {
    const symbol = this.bindings.declarations.get(name);
    if (symbol !== undefined) this.flexible.add(symbol);
  }

  /** Reports an action that is combined with a temporal formula. */
  private unmixed(operands: readonly Expression[], levels: readonly Level[]): void {
    if (!levels.some(({ base }) => base === levelOf.temporal)) return;
    const index = levels.findIndex(isAction);
    const operand = operands[index];
    if (operand !== undefined)
      this.rejectAction(operand, levels[index], 'it is combined with a temporal formula');
  }

  private rejectAction(operand: Expression, level: Level | undefined, because: string): void {
    if (level === undefined || !isAction(level)) return;
    const message = `${capitalized(inWords(operand.span))} is ${levelWords[2]}, but ${because}.`;
    this.report(operand.span, message, writeBox, causeOf(level, operand.span));
  }
}

function primeHint(operand: Expression): string {
  const inner = bare(operand);
  return inner.kind === 'postfix' && inner.operator === "'"
    ? 'Remove one of the primes.'
    : 'Prime the individual variables, once each.';
}

/** Points to the subexpression that causes the level, unless that is the whole expression. */
function causeOf({ cause }: Level, of: Span): readonly RelatedSpan[] {
  if (cause === undefined) return [];
  if (cause.source === of.source && cause.start === of.start && cause.end === of.end) return [];
  return [{ span: cause, message: 'because of this' }];
}

const shownLength = 40;

/** The source text of a short expression, or "this" for a long one. */
function inWords(span: Span): string {
  const text = spanText(span);
  return text.length <= shownLength && !/[\r\n]/.test(text) ? text : 'this';
}

function capitalized(text: string): string {
  return text === 'this' ? 'This' : text;
}
