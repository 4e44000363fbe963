/** Draws logs and counterexamples as one self-contained HTML page. */
export { diagramOfTrace } from './counterexample.ts';
export type { Diagram } from './diagram.ts';
export { diagramOfLogs } from './logs.ts';
export { diagramPage, pageMark } from './page.ts';
