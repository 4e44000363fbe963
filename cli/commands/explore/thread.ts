/** The entry of a thread that runs one session. The build writes it to dist/programs/explore.cjs. */
import { parentPort, workerData } from 'node:worker_threads';
import { MemoryGuard, filesOf, spillPlanFor } from '../../../checker/internals.ts';
import { startSession } from '../../../checker/session/index.ts';
import type { ThreadData } from './threads.ts';

const data = workerData as ThreadData;
const spill = new MemoryGuard(spillPlanFor());
const answer = startSession(
  { ...filesOf(data), ...data.settings },
  (reply) => parentPort?.postMessage(reply),
  { spill },
);
parentPort?.on('message', answer);
