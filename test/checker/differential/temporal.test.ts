/** Compares the checker with TLC's recorded verdicts on random temporal models. temporal.tlc.ts records them again. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { oneIn } from '../../bulk.ts';
import { digestOf, recordingOf } from './answers.ts';
import { judge, recordedTemporalModels, temporalModelOf } from './temporal-verdicts.ts';

const rows = readFileSync(recordingOf('temporal'), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => line.split('\t') as [seed: string, digest: string, merged: string, unmerged: string]);

it('the random temporal models are those whose verdicts were recorded', () => {
  expect(rows).toHaveLength(recordedTemporalModels);
  expect(
    rows
      .filter(([seed, digest]) => digestOf(temporalModelOf(Number(seed)).files) !== digest)
      .map(([seed]) => seed),
    'The generator has changed. Record the verdicts again: see CONTRIBUTING.md.',
  ).toEqual([]);
});

it.each(oneIn(4, rows))(
  "a random temporal model gets TLC's verdict: seed %s",
  async (seed, _, merged, unmerged) => {
    await judge(temporalModelOf(Number(seed)), { merged, unmerged });
  },
);
