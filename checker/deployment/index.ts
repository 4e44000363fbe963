/**
 * Checks a spec from the states that its earlier version can store. ../check-deployment.ts runs the two searches.
 *
 * step.ts takes the deployment from one state: processes.ts stores and resumes each process, and environment.ts carries
 * the other variables over. arrivals.ts does that for all states, and gives the model of the second search.
 */
export { Arrivals, behavioursIn, behavioursOn } from './arrivals.ts';
export { earlierModel } from './earlier-model.ts';
export { refusalTrace, splitTrace, wholeTrace } from './traces.ts';
export { DeploymentProblem } from './processes.ts';
export { DeploymentStep } from './step.ts';
export type { Deployment, DeploymentOptions } from './step.ts';
