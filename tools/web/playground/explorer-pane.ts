import type { Route, SessionReply } from '../../../checker/session/index.ts';
import { showExplorer } from '../view/index.tsx';
import type { Pane, PaneSetting } from './pane.ts';
import { startWorker } from './start-worker.ts';

/** A worker cannot measure its memory, and takes the tab with it when it runs out. */
const mostStates = 5_000_000;

/** Shows the explorer at the end of a path, or with the result of a check. */
export function showSession({ host, project, onSource, notify }: PaneSetting, start: Route | 'check'): Pane {
  let path = start === 'check' ? [] : start;
  const explorer = showExplorer(host, {
    path,
    check: start === 'check',
    onSource,
    onPath: (taken) => (path = taken),
    connect: (receive) =>
      startWorker<SessionReply>({ kind: 'session', project }, (reply) => {
        receive(reply);
        if (reply.kind !== 'progress' || reply.distinct < mostStates) return;
        explorer.stop();
        notify(
          'This model is too large for a browser, or infinite. Add a CONSTRAINT, or use mpcal-ts check.',
        );
      }),
  });
  return { path: () => path, close: () => explorer.close() };
}
