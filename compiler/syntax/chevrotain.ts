/** The only import of chevrotain. */
export {
  createToken,
  EmbeddedActionsParser,
  EOF,
  isRecognitionException,
  Lexer,
  tokenMatcher,
} from 'chevrotain';
export type {
  CustomPatternMatcherReturn,
  ILexingResult,
  IParserErrorMessageProvider,
  IToken,
  TokenType,
} from 'chevrotain';
