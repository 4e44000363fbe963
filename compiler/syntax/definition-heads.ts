/**
 * TLA+ has no terminator after a definition. Only lookahead can tell where the next one begins:
 *
 *     A == x +
 *     F(a, b) == 1      `F(a, b)` is no operand, because `==` follows its parentheses
 *
 * The parsers use this test to end a LET's list, to place an error, and to resume after one. The brackets of a text are
 * matched once, so each test takes constant time.
 */
import { tokenMatcher } from './chevrotain.ts';
import type { TokenType } from './chevrotain.ts';
import type { TokenText } from './lexer.ts';
import { operatorAt } from './token-classes.ts';
import * as t from './tokens.ts';

/** Caches the index of each closing bracket by the index of its opener. */
const closersOf = new WeakMap<TokenText, ReadonlyMap<number, number>>();

/** Matches parentheses and square brackets, each kind independently, once per text. */
function closersIn(text: TokenText): ReadonlyMap<number, number> {
  const cached = closersOf.get(text);
  if (cached !== undefined) return cached;
  const closers = new Map<number, number>();
  const parentheses: number[] = [];
  const brackets: number[] = [];
  text.tokens.forEach(({ tokenType, index }) => {
    if (tokenType === t.LeftParenthesis) parentheses.push(index);
    if (tokenType === t.LeftBracket) brackets.push(index);
    let opened: number | undefined;
    if (tokenType === t.RightBracket || tokenType === t.RightBracketSubscript) opened = brackets.pop();
    else if (tokenType === t.RightParenthesis) opened = parentheses.pop();
    if (opened !== undefined) closers.set(opened, index);
  });
  closersOf.set(text, closers);
  return closers;
}

/**
 * True if a token starts `Op(a, b) ==`, `f[x \in S] ==`, `a + b ==`, `a^+ ==`, `-. a ==` or RECURSIVE. No expression
 * looks like these.
 */
export function startsDefinition(text: TokenText, index: number): boolean {
  const { tokens } = text;
  const is = (position: number, type: TokenType): boolean => {
    const token = tokens[position];
    return token !== undefined && tokenMatcher(token, type);
  };
  const first = tokens[index];
  if (first === undefined) return false;
  if (first.tokenType === t.Recursive) return true;
  if (first.image === '-.') return is(index + 1, t.Identifier) && is(index + 2, t.DefinedAs);
  if (!is(index, t.Identifier)) return false;
  if (is(index + 1, t.DefinedAs)) return true;
  const next = tokens[index + 1];
  if (next === undefined) return false;
  if (next.tokenType === t.LeftParenthesis || next.tokenType === t.LeftBracket) {
    const close = closersIn(text).get(index + 1);
    return close !== undefined && is(close + 1, t.DefinedAs);
  }
  // `-.` is a prefix operator: a name before it belongs to something else.
  if (operatorAt(next) === undefined || next.image === '-.') return false;
  return is(index + 2, t.DefinedAs) || (is(index + 2, t.Identifier) && is(index + 3, t.DefinedAs));
}
