/** The classes of tokens that several parsers test for: operators and brackets. */
import type { TokenType } from './chevrotain.ts';
import type { Token } from './lexer.ts';
import { canonicalSpelling, infixOperators, postfixOperators, prefixOperators } from './operators.ts';
import * as t from './tokens.ts';

/** The canonical spelling of an operator token, or undefined for any other token. */
export function operatorAt(token: Token): string | undefined {
  const canonical = canonicalSpelling(token.image);
  if (token.tokenType === t.StringText || token.tokenType === t.EOF) return undefined;
  const known =
    infixOperators.has(canonical) || prefixOperators.has(canonical) || postfixOperators.has(canonical);
  return known ? canonical : undefined;
}

/** The opening brackets. */
export const openers: ReadonlySet<TokenType> = new Set([
  t.LeftParenthesis,
  t.LeftBrace,
  t.LeftBracket,
  t.LeftTuple,
]);
/** The closing brackets, including those that a subscript follows. */
export const closers: ReadonlySet<TokenType> = new Set([
  t.RightParenthesis,
  t.RightBrace,
  t.RightBracket,
  t.RightBracketSubscript,
  t.RightTuple,
  t.RightTupleSubscript,
]);
