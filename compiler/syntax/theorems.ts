/**
 * A formula may use a theorem's name, so the parser needs the theorem's statement, although it skips proofs. The
 * statement ends at the first keyword or step of its proof:
 *
 *     THEOREM Safe == Spec => []Inv
 *       BY DEF Spec
 *
 * Provers accept more than this parser does, so a statement that fails to parse is dropped silently.
 */
import type { Diagnostic } from '../diagnostics/index.ts';
import { SyntaxFailure } from './cursor.ts';
import { ExpressionParser } from './expression-parser.ts';
import type { Expression } from './expressions.ts';
import type { Token, TokenText } from './lexer.ts';
import * as t from './tokens.ts';

const proofWords = new Set(['PROOF', 'BY', 'OBVIOUS', 'OMITTED']);

/**
 * Parses a theorem's statement from a token range that also holds its proof. Returns undefined if it is not a single
 * expression. That is an error only if the theorem's name is used.
 */
export function parseTheoremStatement(text: TokenText, start: number, end: number): Expression | undefined {
  const whole = text.tokens.slice(start, end);
  const proof = whole.findIndex((token, index) => proofWords.has(token.image) || isStep(whole, index));
  const tokens = (proof < 0 ? whole : whole.slice(0, proof)).map((token, index) => ({ ...token, index }));
  const diagnostics: Diagnostic[] = [];
  const parser = new ExpressionParser({ ...text, tokens }, diagnostics);
  try {
    const statement = parser.read(parser.expression());
    return parser.position === tokens.length && diagnostics.length === 0 ? statement : undefined;
  } catch (failure) {
    if (failure instanceof SyntaxFailure) return undefined;
    throw failure;
  }
}

/** True if a step of a proof begins at a token: `<1>2.`, `<*>`, `<+> QED`. */
function isStep(tokens: readonly Token[], index: number): boolean {
  const [open, level, close] = tokens.slice(index, index + 3);
  return (
    open?.image === '<' &&
    open.firstOnLine &&
    (level?.tokenType === t.WholeNumber || level?.image === '*' || level?.image === '+') &&
    close?.image === '>'
  );
}
