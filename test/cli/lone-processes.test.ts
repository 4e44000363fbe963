/** `check --settings` doubts a model with one process where the program has several that can affect each other. */
import { expect, it } from 'vitest';
import { notesOf, specOf, textsOf } from './start-notes.ts';

const tla = String.raw;

const tickets = tla`archetype A(ref next) variables mine; { look: mine := next; take: next := mine + 1 }
  variables counter = 0;
  process (W \in Workers) == instance A(ref counter) mapping counter via SharedVariable;`;

const clients = tla`archetype A(ref net[_]) { ask: net[0] := self }
  archetype B(ref net[_]) variables asker; { serve: while (TRUE) { asker := net[self] } }
  variables network = NewMailboxes({0});
  process (W \in Workers) == instance A(ref network[_]) mapping network[_] via TcpMailbox;
  process (S = 0) == instance B(ref network[_]) mapping network[_] via TcpMailbox;`;

const consumers = tla`archetype A(ref in) variables got; { take: got := in }
  variables jobs = NewInputChannel({1}, 1);
  process (W \in Workers) == instance A(ref jobs) mapping jobs via InputChannel;`;

const ownCounters = tla`archetype A(ref counts[_]) { add: counts[self] := counts[self] + 1 }
  variables table = [id \in Workers |-> 0];
  process (W \in Workers) == instance A(ref table[_]) mapping table[_] via SharedVariable;`;

const stampers = tla`archetype A(ref clock, ref out) { stamp: out := clock }
  variables time = NewClock(1), stamps = <<>>;
  process (W \in Workers) == instance A(ref time, ref stamps) mapping time via Clock mapping stamps via OutputChannel;`;

async function doubtsOf(algorithm: string, checked: string, real: string): Promise<readonly string[]> {
  const spec = specOf(algorithm, 'CONSTANT Workers');
  const notes = await notesOf(spec, `constants: { Workers: ${real} }`, '--const', `Workers=${checked}`);
  return textsOf(notes, 'other-program');
}

it.each([
  ['a variable', tickets, 'counter'],
  ['a server', clients, 'network'],
  ['an input', consumers, 'jobs'],
])('a lone process is doubted if the real ones share %s', async (_, algorithm, variable) => {
  expect(await doubtsOf(algorithm, '{1}', '[1, 2, 3]')).toEqual([
    expect.stringContaining(
      `the 3 processes of W do not disturb each other, although they share ${variable}`,
    ),
  ]);
});

it.each([
  ['--inv', 'stamps # <<0, 0>>'],
  ['--prop', '[](stamps # <<0, 0>>)'],
])('so is a lone writer of what only a claim reads: %s', async (...claim) => {
  const spec = specOf(stampers, 'CONSTANT Workers');
  const notes = await notesOf(spec, 'constants: { Workers: [1, 2] }', '--const', 'Workers={1}', ...claim);
  expect(textsOf(notes, 'other-program')).toEqual([expect.stringContaining('although they share stamps')]);
});

it('so is a lone process with its own element of what the settings run as a CRDT', async () => {
  const yaml = '{ constants: { Workers: [1, 2] }, macros: { table: { via: Crdt, type: counter } } }';
  const algorithm = ownCounters.replace(' mapping table[_] via SharedVariable', '');
  const notes = await notesOf(specOf(algorithm, 'CONSTANT Workers'), yaml, '--const', 'Workers={1}');
  expect(textsOf(notes, 'other-program')).toContainEqual(
    expect.stringContaining('although they share table'),
  );
});

it('so is a model without any of two real processes', async () => {
  const algorithm = `${tickets} process (Leader = 0) == instance A(ref counter) mapping counter via SharedVariable;`;
  expect(await doubtsOf(algorithm, '{}', '[1, 2]')).toEqual([
    expect.stringContaining('the 2 processes of W'),
  ]);
});

it.each([
  ['the model has two', tickets, '{1, 2}', '[1, 2, 3]'],
  ['the program has one', tickets, '{1}', '[7]'],
  ['each has its own element', ownCounters, '{1}', '[1, 2, 3]'],
  ['they share only a clock and an output', stampers, '{1}', '[1, 2, 3]'],
])('there is no such doubt if %s', async (_, algorithm, checked, real) => {
  expect(await doubtsOf(algorithm, checked, real)).toEqual([]);
});
