/**
 * An editor needs names and completions in the very text that the user is typing, which rarely parses. This file reads
 * the text that the parsers skipped as unfinished expressions. `\A x \in S : f[x` becomes a quantifier, so the editor
 * knows that x is bound.
 *
 * The fragments never reach a spec's tree, and cause no diagnostics.
 */
import type { Span } from '../source/index.ts';
import type { TokenType } from './chevrotain.ts';
import { SyntaxFailure } from './cursor.ts';
import { ExpressionParser } from './expression-parser.ts';
import type { Expression, Name } from './expressions.ts';
import { readTokens } from './lexer.ts';
import type { Token } from './lexer.ts';
import * as t from './tokens.ts';
import type { Vocabulary } from './tokens.ts';

/** Pretends that missing tokens, names and operands are there. */
class LenientParser extends ExpressionParser {
  override expect(type: TokenType): Token {
    return this.accept(type) ?? this.peek();
  }

  override close(type: TokenType): Token {
    this.brackets.pop();
    return this.expect(type);
  }

  override name(): Name {
    return this.atName() ? super.name() : { kind: 'name', text: '', span: this.gap() };
  }

  override fieldName(): Name {
    return /^\w/.test(this.peek().image) ? this.nameOf(this.advance()) : this.name();
  }

  protected override missingOperand(): Expression {
    return { kind: 'error', span: this.gap() };
  }

  private gap(): Span {
    const { end } = this.spanFrom(0);
    return { source: this.source, start: end, end };
  }
}

/** After a name, these tokens show that it is a field or a label. */
const namingTokens: ReadonlySet<TokenType> = new Set([t.MapsTo, t.Colon]);

/**
 * Splits text that failed to parse into the longest expressions that it could be the start of. Missing operands are
 * `error` nodes with an empty span. Other tokens are skipped.
 */
export function fragmentsIn({ source, start, end }: Span, vocabulary: Vocabulary): readonly Expression[] {
  const text = readTokens(source, { text: source.text, start, end }, vocabulary);
  const parser = new LenientParser(text, []);
  const fragments: Expression[] = [];
  for (let first = 0; first < text.tokens.length; first = Math.max(first + 1, parser.position)) {
    const before = text.tokens[first - 1];
    const after = text.tokens[first + 1];
    parser.position = first;
    const isField = before?.tokenType === t.Dot || before?.tokenType === t.GotoWord;
    if (parser.atName() && (isField || namingTokens.has(after?.tokenType ?? t.EOF))) continue;
    try {
      const fragment = parser.read(parser.expression());
      if (parser.position > first) fragments.push(fragment);
    } catch (failure) {
      if (!(failure instanceof SyntaxFailure)) throw failure;
      // No missing token explains the text, as in `[x`. Its inner parts may still be expressions, so retry from the
      // next token. Text that is nested too deeply is not retried.
      if (failure.diagnostic.code !== 'MP109') parser.position = first;
    }
  }
  return fragments;
}
