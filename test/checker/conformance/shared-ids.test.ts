import { expect, it } from 'vitest';
import { validateRun } from '../../../checker/index.ts';
import type { ConformanceReport } from '../../../checker/index.ts';
import { parsed, specOf } from './mail.ts';
import { end, recordings } from './recordings.ts';

const run = recordings(
  [1, 70, 80].map((id) => ({ of: `AUser(${id})@n${id}`, lines: ['go -> Done: write timer = TRUE', end] })),
);

function validated(
  sets: readonly string[],
  constants: string,
  ids: readonly string[] = [],
  logs = run,
): ConformanceReport {
  const processes = sets.map(
    (set, at) => `process (P${at} \\in ${set}) == instance AUser(ref t) mapping t via Timer;`,
  );
  const text = `---- MODULE users ----
EXTENDS Naturals
CONSTANTS Members, Guests
Both == Members \\cup Guests
Late == 5..6
(* --mpcal users {
  mapping macro Timer { read { $variable := $variable + 1; yield TRUE; } write { yield $variable; } }
  archetype AUser(ref timer) { go: either { timer := TRUE; } or { await timer; } }
  variables t = 0;
  ${processes.join('\n')}
} *)
====`;
  return validateRun(specOf('users', text, constants && `CONSTANTS ${constants}`), logs, { ids });
}

const found = {
  result: 'conforms',
  notes: expect.arrayContaining(['Ids from the logs: Guests = {70, 80}.']),
};

it.each([
  [['Members', 'Guests'], ''],
  [['Members \\cup Guests'], 'Guests = {}'],
  [['Guests \\union {1}'], 'Guests = {9}'],
  [['UNION {Members, Guests}'], ''],
  [['Both'], ''],
  [['1..2', 'Guests'], ''],
])('with %j, a set gets the ids that no other has', (sets, guests) => {
  expect(validated(sets, `Members = {1, 2} ${guests}`)).toMatchObject(found);
});

it('does the same for a step log', () => {
  const lines = [1, 70, 80].map((process) => `${JSON.stringify({ process, label: 'go' })}\n`);
  expect(validated(['Both'], 'Members = {1}', [], parsed([['run.jsonl', lines.join('')]]))).toMatchObject(
    found,
  );
});

it('recommends only the flags that work', () => {
  const sets = ['Members \\cup Late'];
  const constants = 'Members = {1} Guests = {}';
  expect(() => validated(sets, constants)).toThrow('with --ids Members or --ids Late.');
  for (const name of ['Members', 'Late']) expect(validated(sets, constants, [name]).result).toBe('conforms');
  expect(() => validated(['1..2'], constants)).toThrow(/with -c or --const\.$/);
});

it('does not guess between two sets', () => {
  expect(() => validated(['Both'], '')).toThrow(
    "--const 'Members={...}', or give it all with --ids Members.",
  );
  expect(validated(['Both'], '', ['Members']).result).toBe('conforms');
});

it('does not count the writes to a shared timer as messages', () => {
  expect(validated(['Both'], 'Members = {1}').notes.join()).not.toContain('never received');
});
