import { expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const durable = await withSettings('archetypes: { AStock: { durable: true } }');

const usual = {
  locals: 'left = 5, taken = 0',
  start: '',
  write: 'taken := taken + request.value',
  commit: 'left := left - taken; taken := 0',
  abort: 'taken := 0',
  /** Statements after each answer. */
  end: '',
  /** Another branch beside the one that reads a request. */
  otherwise: 'await FALSE',
  macro: 'Persistent',
  /** Further processes. */
  others: '',
  most: 2,
};

/** A stock with the parameter `disk`. */
function stock(changes: Partial<typeof usual>, options?: Case['options']): Case {
  const { locals, start, write, commit, abort, end, otherwise, macro, others, most } = {
    ...usual,
    ...changes,
  };
  return {
    algorithm: `archetype AStock(ref in, ref out, ref disk) variables ${locals}; { ${start}
        serve: while (TRUE) { either { with (request = in) {
          if (request.tpe = READ_REQ) { out := [tpe |-> READ_ACK, value |-> 0] }
          else if (request.tpe = WRITE_REQ) { ${write}; out := [tpe |-> WRITE_ACK] }
          else if (request.tpe = PRECOMMIT_REQ) { out := [tpe |-> PRECOMMIT_ACK] }
          else if (request.tpe = COMMIT_REQ) { ${commit}; out := [tpe |-> COMMIT_ACK] }
          else { ${abort}; out := [tpe |-> ABORT_ACK] } }; ${end} } or { ${otherwise} } } }
      variables steps = NewNested({1, 2}, ${most}), stored = 0;
      process (Stock = 1) == instance AStock(ref steps, ref steps, ref stored)
        mapping @1 via Nested mapping @2 via Nested mapping @3 via ${macro}; ${others}`,
    options,
  };
}

const inPlace = {
  write: 'disk := disk + request.value; taken := taken + request.value',
  commit: 'taken := 0',
  abort: 'disk := disk - taken; taken := 0',
};
const draftOnDisk = {
  write: 'disk := request.value',
  commit: 'left := left - disk; disk := 0',
  abort: 'disk := 0',
};
const inRecord = {
  locals: 's = [taken |-> 0, aborts |-> 0]',
  write: 's.taken := request.value',
  commit: 's.taken := 0',
  abort: 's := [taken |-> 0, aborts |-> s.aborts + 1]',
};
const busy = 'process (Busy \\in 2..4) variables n = 0; { count: while (n < 6) { n := n + 1 } }';

it.each([
  ['a local, by the settings', stock({}, durable), 'AStock.taken'],
  ['a local, with restarts', stock({}, { ...durable, restarts: 1 }), 'AStock.taken'],
  ['a local, by a flag', stock({}, { durable: ['AStock'], restarts: 1 }), 'AStock.taken'],
  ['a local beside busy processes', stock({ others: busy }, durable), 'AStock.taken'],
  ['a field of a local', stock(inRecord, durable), 'AStock.s'],
  [
    'a local that only the first label resets',
    stock({ start: 'repair: taken := 0;' }, durable),
    'AStock.taken',
  ],
  [
    'a local that a later label resets',
    stock(
      {
        abort: 'skip',
        commit: 'skip',
        write: 'taken := taken + 1; isOpen := TRUE',
        locals: 'taken = 0, isOpen = FALSE',
        end: 'tidy: if (isOpen) { isOpen := FALSE } else { taken := 0 }',
      },
      durable,
    ),
    'AStock.taken',
  ],
  ['a Persistent that was changed in place', stock(inPlace), 'AStock.disk'],
  ['a Persistent draft', stock(draftOnDisk), 'AStock.disk'],
  [
    'a variable, by a claim',
    stock({ ...inPlace, macro: 'SharedVariable' }, await withSettings('macros: { stored: Persistent }')),
    'AStock.disk',
  ],
  [
    'a variable, by a flag',
    stock({ ...inPlace, macro: 'SharedVariable' }, { durable: ['stored'], restarts: 1 }),
    'AStock.disk',
  ],
])('a restart that keeps %s is doubted', async (_, given, name) => {
  expect(await notesOf('open-transaction', given)).toEqual([
    expect.stringContaining(`keeps ${name} (Spec.tla:`),
  ]);
});

const commitsToDisk = { commit: 'disk := disk - taken; taken := 0' };

it.each([
  ['keeps nothing', stock({})],
  ['stores only at a commit', stock(commitsToDisk)],
  ['stores only at a commit, with restarts', stock(commitsToDisk, { restarts: 1 })],
  ['changes a variable in memory in place', stock({ ...inPlace, macro: 'SharedVariable' })],
  ['repairs its disk at the start', stock({ ...draftOnDisk, start: 'repair: disk := 0;' })],
  ['counts its requests on disk', stock({ write: 'disk := disk + 1', abort: 'disk := disk + 1' })],
  [
    'is durable, and changes its locals only at a commit',
    stock({ write: 'skip', commit: 'left := left - 1' }, durable),
  ],
  [
    'is durable, and has a local that no later step reads',
    stock({ write: 'taken := request.value; assert taken > 0', commit: 'skip' }, durable),
  ],
  ['flips a stored flag between requests', stock({ otherwise: 'flip: disk := 1 - disk' })],
])('a nested archetype that %s is not doubted', async (_, given) => {
  expect([await notesOf('open-transaction', given), await notesOf('scope', given)]).toEqual([[], []]);
});

it('an archetype that reads a request and answers it in separate steps is doubted', async () => {
  const algorithm = `archetype AStock(ref in[_], ref out[_], ref disk) variables request = 0; {
      serve: while (TRUE) { request := in[self];
        change: disk := IF request.tpe = WRITE_REQ THEN 1 ELSE IF request.tpe = ABORT_REQ THEN 0 ELSE disk;
        answer: out[self] := [value |-> 0, tpe |-> CASE request.tpe = READ_REQ -> READ_ACK [] request.tpe = WRITE_REQ -> WRITE_ACK
          [] request.tpe = ABORT_REQ -> ABORT_ACK [] OTHER -> ABORTED] } }
    variables steps = [id \\in 1..2 |-> NewNested({1}, 1)];
    process (Stock \\in 1..2) == instance AStock(ref steps[_], ref steps[_], 0)
      mapping @1[_] via Nested mapping @2[_] via Nested mapping @3 via Persistent;`;
  expect(await notesOf('open-transaction', { algorithm })).toEqual([
    expect.stringContaining('keeps AStock.disk'),
  ]);
});

it('the verdict says if the model is too large for this search', async () => {
  const notes = await notesOf('scope', stock({ ...commitsToDisk, others: busy }));
  expect(notes).toContainEqual(expect.stringContaining('searched for changes of an open transaction'));
});

it('the doubt fails a required coverage, unless it is accepted', async () => {
  const options = { ...durable, requireCoverage: true };
  const failed = await reportOf(stock({}, { ...options, accept: ['never-ran'] }));
  expect(failed.message).toContain(
    'Coverage is required, but a restart may keep half of a nested transaction',
  );
  // Only a host can run a nested archetype.
  const accepted = await reportOf(
    stock({}, { ...options, accept: ['never-ran', 'open-transaction', 'no-start'] }),
  );
  expect(accepted.result).toBe('ok');
});
