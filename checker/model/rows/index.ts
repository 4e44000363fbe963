/**
 * States as rows of words (row.ts), and steps and formulas on them. `RowRunner` and `RowFormula` try packed code first.
 * Otherwise they run the generated code under observation (observed-machine.ts) and remember its results (decisions.ts).
 */
export { rowCollector } from './collector.ts';
export { RowReceiver, RowSender } from './row-transfer.ts';
export { NamedSteps, SuccessorList } from './named-steps.ts';
export type { StepSet } from './named-steps.ts';
export { ObservedMachine } from './observed-machine.ts';
export { ObservedSections } from './observed-sections.ts';
export { ObservedTransitions } from './observed-transitions.ts';
export { RememberedFormulas } from './remembered-formulas.ts';
export { RowFormula } from './row-formula.ts';
export { RowLayout } from './row-layout.ts';
export { RowRunner } from './row-runner.ts';
export { RowProjection } from './row-projection.ts';
export { RowSymmetry, fingerprintOfWord } from './row-symmetry.ts';
export { asRow } from './row.ts';
export { Speculation } from './speculation.ts';
export type { FormulaCode, PackedCode, StepCode } from './speculation.ts';
export { splitKeys } from './split-keys.ts';
export { CachePolicy } from './cache-policy.ts';
export { ProfiledFormula, ProfiledRunner } from './profiled.ts';
