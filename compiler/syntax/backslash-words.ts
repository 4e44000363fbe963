/**
 * A backslash before a letter is ambiguous in TLA+. It may begin an operator, or be a set difference:
 *
 *     x \in S     the operator `\in`
 *     S\T         `S \ T`
 *     a \ob       `a \o b`
 *
 * As in SANY, the longest operator wins, and a name may follow it without a space. But that rule would read the
 * misspelt `\foral x` as `\ foral x`, and give a baffling error. So a word stays whole if it resembles an operator and
 * another operand follows it. The lexer then reports it.
 */
import { closest } from '../diagnostics/index.ts';
import { symbolSpellings } from './operators.ts';

/** The operators spelt as a backslash and a word, longest first. */
const wordOperators = symbolSpellings
  .filter((spelling) => /^\\[A-Za-z]+$/.test(spelling))
  .sort((a, b) => b.length - a.length);
const known: ReadonlySet<string> = new Set(wordOperators);

/**
 * The operator or misspelt word at an offset. Undefined unless a backslash and a letter are there. `isOperand` tests
 * whether a word can start an operand.
 */
export function backslashWordAt(
  text: string,
  offset: number,
  isOperand: (word: string) => boolean,
): string | undefined {
  const word = matchAt(/\\[A-Za-z]+/y, text, offset);
  if (word === undefined || known.has(word)) return word;
  const operator = wordOperators.find((spelling) => word.startsWith(spelling)) ?? '\\';
  const isMisspelt =
    leadsToOperand(text, offset + word.length, operator, isOperand) &&
    isOperand(word.slice(operator.length)) &&
    closest(word, wordOperators) !== undefined;
  return isMisspelt ? word : operator;
}

/** True if spaces and then the start of an operand follow the offset. */
function leadsToOperand(
  text: string,
  offset: number,
  operator: string,
  isOperand: (word: string) => boolean,
): boolean {
  const space = matchAt(/[ \t]+/y, text, offset);
  if (space === undefined) return false;
  const next = offset + space.length;
  const name = matchAt(/\w+/y, text, next);
  if (name !== undefined) return isOperand(name);
  // Parentheses after a name normally hold its arguments, but hardly anyone writes `S\F (x)`.
  return matchAt(operator === '\\' ? /["{~]|<<|\((?![*+./\\-])/y : /["{~]|<</y, text, next) !== undefined;
}

function matchAt(pattern: RegExp, text: string, offset: number): string | undefined {
  pattern.lastIndex = offset;
  return pattern.exec(text)?.[0];
}
