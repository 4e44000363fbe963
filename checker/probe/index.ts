/** A small program that uses one resource, as a model and as compiled code. `resourceSuite` compares the two. */
export { Probe } from './probe.ts';
export type { ProbeOutcome } from './probe.ts';
export { mapIndex } from './probe-spec.ts';
export type { ProbeDescription, ProbeVariant } from './probe-spec.ts';
