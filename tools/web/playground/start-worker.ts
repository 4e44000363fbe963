import type { Failed, Job } from './messages.ts';

export interface StartedWorker {
  send(message: unknown): void;
  /** Also ends an evaluation that never returns. No reply arrives afterwards. */
  close(): void;
}

/** A worker from a blob inherits the page's Content Security Policy. One from a file would need a header from the server. */
const script = URL.createObjectURL(
  new Blob([`import ${JSON.stringify(new URL('worker.js', import.meta.url))};`], { type: 'text/javascript' }),
);

export function startWorker<Reply>(job: Job, receive: (reply: Reply | Failed) => void): StartedWorker {
  const worker = new Worker(script, { type: 'module' });
  worker.onmessage = ({ data }: MessageEvent<Reply>) => receive(data);
  worker.onerror = ({ message }) =>
    receive({ kind: 'failed', message: message ?? 'worker.js did not load. Reload the page.' });
  worker.postMessage(job);
  return {
    send: (message) => worker.postMessage(message),
    close() {
      worker.onmessage = worker.onerror = null;
      worker.terminate();
    },
  };
}
