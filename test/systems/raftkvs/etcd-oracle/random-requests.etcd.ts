import { expect, it } from 'vitest';
import { AnswerKinds } from './answer-kinds.ts';
import { compare, reproducer, shrunk } from './comparison.ts';
import type { Comparison } from './comparison.ts';
import { randomSteps } from './random-steps.ts';
import { writeRecording } from './recording.ts';
import type { Exchange } from './steps.ts';

const firstSeed = Number(process.env['SEED'] ?? 1);
const count = Number(process.env['COUNT'] ?? 3000);

/** Each sequence has its own seed and its own stores. */
const sequenceLength = 500;
const concurrentSequences = 6;
const recordedSequences = 3;

async function report(seed: number, difference: Comparison): Promise<never> {
  const shortest = await shrunk(difference);
  const steps = `SEED=${seed} differs at the last of these steps:\n${reproducer(shortest)}\n`;
  expect(shortest.ours, steps).toEqual(shortest.exchanges.at(-1)?.answer);
  expect.fail(`${steps}Both stores broke off: ${JSON.stringify(shortest.ours)}`);
}

it(
  `answers ${count} random requests like etcd, from seed ${firstSeed}`,
  { timeout: 120_000 + 50 * count },
  async () => {
    const kinds = new AnswerKinds();
    const recorded: (readonly Exchange[])[] = [];
    const differences = new Map<number, Comparison>();
    let started = 0;
    let compared = 0;
    const work = async (): Promise<void> => {
      while (differences.size === 0 && started * sequenceLength < count) {
        const index = started++;
        const comparison = await compare(randomSteps(firstSeed + index, sequenceLength));
        if (comparison.ours !== undefined) differences.set(firstSeed + index, comparison);
        if (index < recordedSequences) recorded[index] = comparison.exchanges;
        for (const exchange of comparison.exchanges) kinds.add(exchange);
        compared += comparison.exchanges.length;
        if (index % 10 === 9) console.log(`compared ${compared} requests`);
      }
    };
    await Promise.all(Array.from({ length: concurrentSequences }, work));
    for (const [seed, difference] of differences) await report(seed, difference);
    // One sequence is enough to repeat a difference, but too short for every kind of answer.
    if (started >= recordedSequences)
      expect(kinds.missing(), 'the kinds of answer that never occurred').toEqual([]);
    if (process.env['MPCAL_REWRITE_GOLDEN'] === '1') writeRecording(recorded);
  },
);
