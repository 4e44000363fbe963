import { once } from 'node:events';
import { PerformanceObserver } from 'node:perf_hooks';
import { Worker } from 'node:worker_threads';
import type { ProfileMemory } from '../model/index.ts';

const INTERVAL_MILLISECONDS = 0.5;

/** The check runs while its main thread is not idle, which is activity 0. */
const script = `
  const { parentPort, workerData } = require('node:worker_threads');
  const { current, samples, ticks, isStopped } = workerData;
  parentPort.postMessage('ready');
  while (Atomics.wait(isStopped, 0, 0, ${INTERVAL_MILLISECONDS}) === 'timed-out') {
    if (Atomics.load(current[0], 0) === 0) continue;
    ticks[0] += 1;
    for (const activity of current) samples[Atomics.load(activity, 0)] += 1;
  }`;

export interface Sampler {
  /** Returns the seconds for which JavaScript's garbage collector has paused this thread. It may be called again. */
  stop(): Promise<number>;
}

/** Starts a thread that counts the activities of all others. */
export async function startSampler(memory: ProfileMemory): Promise<Sampler> {
  const isStopped = new Int32Array(new SharedArrayBuffer(4));
  const thread = new Worker(script, { eval: true, execArgv: [], workerData: { ...memory, isStopped } });
  await once(thread, 'message');
  const ended = once(thread, 'exit');
  let pauseMilliseconds = 0;
  const add = (pauses: readonly { readonly duration: number }[]): void => {
    for (const { duration } of pauses) pauseMilliseconds += duration;
  };
  const observer = new PerformanceObserver((list) => add(list.getEntries()));
  observer.observe({ type: 'gc' });
  return {
    async stop() {
      Atomics.store(isStopped, 0, 1);
      Atomics.notify(isStopped, 0);
      await ended;
      add(observer.takeRecords());
      observer.disconnect();
      return pauseMilliseconds / 1000;
    },
  };
}
