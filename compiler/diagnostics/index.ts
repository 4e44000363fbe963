/**
 * Diagnostics as data, and their rendering. To add one, give it a code in codes.ts and an entry in explanations/, then
 * report it with `errorAt` or `warningAt` from the first phase that can detect it. Hints for syntax borrowed from other
 * languages go in habits.ts.
 */
export { diagnosticTitles } from './codes.ts';
export type { DiagnosticCode } from './codes.ts';
export { errorAt, failed, hasErrors, inSourceOrder, relatedAt, warningAt } from './diagnostic.ts';
export type { Diagnostic, DiagnosticDetails, PhaseResult, RelatedSpan, Severity } from './diagnostic.ts';
export { addLabel, changeTo, insertAfter } from './fixes.ts';
export type { Fix } from './fixes.ts';
export { grouped } from './grouped.ts';
export { closest, countHint, fewSearches, nameHint } from './suggest.ts';
export { diagnosticsToJson } from './json.ts';
export type { JsonDiagnostic, JsonPlace } from './json.ts';
export { renderBriefly, renderDiagnostics, renderExcerpt } from './render.ts';
export type { RenderOptions } from './render.ts';
export { completeSpec, explanations } from './explanations/index.ts';
export type { Example, Explanation } from './explanations/index.ts';
