import { expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;
const settings = await withSettings('{}');
const named = [expect.stringMatching(/the ToString at Spec.tla:\d+:\d+ writes a stored set/)];

const writing = (locals: string, operand: string, global = '0', argument = '0'): Case => ({
  algorithm: tla`define { Ids == 1..3 }
    archetype A(ref shared, given) variables ${locals}, text = ""; { a: skip; b: text := ToString(${operand}) }
    variables global = ${global};
    process (P \in 1..2) == instance A(ref global, ${argument});`,
  options: settings,
});

it.each<Parameters<typeof writing>>([
  ['s = 1..3', 's'],
  ['s = Ids', '<<s>>'],
  ['s = UNION {1..3}', 's'],
  ['s = << << << <<1..3>> >> >> >>', 's'],
  ['s = << << << <<1..3>> >> >> >>', 's[1][1][1][1]'],
  ['s = SUBSET {"a"}', 's'],
  [tla`s = {1} \X {2}`, 's'],
  ['s = [{1} -> {2}]', 's'],
  ['s = DOMAIN <<"a", "b">>', 's'],
  ['s = 1..3', tla`s \ {}`],
  ['s = [free |-> 1..3]', 's'],
  ['s = [free |-> 1..3]', 's.free'],
  [tla`s = [i \in {1} |-> 1..3]`, 's[1]'],
  ['s = 0', 'shared', 'Ids'],
  ['s = 0', 'shared.free', '[free |-> 1..3]'],
  ['s = 0', 'given', '0', 'Ids'],
])('a text of a stored set is doubted: %s, %s', async (...parts) => {
  expect(await notesOf('set-text', writing(...parts))).toEqual(named);
});

it.each<Parameters<typeof writing>>([
  ['s = 1..3', tla`{x : x \in s}`],
  ['s = {1, 2, 3}', 's'],
  ['s = 3', '1..s'],
  ['s = 0', 'Ids'],
  ['s = 0', 'self'],
  [tla`s \in {1, 2}`, 's'],
  [tla`s \in 1..2`, 's'],
  ['s = 1..3', 'Cardinality(s)'],
  ['s = 1..3', tla`CHOOSE x \in s : TRUE`],
  ['s = [free |-> 1..3, count |-> 3]', 's.count'],
  [tla`s = [i \in 1..3 |-> i]`, 's'],
  ['s = 0', 'shared[1]', tla`[i \in Ids |-> 0]`],
])('a text that is the same in a program is not: %s, %s', async (...parts) => {
  expect(await notesOf('set-text', writing(...parts))).toEqual([]);
});

it('without settings, the note fails no check', async () => {
  const given = { ...writing('s = 1..3', 's'), options: { requireCoverage: true } };
  expect(await notesOf('host', given)).toEqual(named);
});
