/**
 * The rules for names, bounds, arguments and parameters, which many kinds of expression share.
 *
 * The expression parser is one object, because its rules call each other and share one position. It is split into a
 * chain of classes only to keep the files short:
 *
 *     Cursor <- ExpressionRules <- BracketRules <- BinderRules <- DefinitionRules <- ExpressionParser
 *
 * A rule that is defined further down the chain is declared abstract here.
 */
import { spanning } from '../source/index.ts';
import type { TokenType } from './chevrotain.ts';
import { Cursor } from './cursor.ts';
import type {
  Argument,
  Bound,
  Definition,
  Expression,
  InstanceStep,
  Name,
  OperatorParameter,
  Pattern,
} from './expressions.ts';
import { tokenSpan } from './lexer.ts';
import { canonicalSpelling, prefixOperators } from './operators.ts';
import { closers, openers, operatorAt } from './token-classes.ts';
import * as t from './tokens.ts';
import { call } from './trampoline.ts';
import type { Rule } from './trampoline.ts';

/** The positional selectors that may follow `!`. Names and parentheses may follow it too. */
const selectors: ReadonlySet<TokenType> = new Set([
  t.WholeNumber,
  t.Colon,
  t.AtSign,
  t.LeftTuple,
  t.RightTuple,
]);

/** The name, if the expression is a bare name. */
export function asBareName(expression: Argument): Name | undefined {
  if (expression.kind !== 'application') return undefined;
  return expression.steps.length === 0 && expression.args.length === 0 ? expression.name : undefined;
}

export abstract class ExpressionRules extends Cursor {
  abstract expression(): Rule<Expression>;
  abstract definition(): Rule<Definition>;

  *expressionList(): Rule<Expression[]> {
    const list = [yield* call(this.expression())];
    while (this.accept(t.Comma)) list.push(yield* call(this.expression()));
    return list;
  }

  /** `x, y \in S, <<a, b>> \in T`. `first` has the patterns that the caller has already parsed. */
  *bounds(first: Pattern[] = []): Rule<Bound[]> {
    const bounds: Bound[] = [];
    let patterns = first.length > 0 ? first : [this.pattern()];
    for (;;) {
      while (this.accept(t.Comma)) patterns.push(this.pattern());
      this.expect(t.ElementOf);
      bounds.push(this.bound(patterns, yield* call(this.expression())));
      if (!this.accept(t.Comma)) return bounds;
      patterns = [this.pattern()];
    }
  }

  bound(patterns: readonly Pattern[], set: Expression): Bound {
    const first = patterns[0]?.span ?? set.span;
    return { kind: 'bound', patterns, set, span: spanning(first, set.span) };
  }

  pattern(): Pattern {
    if (!this.at(t.LeftTuple)) return this.name('a bound name');
    const start = this.open(t.LeftTuple).startOffset;
    const names = [this.name()];
    while (this.accept(t.Comma)) names.push(this.name());
    this.close(t.RightTuple);
    return { kind: 'tuplePattern', names, span: this.spanFrom(start) };
  }

  /** Reinterprets a parsed expression as the pattern before `\in`. */
  patternOf(expression: Expression): Pattern | undefined {
    const name = asBareName(expression);
    if (name !== undefined) return name;
    if (expression.kind !== 'tuple' || expression.elements.length === 0) return undefined;
    const names = expression.elements.map(asBareName);
    return names.every((each) => each !== undefined)
      ? { kind: 'tuplePattern', names, span: expression.span }
      : undefined;
  }

  /** `(a, b)` after an operator's name; empty without parentheses. */
  *argumentsAfterName(): Rule<Argument[]> {
    if (!this.at(t.LeftParenthesis)) return [];
    this.open(t.LeftParenthesis);
    const args = [yield* call(this.argument())];
    while (this.accept(t.Comma)) args.push(yield* call(this.argument()));
    this.close(t.RightParenthesis);
    return args;
  }

  /** An operator's argument: an expression, a LAMBDA, or an operator symbol alone. */
  *argument(): Rule<Argument> {
    const token = this.peek();
    if (token.tokenType === t.LambdaWord) return yield* call(this.lambda());
    const operator = operatorAt(token);
    if (operator !== undefined && (this.endsArgument(1) || this.endsSubstitution(1))) {
      this.advance();
      return { kind: 'operatorSymbol', operator, span: tokenSpan(this.source, token) };
    }
    return yield* call(this.expression());
  }

  protected endsArgument(distance: number): boolean {
    return this.at(t.Comma, distance) || this.at(t.RightParenthesis, distance);
  }

  /** The last operator in a WITH is followed by neither a comma nor a bracket. */
  protected endsSubstitution(distance: number): boolean {
    const token = this.peek(distance);
    return token === this.text.endToken || token.tokenType === t.In || this.startsUnit(token);
  }

  *lambda(): Rule<Argument> {
    const start = this.expect(t.LambdaWord).startOffset;
    const params = [this.name()];
    while (this.accept(t.Comma)) params.push(this.name());
    this.expect(t.Colon);
    const body = yield* call(this.expression());
    return { kind: 'lambda', params, body, span: this.spanFrom(start) };
  }

  /** `x`, `Op(a)`, `M(a)!Op(b)`, `M!+`, `Op(a)!2!(b)`, or `lab(x) :: e`. */
  *named(): Rule<Expression> {
    const start = this.startOffset;
    const steps: InstanceStep[] = [];
    let stepStart = start;
    let name = this.name();
    for (;;) {
      const args = yield* call(this.argumentsAfterName());
      if (!this.at(t.Bang)) return yield* call(this.finishNamed(start, steps, name, args));
      steps.push({ kind: 'instanceStep', name, args, span: this.spanFrom(stepStart) });
      this.advance();
      stepStart = this.startOffset;
      name = this.partName();
    }
  }

  /**
   * Parses `M!` or `M(a)!N!` between an operand and an operator, leaving the operator unconsumed. Otherwise it consumes
   * nothing and returns undefined, since any other name after an operand starts something new.
   */
  *stepsToOperator(
    operators: ReadonlyMap<string, unknown>,
  ): Rule<readonly [InstanceStep, ...InstanceStep[]] | undefined> {
    if (!this.leadsToOperator(operators)) return undefined;
    const read: InstanceStep[] = [];
    for (;;) {
      const start = this.startOffset;
      const name = this.name();
      const args = yield* call(this.argumentsAfterName());
      read.push({ kind: 'instanceStep', name, args, span: this.spanFrom(start) });
      this.expect(t.Bang);
      const [first, ...rest] = read;
      if (first !== undefined && !this.atName()) return [first, ...rest];
    }
  }

  /** Looks ahead over `M!` or `M(a)!N!`, and tests whether one of the operators follows. */
  private leadsToOperator(operators: ReadonlyMap<string, unknown>): boolean {
    let ahead = 0;
    let steps = 0;
    for (; this.atName(ahead); steps += 1) {
      ahead += 1;
      if (this.at(t.LeftParenthesis, ahead)) {
        let open = 0;
        do {
          const { tokenType } = this.peek(ahead);
          if (tokenType === this.text.endToken.tokenType) return false;
          if (openers.has(tokenType)) open += 1;
          if (closers.has(tokenType)) open -= 1;
          ahead += 1;
        } while (open > 0);
      }
      if (!this.at(t.Bang, ahead)) return false;
      ahead += 1;
    }
    return steps > 0 && operators.has(operatorAt(this.peek(ahead)) ?? '');
  }

  /** Parses the name, operator symbol or subexpression selector after `!`. */
  private partName(): Name {
    if (this.atName()) return this.name();
    const token = this.peek();
    const operator = operatorAt(token);
    if (operator !== undefined) return { ...this.nameOf(this.advance()), text: operator };
    // `!(x)` is parsed as an empty name with arguments.
    if (this.at(t.LeftParenthesis)) return { ...this.nameOf(token), text: '' };
    if (!selectors.has(token.tokenType)) this.fail('Expected the name of an operator after `!`');
    return { ...this.nameOf(this.advance()), text: canonicalSpelling(token.image) };
  }

  /** Builds the application, unless `::` shows that the name was a label. */
  private *finishNamed(
    start: number,
    steps: readonly InstanceStep[],
    name: Name,
    args: readonly Argument[],
  ): Rule<Expression> {
    if (this.at(t.DoubleColon) && steps.length === 0) {
      const params = args.map((argument) => asBareName(argument));
      if (!params.every((param) => param !== undefined))
        this.fail('Expected only names in the parentheses of a label');
      this.advance();
      const body = yield* call(this.expression());
      return { kind: 'labelled', label: name, params, body, span: this.spanFrom(start) };
    }
    return { kind: 'application', steps, name, args, span: this.spanFrom(start) };
  }

  /** `v` in `[A]_v` or `WF_v(A)`: a name, or something in brackets. */
  *subscript(): Rule<Expression> {
    if (!this.atName()) return yield* call(this.bracketed());
    const start = this.startOffset;
    const steps: InstanceStep[] = [];
    let name = this.name();
    while (this.accept(t.Bang)) {
      steps.push({ kind: 'instanceStep', name, args: [], span: name.span });
      name = this.at(t.LeftParenthesis) ? this.name() : this.partName();
    }
    return { kind: 'application', steps, name, args: [], span: this.spanFrom(start) };
  }

  /** An expression that begins with a bracket. */
  abstract bracketed(): Rule<Expression>;

  /** `x`, `F(_, _)`, `_+_`, `-._`, `_^+`: a formal parameter or a constant. */
  parameter(): OperatorParameter {
    const start = this.startOffset;
    if (this.at(t.Underscore)) {
      this.advance();
      const operator = this.peek();
      const canonical = operatorAt(operator);
      if (canonical === undefined) this.fail('Expected an operator symbol after `_`');
      const name: Name = { ...this.nameOf(this.advance()), text: canonical };
      const infix = this.accept(t.Underscore) !== undefined;
      return { kind: 'operatorParameter', name, arity: infix ? 2 : 1, span: this.spanFrom(start) };
    }
    const prefix = prefixOperators.get(canonicalSpelling(this.peek().image));
    if (prefix !== undefined && this.at(t.Underscore, 1)) {
      const name: Name = { ...this.nameOf(this.advance()), text: prefix.operator };
      this.advance();
      return { kind: 'operatorParameter', name, arity: 1, span: this.spanFrom(start) };
    }
    const name = this.name();
    let arity = 0;
    if (this.at(t.LeftParenthesis)) {
      this.open(t.LeftParenthesis);
      do {
        this.expect(t.Underscore);
        arity += 1;
      } while (this.accept(t.Comma));
      this.close(t.RightParenthesis);
    }
    return { kind: 'operatorParameter', name, arity, span: this.spanFrom(start) };
  }

  parameterList(): OperatorParameter[] {
    const list = [this.parameter()];
    while (this.accept(t.Comma)) list.push(this.parameter());
    return list;
  }
}
