/**
 * `make fuzz` tests COUNT mutated inputs, starting at SEED, on one core. It prints its progress and each failure with
 * its seed, and exits with 1 if any failed. `npx tsx test/fuzz/run.ts --seed N` shows the input and the failure of one
 * seed.
 *
 * This thread is the watchdog of a worker thread. An input that takes too much time or memory counts as a failure, and
 * a new worker continues with the next seed.
 */
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import { inputOf, problemOf } from './campaign.ts';
import { corpus } from './corpus.ts';
import { currentSeed } from './progress.ts';
import type { Found, Task } from './progress.ts';

/** For the whole process, which loads the compiler in both threads. The worker's heap has a lower limit of its own. */
const memoryLimitBytes = 1024 * 1024 * 1024;
/** Measured in CPU time, so that a busy machine does not look like a hang. */
const patienceMilliseconds = 5000;
const watchMilliseconds = 500;
const reportInputs = 10_000;

const [option, value] = process.argv.slice(2);

if (option === '--seed') {
  const input = inputOf(Number(value), await corpus());
  console.log(input.text);
  if (input.config !== undefined) console.log(input.config);
  console.log(`${input.subject}, from ${input.from.join(' and ')}`);
  console.log((await problemOf(input)) ?? 'no failure');
} else {
  const count = Number(process.env['COUNT'] ?? 1_000_000);
  const first = Number(process.env['SEED'] ?? 1);
  process.exitCode = (await campaign(first, first + count)) > 0 ? 1 : 0;
}

/** Tests the seeds in [first, end) and returns the number of failures. */
async function campaign(first: number, end: number): Promise<number> {
  const began = performance.now();
  let failures = 0;
  let reported = first;
  const fail = ({ seed, what }: Found): void => {
    failures += 1;
    console.log(`seed ${seed}: ${what}`);
  };
  const onSeed = (seed: number): void => {
    if (seed - reported < reportInputs && seed < end) return;
    reported = seed;
    const rate = (1000 * (seed - first)) / (performance.now() - began);
    const { maxRSS } = process.resourceUsage();
    console.log(
      `${seed - first} inputs, ${failures} failures, ${rate.toFixed(0)} per second, at most ${Math.round(maxRSS / 1024)} MB`,
    );
  };
  for (let next = first; next < end;) {
    const { reached, problem } = await watchedRange(next, end, fail, onSeed);
    if (problem !== undefined) fail({ seed: reached, what: problem });
    next = problem === undefined ? end : reached + 1;
  }
  onSeed(end);
  return failures;
}

interface Ended {
  readonly reached: number;
  /** The reason that the worker ended early. */
  readonly problem: string | undefined;
}

function watchedRange(
  first: number,
  end: number,
  onFound: (found: Found) => void,
  onSeed: (seed: number) => void,
): Promise<Ended> {
  const memory = new SharedArrayBuffer(4);
  const cells = new Int32Array(memory);
  // Loading the compiler and the corpus is not the time of the first input.
  const starting = first - 1;
  cells[currentSeed] = starting;
  const worker = newWorker({ first, end, memory });
  let since = cpuMilliseconds();
  let watched = starting;
  return new Promise((resolve, reject) => {
    const finish = (problem: string | undefined): void => {
      clearInterval(watch);
      void worker.terminate().then(() => {
        resolve({ reached: Atomics.load(cells, currentSeed), problem });
      });
    };
    const watch = setInterval(() => {
      const seed = Atomics.load(cells, currentSeed);
      if (seed === starting) return;
      if (seed !== watched) since = cpuMilliseconds();
      watched = seed;
      onSeed(seed);
      if (cpuMilliseconds() - since > patienceMilliseconds)
        finish(`took more than ${patienceMilliseconds} ms`);
      else if (process.memoryUsage.rss() > memoryLimitBytes)
        finish(`takes more than ${memoryLimitBytes / 1024 / 1024} MB`);
    }, watchMilliseconds);
    worker.on('message', (found: Found | null) => {
      if (found === null) finish(undefined);
      else onFound(found);
    });
    worker.on('error', (error) => {
      if (Atomics.load(cells, currentSeed) === starting) reject(error);
      finish(String(error));
    });
  });
}

function cpuMilliseconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

function newWorker(workerData: Task): Worker {
  const loader = createRequire(import.meta.url)
    .resolve('tsx/esm/api')
    .replace(/cjs$/, 'mjs');
  const entry = new URL('./worker.ts', import.meta.url);
  const script = `import(${JSON.stringify(pathToFileURL(loader).href)})
    .then(({ register }) => (register(), import(${JSON.stringify(entry.href)})));`;
  // Use the main thread's stack size, which is smaller than a worker's default.
  return new Worker(script, {
    eval: true,
    workerData,
    resourceLimits: { maxOldGenerationSizeMb: 256, stackSizeMb: 1 },
  });
}
