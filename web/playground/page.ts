import { byId, element } from '../dom.ts';
import type { CheckRequest, CheckStatus } from './messages.ts';

/** Each check has a worker of its own, so that Stop also ends an evaluation that never returns. */
let worker: Worker | undefined;

function stateItem(text: string): HTMLElement {
  const [heading = '', ...lines] = text.split('\n');
  return element('li', {}, element('strong', {}, heading), element('pre', {}, lines.join('\n')));
}

function show({ kind, verdict, details, states }: CheckStatus): void {
  if (kind !== 'running') worker?.terminate();
  byId<HTMLButtonElement>('check').disabled = kind === 'running';
  byId<HTMLButtonElement>('stop').disabled = kind !== 'running';
  byId('verdict').className = kind;
  byId('verdict').textContent = verdict;
  byId('details').textContent = details.join('\n');
  byId('trace').replaceChildren(...states.map(stateItem));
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
  for (const file of byId<HTMLInputElement>('files').files ?? []) files.set(file.name, await file.text());
  const textOf = (id: string): string => byId<HTMLTextAreaElement>(id).value;
  own.postMessage({ spec: textOf('spec'), config: textOf('config'), files } satisfies CheckRequest);
}

byId('check').addEventListener('click', () => void check().catch(showFailure));
byId('stop').addEventListener('click', () => {
  show({
    kind: 'incomplete',
    verdict: 'Stopped before the end',
    details: [byId('details').innerText],
    states: [],
  });
});
show({ kind: 'incomplete', verdict: 'Press Check to explore the spec.', details: [], states: [] });
