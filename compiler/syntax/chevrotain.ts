/** The only file that loads chevrotain, so replacing the library is a local change. */
export {
  createToken,
  EmbeddedActionsParser,
  EOF,
  isRecognitionException,
  LLkLookaheadStrategy,
  tokenMatcher,
} from 'chevrotain';
export type { ILookaheadStrategy, IParserErrorMessageProvider, IToken, TokenType } from 'chevrotain';
