import { setTimeout } from 'node:timers/promises';
import { build } from 'hdr-histogram-js';
import { waitUntil } from './processes.ts';

/** Figures by the name of their row in a table. */
export type Figures = Readonly<Record<string, number>>;

/**
 * Makes calls at a fixed rate. Each latency counts from when its call was due, because a closed loop would hide stalls.
 * Throws if a call fails, or if answers are missing 20 s after the last call.
 */
export async function steadyLoad(
  perSecond: number,
  seconds: number,
  call: (index: number) => Promise<void>,
): Promise<Figures> {
  const microseconds = build({ bitBucketSize: 64, numberOfSignificantValueDigits: 3 });
  const begin = performance.now();
  const total = Math.ceil(perSecond * seconds);
  const failures: unknown[] = [];
  let lastAnswer = begin;
  let longestPause = 0;
  const record = (due: number): void => {
    const now = performance.now();
    microseconds.recordValue(Math.ceil(1000 * (now - due)));
    longestPause = Math.max(longestPause, now - lastAnswer);
    lastAnswer = now;
  };
  for (let index = 0; index < total && failures.length === 0; index += 1) {
    const due = begin + (1000 * index) / perSecond;
    while (performance.now() < due) await setTimeout(1);
    call(index).then(
      () => record(due),
      (error: unknown) => failures.push(error),
    );
  }
  await waitUntil(`catching up with ${perSecond} calls a second`, 20_000, () => {
    if (failures.length > 0) throw failures[0];
    return microseconds.totalCount === total;
  });
  return {
    'median latency, ms': microseconds.getValueAtPercentile(50) / 1000,
    '99th percentile, ms': microseconds.getValueAtPercentile(99) / 1000,
    '99.9th percentile, ms': microseconds.getValueAtPercentile(99.9) / 1000,
    'longest pause, ms': longestPause,
  };
}
