/** `chevrotain.ts` for browsers and all other builds, where the library is part of the bundle. */
export {
  createToken,
  EmbeddedActionsParser,
  EOF,
  isRecognitionException,
  Lexer,
  tokenMatcher,
} from 'chevrotain';
