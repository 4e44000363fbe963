/**
 * TextMate grammars for specs and configurations. The extension and the playground both highlight with them. Their
 * keywords and operators come from the lexers, so a new word needs no change here.
 */
export { configGrammar } from './config.ts';
export { injectionGrammar, specGrammar } from './spec.ts';
