import { randomUUID } from 'node:crypto';
import { openNode } from 'mpcal-ts/runtime';
import { newAWorker } from '../../generated/jobqueue/jobqueue.ts';
import type { Job } from '../../generated/jobqueue/jobqueue.ts';

async function shout({ payload }: Job): Promise<string> {
  if (payload === '') throw new Error('there is nothing to shout');
  return payload.toUpperCase();
}

const { BROKER = '127.0.0.1:7500', WORKER = randomUUID() } = process.env;

const node = await openNode({ self: WORKER, peers: { broker: BROKER }, strict: true });

process.once('SIGINT', () => void node.close());
await node.run(newAWorker, { params: { work: shout, timeout: 200 } });
