/**
 * Draws logs and counterexamples as one self-contained HTML page.
 *
 * logs.ts and counterexample.ts each build a `Diagram`, and page.ts embeds it. A new kind of input only needs to build
 * a `Diagram`. A new filter needs a control in page.ts and a test in `filter` in web/diagram.ts.
 */
export { diagramOfTrace } from './counterexample.ts';
export type { Diagram } from './diagram.ts';
export { diagramOfLogs } from './logs.ts';
export { diagramPage, pageMark } from './page.ts';
