/** `check --settings` doubts arithmetic that only the real constants may take beyond 2^53. */
import { expect, it } from 'vitest';
import { notesOf, specOf, textsOf } from './start-notes.ts';

const specWith = (steps: string): string =>
  specOf(
    `archetype A(ref clock, ref out, weight) variables last = 0, spent, tries = 0; { a: ${steps} }
    process (P = 1) == instance A(NewClock(2), <<>>, K) mapping @1 via Clock mapping @2 via OutputChannel;`,
    'INSTANCE FiniteSetsExt  INSTANCE TLC  CONSTANT K  Bytes == 1024 * K',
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
  ['a rate in a definition', 'out := clock * Bytes', 100],
  ['a rate that is passed as an argument', 'out := clock * weight', 12_500],
  ['a product that a variable passes on', 'spent := clock * K; out := spent * 1000', 100],
  ['a product that a field passes on', 'spent := [sum |-> clock * K]; out := spent.sum * 1000', 100],
  ['a duration that stands for never', 'out := clock + K', Number.MAX_SAFE_INTEGER],
  ['a square', 'out := K * K', 100_000_000],
  ['a negative rate', 'out := clock * K', -12_500],
  ['an update of an element', 'spent := <<clock>>; b: spent := [spent EXCEPT ![1] = @ * K]', 12_500],
  [
    'a time that a record passes around',
    'spent := [at |-> clock]; b: out := spent.at + 1; last := spent.at; spent := [at |-> last]; c: out := last * K',
    12_500,
  ],
  ['a power of a capped counter', 'out := 2^tries; tries := Min({tries + 1, K})', 60],
  ['an update of a field', 'spent := [at |-> clock]; b: spent := [spent EXCEPT !.at = @ * K]', 5500],
  ['a counter that is compared in a sum', 'while (tries + 1 < K) { out := 2^tries; tries := tries + 1 }', 60],
  ['a counter in a range', 'while (tries \\in 0..K) { out := 2^tries; tries := tries + 1 }', 60],
  ['a power', 'out := 2^K', 60],
  ['a power of a counter', 'while (tries < K) { out := 2^tries; tries := tries + 1 }', 60],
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

it('so is a field of a constant, and the note names only that constant', async () => {
  const spec = specWith('out := <<clock * Limits.rate, K + 1>>').replace('CONSTANT K', 'CONSTANT K, Limits');
  const yaml = 'constants: { K: 5, Limits: { rate: 12500 } }';
  const notes = await notesOf(spec, yaml, '--const', 'K=1', '--const', 'Limits=[rate |-> 1]');
  expect(textsOf(notes, 'overflow')).toEqual([
    expect.stringContaining('with Limits = [rate |-> 12500], although'),
  ]);
});

it('the fields of a constant do not lend each other their sizes', async () => {
  const spec = specWith('out := Limits.pause * 2^Limits.tries').replace('CONSTANT K', 'CONSTANT K, Limits');
  const yaml = 'constants: { K: 1, Limits: { tries: 5, pause: 100 } }';
  const flags = ['--const', 'K=1', '--const', 'Limits=[tries |-> 1, pause |-> 1]'];
  expect(textsOf(await notesOf(spec, yaml, ...flags), 'overflow')).toEqual([]);
});

it('a value parameter is not, if the instance has that value too', async () => {
  const yaml = '{ constants: { K: 12500 }, archetypes: { A: { params: { weight: 12500 } } } }';
  expect(await doubtsOf('last := clock; out := (clock - last) * weight', yaml, 12_500)).toEqual([]);
});

it.each([
  ['a small rate', 'out := (clock - last) * K', 4000, 1],
  ['a limited exponent', 'while (tries < K) { out := 2^Min({tries, 10}); tries := tries + 1 }', 60, 1],
  [
    'a pause that grows with each try',
    'while (tries < 2) { tries := tries + 1; last := clock + tries * K; b: await clock >= last }',
    10_000,
    1,
  ],
  ['a table with many keys', 'spent := [job \\in 1..K |-> 3]; out := 2^spent[1]', 64, 1],
  [
    'a table with a time as its key',
    'with (now = clock) { spent := now :> 3; out := spent[now] * K }',
    9900,
    1,
  ],
  ['a number of times', 'spent := <<clock>>; out := Len(spent) * K', 12_500, 1],
  ['another field', 'spent := [at |-> clock, count |-> 2]; out := spent.count * K', 12_500, 1],
  ['a deadline', 'out := clock + 1000 * K', 86_400_000, 1],
  ['a time that is rounded', 'out := (clock \\div K) * K', 86_400_000, 1],
  ['a product without a time', 'out := K * 1000', 86_400_000, 1],
  ['a rate that the model has too', 'last := clock; out := (clock - last) * K', 12_500, 12_500],
])('%s is not', async (_, steps, real, inModel) => {
  expect(await doubtsOf(steps, withK(real), inModel)).toEqual([]);
});
