/** Helpers for all subjects: the sizes of their data, and the way to run many operations. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Site } from './subject.ts';

export interface Size {
  readonly valueBytes: number;
  readonly values: number;
}

/** Lets the seed choose a size of value, and takes as many values as both limits allow. */
export function chooseSize(site: Site, most: { readonly values: number; readonly bytes: number }): Size {
  const valueBytes = site.choose('bytes per value:', [100, 1_000, 10_000, 100_000]);
  return { valueBytes, values: Math.max(1, Math.min(most.values, Math.floor(most.bytes / valueBytes))) };
}

/** Runs an operation for each index below `count`, with at most `concurrency` under way. */
export async function repeat(
  count: number,
  concurrency: number,
  operation: (index: number) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < count) await operation(next++);
  };
  await Promise.all(Array.from({ length: concurrency }, work));
}

/** Waits for work that the product does by the clock, so that a reading does not depend on the machine's speed. */
export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await sleep(20);
}

/** The key of the nth value. Keys sort as their numbers do, and have one length. */
export function keyOf(number: number): string {
  return `key/${String(number).padStart(9, '0')}`;
}
