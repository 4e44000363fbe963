/**
 * `mpcal-ts`: the compiler as a library. It uses no files, console or clock: the caller supplies the source texts.
 *
 * The phases are parse, resolve, analyze, lower and emit, each in a folder of its own. `compile` runs them all. Export
 * public API here, and anything that only the checker needs from `internals.ts`.
 */

// The whole pipeline, and its front end alone.
export { check, compile } from './compile.ts';
export type { CompileOptions, FrontEndOptions } from './compile.ts';

// Single expressions, alone or at the end of a spec.
export { checkDefinitions, compileExpression, definedNames } from './evaluation.ts';
export type { ExpressionScope, ScopedExpression } from './evaluation.ts';
export { bindConstants } from './constants.ts';
export type { BoundSpec, GivenConstants, GivenReplacement, GivenValue, NameAt } from './constants.ts';

// Source texts and diagnostics.
export { Source, spanText } from './source/index.ts';
export type { Position, Span } from './source/index.ts';
export {
  completeSpec,
  diagnosticsToJson,
  diagnosticTitles,
  explanations,
  hasErrors,
  renderBriefly,
  renderDiagnostics,
  renderExcerpt,
} from './diagnostics/index.ts';
export type {
  Diagnostic,
  DiagnosticCode,
  Explanation,
  PhaseResult,
  RelatedSpan,
  Severity,
} from './diagnostics/index.ts';

// Phase 1: text to syntax tree.
export { parseExpression, parseModule, parseUnits } from './syntax/index.ts';
export type { Algorithm, Expression, Module, Statement, Unit } from './syntax/index.ts';

// Printing syntax trees as text or JSON, and formatting specs.
export { formatSpec, print, treeToJson } from './print/index.ts';
export type { JsonTree } from './print/index.ts';
export { depthProblem as treeDepthProblem } from './depth.ts';

// Modular PlusCal as plain PlusCal.
export { pluscalOf } from './pluscal/index.ts';
export type { PlusCalForm } from './pluscal/index.ts';

// Phase 2: names to symbols, over all the modules of a spec.
export { resolveExpression, resolveSpec, standardModules } from './resolve/index.ts';
export type { Bindings, FindModule, ResolvedSpec } from './resolve/index.ts';

// Phase 3: the rules a spec must obey.
export { analyze } from './analyze/index.ts';

// Phase 4: critical sections and definitions as plain data.
export { lower, lowerExpression } from './lower/index.ts';
export type { LoweredAlgorithm, LoweredSpec, Section, Step } from './lower/index.ts';

// Phase 5: TypeScript, or JavaScript for a single expression.
export { emitExpression, emitTypeScript, generatedMarker } from './emit/index.ts';
export type { EmitOptions, EmittedModule, StandaloneExpression, UsedConstant } from './emit/index.ts';

export * from './legacy-exports.ts';
