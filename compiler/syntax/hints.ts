/**
 * "Expected X, but found Y" rarely tells a beginner what to do. These functions guess the mistake from the tokens
 * around the error, such as a keyword in lower case, or a reserved word that is used as a name. Both parsers use them.
 * A wrong guess affects only the hint and its fix.
 */
import { changeTo, closest } from '../diagnostics/index.ts';
import type { DiagnosticDetails } from '../diagnostics/index.ts';
import type { Source, Span } from '../source/index.ts';
import { tokenMatcher } from './chevrotain.ts';
import { tokenSpan } from './lexer.ts';
import type { Token } from './lexer.ts';
import { Identifier, keywordType, moduleSpellings } from './tokens.ts';

/** Guesses the user's intent from an unexpected token and the one before it. */
export function expressionHint(
  source: Source,
  before: Token | undefined,
  actual: Token | undefined,
): DiagnosticDetails {
  const foreign = actual === undefined ? undefined : foreignSyntaxHints[actual.image];
  if (foreign !== undefined) return { hint: foreign };
  const joined = joinedSymbolHint(before, actual);
  if (joined !== undefined) return { hint: joined };
  for (const token of [before, actual]) {
    if (token === undefined || !tokenMatcher(token, Identifier)) continue;
    const upper = token.image.toUpperCase();
    const meant =
      upper !== token.image && keywordType(upper, 'module') !== undefined
        ? upper
        : closest(token.image, moduleSpellings());
    if (meant !== undefined) return keywordHint(meant, tokenSpan(source, token));
  }
  return {};
}

/** Suggests the keyword `meant`, with a fix. */
export function keywordHint(meant: string, misspelt: Span): DiagnosticDetails {
  return { hint: `Did you mean \`${meant}\`?`, fix: changeTo(meant, misspelt) };
}

/** A hint for text such as `=<<1>>`, whose first token is `=<`. */
export function joinedSymbolHint(symbol: Token | undefined, next: Token | undefined): string | undefined {
  const isMeant = symbol?.image === '=<' && next?.image === '<' && symbol.endOffset === next.startOffset;
  return isMeant ? 'Put a space after `=`, because `=<` is a single symbol.' : undefined;
}

/** A hint for a keyword that stands where only a name can: before `=` and the like, or in a list of declarations. */
export function reservedHint(
  tokens: readonly Token[],
  index: number,
  isNameDue = false,
): DiagnosticDetails | undefined {
  const before = tokens[index - 1];
  const token = tokens[index];
  const next = tokens[index + 1];
  if (token === undefined || tokenMatcher(token, Identifier) || !/^[A-Za-z]+$/.test(token.image))
    return undefined;
  const isListed =
    /^(?:,|\(|ref|variables?|constants?)$/i.test(before?.image ?? '') &&
    (/^[,;)[]$/.test(next?.image ?? '') || (next?.firstOnLine === true && !token.firstOnLine));
  const isDeclared = isListed || (isNameDue && /^[(),;]$/.test(next?.image ?? ''));
  if (!isDeclared && !/^(?:==?|:=|\\in|\|->)$/.test(next?.image ?? '')) return undefined;
  return { hint: `Choose another name, because \`${token.image}\` is a reserved word.` };
}

/** Hints for syntax from other languages. */
const foreignSyntaxHints: Readonly<Record<string, string>> = {
  "'": 'Write a string in double quotes: "text".',
  '==': 'Write `==` to define and `=` to compare.',
  '=': 'Write `==` to define and `=` to compare.',
  '!': 'Write `~` for "not", and `/=` or `#` for "not equal".',
};
