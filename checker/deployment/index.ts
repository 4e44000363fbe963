/**
 * Checks a spec from the states that its earlier releases can store. ../check-deployment.ts runs the searches.
 *
 * step.ts takes one deployment from one state: processes.ts stores and resumes each process, environment.ts carries the
 * other variables over, task-inputs.ts follows the inputs of tasks, and program-ids.ts gives `migrate` the ids of a run.
 * stored-copies.ts tells which variables the nodes have on their disks, and under which names, and stored-parameters.ts
 * does so for value parameters. disk-doubts.ts says where a disk differs from the model, lost-effects.ts where the new model
 * forgets what a task has done, and returning.ts what a release in between lacks.
 * dropped-tasks.ts and task-hangs.ts find the processes that `migrate` leaves waiting for a task.
 * history.ts links the states of the earlier releases. arrivals.ts deploys in all of them, and gives the model of the last search.
 */
export { Arrivals } from './arrivals.ts';
export type { Failure, Leg } from './arrivals.ts';
export { openingCaveats } from './disk-doubts.ts';
export { earlierModel, earlierModelWithClaims } from './earlier-model.ts';
export { Refusal, WrongMigration } from './failures.ts';
export { History, behavioursIn, behavioursOn, modelWithEntries } from './history.ts';
export type { Stage } from './history.ts';
export { lostEffectCaveats } from './lost-effects.ts';
export type { Deployment, DeploymentOptions, EarlierOptions, EarlierSpec } from './options.ts';
export { DeploymentProblem } from './processes.ts';
export { replacedIds } from './program-ids.ts';
export { chainOf, mayShareVersion } from './release.ts';
export type { Chain, Release } from './release.ts';
export { returningResources, returningVariables } from './returning.ts';
export { DeploymentStep } from './step.ts';
export type { StepOptions } from './step.ts';
export type { FoundHangs } from './task-hangs.ts';
export { failureTrace, partFor, splitTrace, wholeTrace } from './traces.ts';
