/** The entry of a thread that runs one session. The build writes it to dist/programs/explore.cjs. */
import { resolve } from 'node:path';
import { parentPort, workerData } from 'node:worker_threads';
import { hostSurroundings } from '../../../checker/host.ts';
import { MemoryGuard, filesOf, spillPlanFor } from '../../../checker/internals.ts';
import { startSession } from '../../../checker/session/index.ts';
import type { ThreadData } from './threads.ts';

const data = workerData as ThreadData;
const spill = new MemoryGuard(spillPlanFor());
const host = hostSurroundings();
const surroundings = { ...host, readText: (path: string) => host.readText(resolve(data.folder ?? '', path)) };
const answer = startSession(
  { ...filesOf(data), ...data.settings, surroundings },
  (reply) => parentPort?.postMessage(reply),
  { spill },
);
parentPort?.on('message', answer);
