/**
 * Counterexamples: building, printing, reading, replaying and shortening them.
 *
 * trace.ts turns a search's `Path` into a `Trace`. Each output format is one file that converts a `Trace` (text.ts,
 * json.ts, itf.ts, module.ts). To make a format replayable, also add its reader to read.ts.
 */
export { folded, wrapped } from './fold.ts';
export type {
  Path,
  PathEnd,
  SourcePosition,
  Trace,
  TraceEnd,
  TraceExpression,
  TraceState,
  TraceStep,
  ViolationKind,
  WritableTrace,
} from './trace.ts';
export {
  deploymentProcesses,
  deploymentLabel,
  lostWritesTo,
  placeOf,
  placeText,
  stepOf,
  traceOf,
  variablesIn,
} from './trace.ts';
export { callText, variableText } from './call-stack.ts';
export type { Change } from './difference.ts';
export { argument, isListable, differences, elementChange } from './difference.ts';
export type { Painter } from './painter.ts';
export { plainPainter } from './painter.ts';
export { faultDetails, renderTrace, stepName, unsentDetails } from './text.ts';
export type { JsonTrace } from './json.ts';
export { traceToJson } from './json.ts';
export { itfWith, traceToItf, uniformWriters, withTextMeta } from './itf.ts';
export { entriesOf, toItf } from './itf-values.ts';
export type { TraceModule } from './module.ts';
export { traceToModule, writtenBy } from './module.ts';
export type { RecordedTrace } from './recorded.ts';
export { TraceFormatError } from './recorded.ts';
export { readTrace } from './read.ts';
export type { Agreement, ReplayOutcome } from './replay.ts';
export { replay } from './replay.ts';
export type { Target } from './minimize.ts';
export { minimize } from './minimize.ts';
export { statisticsOnPath } from './trace.ts';
export { realBehaviour, realPrefix } from './real-behaviour.ts';
export { neglectedBy, starvedBy, stopsEarly } from './lasso.ts';
