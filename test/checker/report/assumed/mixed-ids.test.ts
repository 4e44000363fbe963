import { describe, expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

/** A lock that stores its first caller. */
function lock(initial: string, update: string, users = '{u1, u2}'): Case {
  return {
    algorithm: tla`archetype ALock(ref api, ref shared) variables held = ${initial}; {
        serve: while (TRUE) with (c = api, user = c.request) { ${update}; api := [id |-> c.id, reply |-> TRUE] }
      }
      variables owner = ${initial};
      process (Lock = 1) == instance ALock(NewEndpoint(Users, 1), ref owner) mapping @1 via Endpoint;`,
    constants: 'Users, Nil',
    config: `CONSTANTS Users = ${users} Nil = Nil`,
  };
}

describe('an id that is a model value', () => {
  it.each([
    ['0', 'if (held = 0) { held := user }', 'held holds both an id and the number 0'],
    ['0 - 1', 'shared := user', 'owner holds both an id and the number -1'],
    ['[by |-> 0]', 'held.by := user', 'held.by holds both'],
    [tla`[one \in Users |-> 0]`, 'held[user] := user', 'held[_] holds both'],
  ])('is named if it replaces the number in `%s`', async (initial, update, text) => {
    expect(await notesOf('host', lock(initial, update))).toEqual([expect.stringContaining(text)]);
  });

  it.each([
    ['Nil', 'held := user'],
    ['0', 'held := Nil'],
    ['<<Nil, 0>>', 'held := <<user, 1>>'],
    ['[by |-> Nil, count |-> 0]', 'held := [by |-> user, count |-> 1]'],
  ])('needs no note beside `%s`, after `%s`', async (initial, update) => {
    expect(await notesOf('host', lock(initial, update))).toEqual([]);
  });

  it('needs no note if the ids are numbers, or if the settings are those of a run', async () => {
    expect(await notesOf('host', lock('0', 'held := user', '{1, 2}'))).toEqual([]);
    const options = await withSettings('constants: { Users: [ann, bob] }');
    const { notes } = await reportOf({ ...lock('0', 'held := user'), options });
    expect(notes.join()).not.toContain('holds both');
  });
});
