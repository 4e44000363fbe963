/** The script of the explorer in VS Code. tools/vscode/panel.ts is the other end. */
import type { PanelReply, PanelRequest, SessionReply } from '../../../checker/session/protocol.ts';
import { showExplorer } from '../view/index.tsx';

declare function acquireVsCodeApi(): { postMessage(message: PanelRequest): void };

const host = acquireVsCodeApi();
const { body, documentElement } = document;

/** VS Code names its theme in a class of the body. */
function followTheme(): void {
  const isLight =
    body.classList.contains('vscode-light') || body.classList.contains('vscode-high-contrast-light');
  documentElement.style.colorScheme = isLight ? 'light' : 'dark';
}
followTheme();
new MutationObserver(followTheme).observe(body, { attributeFilter: ['class'] });
Object.assign(body.style, { margin: 0, padding: 0 });
const element = body.appendChild(document.createElement('div'));
element.style.height = '100vh';

/** A reply may still arrive after its connection was closed. */
let connection = 0;
let receive: (reply: SessionReply) => void = () => undefined;
addEventListener('message', ({ data }: MessageEvent<PanelReply>) => {
  if (data.kind === 'edited') explorer.reload();
  else if (data.connection === connection) receive(data.reply);
});

const explorer = showExplorer(element, {
  check: body.dataset['check'] === 'true',
  onSource: (place) => host.postMessage({ kind: 'source', place }),
  connect: (receiver) => {
    receive = receiver;
    return {
      send: (request) => host.postMessage({ kind: 'ask', connection, request }),
      close: () => {
        connection += 1;
        host.postMessage({ kind: 'stop' });
      },
    };
  },
});
