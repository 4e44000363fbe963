import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { seededRandom } from '../../seeded-random.ts';
import { JobQueue } from './programs.ts';

const seed = Number(process.env['SEED'] ?? 1);
const jobs = 1000;
const kills = 50;
/** A `fetch` may never settle if the broker is killed during it, even though its connection has ended. */
const requestMilliseconds = 5_000;

it(`the job queue loses none of ${jobs} jobs in ${kills} kills (seed ${seed})`, async () => {
  const random = seededRandom(seed);
  const queue = await JobQueue.create({ LEASE: '500' });
  let broker = await queue.startBroker();
  const workers = [queue.start('worker'), queue.start('worker')];

  /** Repeats a request until it is answered, and never after that. */
  const submit = async (number: number): Promise<void> => {
    const isAccepted = (): Promise<boolean> =>
      queue
        .post({ id: `job-${number}`, payload: `text ${number}` }, AbortSignal.timeout(requestMilliseconds))
        .then(
          ({ ok }) => ok,
          () => false,
        );
    while (!(await isAccepted())) await sleep(20);
  };

  // Each kill hits while a share of the jobs is being submitted and run.
  for (let round = 0; round < kills; round += 1) {
    const numbers = Array.from({ length: jobs / kills }, (_, position) => (round * jobs) / kills + position);
    const submitted = Promise.all(numbers.map((number) => sleep(250 * random()).then(() => submit(number))));
    await sleep(50 + 200 * random());
    const victim = Math.floor(5 * random());
    await queue.stop(workers[victim] ?? broker, 'SIGKILL');
    if (victim < workers.length) workers[victim] = queue.start('worker');
    else broker = await queue.startBroker();
    await submitted;
  }

  for (let number = 0; number < jobs; number += 1) {
    const done = { state: 'done', output: `TEXT ${number}` };
    await expect.poll(() => queue.status(`job-${number}`), { timeout: 30_000 }).toEqual(done);
  }
});
