/**
 * Search and simulation on several threads.
 *
 * parallel-search.ts runs on the main thread and worker.ts on the others. Each drives a `Searcher`, and control.ts
 * synchronises them. Add data that crosses threads to messages.ts, and anything that changes the model to `LoweredModel`.
 */
export type { ModelRecipe, SpecRecipe } from './recipe.ts';
export type { ParallelOptions } from './parallel-search.ts';
export type { SpillPlan } from './messages.ts';
export { WorkerPool } from './worker-pool.ts';
export { BlockStoreFailure, FileBlockStore } from './file-block-store.ts';
export { MemoryGuard, spillPlanFor } from './memory-guard.ts';
export { parallelSearch } from './parallel-search.ts';
export { automaticWorkers, hasSpareProcessors } from './starting.ts';
export { parallelSimulation } from './parallel-simulation.ts';
export { ModuleRecorder, specRecipe } from './recipe.ts';
export { WorkerFailure } from './thread.ts';
export { digestOf, processSurroundings } from './process-surroundings.ts';
export { startSampler } from './sampler.ts';
