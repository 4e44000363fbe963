/** A process with a healthy job that never ends and makes much garbage, and a job that does what its id says. */
import { setTimeout as sleep } from 'node:timers/promises';
import * as rt from '../../../../runtime/index.ts';
import { openPostgresStorage } from '../../../../runtime/postgres/index.ts';

export type Place = { readonly directory: string } | { readonly url: string; readonly schema: string };

const kept: number[][] = [];
const megabyte = (): number[] => new Array<number>(125_000).fill(0);
function exhaust(): never {
  for (;;) kept.push(megabyte());
}

const tasks: Record<string, () => unknown> = {
  exit: () => sleep(20).then(() => process.exit(1)),
  throw: () => new Promise(() => setImmediate(() => void JSON.parse('bad'))),
  reject: () => new Promise(() => void Promise.reject(new Error('bad'))),
  heap: () => sleep(20).then(exhaust),
  async leak() {
    for (;;) await sleep(2, kept.push(megabyte()));
  },
  kill: () => sleep(20).then(() => process.kill(process.pid, 'SIGKILL')),
  async healthy() {
    for (let round = 0; round < 200; round += 1) await sleep(2, megabyte());
    await sleep(1e6);
  },
};

/** Prints the jobs once the other one has ended. */
export async function main(
  factory: (bindings: { self: string; params: object }) => rt.MPCalContext,
): Promise<void> {
  const [place, id] = JSON.parse(process.argv[2] as string) as [Place, string];
  const node = await rt.openNode({
    self: 'jobs',
    ...('url' in place ? { storage: await openPostgresStorage(place.url, { schema: place.schema }) } : place),
  });
  const untyped = { constants: { Compute: (self: string) => self === 'section' && exhaust() } };
  const jobs = await node.instances('job', factory, {
    ...untyped,
    params: (self) => ({ work: node.task(() => tasks[self]?.()), clock: node.clock }),
  });
  await jobs.start('healthy', { due: 0 });
  await jobs.start(id, { due: Date.now() + 200 });
  await jobs.wait(id);
  console.log(JSON.stringify([await jobs.get(id), await jobs.get('healthy')]));
  await node.close();
  process.exit();
}
