/**
 * Lets a model drive a hand-written program, or writes its paths for a program in another language.
 *
 * actions.ts names each step and its arguments, and graph.ts groups the steps into transitions. plans.ts chooses paths.
 * driver.ts follows one with the program, and observation.ts compares the two. After a failure, shorten.ts looks for a
 * shorter path, and mismatch.ts explains it. generate.ts follows the paths without a program.
 */
export { Actions, namesToNote } from './actions.ts';
export type { ActionSettings } from './actions.ts';
export { Coverage } from './coverage.ts';
export type { ModelTestReport } from './coverage.ts';
export { Driver } from './driver.ts';
export type { ProgramUnderTest } from './driver.ts';
export { generatePaths, itfFiles, stepLogFiles } from './generate.ts';
export { TransitionGraph } from './graph.ts';
export type { GraphSettings } from './graph.ts';
export { ModelMismatch } from './mismatch.ts';
export { plansFor } from './plans.ts';
export type { PathOptions } from './plans.ts';
export { shorten } from './shorten.ts';
