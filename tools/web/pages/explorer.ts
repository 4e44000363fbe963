/** The script of the page that `mpcal-ts explore` serves. The fragment of its address holds the path. */
import type { ExplorerPage, SessionReply, SessionRequest } from '../../../checker/session/protocol.ts';
import { showExplorer } from '../view/index.tsx';
import type { Connect } from '../view/index.tsx';
import { wholePage } from './page.ts';

const { data, element } = wholePage<ExplorerPage>();
const pollMilliseconds = 700;
let { version } = data;

/** Asks the server for the version of the spec, and opens it if it is new. Returns true if it was. */
async function followEdits(): Promise<boolean> {
  const response = await fetch('version');
  const latest = response.ok ? Number(await response.text()) : version;
  if (latest === version) return false;
  version = latest;
  explorer.reload();
  return true;
}

/** It ends with the server. */
async function poll(): Promise<void> {
  if (!document.hidden) await followEdits();
  setTimeout(() => void poll().catch(() => undefined), pollMilliseconds);
}

/** The server answers with one reply on each line. It ends the evaluation if the request is aborted. */
async function post(
  request: SessionRequest,
  signal: AbortSignal,
  receive: (reply: SessionReply) => void,
): Promise<void> {
  const response = await fetch(`session/${version}`, {
    method: 'POST',
    body: JSON.stringify(request),
    signal,
  });
  if (response.status === 409 && (await followEdits())) return;
  if (!response.ok || response.body === null)
    return receive({ kind: 'failed', message: await response.text() });
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = (rest + chunk.value).split('\n');
    rest = lines.pop() ?? '';
    for (const reply of lines.map((line) => JSON.parse(line) as SessionReply))
      // An edit ends the sessions of the old text.
      if (reply.kind !== 'failed' || !(await followEdits())) receive(reply);
  }
}

const connect: Connect = (receive) => {
  const controller = new AbortController();
  const message =
    'The server does not answer. Run mpcal-ts explore again, and open the address that it prints.';
  return {
    send: (request) =>
      void post(request, controller.signal, receive).catch(() => receive({ kind: 'failed', message })),
    close: () => controller.abort(),
  };
};

/** A damaged number becomes one that fits no move. */
const pathInAddress = (): readonly number[] =>
  location.hash.length <= 1
    ? []
    : location.hash
        .slice(1)
        .split('.')
        .map((part) => (/^\d{1,9}$/.test(part) ? Number(part) : -1));

document.title = data.title;
const path = pathInAddress();
const explorer = showExplorer(element, {
  connect,
  ...(path.length > 0 ? { path } : { check: data.check, replay: data.replay }),
  onPath: (shown) => history.replaceState(undefined, '', `#${shown.join('.')}`),
});
void poll().catch(() => undefined);
addEventListener('hashchange', () => explorer.open(pathInAddress()));
