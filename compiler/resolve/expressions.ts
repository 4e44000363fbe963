/**
 * Binds the names in an expression, and checks that each operator gets the right arguments.
 *
 * Operators are not values in TLA+, but they can be arguments. So the same name is right or wrong depending on its
 * place, and each argument is resolved with the arity that its parameter expects:
 *
 *     SelectSeq(s, IsEven)      the second parameter expects an operator with one argument
 *     IsEven + 1                MP202: here it lacks its argument
 *
 * This file only records bindings, and never changes the tree. LET and subexpression names create definitions, so they
 * are delegated to callbacks. Levels are checked later, in `compiler/analyze`.
 */
import { countHint, errorAt, nameHint, relatedAt, warningAt } from '../diagnostics/index.ts';
import { spanText } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import type {
  Application,
  Argument,
  Bound,
  Expression,
  Infix,
  Lambda,
  LetExpression,
  Name,
  PathStep,
} from '../syntax/index.ts';
import { arityOf, describeArity, parameterAritiesOf } from './arity.ts';
import { boundNames, patternNames } from './binders.ts';
import { variantFor } from './former-signatures.ts';
import { declare, findForUse } from './names.ts';
import type { Resolution } from './resolution.ts';
import { isSymbol, Scope } from './scope.ts';
import type { Slot } from './scope.ts';
import { languageOperators, unaryLanguageOperators } from './standard-modules.ts';
import type {
  DefinitionSymbol,
  OperatorDefinitionSymbol,
  OperatorParameterSymbol,
  Symbol,
} from './symbols.ts';

/** Resolves the definitions of a LET in a new scope, and returns that scope. */
export type ResolveLet = (expression: LetExpression, scope: Scope) => Scope;

/** The operator that a subexpression name denotes. */
export interface Subexpression {
  readonly symbol: OperatorDefinitionSymbol;
  /** The number of arguments that each step of the name takes, starting with the base operator. */
  readonly counts: readonly number[];
}

/** Selects a subexpression of the definition named at `at`. Reports an invalid path and returns undefined. */
export type SelectSubexpression = (
  base: DefinitionSymbol,
  at: Name,
  path: readonly Name[],
) => Subexpression | undefined;

/** The result of looking up a name with its `!` steps. */
interface Lookup {
  readonly slot: Slot;
  /** The number of arguments passed to the enclosing instances. */
  readonly stepParams: number;
  /** For a subexpression name, its selector steps and the number of arguments that each needs. */
  readonly parts?: readonly {
    readonly name: Name;
    readonly args: readonly Argument[];
    readonly count: number;
  }[];
}

export class ExpressionResolver {
  /** The scope of each active macro call, keyed by the identity that its arguments carry. */
  readonly callScopes = new Map<object, Scope>();
  private readonly resolution: Resolution;
  private readonly resolveLet: ResolveLet;
  private readonly select: SelectSubexpression;

  constructor(resolution: Resolution, resolveLet: ResolveLet, select: SelectSubexpression) {
    this.resolution = resolution;
    this.resolveLet = resolveLet;
    this.select = select;
  }

  expression(expression: Expression, scope: Scope): void {
    const { span } = expression;
    if (isLambda(expression)) {
      this.reportNotValue(span, 'This is an operator, but a value is expected here.');
      return;
    }
    switch (expression.kind) {
      case 'number':
      case 'decimal':
      case 'string':
      case 'boolean':
      case 'builtinSet':
      case 'atSign':
        return;
      case 'error':
        this.resolution.observer?.skipped(span, scope);
        return;
      case 'application':
        this.application(expression, scope, 0);
        return;
      case 'infix':
        this.infix(expression, scope);
        return;
      case 'prefix':
      case 'postfix':
        this.operator(expression, expression.operator, expression.operatorSpan, 1, scope);
        if (expression.operator === 'UNCHANGED') this.variables(expression.operand, scope);
        else this.expression(expression.operand, scope);
        return;
      case 'junction':
        this.all(expression.items, scope);
        return;
      case 'product':
        this.all(expression.factors, scope);
        return;
      case 'parenthesized':
        this.expression(expression.inner, scope);
        return;
      case 'tuple':
      case 'setEnumeration':
        this.all(expression.elements, scope);
        return;
      case 'setFilter':
        this.expression(expression.set, scope);
        this.expression(expression.predicate, this.bind(patternNames(expression.pattern), scope));
        return;
      case 'setMap':
      case 'functionConstructor':
        this.expression(expression.body, this.bounds(expression.bounds, scope));
        return;
      case 'functionApplication':
        this.expression(expression.function, scope);
        this.all(expression.args, scope);
        return;
      case 'functionSet':
        this.expression(expression.domain, scope);
        this.expression(expression.range, scope);
        return;
      case 'record':
      case 'recordSet':
        for (const field of expression.fields) this.expression(field.value, scope);
        return;
      case 'except':
        this.expression(expression.base, scope);
        for (const update of expression.updates) {
          this.path(update.path, scope);
          this.expression(update.value, scope);
        }
        return;
      case 'fieldAccess':
        this.expression(expression.record, scope);
        return;
      case 'quantifier':
        this.expression(
          expression.body,
          expression.names.length > 0
            ? this.bind(expression.names, scope)
            : this.bounds(expression.bounds, scope),
        );
        return;
      case 'choose':
        if (expression.set !== undefined) this.expression(expression.set, scope);
        this.expression(expression.predicate, this.bind(patternNames(expression.pattern), scope));
        return;
      case 'ifExpression':
        this.all([expression.condition, expression.then, expression.else], scope);
        return;
      case 'case':
        for (const arm of expression.arms) this.all([arm.condition, arm.value], scope);
        if (expression.other !== undefined) this.expression(expression.other, scope);
        return;
      case 'let':
        this.expression(expression.body, this.resolveLet(expression, scope));
        return;
      case 'labelled':
        for (const param of expression.params) findForUse(param.text, param.span, scope, this.resolution);
        this.expression(expression.body, scope);
        return;
      case 'action':
      case 'fairness':
        this.expression(expression.action, scope);
        this.variables(expression.subscript, scope);
        return;
      case 'mappingSpecial':
        this.mappingSpecial(expression.name, expression.span, scope);
        return;
      case 'macroArgument':
        this.expression(expression.inner, this.scopeOfCall(expression.call));
        return;
    }
  }

  /** Resolves a subscript or the operand of UNCHANGED, and warns if that lists variables in braces. */
  private variables(list: Expression, scope: Scope): void {
    this.expression(list, scope);
    const { references } = this.resolution;
    const named = references.get(list);
    const set = named?.kind === 'operator' ? named.definition.body : list;
    if (set.kind !== 'setEnumeration') return;
    if (!set.elements.some((element) => references.get(element)?.kind === 'variable')) return;
    const fix = `<<${set.elements.map(({ span }) => spanText(span)).join(', ')}>>`;
    const message = 'This is a set of values, and not a list of variables.';
    this.resolution.report(warningAt('MP917', set.span, message, { hint: `Write ${fix}.`, fix }));
  }

  all(expressions: readonly Expression[], scope: Scope): void {
    for (const expression of expressions) this.expression(expression, scope);
  }

  path(steps: readonly PathStep[], scope: Scope): void {
    for (const step of steps) if (step.kind === 'indexStep') this.all(step.args, scope);
  }

  /** Resolves an argument. `arity` is the parameter's arity, or 0 for a value. */
  argument(argument: Argument, scope: Scope, arity: number): void {
    if (argument.kind === 'operatorSymbol') {
      this.operatorArgument(argument, argument.operator, argument.span, arity, scope);
      return;
    }
    if (argument.kind === 'lambda') {
      if (arity === 0) {
        this.reportNotValue(argument.span, 'A LAMBDA is an operator, but a value is expected here.');
      } else if (argument.params.length !== arity) {
        this.reportNotOperator(argument.span, arity, `this LAMBDA takes ${argument.params.length}`);
      }
      const inner = new Scope(scope);
      for (const name of argument.params) {
        declare(name, parameterSymbol(name, 0), inner, this.resolution);
      }
      this.expression(argument.body, inner);
      return;
    }
    if (argument.kind === 'application') {
      this.application(argument, scope, arity);
      return;
    }
    if (argument.kind === 'macroArgument') {
      this.argument(argument.inner, this.scopeOfCall(argument.call), arity);
      return;
    }
    if (argument.kind === 'parenthesized' && arity > 0) {
      this.argument(argument.inner, scope, arity);
      return;
    }
    if (arity > 0 && argument.kind !== 'error') {
      this.reportNotOperator(argument.span, arity, 'this is a value');
    }
    this.expression(argument, scope);
  }

  /** Looks up a name through its instance steps, and reports it if it is unknown. */
  find(application: Application, scope: Scope): Lookup | undefined {
    let members: ((name: Name) => Slot | undefined) | undefined;
    let stepParams = 0;
    for (const [index, step] of application.steps.entries()) {
      const slot: Slot | undefined =
        members === undefined
          ? findForUse(step.name.text, step.name.span, scope, this.resolution)
          : members(step.name);
      if (slot === undefined) return undefined;
      const { entry } = slot;
      if (entry.kind === 'operator' || entry.kind === 'function')
        return this.subexpression(application, index, slot, entry, stepParams);
      if (entry.kind !== 'instance') {
        this.resolution.report(
          errorAt('MP207', step.name.span, `${step.name.text} is not an instance of a module.`, {
            hint: `Define it as ${step.name.text} == INSTANCE Module.`,
          }),
        );
        return undefined;
      }
      const wanted = entry.params.length - stepParams;
      if (step.args.length !== wanted) {
        this.reportArgumentCount(step.name, `Instance ${entry.name}`, wanted, step.args.length, entry.span);
      }
      stepParams += step.args.length;
      members = (name) => {
        const member = entry.members.get(name.text);
        this.resolution.observer?.used(name.text, name.span, member, () => entry.members);
        if (member === undefined && !scope.isIncomplete()) {
          this.resolution.report(
            errorAt('MP201', name.span, `Instance ${entry.name} has no ${name.text}.`, {
              related: relatedAt(entry.span, 'the instance'),
              ...nameHint(
                this.resolution.closest(name.text, () => entry.members.keys()),
                'Name a definition of the instantiated module that is not LOCAL.',
              ),
            }),
          );
        }
        return member;
      };
    }
    const slot =
      members === undefined
        ? findForUse(application.name.text, application.name.span, scope, this.resolution)
        : members(application.name);
    return slot === undefined ? undefined : { slot, stepParams };
  }

  /** Resolves a subexpression of `base`, which the step at `index` names. */
  private subexpression(
    { steps, name, args }: Application,
    index: number,
    slot: Slot,
    base: DefinitionSymbol,
    stepParams: number,
  ): Lookup | undefined {
    const named = [...steps.slice(index), { name, args }];
    const [first, ...path] = named;
    if (first === undefined) return undefined;
    const found = this.select(
      base,
      first.name,
      path.map((step) => step.name),
    );
    if (found === undefined) return undefined;
    const parts = named.map((step, place) => ({
      name: step.name,
      args: step.args,
      count: (found.counts[place] ?? 0) - (place === 0 ? stepParams : 0),
    }));
    return { slot: { ...slot, entry: found.symbol }, stepParams, parts };
  }

  /** `$variable` and `$value`. */
  mappingSpecial(name: 'variable' | 'value', span: Span, scope: Scope): void {
    if (scope.find(`$${name}`) !== undefined) return;
    const inMapping = scope.find('$variable') !== undefined;
    this.resolution.report(
      errorAt(
        'MP209',
        span,
        inMapping
          ? '$value is not available in a read body.'
          : `$${name} can only be used in a mapping macro.`,
        {
          hint: inMapping
            ? 'Use $variable. $value is the value being written.'
            : 'Use the name of the variable itself.',
        },
      ),
    );
  }

  /** The scope in which the arguments of a macro call are resolved. */
  scopeOfCall(call: object): Scope {
    const scope = this.callScopes.get(call);
    if (scope === undefined) throw new Error('a macro argument outside of its expansion');
    return scope;
  }

  /** Returns a new scope with the bound names. Their sets are resolved in the outer scope. */
  bounds(bounds: readonly Bound[], scope: Scope): Scope {
    for (const bound of bounds) this.expression(bound.set, scope);
    return this.bind(boundNames(bounds), scope);
  }

  /** Returns a new scope that declares these names. */
  private bind(names: readonly Name[], scope: Scope): Scope {
    const inner = new Scope(scope);
    for (const name of names) {
      declare(
        name,
        { kind: 'bound', name: name.text, span: name.span, binder: 'expression' },
        inner,
        this.resolution,
      );
    }
    return inner;
  }

  /** `wantedArity` is 0 where a value is expected. Otherwise the name is passed as an operator of that arity. */
  private application(application: Application, scope: Scope, wantedArity: number): void {
    const found = this.find(application, scope);
    const entry = found?.slot.entry;
    const symbol =
      entry?.kind === 'standard'
        ? variantFor(
            application,
            entry,
            wantedArity,
            (argument) => this.isOperator(argument, scope),
            this.resolution,
          )
        : entry;
    if (symbol === undefined || !isSymbol(symbol)) {
      if (symbol?.kind === 'instance') {
        this.resolution.report(
          errorAt(
            'MP207',
            application.name.span,
            `${application.name.text} is an instance of a module, not a value.`,
            {
              hint: `Name one of its definitions: ${application.name.text}!Name.`,
            },
          ),
        );
      }
      this.argumentsOf(application, scope, []);
      return;
    }
    this.resolution.references.set(application, symbol);
    const parameters = parameterAritiesOf(symbol);
    if (found?.parts !== undefined) {
      this.partCounts(application, found.parts, wantedArity);
      this.argumentsOf(application, scope, parameters);
      return;
    }
    // The copy of a definition takes its instance's parameters first. Standard operators are not copied.
    const leading = symbol.kind === 'standard' ? 0 : (found?.stepParams ?? 0);
    const own = arityOf(symbol) - leading;
    if (application.args.length > 0 || wantedArity === 0) {
      if (application.args.length !== own) {
        this.reportArgumentCount(
          application.name,
          capitalised(describeSymbol(symbol)),
          own,
          application.args.length,
          symbol.span,
        );
      } else if (wantedArity > 0) {
        this.reportNotOperator(application.span, wantedArity, 'this is a value');
      }
    } else if (own !== wantedArity) {
      const mismatch = own === 0 ? 'is a value' : `takes ${own}`;
      this.reportNotOperator(application.span, wantedArity, `${describeSymbol(symbol)} ${mismatch}`);
    }
    if (symbol.kind === 'standard') {
      for (const step of application.steps)
        for (const argument of step.args) this.argument(argument, scope, 0);
      this.argumentsOf({ ...application, steps: [] }, scope, parameters);
    } else this.argumentsOf(application, scope, parameters);
  }

  /** True if an argument is an operator and not a value. Reports nothing. */
  private isOperator(argument: Argument, scope: Scope): boolean {
    if (argument.kind === 'parenthesized') return this.isOperator(argument.inner, scope);
    if (argument.kind === 'macroArgument')
      return this.isOperator(argument.inner, this.scopeOfCall(argument.call));
    if (argument.kind !== 'application')
      return argument.kind === 'lambda' || argument.kind === 'operatorSymbol';
    const found =
      argument.args.length > 0 ? undefined : this.resolution.silently(() => this.find(argument, scope));
    return found !== undefined && isSymbol(found.slot.entry) && arityOf(found.slot.entry) > found.stepParams;
  }

  /** Checks each step's argument count. A subexpression passed as an operator has no arguments. */
  private partCounts({ span }: Application, parts: NonNullable<Lookup['parts']>, wantedArity: number): void {
    const total = parts.reduce((sum, { count }) => sum + count, 0);
    if (wantedArity > 0 && parts.every(({ args }) => args.length === 0)) {
      if (total === wantedArity) return;
      const what = total === 0 ? 'this is a value' : `this subexpression takes ${total}`;
      this.reportNotOperator(span, wantedArity, what);
      return;
    }
    for (const { name, args, count } of parts) {
      if (name.text === '@') {
        this.reportNotValue(
          name.span,
          '`!@` names an operator, but a value is expected here. Write `!(...)`.',
        );
        return;
      }
      if (args.length === count) continue;
      const what = name.text === '' ? 'This part' : `${/^\w/.test(name.text) ? '' : '!'}${name.text}`;
      this.reportArgumentCount(name, what, count, args.length, undefined);
    }
    if (wantedArity > 0) {
      this.reportNotOperator(span, wantedArity, 'this is a value');
    }
  }

  /** Resolves the arguments of all steps. `parameters` has their arities, or is empty if the operator is unknown. */
  private argumentsOf(application: Application, scope: Scope, parameters: readonly number[]): void {
    const args = [...application.steps.flatMap((step) => step.args), ...application.args];
    args.forEach((argument, index) => {
      if (parameters.length > 0) this.argument(argument, scope, parameters[index] ?? 0);
      else if (argument.kind === 'lambda') this.argument(argument, scope, argument.params.length);
      else if (argument.kind !== 'operatorSymbol') this.lenientArgument(argument, scope);
    });
  }

  /** Resolves an argument of an unknown operator, without checking its arity. */
  private lenientArgument(argument: Expression, scope: Scope): void {
    if (argument.kind !== 'application' || argument.args.length > 0 || argument.steps.length > 0) {
      this.expression(argument, scope);
      return;
    }
    const found = this.find(argument, scope);
    if (found !== undefined && isSymbol(found.slot.entry)) {
      this.resolution.references.set(argument, found.slot.entry);
    }
  }

  /** Long chains such as `1 + 2 + ...` nest to the left, so their operands are visited iteratively. */
  private infix(chain: Infix, scope: Scope): void {
    const links: Infix[] = [];
    let first: Expression = chain;
    for (; first.kind === 'infix'; first = first.left) links.push(first);
    this.expression(first, scope);
    for (const link of links.reverse()) {
      this.operator(link, link.operator, link.operatorSpan, 2, scope);
      this.expression(link.right, scope);
    }
  }

  /** Binds the symbol of an infix, prefix or postfix node. */
  private operator(node: object, operator: string, span: Span, arity: number, scope: Scope): void {
    if (languageOperators.has(operator)) return;
    const entry = findForUse(operator, span, scope, this.resolution)?.entry;
    if (entry === undefined || !isSymbol(entry)) return;
    this.resolution.references.set(node, entry);
    if (arityOf(entry) !== arity) {
      this.reportArgumentCount(
        { kind: 'name', text: operator, span },
        `Operator ${operator}`,
        arityOf(entry),
        arity,
        entry.span,
      );
    }
  }

  /** Binds a symbol that is passed as an argument, such as `+` in `FoldSeq(+, 0, s)`. */
  private operatorArgument(node: object, operator: string, span: Span, arity: number, scope: Scope): void {
    if (arity === 0) {
      this.reportNotValue(span, `${operator} is an operator, but a value is expected here.`);
      return;
    }
    let own = unaryLanguageOperators.has(operator) ? 1 : 2;
    if (!languageOperators.has(operator)) {
      const entry = findForUse(operator, span, scope, this.resolution)?.entry;
      if (entry === undefined || !isSymbol(entry)) return;
      this.resolution.references.set(node, entry);
      own = arityOf(entry);
    }
    if (own !== arity) {
      this.reportNotOperator(span, arity, `${operator} takes ${own}`);
    }
  }

  private reportArgumentCount(
    name: Name,
    what: string,
    wanted: number,
    given: number,
    declared: Span | undefined,
  ): void {
    const count = given === 0 ? 'none' : String(given);
    const message = `${what} takes ${describeArity(wanted)}, but ${count} ${given > 1 ? 'are' : 'is'} given.`;
    const related = relatedAt(declared, 'defined here');
    this.resolution.report(errorAt('MP202', name.span, message, { related, hint: countHint(wanted) }));
  }

  /** Reports an operator where a value is expected. */
  private reportNotValue(span: Span, message: string): void {
    const hint = 'Apply it to arguments, or use an expression.';
    this.resolution.report(errorAt('MP207', span, message, { hint }));
  }

  /** Reports that an operator of this arity is expected. `actual` completes the sentence after "but". */
  private reportNotOperator(span: Span, arity: number, actual: string): void {
    const params = Array.from({ length: arity }, (_, place) => `x${arity === 1 ? '' : String(place + 1)}`);
    const message = `An operator with ${describeArity(arity)} is expected here, but ${actual}.`;
    const hint = `Pass the name of an operator that takes ${describeArity(arity)}, or \`LAMBDA ${params.join(', ')} : ...\`.`;
    this.resolution.report(errorAt('MP207', span, message, { hint }));
  }
}

/**
 * The parser allows a LAMBDA only as an argument. But the copy for a parameterised instance turns each bare operator
 * name into one, even where the user wrongly wrote that name as a value.
 */
function isLambda(expression: Expression | Lambda): expression is Lambda {
  return expression.kind === 'lambda';
}

export function parameterSymbol(name: Name, arity: number): OperatorParameterSymbol {
  return { kind: 'parameter', name: plainName(name.text), span: name.span, arity };
}

/** Strips instance prefixes: `x` for `I!x`. */
function plainName(text: string): string {
  return text.replace(/^.*!(?=\w)/, '');
}

/** Capitalises "operator F", but leaves a bare name as it is. */
function capitalised(text: string): string {
  const [first] = text;
  return first === undefined || text.length < 2 || !text.includes(' ')
    ? text
    : first.toUpperCase() + text.slice(1);
}

/** Describes a symbol in the user's terms. */
function describeSymbol(symbol: Symbol): string {
  switch (symbol.kind) {
    case 'constant':
      return `constant ${symbol.name}`;
    case 'operator':
    case 'standard':
    case 'translation':
      return `operator ${symbol.name}`;
    case 'function':
      return `function ${symbol.name}`;
    case 'parameter':
    case 'archetypeParameter':
      return `parameter ${symbol.name}`;
    case 'variable':
      return `variable ${symbol.name}`;
    case 'bound':
    case 'self':
      return symbol.name;
  }
}
