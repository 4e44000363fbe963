import type { CheckRequest, CheckStatus } from './messages.ts';

function element<T extends HTMLElement>(id: string): T {
  return document.getElementById(id) as T;
}

/** Each check has a worker of its own, so that Stop also ends an evaluation that never returns. */
let worker: Worker | undefined;

function stateItem(text: string): HTMLElement {
  const [heading = '', ...lines] = text.split('\n');
  const item = document.createElement('li');
  item.appendChild(document.createElement('strong')).textContent = heading;
  item.appendChild(document.createElement('pre')).textContent = lines.join('\n');
  return item;
}

function show({ kind, verdict, details, states }: CheckStatus): void {
  if (kind !== 'running') worker?.terminate();
  element<HTMLButtonElement>('check').disabled = kind === 'running';
  element<HTMLButtonElement>('stop').disabled = kind !== 'running';
  element('verdict').className = kind;
  element('verdict').textContent = verdict;
  element('details').textContent = details.join('\n');
  element('trace').replaceChildren(...states.map(stateItem));
}

function showFailure(cause: unknown): void {
  show({ kind: 'failed', verdict: 'The checker could not run', details: [String(cause)], states: [] });
}

async function check(): Promise<void> {
  show({ kind: 'running', verdict: 'Checking…', details: [], states: [] });
  const own = new Worker('worker.js', { type: 'module' });
  worker = own;
  own.addEventListener('message', ({ data }: MessageEvent<CheckStatus>) => show(data));
  own.addEventListener('error', ({ message }) => showFailure(message ?? 'worker.js did not load.'));
  const files = new Map<string, string>();
  for (const file of element<HTMLInputElement>('files').files ?? []) files.set(file.name, await file.text());
  const textOf = (id: string): string => element<HTMLTextAreaElement>(id).value;
  own.postMessage({ spec: textOf('spec'), config: textOf('config'), files } satisfies CheckRequest);
}

element('check').addEventListener('click', () => void check().catch(showFailure));
element('stop').addEventListener('click', () => {
  show({
    kind: 'incomplete',
    verdict: 'Stopped before the end',
    details: [element('details').innerText],
    states: [],
  });
});
show({ kind: 'incomplete', verdict: 'Press Check to explore the spec.', details: [], states: [] });
