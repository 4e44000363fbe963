/**
 * Turns logs and counterexamples into a `Diagram`, which tools/web/view draws.
 *
 * logs.ts and counterexample.ts each build one, and page.ts embeds it in a self-contained HTML page. A new kind of input
 * only needs to build a `Diagram`.
 */
export { boxChanges } from './changes.ts';
export { argumentsOf, diagramOfTrace, drawTrace } from './counterexample.ts';
export type { Arrow, Box, BoxChange, Detail, Diagram, SourceText } from './diagram.ts';
export { mailboxChanges } from './inferred-arrows.ts';
export { diagramOfLogs } from './logs.ts';
export { packDiagram } from './packing.ts';
export type { PackedDiagram } from './packing.ts';
export { explorerScript } from './page-script.ts';
export { diagramPage, pageMark, pageOf } from './page.ts';
export { SpecIndex } from './spec-index.ts';
export type { SpecFiles } from './spec-index.ts';
