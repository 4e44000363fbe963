/** `mpcal-ts/checker` in a browser or a web worker: everything that needs neither files nor threads. */
export { Source, renderDiagnostics } from '../compiler/internals.ts';
export { setOutputHook } from '../runtime/tla/index.ts';
export { SpecProblem, checkModel, prepareModel } from './check.ts';
export type { CheckOptions, Checked, PreparedModel, SpecTexts } from './check.ts';
export { memorySurroundings } from './memory-surroundings.ts';
export { initialConfigText, requirementsOf } from './model/index.ts';
export { placeText, reportToJson } from './report/report.ts';
export type { CheckReport, CheckResult, JsonReport } from './report/report.ts';
export { renderTrace, traceToItf, traceToJson } from './trace/index.ts';
export { simulateModel } from './simulate-model.ts';
export type { SimulateOptions } from './simulate-model.ts';
