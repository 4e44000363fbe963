/** `chevrotain.ts` for browsers, where the library is part of the bundle. */
export {
  createToken,
  EmbeddedActionsParser,
  EOF,
  isRecognitionException,
  Lexer,
  tokenMatcher,
} from 'chevrotain';
