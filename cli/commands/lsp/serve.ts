/** The build writes this file to dist/programs/lsp.cjs. */
import { createConnection } from 'vscode-languageserver/node';
import { startServer } from '../../../tools/editor/index.ts';
import { diskFiles } from './disk-files.ts';

/** Runs the language server on the standard streams. `modulePath` has URIs of folders. */
export function serve(modulePath: readonly string[]): void {
  startServer(createConnection(process.stdin, process.stdout), diskFiles, modulePath);
}
