import type { Explanation } from './explanation.ts';

const deep = '('.repeat(45);
const deepEnd = ')'.repeat(45);
const negations = '~'.repeat(90);

/** MP1xx: lexical and syntax errors. */
export const syntaxExplanations = {
  MP101: {
    meaning:
      'The text contains a character or backslash word that is not part of TLA+ or PlusCal. It is often a misspelt operator or syntax from another language. In TLA+, `&&` has no built-in definition and `%` is modulo.',
    examples: { kind: 'units', wrong: 'Half(x) == x \\div 2 ± 1', right: 'Half(x) == x \\div 2 + 1' },
  },
  MP102: {
    meaning:
      'A comment or string is never closed. Block comments nest, so every `(*` needs its own `*)`. A string must end on the line where it starts.',
    examples: { kind: 'units', wrong: 'Name == "raft', right: 'Name == "raft"' },
  },
  MP103: {
    meaning:
      'The parser found something other than what the grammar expects. Definitions use `==`, assignments use `:=` and comparisons use `=`. Statements are separated by `;`. Every bracket and every `begin` must be closed.',
    examples: { kind: 'units', wrong: 'Double(n) = 2 * n', right: 'Double(n) == 2 * n' },
  },
  MP104: {
    meaning:
      'Every TLA+ operator has a precedence range. If the ranges of two operators overlap, neither binds more tightly, so the expression needs parentheses.',
    examples: {
      kind: 'units',
      wrong: 'F(a, b, c) == a + b % c',
      right: 'F(a, b, c) == a + (b % c)',
    },
  },
  MP105: {
    meaning:
      'In a list of `/\\` or `\\/` bullets, the first bullet sets the column. Every token of an item must be to the right of that column, even inside brackets.',
    examples: {
      kind: 'units',
      wrong: 'Ok(x, y) ==\n  /\\ x = (y +\n1)\n  /\\ y > 0',
      right: 'Ok(x, y) ==\n  /\\ x = (y +\n            1)\n  /\\ y > 0',
    },
  },
  MP106: {
    meaning:
      'A file must contain a module. A module starts with the line `---- MODULE Name ----` (at least four dashes on each side) and ends with `====`. Text outside it is ignored.',
    examples: {
      kind: 'module',
      wrong: 'Answer == 42',
      right: '---- MODULE Example ----\nAnswer == 42\n====',
    },
  },
  MP107: {
    meaning:
      "The lines `\\* BEGIN TRANSLATION` and `\\* END TRANSLATION`, and their PLUSCAL variants, enclose a translator's output. Each pair is optional, but must be complete, in this order, and occur only once in a file.",
    examples: {
      kind: 'units',
      wrong: '\\* END TRANSLATION\n\\* BEGIN TRANSLATION\nx == 1',
      right: '\\* BEGIN TRANSLATION\n\\* END TRANSLATION\nx == 1',
    },
  },
  MP109: {
    meaning:
      'Expressions or statements are nested more deeply than the compiler allows. Move the inner part to an operator, a LET definition or a macro. The same code marks macros, actions and instances that grow too large when each use is replaced by a copy.',
    examples: {
      kind: 'units',
      wrong: `Deep(x) ==\n  ${Array.from({ length: 6 }, () => negations).join('\n  ')}\n  ${deep}x${deepEnd}`,
      right: 'Shallow(x) == ~~x',
    },
  },
  MP110: {
    meaning:
      'A configuration file (`.cfg`) sets the constants and lists the formulas to check. One of its statements is malformed or does not match the spec.',
    examples: undefined,
  },
} as const satisfies Readonly<Record<string, Explanation>>;
