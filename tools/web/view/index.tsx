/** The trace view and the explorer, for any page. tools/web/README.md introduces the files. */
export type { Connect, ExplorerOptions } from './exploration.ts';
export { showExplorer } from './explorer-view.tsx';
export { showTrace } from './trace-view.tsx';
