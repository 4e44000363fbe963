import { randomUUID } from 'node:crypto';
import { openNode } from 'mpcal-ts/runtime';
import { Job, newAWorker, Output } from '../../generated/jobqueue/jobqueue.ts';

async function shout({ payload }: Job): Promise<string> {
  if (payload === '') throw new Error('there is nothing to shout');
  return payload.toUpperCase();
}

const { BROKER = '127.0.0.1:7500', WORKER = randomUUID() } = process.env;

const node = await openNode({ self: WORKER, peers: { broker: BROKER } });
const work = node.task(shout, { input: Job, output: Output });

process.once('SIGINT', () => void node.close());
await node.run(newAWorker, { params: { net: node.relaxedMailboxes(Job), work, timeout: node.timer(200) } });
