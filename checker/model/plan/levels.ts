export { levelOf, Levels } from '../../../compiler/internals.ts';
export type { FormulaLevel } from '../../../compiler/internals.ts';
