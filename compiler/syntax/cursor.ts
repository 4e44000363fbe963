/**
 * The base class of the expression parser: a position in the tokens, and the messages for unexpected ones.
 *
 * It also implements the *column rule* of TLA+. An item of a junction list ends at the first token that is not to the
 * right of its bullet:
 *
 *     /\ a
 *        \/ b      right of the bullet, so the first item is `a \/ b`
 *     /\ c         not right of it, so the first item ends here
 *
 * `peek` hides such a token behind the end token. Every rule then stops there by itself, and none has to know about
 * columns.
 */
import { errorAt } from '../diagnostics/index.ts';
import type { Diagnostic, DiagnosticCode, RelatedSpan } from '../diagnostics/index.ts';
import type { Source, Span } from '../source/index.ts';
import { tokenMatcher } from './chevrotain.ts';
import type { TokenType } from './chevrotain.ts';
import { startsDefinition } from './definition-heads.ts';
import type { Name } from './expressions.ts';
import { expressionHint, reservedHint } from './hints.ts';
import { tokenSpan } from './lexer.ts';
import type { Token, TokenText } from './lexer.ts';
import {
  Assume,
  Constant,
  Dashes,
  Identifier,
  InstanceWord,
  keywordType,
  Local,
  ModuleEnd,
  Recursive,
  Theorem,
  UseOrHide,
  VariableWord,
} from './tokens.ts';

/** Unwinds to a rule that can recover. It never escapes this folder. */
export class SyntaxFailure extends Error {
  readonly diagnostic: Diagnostic;

  constructor(diagnostic: Diagnostic) {
    super(diagnostic.message);
    this.diagnostic = diagnostic;
  }
}

/** The tokens that begin a unit of a module, or end the module. */
const unitStarts: ReadonlySet<TokenType> = new Set([
  Constant,
  VariableWord,
  Assume,
  Theorem,
  UseOrHide,
  Local,
  InstanceWord,
  Recursive,
  Dashes,
  ModuleEnd,
]);

/** The position of a junction list's bullet. */
export interface Bullet {
  readonly column: number;
  readonly span: Span;
}

/** A position in a token stream, with the junction lists and brackets that are open there. */
export class Cursor {
  readonly source: Source;
  readonly text: TokenText;
  readonly diagnostics: Diagnostic[];
  /** The spans that failed to parse and have been reported. */
  readonly broken: Span[] = [];
  /** Index of the next token. */
  position = 0;
  /** The number of tokens consumed and operators reduced. Tests use it to check that parsing takes linear time. */
  steps = 0;
  /** The bullets of the open junction lists, outermost first. Their columns increase. */
  protected bullets: Bullet[] = [];
  /** The open brackets, outermost first. */
  protected brackets: Token[] = [];

  constructor(text: TokenText, diagnostics: Diagnostic[]) {
    this.text = text;
    this.source = text.source;
    this.diagnostics = diagnostics;
  }

  /** Looks ahead. Returns the end token if the column rule of the innermost junction list hides the real one. */
  peek(distance = 0): Token {
    const token = this.text.tokens[this.position + distance];
    if (token === undefined) return this.text.endToken;
    const { bullets } = this;
    if (bullets.length === 0) return token;
    return token.column <= (bullets[bullets.length - 1] as Bullet).column ? this.text.endToken : token;
  }

  at(type: TokenType, distance = 0): boolean {
    return this.peek(distance).tokenType === type;
  }

  atName(distance = 0): boolean {
    return tokenMatcher(this.peek(distance), Identifier);
  }

  advance(): Token {
    const token = this.peek();
    this.position += 1;
    this.steps += 1;
    return token;
  }

  accept(type: TokenType): Token | undefined {
    return this.at(type) ? this.advance() : undefined;
  }

  /** Consumes a token of the given type. `purpose` adds context to the "expected" message. */
  expect(type: TokenType, purpose?: string): Token {
    if (this.at(type)) return this.advance();
    return this.fail(`Expected ${type.LABEL ?? type.name}${purpose === undefined ? '' : ` ${purpose}`}`);
  }

  /** Consumes an opening bracket, and remembers it for the message of `close`. */
  open(type: TokenType): Token {
    const token = this.expect(type);
    this.brackets.push(token);
    return token;
  }

  /** Consumes the closing bracket. If it is missing, the error also points at the opening one. */
  close(type: TokenType, purpose?: string): Token {
    const opened = this.brackets[this.brackets.length - 1];
    if (!this.at(type) && opened !== undefined) {
      const message = `Expected ${type.LABEL ?? type.name}${purpose === undefined ? '' : ` ${purpose}`}`;
      this.fail(message, [
        { span: tokenSpan(this.source, opened), message: `\`${opened.image}\` is opened here` },
      ]);
    }
    this.brackets.pop();
    return this.expect(type);
  }

  name(purpose = 'a name'): Name {
    if (!this.atName()) this.fail(`Expected ${purpose}`);
    return this.nameOf(this.advance());
  }

  /** The name of a record field. PlusCal keywords are allowed here, and directly after a dot those of TLA+ too. */
  fieldName(): Name {
    const { image, startOffset } = this.peek();
    const isAfterDot = this.source.text[startOffset - 1] === '.' && /^[A-Za-z]\w*$/.test(image);
    if (!isAfterDot && !this.atFieldName()) this.fail('Expected the name of a field');
    return this.nameOf(this.advance());
  }

  atFieldName(distance = 0): boolean {
    const token = this.peek(distance);
    if (tokenMatcher(token, Identifier)) return true;
    return /^[A-Za-z]\w*$/.test(token.image) && keywordType(token.image, 'module') === undefined;
  }

  nameOf(token: Token): Name {
    return { kind: 'name', text: token.image, span: tokenSpan(this.source, token) };
  }

  /** The span from an offset to the end of the last consumed token. */
  spanFrom(start: number): Span {
    const last = this.text.tokens[this.position - 1];
    return { source: this.source, start, end: Math.max(start, last?.endOffset ?? start) };
  }

  get startOffset(): number {
    return this.peek().startOffset;
  }

  /** Abandons the rule. `expected` describes the missing syntax. */
  fail(expected: string, related: readonly RelatedSpan[] = []): never {
    throw new SyntaxFailure(this.unexpected(expected, related));
  }

  /** Builds the diagnostic for the next token, which does not fit. It sees tokens that the column rule hides. */
  unexpected(expected: string, related: readonly RelatedSpan[] = []): Diagnostic {
    const actual = this.text.tokens[this.position];
    if (actual === undefined) return this.atEnd(`${expected}, but the text ends here.`, related);
    const span = tokenSpan(this.source, actual);
    const bullet = this.bullets[this.bullets.length - 1];
    if (bullet !== undefined && actual.column <= bullet.column) {
      const list = { span: bullet.span, message: 'the bullet of the list' };
      return errorAt(
        'MP105',
        span,
        `${expected}, but \`${actual.image}\` is not indented past the bullet of its list.`,
        {
          related: [list, ...related],
          hint: 'Indent the whole item further than its bullet, even inside brackets.',
        },
      );
    }
    const before = this.text.tokens[this.position - 1];
    // If the next unit begins here, the previous line is incomplete. Point at the end of that line.
    if (before !== undefined && actual.firstOnLine && this.startsUnit(actual)) {
      const place = tokenSpan(this.source, before);
      return errorAt('MP103', place, `${expected} after this.`, {
        related,
        hint: 'Complete this line.',
        ...expressionHint(this.source, before, undefined),
      });
    }
    return errorAt('MP103', span, `${expected}, but found \`${actual.image}\`.`, {
      related,
      hint: `Add the missing syntax before \`${actual.image}\`, or remove that token.`,
      ...(reservedHint(this.text.tokens, actual.index) ?? expressionHint(this.source, before, actual)),
    });
  }

  /** True if a token starts another unit or definition, and so cannot continue an expression. */
  protected startsUnit(token: Token): boolean {
    return unitStarts.has(token.tokenType) || startsDefinition(this.text, token.index);
  }

  protected atEnd(message: string, related: readonly RelatedSpan[]): Diagnostic {
    const last = this.text.tokens[this.text.tokens.length - 1];
    const end = this.text.endToken.startOffset;
    const span = last === undefined ? { source: this.source, start: end, end } : tokenSpan(this.source, last);
    return errorAt('MP103', span, message, { related, hint: 'Add the missing syntax at the end.' });
  }

  report(code: DiagnosticCode, span: Span, message: string, hint?: string): void {
    this.diagnostics.push(errorAt(code, span, message, hint === undefined ? {} : { hint }));
  }
}
