/** `check --settings` doubts arithmetic that only the real constants may take beyond 2^53. */
import { expect, it } from 'vitest';
import { notesOf, specOf, textsOf } from './start-notes.ts';

const specWith = (steps: string): string =>
  specOf(
    `archetype A(ref clock, ref out, weight) variables last = 0, spent; { a: ${steps} }
    process (P = 1) == instance A(NewClock(2), <<>>, 1) mapping @1 via Clock mapping @2 via OutputChannel;`,
    'CONSTANT K  Twice == 2 * K',
  );

async function doubtsOf(steps: string, yaml: string, inModel = 1): Promise<readonly string[]> {
  const notes = await notesOf(specWith(steps), yaml, '--const', `K=${inModel}`);
  return textsOf(notes, 'overflow');
}

const withK = (value: number): string => `constants: { K: ${value} }`;

it.each([
  ['a rate of the time since 0', 'out := (clock - last) * K', 12_500],
  ['the same through a variable', 'spent := clock - last; out := K * spent', 12_500],
  ['a rate with a further factor', 'out := clock * K * 8', 1000],
  ['a rate for each second', 'out := (clock \\div 1000 - last) * K', 12_500_000],
  ['a rate in a definition', 'out := clock * Twice', 12_500],
  ['a duration that stands for never', 'out := clock + K', Number.MAX_SAFE_INTEGER],
  ['a square', 'out := K * K', 100_000_000],
  ['a power', 'out := 2^K', 60],
])('%s is doubted', async (_, steps, real) => {
  expect(await doubtsOf(steps, withK(real))).toEqual([
    expect.stringContaining(`stays below 2^53 with K = ${real}`),
  ]);
});

it('so is a value parameter', async () => {
  const yaml = '{ constants: { K: 1 }, archetypes: { A: { params: { weight: 12500 } } } }';
  expect(await doubtsOf('out := clock * weight', yaml)).toEqual([
    expect.stringContaining('with A.weight = 12500'),
  ]);
});

it.each([
  ['a small rate', 'out := (clock - last) * K', 125, 1],
  ['a deadline', 'out := clock + 1000 * K', 86_400_000, 1],
  ['a time that is rounded', 'out := (clock \\div K) * K', 86_400_000, 1],
  ['a product without a time', 'out := K * 1000', 86_400_000, 1],
  ['a rate that the model has too', 'last := clock; out := (clock - last) * K', 12_500, 12_500],
])('%s is not', async (_, steps, real, inModel) => {
  expect(await doubtsOf(steps, withK(real), inModel)).toEqual([]);
});
