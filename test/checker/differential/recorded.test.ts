/** Compares the checker with TLC's recorded answers. live.tlc.ts asks TLC itself, and records them again. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { oneIn } from '../../bulk.ts';
import { digestOf, kinds, ownAnswer, recordingOf } from './answers.ts';
import { algorithmCases } from './cases.ts';

it.each(algorithmCases)('as in pcal.trans, $name', async ({ files, answer }) => {
  expect(await ownAnswer(files)).toBe(answer);
});

describe.each(kinds)('random $kind', ({ kind, recorded, make }) => {
  const rows = readFileSync(recordingOf(kind), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => line.split('\t') as [seed: string, digest: string, answer: string]);

  it('are those whose answers were recorded', () => {
    expect(rows).toHaveLength(recorded);
    expect(
      rows.filter(([seed, digest]) => digestOf(make(Number(seed))) !== digest).map(([seed]) => seed),
      'The generator has changed. Record the answers again: see CONTRIBUTING.md.',
    ).toEqual([]);
  });

  it.each(oneIn(4, rows))("get TLC's answer: seed %s", async (seed, _, answer) => {
    const files = make(Number(seed));
    expect(await ownAnswer(files), Object.values(files).join('\n')).toBe(answer);
  });
});
