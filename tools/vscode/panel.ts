/** Shows the explorer of tools/web/view in a webview. Its sessions run in threads, which its Stop button ends. */
import { basename, dirname, relative, resolve } from 'node:path';
import { Range, Uri, ViewColumn, window, workspace } from 'vscode';
import type { Webview, WebviewPanel } from 'vscode';
import type {
  PanelReply,
  PanelRequest,
  SessionReply,
  SessionRequest,
} from '../../checker/session/protocol.ts';
import { specReader } from '../../cli/commands/explore/run-explore.ts';
import { SessionThreads } from '../../cli/commands/explore/threads.ts';
import { chooseModel, modulePath, saveSpecs } from './project.ts';

/** One panel for each spec and configuration. */
const panels = new Map<string, WebviewPanel>();
const pollMilliseconds = 700;

export async function showModel(path: string, check: boolean, extension: Uri): Promise<void> {
  const model = await chooseModel(path);
  if (model === undefined) return;
  const { spec, config } = model;
  const folder = dirname(spec);
  const request = {
    spec,
    config,
    modulePath: modulePath(),
    inv: [],
    prop: [],
    const: [],
    durable: [],
    deadlock: true,
  };
  const terminal = { workingDirectory: folder, color: false, out: () => undefined, error: () => undefined };
  const read = specReader({ ...request, restarts: undefined, assumptions: undefined }, terminal);
  let data = read();
  const threads = new SessionThreads({ ...data, folder });

  const key = `${spec} ${config}`;
  const column = panels.get(key)?.viewColumn ?? ViewColumn.Beside;
  const title = `${check ? 'Check' : 'Explore'} ${basename(config ?? spec)}`;
  const media = Uri.joinPath(extension, 'media');
  const options = { enableScripts: true, retainContextWhenHidden: true, localResourceRoots: [media] };
  const panel = window.createWebviewPanel('mpcal.explorer', title, column, options);
  panels.get(key)?.dispose();
  panels.set(key, panel);
  const { webview } = panel;
  const post = (message: PanelReply): void => {
    if (panels.get(key) === panel) void webview.postMessage(message);
  };
  const isShown = (file: string): boolean =>
    [data.source, data.config, ...data.modules.map(([, module]) => module)].some(
      (text) => text?.name === file,
    );
  /** Returns true if the files on disk have changed. The view then opens them, and repeats a running check. */
  const follow = (): boolean => {
    data = read();
    const isEdited = threads.follow({ ...data, folder });
    if (isEdited) post({ kind: 'edited' });
    return isEdited;
  };
  const poll = setInterval(() => {
    let isOutdated = workspace.textDocuments.some(
      (one) => one.isDirty && isShown(relative(folder, one.fileName)),
    );
    try {
      if (panel.visible) follow();
    } catch {
      // A file is gone or unreadable. Check says which.
      isOutdated = true;
    }
    panel.title = isOutdated ? `${title} (outdated)` : title;
  }, pollMilliseconds);
  panel.onDidDispose(() => {
    if (panels.get(key) === panel) panels.delete(key);
    clearInterval(poll);
    void threads.close();
  });

  let stop = (): void => undefined;
  const ask = async (request: SessionRequest, answer: (reply: SessionReply) => void): Promise<void> => {
    // A verdict would be taken for one on the text in the editor.
    if (request.kind === 'check') {
      let isStopped = false as boolean;
      stop = () => void (isStopped = true);
      await saveSpecs();
      if (isStopped || panels.get(key) !== panel || follow()) return;
    }
    stop = threads.ask(request, answer);
  };
  webview.onDidReceiveMessage((message: PanelRequest) => {
    if (message.kind === 'stop') stop();
    else if (message.kind === 'ask') {
      const { connection, request } = message;
      const answer = (reply: SessionReply): void => post({ kind: 'reply', connection, reply });
      ask(request, answer).catch((error: Error) => answer({ kind: 'failed', message: error.message }));
    } else if (isShown(message.place.file)) {
      const { file, line, column } = message.place;
      const selection = new Range(line - 1, column - 1, line - 1, column - 1);
      void window.showTextDocument(Uri.file(resolve(folder, file)), {
        selection,
        viewColumn: ViewColumn.One,
      });
    } else void window.showInformationMessage(`${message.place.file} is built into mpcal-ts.`);
  });
  webview.html = pageOf(webview, Uri.joinPath(media, 'panel.js'), check);
}

function pageOf(webview: Webview, script: Uri, check: boolean): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src ${webview.cspSource}">
<body data-check="${check}"><script type="module" src="${webview.asWebviewUri(script).toString()}"></script></body>
</html>`;
}
