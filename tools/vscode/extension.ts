/** The entry of the VS Code extension. manifest.json declares its commands, and tools/bundling/vsix.ts packages it. */
import { commands, window, workspace } from 'vscode';
import type { ExtensionContext, Uri } from 'vscode';
import { LanguageClient, TransportKind } from 'vscode-languageclient/node';
import { compileSpec } from './compile.ts';
import { showModel } from './panel.ts';
import { modulePathArguments, savedTarget } from './project.ts';

let client: LanguageClient | undefined;

export async function activate(context: ExtensionContext): Promise<void> {
  const output = window.createOutputChannel('Modular PlusCal', { log: true });
  const ownCommand = context.asAbsolutePath('dist/cli/main.js');
  const action = (name: string, run: (path: string) => Promise<void>): { dispose(): unknown } =>
    commands.registerCommand(`mpcal.${name}`, async (uri?: Uri) => {
      try {
        await run(await savedTarget(uri));
      } catch (error) {
        void window.showErrorMessage((error as Error).message);
      }
    });
  const startClient = async (): Promise<void> => {
    await deactivate();
    const server = {
      module: ownCommand,
      args: ['lsp', ...modulePathArguments()],
      transport: TransportKind.stdio,
    };
    // These are the ids of the TLA+ extension, so the features of both apply to the same files.
    const documentSelector = ['tlaplus', 'tlaplus_cfg'].flatMap((language) =>
      ['file', 'untitled'].map((scheme) => ({ language, scheme })),
    );
    client = new LanguageClient('mpcal', 'Modular PlusCal', server, {
      documentSelector,
      outputChannel: output,
    });
    // The client shows its own message if the server does not start.
    await client.start().catch(() => undefined);
  };
  context.subscriptions.push(
    output,
    action('check', (path) => showModel(path, true, context.extensionUri)),
    action('explore', (path) => showModel(path, false, context.extensionUri)),
    action('compile', (path) => compileSpec(path, ownCommand, output)),
    workspace.onDidChangeConfiguration((change) => change.affectsConfiguration('mpcal') && startClient()),
  );
  await startClient();
}

export async function deactivate(): Promise<void> {
  if (client?.isRunning() === true) await client.stop();
}
