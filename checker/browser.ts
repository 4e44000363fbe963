/** `mpcal-ts/checker` in a browser or a web worker: everything that needs neither files nor threads. */
export { Source, renderDiagnostics } from '../compiler/internals.ts';
/** @deprecated Use the option `onPrint`. */
export { setOutputHook } from '../runtime/tla/index.ts';
export { checkModel } from './check.ts';
export { SpecProblem, prepareModel } from './prepare.ts';
export type { Checked } from './check.ts';
export type { CheckOptions, SimulateOptions } from './check-options.ts';
export type { PreparedModel, SpecTexts } from './prepared-model.ts';
export { CheckerError } from './errors.ts';
export { memorySurroundings } from './memory-surroundings.ts';
export { initialConfigText, requirementsOf } from './model/index.ts';
export { reportToJson } from './report/report.ts';
export type { CheckReport, CheckResult, JsonReport } from './report/report.ts';
export { placeText, renderTrace, traceToItf, traceToJson } from './trace/index.ts';
export { simulateModel } from './simulate-model.ts';
