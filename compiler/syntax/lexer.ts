/**
 * The second half of lexing: turns the scanner's pieces into tokens that both parsers can read.
 *
 * TLA+ is sensitive to layout, so each token records its column and whether it begins its line. Comments are kept in a
 * list of their own, because algorithms, annotations and `@fair` live in them.
 *
 * The lexer never stops at an error. It reports it and, if possible, continues with the token that was probably meant.
 * `\foral` becomes `\forall`, for example, so the parser adds no second error.
 */
import type { IToken, TokenType } from '@chevrotain/types';
import { closest, errorAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { Source, Span } from '../source/index.ts';
import { tokenMatcher } from './chevrotain.ts';
import { symbolSpellings } from './operators.ts';
import { Scanner } from './scanner.ts';
import type { TextKind } from './scanner.ts';
import {
  Dashes,
  DecimalNumber,
  EOF,
  FairnessPrefix,
  Identifier,
  InvalidText,
  keywordType,
  ModuleEnd,
  moduleSpellings,
  OperatorToken,
  SpecialVariable,
  statementSpellings,
  StringText,
  symbolType,
  Underscore,
  WholeNumber,
} from './tokens.ts';
import type { Vocabulary } from './tokens.ts';

/** A token with its position. */
export interface Token extends IToken {
  /** Its index in the token stream. */
  index: number;
  endOffset: number;
  /** Delimits junction lists. Counts from 1, with tab stops of eight. The end token has 0, left of every bullet. */
  column: number;
  firstOnLine: boolean;
}

/** A comment's offsets, including its delimiters. */
export interface Comment {
  readonly start: number;
  readonly end: number;
  /** True for `(* ... *)`, and false for `\*`. */
  readonly block: boolean;
  /** False for a block comment that runs to the end of the text. */
  readonly closed: boolean;
}

/** The result of lexing. `tokens[i].index` is `i`, and both lists are in source order. */
export interface TokenText {
  readonly source: Source;
  readonly tokens: readonly Token[];
  readonly comments: readonly Comment[];
  /** The sentinel after the last token. */
  readonly endToken: Token;
  /** The lexical errors. */
  readonly diagnostics: readonly Diagnostic[];
}

/** The range `[start, end)` to lex. `text` is the source text, or a copy with parts blanked out. */
export interface TextRange {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

export function tokenSpan(source: Source, token: Token): Span {
  return { source, start: token.startOffset, end: token.endOffset };
}

/** Splits a part of a source into tokens with their offsets in the whole source. */
export function readTokens(source: Source, range: TextRange, vocabulary: Vocabulary): TokenText {
  const text = range.text.slice(range.start, range.end);
  const scanner = new Scanner(text, vocabulary !== 'module');
  const lines = new LineReader(source, range.start);
  const tokens: Token[] = [];
  const comments: Comment[] = [];
  const diagnostics: Diagnostic[] = [];
  for (let from = 0; from < text.length; from = scanner.end) {
    const kind = scanner.next();
    if (kind === 'space') continue;
    const start = range.start + from;
    if (kind === 'lineComment' || kind === 'blockComment' || kind === 'openComment') {
      const closed = kind !== 'openComment';
      comments.push({ start, end: range.start + scanner.end, block: kind !== 'lineComment', closed });
      if (!closed) diagnostics.push(openComment(source, start));
      continue;
    }
    const token = newToken(text.slice(from, scanner.end), start, tokens.length);
    lines.place(token);
    setType(token, typeOf(kind, token, vocabulary, source, diagnostics));
    tokens.push(token);
  }
  if (vocabulary !== 'module') readReservedLabels(tokens, source, diagnostics);
  return { source, tokens, comments, endToken: newToken('', range.end, tokens.length), diagnostics };
}

/**
 * All tokens have the same fields in the same order, so V8 gives them one hidden class and reads them quickly. A new
 * token has the type and column of the end token, until the caller sets them.
 */
function newToken(image: string, startOffset: number, index: number): Token {
  const endOffset = startOffset + image.length;
  const tokenTypeIdx = EOF.tokenTypeIdx ?? 0;
  return { image, startOffset, endOffset, index, tokenType: EOF, tokenTypeIdx, column: 0, firstOnLine: true };
}

function openComment(source: Source, start: number): Diagnostic {
  return errorAt('MP102', { source, start, end: start + 2 }, 'This comment is never closed.', {
    hint: 'Close every `(*` with its own `*)`. Comments nest.',
  });
}

/** Reports a keyword that is written as a label, and reads it as a name so that no further error follows. */
function readReservedLabels(tokens: readonly Token[], source: Source, diagnostics: Diagnostic[]): void {
  // A value may come before a colon: `{TRUE : x \in S}`.
  const words = [...statementSpellings(), ...moduleSpellings()];
  const reserved = new Set(words.filter((word) => !/^(?:TRUE|FALSE|BOOLEAN|STRING)$/.test(word)));
  const isKeyword = (token: Token): boolean => reserved.has(token.image) && !tokenMatcher(token, Identifier);
  // A field may have any name: `[end : Nat]`, `\A x \in r.end : P`.
  const labels = tokens.filter(
    (token, at) =>
      tokens[at + 1]?.image === ':' && isKeyword(token) && !/^[[,.]$/.test(tokens[at - 1]?.image ?? ''),
  );
  for (const label of labels) {
    const hint = /^(?:else|either|or)$/.test(label.image)
      ? 'Remove the `:`, or choose another name for the label.'
      : 'Choose another name.';
    const message = `\`${label.image}\` is a reserved word and cannot be used as a label.`;
    diagnostics.push(errorAt('MP305', tokenSpan(source, label), message, { hint }));
    setType(label, Identifier);
  }
  const names = new Set(labels.map(({ image }) => image));
  for (const token of tokens)
    if (names.has(token.image) && tokens[token.index - 1]?.image === 'goto') setType(token, Identifier);
}

function setType(token: IToken, type: TokenType): void {
  token.tokenType = type;
  token.tokenTypeIdx = type.tokenTypeIdx ?? 0;
}

const numberSets: Readonly<Record<string, string>> = { ℕ: 'Nat', ℤ: 'Int', ℝ: 'Real' };

/** Finds the type of a token, and reports a token that is not valid. */
function typeOf(
  kind: Exclude<TextKind, 'space' | `${string}Comment`>,
  token: Token,
  vocabulary: Vocabulary,
  source: Source,
  diagnostics: Diagnostic[],
): TokenType {
  switch (kind) {
    case 'word':
      return keywordType(token.image, vocabulary) ?? Identifier;
    case 'symbol':
      return symbolType(token.image) ?? OperatorToken;
    case 'backslashWord':
      return symbolType(token.image) ?? correctOperator(token, source, diagnostics);
    case 'number':
      return WholeNumber;
    case 'string':
      return StringText;
    case 'decimal':
      return DecimalNumber;
    case 'fairness':
      return FairnessPrefix;
    case 'special':
      return SpecialVariable;
    case 'dashes':
      return Dashes;
    case 'moduleEnd':
      return ModuleEnd;
    case 'numberSet':
      token.image = numberSets[token.image] ?? token.image;
      return Identifier;
    case 'underscore':
      if (token.image.length > 1) {
        const message = `\`${token.image}\` is not a valid name.`;
        diagnostics.push(
          errorAt('MP101', tokenSpan(source, token), message, { hint: 'Include at least one letter.' }),
        );
      }
      return Underscore;
    case 'openString':
      diagnostics.push(
        errorAt('MP102', tokenSpan(source, token), 'This string is never closed.', {
          hint: 'Close the string with `"` on the same line.',
        }),
      );
      return StringText;
    case 'invalid':
      diagnostics.push(
        errorAt('MP101', tokenSpan(source, token), `\`${token.image}\` is not a symbol of TLA+ or PlusCal.`, {
          hint: 'Remove it, or put it in a string or a comment.',
        }),
      );
      return InvalidText;
  }
}

/** Replaces an unknown backslash word with the operator that was probably meant. */
function correctOperator(token: Token, source: Source, diagnostics: Diagnostic[]): TokenType {
  const meant = closest(token.image, symbolSpellings) ?? '\\';
  const message = `\`${token.image}\` is not a TLA+ operator.`;
  diagnostics.push(
    errorAt('MP101', tokenSpan(source, token), message, { hint: `Did you mean \`${meant}\`?`, fix: meant }),
  );
  token.image = meant;
  return symbolType(meant) ?? OperatorToken;
}

/** Computes the columns of increasing offsets in one pass over the text. */
class LineReader {
  private readonly text: string;
  private readonly starts: readonly number[];
  private line: number;
  private lastTokenLine = -1;
  private offset = 0;
  private column = 1;

  constructor(source: Source, start: number) {
    this.text = source.text;
    this.starts = source.starts();
    this.line = source.positionAt(start).line - 1;
  }

  /** Sets the token's `column` and `firstOnLine`. */
  place(token: Token): void {
    const offset = token.startOffset;
    while ((this.starts[this.line + 1] ?? Infinity) <= offset) this.line += 1;
    token.firstOnLine = this.lastTokenLine !== this.line;
    this.lastTokenLine = this.line;
    const lineStart = this.starts[this.line] ?? 0;
    if (this.offset < lineStart) {
      this.offset = lineStart;
      this.column = 1;
    }
    for (; this.offset < offset; this.offset++) {
      const tab = this.text.charCodeAt(this.offset) === 9;
      this.column = tab ? this.column + 8 - ((this.column - 1) % 8) : this.column + 1;
    }
    token.column = this.column;
  }
}
