/**
 * Records the attempts of archetypes, for `mpcal-ts trace`. recorder.ts defines the log format, trace-files.ts writes
 * and rotates the files, and options.ts holds the options. The kernel calls them from recorded-context.ts.
 */
export type { Clock } from './clock.ts';
export { digestOf, fullDigestOf } from './digest.ts';
export { Disruption } from './disruption.ts';
export { bootOf, nameNode } from './lives.ts';
export { tracingFault, tracingOfEnvironment } from './options.ts';
export type { TracingOptions } from './options.ts';
export type { Listener, LoggedFailure, Witness } from './recorder.ts';
export { Recorder, traceFormat } from './recorder.ts';
export { clocksFeature, sealed, unsealed } from './sealed-message.ts';
export type { RecordingTarget, TraceSink } from './target.ts';
export { VariableText } from './variable-text.ts';
