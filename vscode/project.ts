/** Finds the files that a command applies to. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { Uri, window, workspace } from 'vscode';
import { diskFiles } from '../cli/commands/lsp/disk-files.ts';
import { configurationsAround, specOf } from '../editor/configurations.ts';
import { Workspace } from '../editor/workspace.ts';
import type { Document } from '../editor/workspace.ts';

const isSpecOrConfig = ({ scheme, path }: Uri): boolean => scheme === 'file' && /\.(?:tla|cfg)$/.test(path);

/** The path of the given or visible file. Commands read from the disk, so this saves all specs and configurations. */
export async function savedTarget(given: Uri | undefined): Promise<string> {
  const editors = [window.activeTextEditor, ...window.visibleTextEditors];
  const uri = [given, ...editors.map((editor) => editor?.document.uri)].find(
    (one) => one && isSpecOrConfig(one),
  );
  if (uri === undefined) throw new Error('Open a .tla or .cfg file first. A new file needs to be saved.');
  for (const document of workspace.textDocuments)
    if (document.isDirty && isSpecOrConfig(document.uri) && !(await document.save()))
      throw new Error(`${document.fileName} was not saved.`);
  return uri.fsPath;
}

/** A missing folder would keep the server from starting, so it is reported and left out. */
export function modulePath(): readonly string[] {
  const root = workspace.workspaceFolders?.[0]?.uri.fsPath ?? '';
  const folders = workspace.getConfiguration('mpcal').get<readonly string[]>('modulePath', []);
  return folders
    .map((folder) => resolve(root, folder))
    .filter((folder) => {
      if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true) return true;
      void window.showWarningMessage(`The setting mpcal.modulePath names ${folder}, which is not a folder.`);
      return false;
    });
}

export function modulePathArguments(): string[] {
  return modulePath().flatMap((folder) => ['--module-path', folder]);
}

/** The spec that a file is or belongs to, and the paths of the configurations to choose from. */
export function modelsOf(path: string): { readonly spec: string; readonly configs: readonly string[] } {
  const files = new Workspace(
    diskFiles,
    modulePath().map((folder) => `${Uri.file(folder).toString()}/`),
  );
  const pathOf = ({ uri }: Document): string => Uri.parse(uri).fsPath;
  const document = files.document(Uri.file(path).toString());
  if (document === undefined) throw new Error(`There is no file ${path}.`);
  if (!document.isConfig) {
    const own = configurationsAround(document, files).filter((config) => specOf(config, files) === document);
    return { spec: path, configs: own.map(pathOf) };
  }
  const spec = specOf(document, files);
  if (spec === undefined)
    throw new Error(`${document.name} has no spec. Put ${document.stem}.tla beside it.`);
  return { spec: pathOf(spec), configs: [path] };
}
