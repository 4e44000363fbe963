/**
 * The language server. It does no I/O: a front end supplies the connection and the files. README.md introduces the
 * parts, and docs/tools/editors.md describes the features.
 */
export { startServer } from './server.ts';
export { LanguageService } from './service.ts';
export type { Files } from './workspace.ts';
