/**
 * Checks temporal properties under fairness, on the state graph of a search.
 *
 * The negated property is normalised (terms.ts) and split into disjuncts (branches.ts). For each, emptiness.ts builds
 * the product of the graph and an automaton, finds a fair component and extracts a lasso. Add a temporal operator to
 * term-of.ts, a rewrite rule to terms.ts, and a kind of fairness to conditions.ts. fair-choices.ts has that of
 * `\* @fair`. Under SYMMETRY and VIEW, real-steps.ts restores the successors that the search has merged, and
 * doubts.ts decides whether a verdict on that graph is the verdict for the spec.
 */
export { checkProperties } from './check-properties.ts';
export type {
  LivenessOptions,
  LivenessResult,
  LivenessWarning,
  PropertyVerdict,
} from './check-properties.ts';
export type { CheckedModel } from './checked-model.ts';
export type { Counterexample } from './counterexample.ts';
export { describeFormula } from './describe.ts';
export { MergingJudge } from './doubts.ts';
export type { Doubt, Judgement } from './doubts.ts';
export { newKnowledge } from './emptiness.ts';
export type { Knowledge } from './emptiness.ts';
export { RealSteps } from './real-steps.ts';
export { safetyPartOf } from './term-of.ts';
export { inRounds } from './work.ts';
export type { Work } from './work.ts';
export { withoutTimeIsUp } from './excuses.ts';
