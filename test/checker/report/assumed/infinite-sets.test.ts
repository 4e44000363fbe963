import { describe, expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';

const tla = String.raw;

const inLocal = (initial: string): string => tla`
  archetype A(ref out) variables free = ${initial}; { a: free := free \ {5}; b: out := 5 \in free }
  process (P = 1) == instance A(<<>>) mapping @1 via OutputChannel;`;

const inVariable = (macro: string): string => tla`
  archetype A(ref free) { a: free := free \ {5} }
  variables ids = Nat;
  process (P = 1) == instance A(ref ids) mapping ids via ${macro};`;

const inParameter = tla`
  archetype A(ref out, free) { a: free := free \ {5}; b: out := 5 \in free }
  process (P = 1) == instance A(<<>>, Nat) mapping @1 via OutputChannel;`;

const onlyRead = (macro: string): string => tla`
  archetype A(ref free) { a: assert 5 \in free }
  variables ids = Nat \ {0};
  process (P = 1) == instance A(ref ids) mapping ids via ${macro};`;

const inMessage = tla`
  archetype A(ref net[_]) variables got = {}; { a: net[3 - self] := Nat \ {self}; b: got := net[self] }
  variables network = NewMailboxes(1..2);
  process (P \in 1..2) == instance A(ref network[_]) mapping network[_] via TcpMailbox;`;

const durable = 'archetypes: { A: { durable: true } }';

const doubtsOf = async (algorithm: string, yaml: string): Promise<readonly string[]> =>
  notesOf('infinite-set', { algorithm, options: await withSettings(yaml) });

describe('a set that cannot be encoded gets a doubt', () => {
  it.each([
    ['in a local of a durable archetype', inLocal('Nat'), durable, 'free'],
    ['in a persistent variable', inVariable('Persistent'), '{}', 'ids'],
    ['in a replicated variable', inVariable('Replicated'), '{}', 'ids'],
    ['in a value parameter of a durable archetype', inParameter, durable, 'free'],
    ['in a replicated variable that is only read', onlyRead('Replicated'), '{}', 'ids'],
    ['in a message', inMessage, '{}', 'network'],
  ])('%s', async (_name, algorithm, yaml, variable) => {
    expect(await doubtsOf(algorithm, yaml)).toEqual([
      expect.stringContaining(`${variable} can be stored or sent, but the set (Nat \\ {`),
    ]);
  });
});

it('a VIEW does not hide such a set', async () => {
  const algorithm = tla`
    archetype A(ref free) { a: while (TRUE) { free := Nat \ {5} } }
    variables ids = {};
    process (P = 1) == instance A(ref ids) mapping ids via Persistent;`;
  const given = {
    algorithm,
    units: 'Nothing == 0',
    config: 'VIEW Nothing',
    options: await withSettings('{}'),
  };
  expect(await notesOf('infinite-set', given)).toHaveLength(1);
});

describe('there is no doubt', () => {
  it.each([
    ['for a local in memory', inLocal('Nat'), '{}'],
    ['for a shared variable in memory', inVariable('SharedVariable'), '{}'],
    ['for a persistent variable that is only read', onlyRead('Persistent'), '{}'],
    ['for a finite set', inLocal('1..9'), durable],
  ])('%s', async (_name, algorithm, yaml) => {
    expect(await doubtsOf(algorithm, yaml)).toEqual([]);
  });
});
