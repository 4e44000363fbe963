/**
 * Expressions in brackets (Specifying Systems, sections 16.1.6 to 16.1.10).
 *
 * The opening bracket does not tell which construct follows:
 *
 *     {x \in S}          a set with one Boolean element
 *     {x \in S : P}      a filter, which binds x
 *
 * Backtracking would take exponential time in nested brackets. So the rules parse the first part as an expression, and
 * the next token decides. If the part turns out to be a bound, `asBound` reinterprets it.
 */
import { errorAt } from '../diagnostics/index.ts';
import { spanning } from '../source/index.ts';
import type { Span } from '../source/index.ts';
import { ExpressionRules } from './expression-rules.ts';
import type {
  ActionExpression,
  Bound,
  ExceptUpdate,
  Expression,
  Infix,
  PathStep,
  Pattern,
  RecordField,
} from './expressions.ts';
import * as t from './tokens.ts';
import { call } from './trampoline.ts';
import type { Rule } from './trampoline.ts';

/** An expression `x \in S` that turns out to be a bound. */
interface ParsedBound {
  readonly pattern: Pattern;
  readonly set: Expression;
}

export abstract class BracketRules extends ExpressionRules {
  /** The number of enclosing EXCEPT values, inside which `@` is allowed. */
  protected exceptDepth = 0;
  /** True on the right of an assignment, where `@` may mean the target's old value. */
  isInAssignment = false;
  /** The nesting depth of the current expression. */
  protected depth = 0;

  /** Discards the lists and brackets that were open when parsing failed. */
  resetNesting(): void {
    this.bullets = [];
    this.brackets = [];
    this.exceptDepth = 0;
    this.depth = 0;
  }

  /** The number of open brackets. */
  get openBrackets(): number {
    return this.brackets.length;
  }

  *bracketed(): Rule<Expression> {
    switch (this.peek().tokenType) {
      case t.LeftParenthesis:
        return yield* call(this.parenthesized());
      case t.LeftTuple:
        return yield* call(this.tuple());
      case t.LeftBrace:
        return yield* call(this.set());
      case t.LeftBracket:
        return yield* call(this.function());
      default:
        return this.fail('Expected a name or an expression in brackets');
    }
  }

  private *parenthesized(): Rule<Expression> {
    const start = this.open(t.LeftParenthesis).startOffset;
    const inner = yield* call(this.expression());
    this.close(t.RightParenthesis);
    return { kind: 'parenthesized', inner, span: this.spanFrom(start) };
  }

  /** `<<a, b>>` or `<<A>>_v`. */
  private *tuple(): Rule<Expression> {
    const start = this.open(t.LeftTuple).startOffset;
    const elements = this.at(t.RightTuple) ? [] : yield* call(this.expressionList());
    const action = elements[0];
    if (this.at(t.RightTupleSubscript) && elements.length === 1 && action !== undefined) {
      this.close(t.RightTupleSubscript);
      return yield* call(this.actionSubscript(false, action, start));
    }
    this.close(t.RightTuple);
    return { kind: 'tuple', elements, span: this.spanFrom(start) };
  }

  private *actionSubscript(box: boolean, action: Expression, start: number): Rule<ActionExpression> {
    const subscript = yield* call(this.subscript());
    return { kind: 'action', box, action, subscript, span: this.spanFrom(start) };
  }

  /** `{a, b}`, `{x \in S : P}` or `{e : x \in S}`. */
  private *set(): Rule<Expression> {
    const start = this.open(t.LeftBrace).startOffset;
    if (this.at(t.RightBrace)) {
      this.close(t.RightBrace);
      return { kind: 'setEnumeration', elements: [], span: this.spanFrom(start) };
    }
    const first = yield* call(this.expression());
    if (this.accept(t.Colon)) return yield* call(this.comprehension(first, start));
    const elements = [first];
    while (this.accept(t.Comma)) elements.push(yield* call(this.expression()));
    this.close(t.RightBrace);
    return { kind: 'setEnumeration', elements, span: this.spanFrom(start) };
  }

  /** The rest of `{first : ...}`. It is a filter if `first` can be a bound, and otherwise a map. */
  private *comprehension(first: Expression, start: number): Rule<Expression> {
    const read = this.asBound(first);
    if (read !== undefined) {
      const predicate = yield* call(this.expression());
      this.close(t.RightBrace);
      return {
        kind: 'setFilter',
        pattern: read.pattern,
        set: read.set,
        predicate,
        span: this.spanFrom(start),
      };
    }
    const bounds = yield* call(this.bounds());
    this.close(t.RightBrace);
    return { kind: 'setMap', body: first, bounds, span: this.spanFrom(start) };
  }

  private asBound(expression: Expression): ParsedBound | undefined {
    const infix: Infix | undefined = expression.kind === 'infix' ? expression : undefined;
    if (infix?.operator !== '\\in') return undefined;
    const pattern = this.patternOf(infix.left);
    return pattern === undefined ? undefined : { pattern, set: infix.right };
  }

  /** Everything between `[` and `]` that is not an index. */
  private *function(): Rule<Expression> {
    const start = this.open(t.LeftBracket).startOffset;
    if (this.atFieldName() && this.at(t.MapsTo, 1)) return yield* call(this.record(start, true));
    if (this.atFieldName() && this.at(t.Colon, 1)) return yield* call(this.record(start, false));
    const first = yield* call(this.expression());
    switch (this.peek().tokenType) {
      case t.Comma:
      case t.MapsTo:
        return yield* call(this.functionConstructor(first, start));
      case t.Arrow: {
        this.advance();
        const range = yield* call(this.expression());
        this.close(t.RightBracket);
        return { kind: 'functionSet', domain: first, range, span: this.spanFrom(start) };
      }
      case t.ExceptWord:
        return yield* call(this.except(first, start));
      case t.RightBracketSubscript:
        this.close(t.RightBracketSubscript);
        return yield* call(this.actionSubscript(true, first, start));
      default:
        return this.fail('Expected `|->`, `->`, `EXCEPT` or `]_`');
    }
  }

  /** `[x, y \in S, z \in T |-> e]`, of which `first` is `x` or `x \in S`. */
  private *functionConstructor(first: Expression, start: number): Rule<Expression> {
    const read = this.asBound(first);
    let bounds: Bound[];
    if (read !== undefined) {
      bounds = [this.bound([read.pattern], read.set)];
      if (this.accept(t.Comma)) bounds.push(...(yield* call(this.bounds())));
    } else {
      const pattern = this.patternOf(first);
      if (pattern === undefined)
        this.fail('Expected `\\in` and a set before `|->`, as in `[x \\in S |-> e]`');
      bounds = yield* call(this.bounds([pattern]));
    }
    this.expect(t.MapsTo);
    const body = yield* call(this.expression());
    this.close(t.RightBracket);
    return { kind: 'functionConstructor', bounds, body, span: this.spanFrom(start) };
  }

  /** `[a |-> 1, b |-> 2]` (`values`) or `[a : S, b : T]`. */
  private *record(start: number, values: boolean): Rule<Expression> {
    const fields: RecordField[] = [];
    const seen = new Map<string, Span>();
    do {
      const name = this.fieldName();
      this.expect(values ? t.MapsTo : t.Colon);
      const value = yield* call(this.expression());
      fields.push({ kind: 'recordField', name, value, span: spanning(name.span, value.span) });
      const earlier = seen.get(name.text);
      if (earlier === undefined) seen.set(name.text, name.span);
      else this.reportTwice(name.text, name.span, earlier);
    } while (this.accept(t.Comma));
    this.close(t.RightBracket);
    return { kind: values ? 'record' : 'recordSet', fields, span: this.spanFrom(start) };
  }

  private reportTwice(name: string, span: Span, earlier: Span): void {
    const related = [{ span: earlier, message: 'first given here' }];
    this.diagnostics.push(errorAt('MP203', span, `The field \`${name}\` is given twice.`, { related }));
  }

  /** `[f EXCEPT !.a[i] = e, ...]` */
  private *except(base: Expression, start: number): Rule<Expression> {
    this.expect(t.ExceptWord);
    const updates: ExceptUpdate[] = [];
    do {
      const updateStart = this.expect(t.Bang, 'before the path to update').startOffset;
      const path = yield* call(this.path());
      if (path.length === 0) this.fail('Expected `.field` or `[index]` after `!`');
      this.expect(t.EqualSign);
      this.exceptDepth += 1;
      const value = yield* call(this.expression());
      this.exceptDepth -= 1;
      updates.push({ kind: 'exceptUpdate', path, value, span: this.spanFrom(updateStart) });
    } while (this.accept(t.Comma));
    this.close(t.RightBracket);
    return { kind: 'except', base, updates, span: this.spanFrom(start) };
  }

  /** `.a[i, j].b`: the path that an EXCEPT or an assignment updates. */
  *path(): Rule<PathStep[]> {
    const steps: PathStep[] = [];
    for (;;) {
      const start = this.startOffset;
      if (this.at(t.Dot)) {
        this.advance();
        const name = this.fieldName();
        steps.push({ kind: 'fieldStep', name, span: this.spanFrom(start) });
      } else if (this.at(t.LeftBracket)) {
        const args = yield* call(this.indices());
        steps.push({ kind: 'indexStep', args, span: this.spanFrom(start) });
      } else {
        return steps;
      }
    }
  }

  /** `[a, b]` after a function. */
  *indices(): Rule<Expression[]> {
    this.open(t.LeftBracket);
    const args = yield* call(this.expressionList());
    this.close(t.RightBracket);
    return args;
  }
}
