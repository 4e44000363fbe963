import { describe, expect, it } from 'vitest';
import type { NoteKind } from '../../../../checker/index.ts';
import { notesOf } from './specs.ts';

const tla = String.raw;

async function notesOnWraps(step: string, kind: NoteKind = 'short-clock'): Promise<readonly string[]> {
  const algorithm = tla`define { Minute(t) == t % 60 }
    archetype A(ref clock) variables last = Minute(clock), since = clock; { tick: ${step}; last := Minute(clock) }
    process (P = 1) == instance A(NewClock(2)) mapping @1 via Clock;`;
  return (await notesOf(kind, { algorithm })).filter((text) => text.includes('remainder'));
}

describe('a wait for a remainder of the time', () => {
  it.each([
    'await Minute(clock) > last',
    tla`await since >= 0 /\ last < clock % 60`,
    'await Minute(clock) >= last + 1',
    'since := Minute(clock); more: await Minute(clock) > since',
    'await Minute(clock) - last >= 1',
    'since := [minute |-> Minute(clock)]; more: await Minute(clock) > since.minute',
    'since := [job \\in {1} |-> Minute(clock)]; more: await Minute(clock) > since[1]',
    'since := clock % 59; more: await Minute(clock) >= since + 2',
    'since := clock % 2; more: await Minute(clock) < since',
    'last := Minute(clock) + 1; more: await last <= Minute(clock)',
  ])('is doubted if that must pass a stored one: %s', async (step) => {
    expect(await notesOnWraps(step)).toEqual([
      expect.stringMatching(/\(Spec.tla:5:\d+\). A real one starts again at 0/),
    ]);
  });

  it.each([
    'await Minute(clock) # last',
    'await Minute(clock) >= last',
    'await Minute(clock) > 1',
    'since := [minute |-> Minute(clock)]; more: await Minute(clock) >= since.minute',
    'since := clock % 59; more: await Minute(clock) >= since + 1',
    'since := clock % 2; more: await Minute(clock) > since',
    'await Minute(clock) - last >= 0',
    'await Minute(clock) > last - 1',
    'await clock - Minute(clock) > since; since := clock - Minute(clock)',
    'since := clock - Minute(clock); more: await clock - Minute(clock) > since',
    'await (Minute(clock) - last) % 60 >= 1',
    'await Minute(clock) >= (last + 1) % 60',
    'await clock > since',
    'either { await Minute(clock) > last } or { await clock > since + 1 }',
    'if (last < 59) { await Minute(clock) > last }',
    'await Minute(clock) > last; last := IF Minute(clock) = 59 THEN -1 ELSE Minute(clock); more: skip',
    tla`await Minute(clock) > last \/ Minute(clock) < last`,
    'since := IF Minute(clock) < last THEN clock ELSE since',
  ])('needs no such note for %s', async (step) => {
    expect(await notesOnWraps(step)).toEqual([]);
  });
});

describe('any other test of which remainder is larger', () => {
  it.each([
    'if (Minute(clock) <= last) { await FALSE }',
    tla`since := {[due |-> Minute(clock) + 1]}; more: with (job \in {one \in since : one.due <= Minute(clock)}) { skip }`,
    tla`since := {Minute(clock) + 1}; more: await \E due \in since : due <= Minute(clock)`,
  ])('is named: %s', async (step) => {
    expect(await notesOnWraps(step, 'scope')).toEqual([
      expect.stringMatching(/the test at Spec.tla:5:\d+ still works/),
    ]);
  });

  it.each(['await Minute(clock) # last', 'await Minute(clock) > 1', 'await Minute(clock) > last'])(
    'is not found in %s, or has the doubt',
    async (step) => {
      expect(await notesOnWraps(step, 'scope')).toEqual([]);
    },
  );
});
