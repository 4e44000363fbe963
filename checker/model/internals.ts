/** The model's machinery, for log validation, which runs single sections instead of whole steps. */
export { CompiledSpec } from './compiled-spec.ts';
export type { CompiledSafety, LoadedProgram } from './compiled-spec.ts';
export type { SlotValues } from './model.ts';
export { Machine, force, noInitialState } from './machine/machine.ts';
export type { MachineSpec, ProcessPlace } from './machine/machine.ts';
export { Odometer } from './machine/odometer.ts';
export { populationOf } from './machine/processes.ts';
export type { Population } from './machine/processes.ts';
export type { Program } from './machine/program.ts';
export type { MappingBodies, Reference, ReferenceMachine } from './machine/reference.ts';
export type { ElementUse } from './machine/restart.ts';
export { afterModelledCrashes, modelledCrashes, partIn, recovered, setPart } from './machine/restart.ts';
export type { ModelledCrash, StatePart } from './machine/restart.ts';
export { SectionRunner } from './machine/section-runner.ts';
export type { RunnerProcess, RunnerStep } from './machine/runner-process.ts';
export { FrontEnd } from './plan/front-end.ts';
export { Reasons } from './reasons/reasons.ts';
export type { Branch, ValueModel } from './value-model.ts';
