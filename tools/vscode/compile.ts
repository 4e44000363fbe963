import { fork } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ProgressLocation, Uri, window, workspace } from 'vscode';
import type { CancellationToken, OutputChannel } from 'vscode';
import { readText } from '../../cli/files.ts';
import { chooseModel, modulePathArguments } from './project.ts';

/** Runs `mpcal-ts compile` in a process, which the notification's Cancel button ends. */
export async function compileSpec(path: string, ownCommand: string, log: OutputChannel): Promise<void> {
  const spec = path.endsWith('.cfg') ? ((await chooseModel(path))?.spec ?? path) : path;
  const output = await outputOf(spec);
  if (output === undefined) return;
  const args = ['compile', spec, '-o', output, ...modulePathArguments()];
  const { code, messages } = await window.withProgress(
    { location: ProgressLocation.Notification, title: `Compiling ${basename(spec)}`, cancellable: true },
    (_, token) => run(projectCommand(dirname(spec)) ?? ownCommand, args, dirname(spec), token),
  );
  log.appendLine(messages);
  if (code === undefined) return;
  if (code === 0) {
    const choice = await window.showInformationMessage(
      `Compiled to ${workspace.asRelativePath(output)}.`,
      'Open',
    );
    if (choice !== undefined) await window.showTextDocument(Uri.file(output));
  } else {
    const cause = /^.*\berror\b.*|^mpcal-ts: .*/m.exec(messages)?.[0] ?? '';
    const choice = await window.showErrorMessage(
      `${basename(spec)} was not compiled. ${cause}`,
      'Show Details',
    );
    if (choice !== undefined) log.show();
  }
}

/** `code` is undefined if the user has cancelled. */
async function run(
  command: string,
  args: readonly string[],
  cwd: string,
  token: CancellationToken,
): Promise<{ readonly code: number | null | undefined; readonly messages: string }> {
  const child = fork(command, args, { cwd, execArgv: [], silent: true });
  let messages = '';
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding('utf8').on('data', (text) => (messages += text));
  token.onCancellationRequested(() => child.kill());
  const [code] = (await once(child, 'close')) as [number | null];
  return { code: token.isCancellationRequested && code !== 0 ? undefined : code, messages };
}

/** Generated code must fit the runtime that the project has installed, so the project's compiler comes first. */
function projectCommand(folder: string): string | undefined {
  const command = join(folder, 'node_modules', 'mpcal-ts', 'dist', 'cli', 'main.js');
  if (existsSync(command)) return command;
  return dirname(folder) === folder ? undefined : projectCommand(dirname(folder));
}

/** The module that this spec was compiled to before, or else a file beside it. Undefined if the user chooses none of several. */
async function outputOf(spec: string): Promise<string | undefined> {
  const name = `${basename(spec, '.tla')}.ts`;
  const namesakes = await workspace.findFiles(`**/${name}`, '**/node_modules/**');
  const generated = namesakes.map(({ fsPath }) => fsPath).filter((path) => isCompiledFrom(spec, path));
  if (generated.length > 1)
    return window.showQuickPick(generated.sort(), { title: 'Compile to which file?' });
  return generated[0] ?? join(dirname(spec), name);
}

/** The source map of a generated module names its spec. */
function isCompiledFrom(spec: string, path: string): boolean {
  try {
    const { sources } = JSON.parse(readText(`${path}.map`)) as { readonly sources: readonly string[] };
    return sources.some((source) => join(dirname(path), decodeURIComponent(source)) === spec);
  } catch {
    // Without a readable map, the file is someone else's.
    return false;
  }
}
