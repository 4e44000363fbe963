import { expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;
const settings = await withSettings('{}');
const named = [expect.stringContaining('each write of Teller(1) to network arrives, although')];
const toBoth = 'net[2] := 1; net[3] := 1';

const telling = (code: string, property = 'heard[3] = 1 ~> heard[2] = 1', fairness = ''): Case => ({
  algorithm: tla`archetype ATeller(ref net[_], ref out) { tell: ${code} }
    archetype AHearer(ref net[_]) variables heard = 0; { hear: heard := net[self] }
    variables network = NewMailboxes(1..3), told = <<>>;
    ${fairness} process (Teller = 1) == instance ATeller(ref network[_], ref told)
      mapping @1[_] via TcpMailbox mapping @2 via OutputChannel;
    fair process (Hearer \in 2..3) == instance AHearer(ref network[_]) mapping @1[_] via TcpMailbox;`,
  options: { ...settings, properties: [property] },
});

it('a broadcast of a process that may die is doubted, and a restart shows why', async () => {
  const given = telling(toBoth);
  expect(await notesOf('last-message', given)).toEqual(named);
  const restarted = await reportOf({ ...given, options: { ...given.options, restarts: 1 } });
  expect(restarted.result).toBe('property');
});

it('so is one message, if a property relies on a later output', async () => {
  const code = 'net[2] := 1; out := 1';
  expect(await notesOf('last-message', telling(code, 'told # <<>> ~> heard[2] = 1'))).toEqual(named);
  expect(await notesOf('last-message', telling(code, '<>[](heard[3] = 0)'))).toEqual([]);
});

it.each(['OutputChannel', 'Persistent'])(
  'so is one beside an expression that is passed via %s',
  async (macro) => {
    const given = telling('net[2] := 1; out := <<1>>', 'out # <<>> ~> heard[2] = 1');
    const algorithm = given.algorithm.replace('ref told', '<<>>').replace('OutputChannel', macro);
    expect(await notesOf('last-message', { ...given, algorithm })).toEqual(named);
  },
);

it('a fair sender is not, and neither is a check of invariants or one with restarts', async () => {
  expect(await notesOf('last-message', telling(toBoth, undefined, 'fair'))).toEqual([]);
  expect(await notesOf('last-message', { ...telling(toBoth), options: settings })).toEqual([]);
  const given = telling(toBoth, '<>[](heard[2] < 2)');
  expect(await notesOf('last-message', given)).toEqual(named);
  expect(await notesOf('last-message', { ...given, options: { ...given.options, restarts: 1 } })).toEqual([]);
});

it('without settings, the note fails no check', async () => {
  const options = { properties: ['heard[3] = 1 ~> heard[2] = 1'], requireCoverage: true };
  expect(await notesOf('host', { ...telling(toBoth), options })).toEqual(named);
});

it('an invariant on the output does not count', async () => {
  const given = telling('net[2] := 1; out := 1', '<>[](heard[3] = 0)');
  const options = { ...given.options, invariants: ['Len(told) < 2'] };
  expect(await notesOf('last-message', { ...given, options })).toEqual([]);
});

const sharing = (macro: string, initial: string, property: string, restarts?: number): Case => ({
  algorithm: tla`archetype ATeller(ref shared, ref out) { tell: shared := 1; out := 1 }
    archetype AHearer(ref shared) variables seen = 0; { hear: await shared > 0; seen := 1 }
    variables count = ${initial}, told = <<>>;
    process (Teller = 1) == instance ATeller(ref count, ref told) mapping @1 via ${macro} mapping @2 via OutputChannel;
    fair process (Hearer = 2) == instance AHearer(ref count) mapping @1 via ${macro};`,
  options: { ...settings, properties: [property], ...(restarts && { restarts }) },
});

it.each([
  ['Crdt', 'NewGrowOnlyCounter', 'told # <<>> ~> seen = 1', 'count'],
  ['Replicated', '0', 'seen = 1 ~> told # <<>>', 'told'],
])('a death may part a write via %s from an output', async (macro, initial, property, lost) => {
  expect(await notesOf('last-message', sharing(macro, initial, property))).toEqual([
    expect.stringContaining(`Teller(1) to ${lost} arrives`),
  ]);
  expect((await reportOf(sharing(macro, initial, property, 1))).result).toBe('property');
});

it('a restart does not show the death of a node with a durable CRDT', async () => {
  const given = sharing('Crdt', 'DurableCrdt(NewGrowOnlyCounter)', 'told # <<>> ~> seen = 1', 1);
  expect(await notesOf('last-message', given)).toEqual([expect.stringContaining('comes back with its disk')]);
});
