import { closest, errorAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { Source, Span } from '../source/index.ts';
import { tokenMatcher } from './chevrotain.ts';
import type { ILexingResult, IToken, TokenType } from './chevrotain.ts';
import { symbolSpellings } from './operators.ts';
import {
  BackslashWord,
  BlockComment,
  blockCommentEnd,
  EOF,
  Identifier,
  InvalidText,
  keywordType,
  moduleSpellings,
  NumberSet,
  OperatorToken,
  statementSpellings,
  StringText,
  symbolType,
  SymbolText,
  tokenLexer,
  Underscore,
  UnterminatedString,
} from './tokens.ts';
import type { Vocabulary } from './tokens.ts';

/** A token with its position. `column` delimits junction lists, and assumes tab stops of eight. */
export interface Token extends IToken {
  /** Its index in the token stream. */
  index: number;
  endOffset: number;
  /** Counts from 1. The end token has 0, which is left of every bullet. */
  column: number;
  firstOnLine: boolean;
}

export interface Comment {
  readonly start: number;
  readonly end: number;
  readonly block: boolean;
  readonly closed: boolean;
}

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
export interface Window {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

export function tokenSpan(source: Source, token: Token): Span {
  return { source, start: token.startOffset, end: token.endOffset };
}

/** Splits a part of a source into tokens with their offsets in the whole source. */
export function readTokens(source: Source, window: Window, vocabulary: Vocabulary): TokenText {
  const mode = vocabulary === 'module' ? 'module' : 'algorithm';
  const result = tokenLexer.tokenize(window.text.slice(window.start, window.end), mode);
  const diagnostics: Diagnostic[] = [];
  const comments = (result.groups['comments'] ?? []).map((comment) =>
    commentOf(comment, window, source, diagnostics),
  );
  const lines = new LineReader(source);
  const tokens: Token[] = [];
  for (const raw of withInvalidText(result, window, source, diagnostics)) {
    const start = raw.startOffset + window.start;
    const place = lines.at(start);
    const token: Token = Object.assign(raw, {
      startOffset: start,
      endOffset: start + raw.image.length,
      index: tokens.length,
      column: place.column,
      firstOnLine: place.first,
    });
    tokens.push(token);
    classify(token, vocabulary, source, diagnostics);
  }
  if (vocabulary !== 'module') readReservedLabels(tokens, source, diagnostics);
  const end = { startOffset: window.end, endOffset: window.end, index: tokens.length };
  const endToken = { ...end, image: '', tokenTypeIdx: 0, tokenType: EOF, column: 0, firstOnLine: true };
  setType(endToken, EOF);
  return { source, tokens, comments, endToken, diagnostics };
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

/** Reports unrecognised text, and merges it into the tokens in source order. */
function withInvalidText(
  result: ILexingResult,
  window: Window,
  source: Source,
  diagnostics: Diagnostic[],
): readonly IToken[] {
  if (result.errors.length === 0) return result.tokens;
  const invalid = result.errors.map(({ offset, length }): IToken => {
    const start = offset + window.start;
    const image = window.text.slice(start, start + length);
    const message = `\`${image}\` is not a symbol of TLA+ or PlusCal.`;
    diagnostics.push(
      errorAt('MP101', { source, start, end: start + length }, message, {
        hint: 'Remove it, or put it in a string or a comment.',
      }),
    );
    const token = { image, startOffset: offset, tokenType: InvalidText, tokenTypeIdx: 0 };
    setType(token, InvalidText);
    return token;
  });
  return [...result.tokens, ...invalid].sort((a, b) => a.startOffset - b.startOffset);
}

function commentOf(raw: IToken, window: Window, source: Source, diagnostics: Diagnostic[]): Comment {
  const start = raw.startOffset + window.start;
  const block = raw.tokenType === BlockComment;
  const closed = !block || blockCommentEnd(raw.image, 0).closed;
  if (!closed) {
    diagnostics.push(
      errorAt('MP102', { source, start, end: start + 2 }, 'This comment is never closed.', {
        hint: 'Close every `(*` with its own `*)`. Comments nest.',
      }),
    );
  }
  return { start, end: start + raw.image.length, block, closed };
}

function setType(token: IToken, type: TokenType): void {
  token.tokenType = type;
  token.tokenTypeIdx = type.tokenTypeIdx ?? 0;
}

const numberSets: Readonly<Record<string, string>> = { ℕ: 'Nat', ℤ: 'Int', ℝ: 'Real' };

/** Assigns specific token types to keywords and symbols. */
function classify(token: Token, vocabulary: Vocabulary, source: Source, diagnostics: Diagnostic[]): void {
  switch (token.tokenType) {
    case Identifier: {
      const type = keywordType(token.image, vocabulary);
      if (type !== undefined) setType(token, type);
      return;
    }
    case NumberSet:
      token.image = numberSets[token.image] ?? token.image;
      setType(token, Identifier);
      return;
    case SymbolText:
      setType(token, symbolType(token.image) ?? OperatorToken);
      return;
    case BackslashWord: {
      const type = symbolType(token.image);
      if (type === undefined) correctOperator(token, source, diagnostics);
      else setType(token, type);
      return;
    }
    case Underscore:
      if (token.image.length > 1) {
        const message = `\`${token.image}\` is not a valid name.`;
        diagnostics.push(
          errorAt('MP101', tokenSpan(source, token), message, { hint: 'Include at least one letter.' }),
        );
      }
      return;
    case UnterminatedString:
      diagnostics.push(
        errorAt('MP102', tokenSpan(source, token), 'This string is never closed.', {
          hint: 'Close the string with `"` on the same line.',
        }),
      );
      setType(token, StringText);
      return;
    default:
  }
}

/** Replaces an unknown backslash word with the operator that was probably meant. */
function correctOperator(token: Token, source: Source, diagnostics: Diagnostic[]): void {
  const meant = closest(token.image, symbolSpellings) ?? '\\';
  const message = `\`${token.image}\` is not a TLA+ operator.`;
  diagnostics.push(
    errorAt('MP101', tokenSpan(source, token), message, { hint: `Did you mean \`${meant}\`?`, fix: meant }),
  );
  setType(token, symbolType(meant) ?? OperatorToken);
  token.image = meant;
}

/** Computes the columns of increasing offsets in one pass over the text. */
class LineReader {
  private readonly text: string;
  private readonly starts: readonly number[];
  private line = 0;
  private lastTokenLine = -1;
  private offset = 0;
  private column = 1;

  constructor(source: Source) {
    this.text = source.text;
    this.starts = source.starts();
  }

  at(offset: number): { readonly column: number; readonly first: boolean } {
    while ((this.starts[this.line + 1] ?? Infinity) <= offset) this.line += 1;
    const first = this.lastTokenLine !== this.line;
    this.lastTokenLine = this.line;
    const lineStart = this.starts[this.line] ?? 0;
    if (this.offset < lineStart) {
      this.offset = lineStart;
      this.column = 1;
    }
    for (; this.offset < offset; this.offset++) {
      const tab = this.text[this.offset] === '\t';
      this.column = tab ? this.column + 8 - ((this.column - 1) % 8) : this.column + 1;
    }
    return { column: this.column, first };
  }
}
