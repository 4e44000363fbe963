import type * as chevrotain from 'chevrotain';

/**
 * The only import of chevrotain. It loads the library's own bundle, which takes 20 ms. The entry point pulls in some
 * 700 small files, and would add half a second to every start.
 */
const bundle = new URL('../chevrotain.min.mjs', import.meta.resolve('chevrotain'));
const library = (await import(bundle.href)) as typeof chevrotain;

export const { createToken, EmbeddedActionsParser, EOF, isRecognitionException, Lexer, tokenMatcher } =
  library;
export type {
  CustomPatternMatcherReturn,
  ILexingResult,
  IParserErrorMessageProvider,
  IToken,
  TokenType,
} from 'chevrotain';
