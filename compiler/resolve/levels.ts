/**
 * TLA+ levels (Specifying Systems, section 17.2), and the level of each construct of the language. `lower/levels.ts`
 * infers the level of an expression from these. `analyze/level-checker.ts` reports operands whose level is too high.
 */
export const levelOf = { constant: 0, state: 1, action: 2, temporal: 3 } as const;
export type FormulaLevel = (typeof levelOf)[keyof typeof levelOf];

const constructLevels: ReadonlyMap<string, FormulaLevel> = new Map([
  ['ENABLED', levelOf.state],
  ["'", levelOf.action],
  ['UNCHANGED', levelOf.action],
  ['\\cdot', levelOf.action],
  ['[]', levelOf.temporal],
  ['<>', levelOf.temporal],
  ['~>', levelOf.temporal],
  ['-+->', levelOf.temporal],
  ['\\AA', levelOf.temporal],
  ['\\EE', levelOf.temporal],
]);

/** The level of a built-in operator or quantifier, given by its canonical spelling, regardless of its operands. */
export function levelOfConstruct(spelling: string): FormulaLevel {
  return constructLevels.get(spelling) ?? levelOf.constant;
}
