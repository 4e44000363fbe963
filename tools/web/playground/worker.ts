/** Does one job for the page. All jobs share this script, so the browser downloads the compiler once. */
import { BrowserMessageReader, BrowserMessageWriter, createConnection } from 'vscode-languageserver/browser';
import { startSession } from '../../../checker/session/index.ts';
import type { SessionRequest } from '../../../checker/session/index.ts';
import { startServer } from '../../editor/index.ts';
import { compiled, ran, textsOf } from './jobs.ts';
import type { Failed, Job } from './messages.ts';

function start(job: Job): void {
  switch (job.kind) {
    case 'language':
      // Every file of the project is open in an editor.
      return startServer(createConnection(new BrowserMessageReader(self), new BrowserMessageWriter(self)), {
        read: () => undefined,
        list: () => [],
      });
    case 'session': {
      const answer = startSession(textsOf(job.project), (reply) => postMessage(reply));
      return addEventListener('message', ({ data }: MessageEvent<SessionRequest>) => answer(data));
    }
    case 'compile':
      return postMessage(compiled(job.project));
    case 'run':
      return postMessage(ran(job.project, job.seed));
  }
}

addEventListener(
  'message',
  ({ data }: MessageEvent<Job>) => {
    try {
      start(data);
    } catch (error) {
      postMessage({
        kind: 'failed',
        message: error instanceof Error ? error.message : String(error),
      } satisfies Failed);
    }
  },
  { once: true },
);
