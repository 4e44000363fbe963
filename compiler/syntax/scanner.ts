/**
 * The first half of lexing: cuts text into pieces, such as words, symbols, comments and spaces. lexer.ts makes tokens
 * of them.
 *
 * A table lists the patterns in order of priority. The scanner tries only those that can begin with the current
 * character, and finds them when it first meets that character. It is therefore ready sooner than chevrotain's lexer,
 * which analyses all patterns at start-up.
 *
 * The scanner knows no keywords, and reports no errors.
 */
import { backslashWordAt } from './backslash-words.ts';
import { symbolSpellings } from './operators.ts';
import { ExpressionStart, keywordType } from './tokens.ts';

/** A kind of text. `pattern` is tried only at characters that match `first`. A function returns the end, or -1. */
interface Lexeme<Kind extends string = string> {
  readonly kind: Kind;
  readonly first: RegExp;
  readonly pattern: RegExp | ((text: string, start: number) => number);
}

/** The symbols as escaped patterns, longest first. Words and backslash words have lexemes of their own. */
const symbols = symbolSpellings
  .filter((spelling) => !/^(?:\\[A-Za-z]+|[A-Z]+)$/.test(spelling))
  .sort((a, b) => b.length - a.length)
  .map((spelling) => spelling.replace(/[\\^$.*+?()[\]{}|/-]/g, '\\$&'));

/** In order of priority: the first that matches wins. */
const lexemes = [
  { kind: 'space', first: /\s/, pattern: /\s+/y },
  { kind: 'fairness', first: /[WS]/, pattern: /[WS]F_/y },
  { kind: 'decimal', first: /\d/, pattern: /\d+\.\d+/y },
  { kind: 'word', first: /\w/, pattern: /[\d_]*[A-Za-z]\w*/y },
  // A run of digits and underscores is not a name. It is still one token, so that a long run is scanned only once.
  { kind: 'underscore', first: /[\d_]/, pattern: /\d*_[\d_]*/y },
  { kind: 'lineComment', first: /\\/, pattern: /\\\*[^\n\r]*/y },
  { kind: 'number', first: /[\d\\]/, pattern: /\\[bB][01]+|\\[oO][0-7]+|\\[hH][\da-fA-F]+|\d+/y },
  {
    kind: 'blockComment',
    first: /\(/,
    pattern: (text, at) => (text[at + 1] === '*' ? blockCommentEnd(text, at) : -1),
  },
  { kind: 'openComment', first: /\(/, pattern: (text, at) => (text[at + 1] === '*' ? text.length : -1) },
  { kind: 'string', first: /"/, pattern: /"(?:[^"\\\n\r]|\\.)*"/y },
  { kind: 'openString', first: /"/, pattern: /"(?:[^"\\\n\r]|\\.)*\\?/y },
  { kind: 'numberSet', first: /[ℕℤℝ]/, pattern: (_, at) => at + 1 },
  { kind: 'dashes', first: /-/, pattern: /-{4,}/y },
  { kind: 'moduleEnd', first: /=/, pattern: /={4,}/y },
  { kind: 'backslashWord', first: /\\/, pattern: backslashWordEnd },
  { kind: 'special', first: /\$/, pattern: /\$(?:variable|value)\b/y },
  { kind: 'symbol', first: /\W/, pattern: new RegExp(symbols.join('|'), 'y') },
] as const satisfies readonly Lexeme[];

export type TextKind = (typeof lexemes)[number]['kind'] | 'invalid';

/** By character code, the lexemes that can begin with that character. It is filled on demand. */
const candidates = new Map<number, readonly Lexeme<TextKind>[]>();

/** Splits text into tokens, comments and spaces. */
export class Scanner {
  /** The offset after the last piece. */
  end = 0;
  private readonly text: string;
  /** Outside an algorithm, `$value` is `$` and a name. */
  private readonly isAlgorithm: boolean;

  constructor(text: string, isAlgorithm: boolean) {
    this.text = text;
    this.isAlgorithm = isAlgorithm;
  }

  /** Moves over the next piece of the text. Invalid text extends to the next valid piece. */
  next(): TextKind {
    const kind = this.match(this.end);
    if (kind !== undefined) return kind;
    let end = this.end + 1;
    while (end < this.text.length && this.match(end) === undefined) end += 1;
    this.end = end;
    return 'invalid';
  }

  /** Returns the kind of the piece at `start` and sets `end`, or returns undefined if no lexeme matches. */
  private match(start: number): TextKind | undefined {
    const { text } = this;
    const code = text.charCodeAt(start);
    const possible = candidates.get(code) ?? candidatesOf(code);
    for (let index = 0; index < possible.length; index++) {
      const { kind, pattern } = possible[index] as Lexeme<TextKind>;
      if (kind === 'special' && !this.isAlgorithm) continue;
      const end = typeof pattern === 'function' ? pattern(text, start) : endOf(pattern, text, start);
      if (end < 0) continue;
      this.end = end;
      return kind;
    }
    return undefined;
  }
}

function candidatesOf(code: number): readonly Lexeme<TextKind>[] {
  const found = lexemes.filter(({ first }) => first.test(String.fromCharCode(code)));
  candidates.set(code, found);
  return found;
}

function endOf(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start;
  return pattern.test(text) ? pattern.lastIndex : -1;
}

/** The end of the block comment that begins at `start`, counting nested ones, or -1 if the text ends first. */
function blockCommentEnd(text: string, start: number): number {
  const delimiter = /\(\*|\*\)/g;
  delimiter.lastIndex = start + 2;
  let depth = 1;
  while (delimiter.test(text)) {
    depth += text[delimiter.lastIndex - 1] === '*' ? 1 : -1;
    if (depth === 0) return delimiter.lastIndex;
  }
  return -1;
}

/** A backslash and the following word, or a lone backslash before a name. The lexer checks that the operator exists. */
function backslashWordEnd(text: string, start: number): number {
  const word = backslashWordAt(text, start, mayBeOperand);
  return word === undefined ? -1 : start + word.length;
}

/** True if a word can start an operand. PlusCal keywords end an expression instead. */
function mayBeOperand(word: string): boolean {
  const type = keywordType(word, 'pluscal');
  return type === undefined || type.CATEGORIES?.includes(ExpressionStart) === true;
}
