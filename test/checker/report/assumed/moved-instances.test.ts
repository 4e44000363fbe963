import { describe, expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;
const withDurable = async (archetype: string): Promise<Case['options']> => ({
  ...(await withSettings(`archetypes: { ${archetype}: { durable: true } }`)),
  restarts: 1,
});
const asInstances = await withDurable('A');
const ordered: Case['options'] = { invariants: [tla`lines # <<2, 1>>`] };

function counting(options: Case['options'], environment = ''): Case {
  return {
    algorithm: tla`archetype A(ref out) { a: out := 1; b: out := 2; } variables lines = <<>>;
      process (P = 1) == instance A(ref lines) mapping lines via OutputChannel; ${environment}`,
    units: tla`Has(n) == \E i \in DOMAIN lines : lines[i] = n`,
    options,
  };
}

describe('the outputs of a durable archetype', () => {
  it('fail a check that requires coverage if a formula reads their order, unless the doubt is accepted', async () => {
    const options = { ...asInstances, ...ordered, requireCoverage: true };
    expect(await reportOf(counting(options))).toMatchObject({
      result: 'incomplete',
      message: expect.stringContaining('an instance that moves may overtake'),
    });
    expect((await reportOf(counting({ ...options, accept: ['moved-instance'] }))).result).toBe('ok');
  });

  it('get only a note without settings, so that a released check keeps its verdict', async () => {
    const given = counting({ ...ordered, restarts: 1, durable: ['A'], requireCoverage: true });
    expect((await reportOf(given)).result).toBe('ok');
    expect(await notesOf('host', given)).toContainEqual(
      expect.stringContaining('the outputs in lines keep their order across a restart'),
    );
  });

  it.each([
    [tla`[][Has(2) => Has(1)' = Has(1)]_lines`, 1],
    [tla`[](Has(2) /\ ~Has(1) => []~Has(1))`, 1],
    [tla`(Has(2) /\ ~Has(1)) ~> []~Has(1)`, 1],
    [tla`[](Len(lines) <= 2)`, 0],
    [tla`<>[](Len(lines) <= 2)`, 0],
    [tla`[][pc'[1] # "a" \/ pc' = pc]_lines`, 0],
  ])('under the property %s get %i doubts', async (property, count) => {
    const given = counting({ ...asInstances, properties: [property] });
    expect(await notesOf('moved-instance', given)).toHaveLength(count);
  });

  it.each([
    ['= 1', tla`out # <<2, 1>>`, 1],
    ['= 1', 'Len(out) <= 2', 0],
    [tla`\in 1..2`, tla`\A id \in 1..2 : out[id] # <<2, 1>>`, 1],
    [tla`\in 1..2`, tla`\A id \in 1..2 : Len(out[id]) <= 2`, 0],
  ])('in no global variable, with P %s and %s, get %i doubts', async (ids, invariant, count) => {
    const algorithm = `archetype A(ref out) { a: out := 1; b: out := 2; }
      process (P ${ids}) == instance A(<<>>) mapping @1 via OutputChannel;`;
    const options = { ...asInstances, invariants: [invariant] };
    expect(await notesOf('moved-instance', { algorithm, options })).toHaveLength(count);
  });

  it('are doubted if a process of the environment watches them', async () => {
    const watcher = 'process (Watcher = 2) { watch: await Len(lines) > 0; }';
    expect(await notesOf('moved-instance', counting(asInstances, watcher))).toHaveLength(1);
  });

  it('are not doubted for an invariant that cannot see their order', async () => {
    const given = counting({ ...asInstances, invariants: ['Len(lines) <= 2'] });
    expect(await notesOf('moved-instance', given)).toEqual([]);
  });

  it('are not doubted if it has a persistent variable, which no instance on PostgreSQL can have', async () => {
    const algorithm = tla`archetype A(ref out, ref disk) { a: out := 1; disk := 1; b: out := 2; }
      variables lines = <<>>, stored = 0;
      process (P = 1) == instance A(ref lines, ref stored) mapping lines via OutputChannel mapping stored via Persistent;`;
    expect(await notesOf('moved-instance', { algorithm, options: { ...asInstances, ...ordered } })).toEqual(
      [],
    );
  });
});

it('the outputs of an archetype that is not durable are not doubted', async () => {
  expect(await notesOf('moved-instance', counting({ ...ordered, restarts: 1 }))).toEqual([]);
});

it.each([
  ['TcpMailbox', 'A', 1],
  ['RelaxedMailbox', 'A', 1],
  ['TcpMailbox', 'B', 0],
])('messages via %s with a durable %s get %i doubts', async (macro, durable, count) => {
  const algorithm = tla`archetype A(ref net[_]) { a: net[2] := 1; b: net[2] := 2; }
    archetype B(ref net[_]) { take: with (message = net[self]) { net[3] := message } }
    variables network = NewMailboxes({2, 3});
    process (P = 1) == instance A(ref network[_]) mapping network[_] via ${macro};
    process (Q = 2) == instance B(ref network[_]) mapping network[_] via ${macro};`;
  const options = await withDurable(durable);
  expect(await notesOf('moved-instance', { algorithm, options })).toEqual(
    new Array(count).fill(expect.stringContaining('the messages of A.net keep their order')),
  );
});
