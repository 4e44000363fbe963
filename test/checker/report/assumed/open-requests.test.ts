import { expect, it } from 'vitest';
import { notesOf } from './specs.ts';
import type { Case } from './specs.ts';

/** A pool of one connection. `whenEmpty` handles a write that would take a second. `more` is the macro of a third resource. */
function pool(whenEmpty: string, { index = '', more = '', most = 3 } = {}): Case {
  const any = index && '[_]';
  const steps = `NewNested({-1, 1}, ${most})`;
  return {
    algorithm: `archetype APool(ref in${any}, ref out${any}${more && ', ref more'}) variables free = 1, change = 0; {
        serve: while (TRUE) { with (request = in${index}) {
          if (request.tpe = READ_REQ) { out${index} := [tpe |-> READ_ACK, value |-> free] }
          else if (request.tpe = PRECOMMIT_REQ) { out${index} := [tpe |-> PRECOMMIT_ACK] }
          else if (request.tpe = COMMIT_REQ) { free := free + change; change := 0; out${index} := [tpe |-> COMMIT_ACK] }
          else if (request.tpe = ABORT_REQ) { change := 0; out${index} := [tpe |-> ABORT_ACK] }
          else if (free + change + request.value < 0) { ${whenEmpty} }
          else { change := change + request.value; out${index} := [tpe |-> WRITE_ACK] } } } }
      variables steps = ${index === '' ? steps : `<<${steps}>>`}, third = ${more === 'InputChannel' ? 'NewInputChannel({1}, 1)' : '<<>>'};
      process (Pool = 1) == instance APool(ref steps${any}, ref steps${any}${more && ', ref third'})
        mapping @1${any} via Nested mapping @2${any} via Nested ${more && `mapping @3 via ${more}`};`,
  };
}

it.each([
  ['refuses a request with a guard', pool('await FALSE')],
  ['reads a request and forgets it', pool('skip')],
  ['only logs a request', pool('more := 1', { more: 'OutputChannel' })],
  ['awaits its own variable', pool('await more # <<>>', { more: 'Persistent' })],
  ['forgets one behind an index', pool('skip', { index: '[self]' })],
])('a nested archetype that %s is doubted', async (_, given) => {
  expect(await notesOf('no-answer', given)).toEqual([
    expect.stringContaining('[tpe |-> "write_req", value |-> -1] to APool.in may never get an answer'),
  ]);
});

it('a nested archetype that answers ABORTED gets no note', async () => {
  const given = pool('out := [tpe |-> ABORTED]');
  expect([await notesOf('no-answer', given), await notesOf('scope', given)]).toEqual([[], []]);
});

it('a nested archetype that stops reading is doubted', async () => {
  const given = pool('out := [tpe |-> ABORTED]; goto Done');
  expect(await notesOf('no-answer', given)).toEqual([expect.stringContaining('A request to APool.in')]);
});

it('the verdict says if the model is too large for this search', async () => {
  const given = pool('out := [tpe |-> ABORTED]', { most: 6 });
  expect(await notesOf('scope', given)).toEqual([expect.stringContaining('Only some states')]);
});

it('a wait for an input that has run out gets a note, but no doubt', async () => {
  const given = pool('await more = 1; out := [tpe |-> WRITE_ACK]', { more: 'InputChannel' });
  expect(await notesOf('no-answer', given)).toEqual([]);
  expect(await notesOf('scope', given)).toEqual([expect.stringContaining('may never get an answer')]);
});
