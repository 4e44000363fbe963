/**
 * Prints syntax trees as text that parses back to the same tree, and formats specs. New syntax needs a case in the
 * printer for expressions, statements or algorithms. ../layout breaks lines, brackets.ts decides on parentheses, and
 * trivia.ts preserves comments.
 */
export { algorithmText } from './algorithm-printer.ts';
export { algorithmOf, formatAlgorithm, formatSpec } from './format.ts';
export { print } from './print.ts';
export { treeToJson } from './json.ts';
export type { JsonTree } from './json.ts';
