/**
 * Parses operators by their precedence ranges, and junction lists by their columns. Neither fits an LL(k) grammar, so
 * this parser is written by hand. expression-rules.ts shows the classes that it extends.
 *
 * `expression` is the shunting-yard algorithm, with one stack of operands and one of pending operators. Before an
 * operator is pushed, those that bind tighter are reduced. For `a * b + c`:
 *
 *     read       operands       operators
 *     a * b      a, b           *
 *     +          (a * b)        +
 *     c          (a * b), c     +
 *
 * If two ranges overlap, it reports MP104, groups to the left and continues. After any other error in a junction list,
 * it tries to resume at the next bullet. Otherwise it throws a `SyntaxFailure`, and the caller recovers.
 */
import { errorAt } from '../diagnostics/index.ts';
import { spanning, spanText } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import { SyntaxFailure } from './cursor.ts';
import type { Bullet } from './cursor.ts';
import { startsDefinition } from './definition-heads.ts';
import { DefinitionRules } from './definition-rules.ts';
import type { Application, Expression, Junction, Name } from './expressions.ts';
import { tokenSpan } from './lexer.ts';
import type { Token } from './lexer.ts';
import { numberLiteral, stringValue } from './literals.ts';
import { canonicalSpelling, infixOperators, postfixOperators, prefixOperators } from './operators.ts';
import type { PrecedenceRange } from './operators.ts';
import { closers, openers } from './token-classes.ts';
import * as t from './tokens.ts';
import { call, run } from './trampoline.ts';
import type { Rule } from './trampoline.ts';

/** An operator that waits for its right operand. */
interface PendingOperator extends PrecedenceRange {
  readonly operator: string;
  readonly prefix: boolean;
  readonly associative: boolean;
  readonly span: Span;
  /** The instance that the operator belongs to: `M!` in `a M!+ b`. */
  readonly steps?: Application['steps'] | undefined;
}

/**
 * The maximum height of an expression tree, counting chains such as `a + b + c`. The parser does not need the limit,
 * but recursive tree walks do.
 */
export const expressionDepthLimit = 10_000;

export class ExpressionParser extends DefinitionRules {
  /** True in an algorithm, where `:=` and `||` end an expression. */
  inStatement = false;

  /** The factors of each product `A \X B`, as a list that a further factor can be appended to. */
  private readonly productFactors = new WeakMap<Expression, Expression[]>();

  /** Runs one rule from the current position. On failure, the position stays at the error. */
  read<T>(rule: Rule<T>): T {
    this.resetNesting();
    return run(rule);
  }

  *expression(): Rule<Expression> {
    if (this.depth >= expressionDepthLimit) this.failTooDeep();
    this.depth += 1;
    const operators: PendingOperator[] = [];
    const operands: Expression[] = [];
    // An upper bound for the height of the tree that this call builds.
    let height = 0;
    let steps: PendingOperator['steps'];
    do {
      height = this.prefixes(operators, height);
      let operand = this.leaf() ?? (yield* call(this.operand()));
      for (
        let minus = this.instanceMinusOf(operand);
        minus !== undefined;
        minus = this.instanceMinusOf(operand)
      ) {
        this.pushPrefix(operators, minus.pending);
        height = this.deepen(height);
        if (minus.operand === undefined) height = this.prefixes(operators, height);
        operand = minus.operand ?? this.leaf() ?? (yield* call(this.operand()));
      }
      operands.push(operand);
      if (this.mayBeAtSuffix()) height = yield* this.suffixes(operators, operands, height);
      height = this.deepen(height);
      steps = this.atName() ? yield* this.stepsToOperator(infixOperators) : undefined;
    } while (this.infix(operators, operands, steps));
    while (operators.length > 0) this.reduce(operators, operands);
    this.depth -= 1;
    const whole = operands.pop();
    if (whole === undefined) return this.fail('Expected an expression');
    return whole;
  }

  /** Adds one level to a chain of operators or suffixes, and checks the limit. */
  private deepen(height: number): number {
    if (this.depth + height >= expressionDepthLimit) this.failTooDeep();
    return height + 1;
  }

  private failTooDeep(): never {
    const span = tokenSpan(this.source, this.peek());
    const message = `Expressions are nested more than ${expressionDepthLimit} deep.`;
    throw new SyntaxFailure(
      errorAt('MP109', span, message, { hint: 'Move the inner part to a separate definition.' }),
    );
  }

  /** Consumes prefix operators. */
  private prefixes(operators: PendingOperator[], height: number): number {
    for (let grown = height; ; grown = this.deepen(grown)) {
      const token = this.peek();
      const canonical = canonicalSpelling(token.image);
      const operator = prefixOperators.get(canonical === '-' ? '-.' : canonical);
      if (operator === undefined) return grown;
      this.advance();
      const pending = { ...operator, prefix: true, associative: false, span: tokenSpan(this.source, token) };
      this.pushPrefix(operators, pending);
    }
  }

  private pushPrefix(operators: PendingOperator[], pending: PendingOperator): void {
    const before = operators.at(-1);
    // Minus is also an infix operator. After a tighter infix operator, as in `2 ^ -1`, it needs parentheses.
    const minusAfterInfix = pending.operator === '-.' && before !== undefined && !before.prefix;
    if (minusAfterInfix && before.low > pending.high) this.reportConflict(before, pending);
    operators.push(pending);
  }

  /**
   * Recognises an instance's prefix minus that was parsed as an operand: `M!-` before another operand, or `M!-(a)`.
   * Minus is the only prefix operator that can be defined.
   */
  private instanceMinusOf(
    read: Expression,
  ): { readonly pending: PendingOperator; readonly operand: Expression | undefined } | undefined {
    if (read.kind !== 'application' || read.steps.length === 0) return undefined;
    const { steps, name, args, span } = read;
    const minus = prefixOperators.get('-.');
    if (minus === undefined || !['-', '-.'].includes(name.text)) return undefined;
    const pending = { ...minus, prefix: true, associative: false, span: name.span, steps };
    const [inner, second] = args;
    if (inner === undefined)
      return this.endsArgument(0) || this.endsSubstitution(0) ? undefined : { pending, operand: undefined };
    if (second !== undefined || inner.kind === 'lambda' || inner.kind === 'operatorSymbol') return undefined;
    return {
      pending,
      operand: { kind: 'parenthesized', inner, span: { ...span, start: name.span.end } },
    };
  }

  /** A cheap test that saves starting the generator `suffixes` after most operands. */
  private mayBeAtSuffix(): boolean {
    const { tokenType, image } = this.peek();
    if (tokenType === t.OperatorToken) return postfixOperators.has(canonicalSpelling(image));
    return tokenType === t.LeftBracket || tokenType === t.Dot || this.atName();
  }

  /** Consumes `[i]`, `.field` and postfix operators after an operand. */
  private *suffixes(operators: PendingOperator[], operands: Expression[], height: number): Rule<number> {
    for (let grown = height; ; grown = this.deepen(grown)) {
      const token = this.peek();
      const operand = operands[operands.length - 1];
      if (operand === undefined) return grown;
      const steps = this.atName() ? yield* this.stepsToOperator(postfixOperators) : undefined;
      const postfix = postfixOperators.get(canonicalSpelling(this.peek().image));
      if (token.tokenType === t.LeftBracket) {
        const args = yield* call(this.indices());
        const span = this.spanFrom(operand.span.start);
        operands[operands.length - 1] = { kind: 'functionApplication', function: operand, args, span };
      } else if (token.tokenType === t.Dot) {
        this.advance();
        const field = this.fieldName();
        const span = this.spanFrom(operand.span.start);
        operands[operands.length - 1] = { kind: 'fieldAccess', record: operand, field, span };
      } else if (postfix !== undefined) {
        const operatorSpan = tokenSpan(this.source, this.advance());
        this.reduceBefore(operators, operands, {
          ...postfix,
          prefix: false,
          associative: false,
          span: operatorSpan,
        });
        const last = operands.pop() ?? operand;
        const span = spanning(last.span, operatorSpan);
        operands.push(
          steps === undefined
            ? { kind: 'postfix', operator: postfix.operator, operatorSpan, operand: last, span }
            : throughInstance(steps, 'postfix', postfix.operator, operatorSpan, [last]),
        );
      } else {
        return grown;
      }
    }
  }

  /** Consumes an infix operator, if one continues this expression. */
  private infix(
    operators: PendingOperator[],
    operands: Expression[],
    steps: PendingOperator['steps'],
  ): boolean {
    const token = this.peek();
    const operator = infixOperators.get(canonicalSpelling(token.image));
    if (operator === undefined) return false;
    if (steps === undefined && this.endsStatementExpression(token)) return false;
    this.advance();
    const span = tokenSpan(this.source, token);
    const { low, high, associative } = operator;
    const pending = { operator: operator.operator, low, high, prefix: false, associative, span, steps };
    this.reduceBefore(operators, operands, pending);
    operators.push(pending);
    return true;
  }

  /** `:=` and `||` outside brackets belong to the statement around an expression. */
  private endsStatementExpression(token: Token): boolean {
    if (!this.inStatement || this.brackets.length > 0) return false;
    return token.tokenType === t.Assign || token.tokenType === t.Parallel;
  }

  /** Reduces the pending operators that bind tighter than the next one. */
  private reduceBefore(operators: PendingOperator[], operands: Expression[], next: PendingOperator): void {
    for (let left = operators.at(-1); left !== undefined; left = operators.at(-1)) {
      if (left.high < next.low) return;
      const chains = left.operator === next.operator && next.associative && !left.prefix;
      if (left.low <= next.high && !chains) this.reportConflict(left, next);
      this.reduce(operators, operands);
    }
  }

  private reportConflict(left: PendingOperator, right: PendingOperator): void {
    const a = spanText(left.span);
    const b = spanText(right.span);
    const message =
      a === b
        ? `\`${a}\` is not associative, so this chain is ambiguous.`
        : `\`${a}\` and \`${b}\` have conflicting precedence.`;
    this.diagnostics.push(
      errorAt('MP104', right.span, message, {
        related: [{ span: left.span, message: `\`${a}\` is here` }],
        hint: ['<>', '[]'].includes(left.operator)
          ? `Put the whole operand of \`${a}\` in parentheses: ${a}(x ${b} y).`
          : 'Add parentheses to show the grouping.',
      }),
    );
  }

  /** Applies the topmost operator to the topmost operands. */
  private reduce(operators: PendingOperator[], operands: Expression[]): void {
    const pending = operators.pop();
    const right = operands.pop();
    if (pending === undefined || right === undefined) return;
    this.steps += 1;
    const { operator, span: operatorSpan, steps } = pending;
    if (pending.prefix) {
      if (steps !== undefined) {
        operands.push(throughInstance(steps, 'prefix', operator, operatorSpan, [right]));
        return;
      }
      const span = spanning(operatorSpan, right.span);
      operands.push({ kind: 'prefix', operator, operatorSpan, operand: right, span });
      return;
    }
    const left = operands.pop();
    if (left === undefined) return;
    const span = spanning(left.span, right.span);
    if (steps !== undefined) {
      operands.push(throughInstance(steps, 'infix', operator, operatorSpan, [left, right]));
    } else if (operator === '\\X') {
      // The factors grow in place: copying them for every factor would take quadratic time.
      const factors = this.productFactors.get(left) ?? [left];
      factors.push(right);
      const product: Expression = { kind: 'product', factors, span };
      this.productFactors.set(product, factors);
      operands.push(product);
    } else {
      operands.push({ kind: 'infix', operator, operatorSpan, left, right, span });
    }
  }

  /** Parses an operand of one token, if one follows. Most operands are that simple, and need no generator. */
  private leaf(): Expression | undefined {
    const token = this.peek();
    switch (token.tokenType) {
      case t.Identifier: {
        const { tokenType } = this.peek(1);
        if (tokenType === t.LeftParenthesis || tokenType === t.Bang || tokenType === t.DoubleColon)
          return undefined;
        if (token.firstOnLine && startsDefinition(this.text, token.index)) return undefined;
        const name = this.nameOf(this.advance());
        return { kind: 'application', steps: [], name, args: [], span: tokenSpan(this.source, token) };
      }
      case t.WholeNumber:
        this.advance();
        return numberLiteral(token.image, tokenSpan(this.source, token));
      case t.DecimalNumber:
        this.advance();
        return { kind: 'decimal', text: token.image, span: tokenSpan(this.source, token) };
      case t.StringText:
        this.advance();
        return { kind: 'string', value: stringValue(token.image), span: tokenSpan(this.source, token) };
      case t.Truth:
        this.advance();
        return { kind: 'boolean', value: token.image === 'TRUE', span: tokenSpan(this.source, token) };
      case t.BuiltinSetWord: {
        this.advance();
        const name = token.image === 'STRING' ? 'STRING' : 'BOOLEAN';
        return { kind: 'builtinSet', name, span: tokenSpan(this.source, token) };
      }
      case t.AtSign:
        return this.atSign();
      case t.SpecialVariable: {
        this.advance();
        const name = token.image === '$value' ? 'value' : 'variable';
        return { kind: 'mappingSpecial', name, span: tokenSpan(this.source, token) };
      }
      default:
        return undefined;
    }
  }

  /** Parses an operand that is not a leaf. */
  private *operand(): Rule<Expression> {
    const token = this.peek();
    switch (token.tokenType) {
      case t.And:
      case t.Or:
        return yield* call(this.junction());
      case t.LeftParenthesis:
      case t.LeftTuple:
      case t.LeftBrace:
      case t.LeftBracket:
        return yield* call(this.bracketed());
      case t.ForAll:
      case t.Exists:
      case t.TemporalForAll:
      case t.TemporalExists:
        return yield* call(this.quantifier());
      case t.Choose:
        return yield* call(this.choose());
      case t.IfWord:
        return yield* call(this.conditional());
      case t.Case:
        return yield* call(this.cases());
      case t.Let:
        return yield* call(this.let());
      case t.FairnessPrefix:
        return yield* call(this.fairness());
      case t.LambdaWord:
        return this.fail('Expected an expression (a LAMBDA is only allowed as an argument of an operator)');
      default:
        if (!this.atName()) return yield* call(this.operatorFirst());
        if (token.firstOnLine && startsDefinition(this.text, token.index)) {
          return this.missingOperand();
        }
        return yield* call(this.named());
    }
  }

  /** The lenient parser in fragments.ts overrides this. */
  protected missingOperand(): Expression {
    return this.fail('Expected an expression');
  }

  /** `<(a, b)`, an infix operator in front of its operands. It is read as `((a) < (b))`. */
  private *operatorFirst(): Rule<Expression> {
    const token = this.peek();
    const operator = infixOperators.get(canonicalSpelling(token.image))?.operator;
    if (operator === undefined || operator === '\\X' || !this.at(t.LeftParenthesis, 1))
      return this.missingOperand();
    const grouped = (inner: Expression): Expression => ({ kind: 'parenthesized', inner, span: inner.span });
    const operatorSpan = tokenSpan(this.source, this.advance());
    this.open(t.LeftParenthesis);
    const left = grouped(yield* call(this.expression()));
    if (!this.accept(t.Comma))
      throw new SyntaxFailure(
        errorAt('MP103', operatorSpan, `\`${token.image}\` has no left operand.`, {
          hint: 'Add the operand, or remove the operator.',
        }),
      );
    const right = grouped(yield* call(this.expression()));
    this.close(t.RightParenthesis);
    const span = this.spanFrom(token.startOffset);
    return grouped({ kind: 'infix', operator, operatorSpan, left, right, span });
  }

  private atSign(): Expression {
    const span = tokenSpan(this.source, this.advance());
    if (this.exceptDepth === 0 && !this.isInAssignment) {
      this.report(
        'MP103',
        span,
        '`@` can only be used in the new value of an EXCEPT or of an element assignment.',
        'Use it as in `[f EXCEPT ![i] = @ + 1]`.',
      );
    }
    return { kind: 'atSign', span };
  }

  /** Parses one item of a junction list. After an error it resumes at the next bullet, which it finds by column. */
  private *item(bullet: Bullet): Rule<Expression> {
    const lists = this.bullets.length;
    const opened = this.brackets.length;
    const depth = this.depth;
    const except = this.exceptDepth;
    this.bullets.push(bullet);
    try {
      const item = yield* call(this.expression());
      this.bullets.pop();
      return item;
    } catch (failure) {
      if (!(failure instanceof SyntaxFailure) || !this.skipToNextBullet(bullet, opened)) throw failure;
      this.diagnostics.push(failure.diagnostic);
      this.bullets.length = lists;
      this.brackets.length = opened;
      this.depth = depth;
      this.exceptDepth = except;
      const span = this.spanFrom(bullet.span.end);
      this.broken.push(span);
      return { kind: 'error', span };
    }
  }

  /**
   * Skips to the list's next bullet, unless something left of the list comes first. Gives up if the item's brackets
   * close further down, since the lines in between are then just badly indented.
   */
  private skipToNextBullet(bullet: Bullet, opened: number): boolean {
    const unclosed = this.brackets.length - opened;
    let balance = 0;
    let next: number | undefined;
    for (let position = this.position; position < this.text.tokens.length; position++) {
      const token = this.text.tokens[position];
      if (token === undefined) break;
      if (token.column <= bullet.column) {
        const isBullet = token.tokenType === t.And || token.tokenType === t.Or;
        if (!isBullet || token.column < bullet.column || !token.firstOnLine) break;
        next ??= position;
        if (unclosed === 0) break;
      }
      if (openers.has(token.tokenType)) balance += 1;
      if (closers.has(token.tokenType)) balance -= 1;
      if (balance < 0 && (unclosed > 0 || next === undefined)) return false;
    }
    if (next === undefined) return false;
    this.position = next;
    return true;
  }

  /** Items under bullets of one kind in one column (Specifying Systems, section 15.2.1). */
  private *junction(): Rule<Junction> {
    const first = this.peek();
    const bullets: Span[] = [];
    const items: Expression[] = [];
    for (;;) {
      const bullet = this.text.tokens[this.position];
      const same = bullet?.tokenType === first.tokenType && bullet.column === first.column;
      const outer = this.bullets.at(-1);
      if (bullet === undefined || !same || (outer !== undefined && bullet.column <= outer.column)) break;
      this.advance();
      const span = tokenSpan(this.source, bullet);
      bullets.push(span);
      items.push(yield* call(this.item({ column: bullet.column, span })));
    }
    const operator = first.tokenType === t.And ? '/\\' : '\\/';
    return { kind: 'junction', operator, bullets, items, span: this.spanFrom(first.startOffset) };
  }
}

/** `a M!+ b`, `M!- a` or `a M!^+`. */
function throughInstance(
  steps: Application['steps'],
  fixity: NonNullable<Application['fixity']>,
  operator: string,
  operatorSpan: Span,
  args: readonly Expression[],
): Application {
  const name: Name = { kind: 'name', text: operator, span: operatorSpan };
  const span = [...steps, ...args].reduce((whole, { span: part }) => spanning(whole, part), operatorSpan);
  return { kind: 'application', steps, name, args, fixity, span };
}
