/** Finds the files that a command applies to. */
import { statSync, writeFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { Uri, window, workspace } from 'vscode';
import type { TextDocument } from 'vscode';
import { initialConfigText, requirementsOf } from '../../checker/index.ts';
import { hasOwnConfig } from '../../checker/internals.ts';
import { diskFiles } from '../../cli/commands/lsp/disk-files.ts';
import { modelsFor, specOf } from '../editor/configurations.ts';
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
  await saveSpecs();
  return uri.fsPath;
}

export async function saveSpecs(): Promise<void> {
  const unsaved = (): TextDocument[] =>
    workspace.textDocuments.filter(({ isDirty, uri }) => isDirty && isSpecOrConfig(uri));
  // VS Code saves and closes files by itself after a rename, and `save` may then return false.
  for (const document of unsaved())
    if (!(await document.save().then(Boolean, () => false)) && unsaved().includes(document))
      throw new Error(`${document.fileName} was not saved.`);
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

export interface ChosenModel {
  readonly spec: string;
  /** Relative to the folder of the spec. */
  readonly config: string | undefined;
}

/** The model that a file stands for. It asks the user if there are several, and returns undefined if none is chosen. */
export async function chooseModel(path: string): Promise<ChosenModel | undefined> {
  const files = new Workspace(
    diskFiles,
    modulePath().map((folder) => `${Uri.file(folder).toString()}/`),
  );
  const pathOf = ({ uri }: Document): string => Uri.parse(uri).fsPath;
  const modelOf = (spec: Document, config: Document): ChosenModel => ({
    spec: pathOf(spec),
    config: relative(dirname(pathOf(spec)), pathOf(config)),
  });
  const document = files.document(Uri.file(path).toString());
  if (document === undefined) throw new Error(`There is no file ${path}.`);
  if (document.isConfig) {
    const spec = specOf(document, files);
    if (spec === undefined)
      throw new Error(`${document.name} has no spec. Put ${document.stem}.tla beside it.`);
    return modelOf(spec, document);
  }
  const models = modelsFor(document, files);
  const choices = models.map(({ spec, config }) => {
    const model = modelOf(spec, config);
    return { label: model.config ?? '', description: spec.name, model };
  });
  const title = `Configuration of ${document.name}`;
  if (models[0]?.spec === document)
    return (choices.length === 1 ? choices[0] : await window.showQuickPick(choices, { title }))?.model;
  const required = hasOwnConfig(document)
    ? undefined
    : requirementsOf(document, files.moduleFinder(document)).value;
  if (required === undefined || required.constants.length === 0) return { spec: path, config: undefined };
  const create = {
    label: `Create ${document.stem}.cfg`,
    description: 'and give the constants their values',
    model: undefined,
  };
  const choice = await window.showQuickPick([...choices, create], { title });
  if (choice !== create) return choice?.model;
  const created = path.replace(/\.tla$/, '.cfg');
  writeFileSync(created, initialConfigText(required), { flag: 'wx' });
  await window.showTextDocument(Uri.file(created));
  return undefined;
}
