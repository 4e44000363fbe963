/** The only import of chevrotain. */
export {
  createToken,
  EmbeddedActionsParser,
  EOF,
  isRecognitionException,
  LLkLookaheadStrategy,
  tokenMatcher,
} from 'chevrotain';
export type { ILookaheadStrategy, IParserErrorMessageProvider, IToken, TokenType } from 'chevrotain';
