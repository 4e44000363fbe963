import { describe, expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

describe('the ids of calls', () => {
  const serving = (code: string): Case => ({
    algorithm: tla`archetype A(ref api) variables c, id = 0, n = 0, waiting = <<>>; { a: c := api; b: ${code}; }
      process (P = 1) == instance A(NewEndpoint({[id |-> 5]}, 1)) mapping @1 via Endpoint;`,
  });

  it.each([
    'waiting := (c.id :> c.request) @@ waiting; d: n := Len(waiting)',
    'waiting := Append(waiting, c); d: n := waiting[Head(waiting).id].request.id',
    'id := c.id; d: n := id - 1',
    'if (c.id = 1) { n := 1 }',
    'assert c.id <= 2',
    'assert c["id"] <= 2',
    tla`assert c.id \in {1, 2}`,
    'n := n + 1; d: await c.id = n',
    'n := LET Previous(one) == one - 1 IN Previous(c.id)',
  ])('are doubted as numbers in %s', async (code) => {
    expect(await notesOf('call-id', serving(code))).toEqual([
      expect.stringContaining('calls have the ids 1, 2'),
    ]);
  });

  const summing = (sum: string): Case => ({
    ...serving(`n := ${sum}`),
    modules: 'FiniteSetsExt, SequencesExt, Functions, Bags, BagsExt',
  });

  it.each([
    'SumSet({c.id})',
    'ProductSet({c.id})',
    'SumSeq(<<c.id>>)',
    'SumFunction("a" :> c.id)',
    'SumFunctionOnSet("a" :> c.id, {"a"})',
    'SumBag(c.id :> 1)',
    'ProductBag(c.id :> 1)',
    'BagOfAll(LAMBDA key : key + 1, c.id :> 1)',
    'c.id ^ 1',
    'MapThenSumSet(LAMBDA one : one.id, {c})',
    'FoldSet(+, 0, {c.id})',
    'RestrictDomain(c.id :> 1, LAMBDA key : key < 2)',
  ])('are doubted as numbers in the built-in %s', async (sum) => {
    expect(await notesOf('call-id', summing(sum))).toEqual([
      expect.stringContaining('calls have the ids 1, 2'),
    ]);
  });

  it.each([
    'SumSet({c.request.id})',
    'SumFunction(c.id :> 1)',
    'MapThenSumSet(LAMBDA key : 1, {c.id})',
    'FoldSet(LAMBDA key, count : count + 1, 0, {c.id})',
  ])('are no terms of %s', async (sum) => {
    expect(await notesOf('call-id', summing(sum))).toEqual([]);
  });

  describe('beside the ids of processes in one mailbox', () => {
    const relaying = (onCall: string): Case => ({
      algorithm: tla`archetype A(ref api, ref net[_]) variables m, up = [i \in 1..2 |-> FALSE]; {
          a: net[self] := [type |-> "beat", id |-> self];
          b: with (c = api) { net[self] := [type |-> "call", id |-> c.id] };
          d: m := net[self];
          if (m.type = "beat") { up[m.id] := TRUE; goto d } else { ${onCall} }
        }
        variables boxes = NewMailboxes({1});
        process (P = 1) == instance A(NewEndpoint({"get"}, 1), ref boxes[_]) mapping @1 via Endpoint mapping @2[_] via TcpMailbox;`,
    });
    const right = relaying('api := [id |-> m.id, reply |-> 1]');

    it('are doubted as an index only with settings', async () => {
      expect(await notesOf('call-id', right)).toEqual([]);
      expect(await notesOf('call-id', { ...right, options: await withSettings('{}') })).toHaveLength(1);
    });

    it.each(['up[m.id] := FALSE', 'await m.id <= 10'])(
      'are doubted without settings too in %s',
      async (code) => {
        expect(await notesOf('call-id', relaying(code))).toHaveLength(1);
      },
    );
  });

  it('may be compared with -1, which stands for no call', async () => {
    expect(await notesOf('call-id', serving('id := -1; d: await c.id # id'))).toEqual([]);
  });

  it('are not sought for ever in a fold that calls itself', async () => {
    const count =
      'LET RECURSIVE Count(_, _) Count(tree, sum) == FoldSeq(Count, sum + 1, tree) IN Count(<<<<>>>>, 0)';
    expect(await notesOf('call-id', summing(count))).toEqual([]);
  });

  it('grow only within one life of one endpoint', async () => {
    const given = serving('if (c.id > id) { id := c.id }');
    const twoServers = { algorithm: given.algorithm.replace('P = 1', tla`P \in 1..2`) };
    const doubt = [expect.stringContaining('a later call has a larger id')];
    expect(await notesOf('call-id', given)).toEqual([]);
    expect(await notesOf('call-id', twoServers)).toEqual([]);
    const sharing = twoServers.algorithm
      .replace('A(ref api)', 'A(ref api, ref latest)')
      .replace('if (c.id > id) { id := c.id }', 'if (c.id > latest) { latest := c.id }')
      .replace('process (P', 'variables last = 0; process (P')
      .replace('1)) mapping', '1), ref last) mapping');
    expect(await notesOf('call-id', { algorithm: sharing })).toEqual(doubt);
    expect(await notesOf('call-id', { ...given, options: { restarts: 1 } })).toEqual(doubt);
  });

  it.each([
    ['waiting := <<[id |-> c.id]>>', 1],
    ['waiting := <<[id |-> 0]>>; id := c.id; d: waiting[1].id := id', 1],
    ['waiting := <<[id |-> 7, caller |-> c.id]>>', 0],
  ])('are followed into the field id of another record: %s', async (store, count) => {
    const given = serving(`${store}; e: await Head(waiting).id <= waiting[Len(waiting)].id`);
    expect(await notesOf('call-id', { ...given, options: { restarts: 1 } })).toHaveLength(count);
  });

  it('are named if CHOOSE takes the smallest, and a restart may upset their order', async () => {
    const given = serving(tla`id := CHOOSE one \in {c.id} : TRUE`);
    const named: unknown = expect.stringContaining('a later call has a larger id');
    expect(await notesOf('scope', given)).not.toContainEqual(named);
    expect(await notesOf('scope', { ...given, options: { restarts: 1 } })).toContainEqual(named);
  });

  it.each([
    'waiting := (c.id :> c.request) @@ waiting; d: n := Cardinality(DOMAIN waiting) + waiting[c.id].id',
    'waiting := Append(waiting, c); d: api := [id |-> Head(waiting).id, reply |-> Len(waiting)]',
    'waiting := <<[id |-> 7, from |-> c]>>; d: n := Head(waiting).id + 1',
    'id := c.id; d: if (id # 0 /\\ id = c.id) { n := c.request.id + 1 }',
  ])('may be stored and compared: %s', async (code) => {
    expect(await notesOf('call-id', serving(code))).toEqual([]);
  });
});

describe('the id of a call as its reply', () => {
  const claiming = (invariant: string): Case => ({
    algorithm: `archetype A(ref api) { a: while (TRUE) with (c = api) { api := [id |-> c.id, reply |-> c.id] } }
      variables calls = NewEndpoint({0}, 2); process (P = 1) == instance A(ref calls) mapping @1 via Endpoint;`,
    units: tla`Tickets == {c.reply : c \in AnsweredCalls(calls)}`,
    options: { invariants: [invariant] },
  });

  it('is doubted if a formula counts with it', async () => {
    expect(await notesOf('call-id', claiming('Tickets = 1..Cardinality(Tickets)'))).toHaveLength(1);
    expect(
      await notesOf('call-id', claiming(tla`\A c \in AnsweredCalls(calls) : c.reply <= 2`)),
    ).toHaveLength(1);
  });

  it('may have a bound in a type invariant if no reply has it', async () => {
    const notes = await notesOf('call-id', {
      algorithm: `archetype A(ref api) variables current = 0; { a: current := api.id; b: api := [id |-> current, reply |-> 0] }
        process (P = 1) == instance A(NewEndpoint({0}, 2)) mapping @1 via Endpoint;`,
      options: { invariants: [tla`current \in 0..2`] },
    });
    expect(notes).toEqual([]);
  });

  it('is doubted if a formula equates it with a reply that counts the calls', async () => {
    const given = claiming(tla`\A c \in AnsweredCalls(calls) : c.reply = c.id`);
    const algorithm = given.algorithm
      .replace('{ a:', 'variables n = 0; { a:')
      .replace('api := [id |-> c.id, reply |-> c.id]', 'n := n + 1; api := [id |-> c.id, reply |-> n]');
    expect(await notesOf('call-id', { ...given, algorithm })).toHaveLength(1);
    expect(await notesOf('call-id', given)).toEqual([]);
  });

  it('is doubted if a formula needs it to grow across a restart', async () => {
    const given = claiming(tla`\A a, b \in AnsweredCalls(calls) : a.id < b.id => a.reply < b.reply`);
    expect(await notesOf('call-id', given)).toEqual([]);
    expect(await notesOf('call-id', { ...given, options: { ...given.options, restarts: 1 } })).toHaveLength(
      1,
    );
  });

  it.each([
    ['ref calls', 1],
    ['NewEndpoint({0}, 1)', 0],
  ])('need not grow if a second server has the same callers: %s', async (endpoint, count) => {
    const { algorithm, ...rest } = claiming(
      tla`\A a, b \in AnsweredCalls(calls) : a.id < b.id => a.reply < b.reply`,
    );
    const second = `process (Q = 2) == instance A(${endpoint}) mapping @1 via Endpoint;`;
    expect(await notesOf('call-id', { ...rest, algorithm: algorithm + second })).toHaveLength(count);
  });

  it('may be said to be unique', async () => {
    const unique = 'Cardinality(Tickets) = Cardinality(AnsweredCalls(calls))';
    expect(await notesOf('call-id', claiming(unique))).toEqual([]);
  });
});

it('the text shows an update of a fixed table by an id that a with has named, if there are settings', async () => {
  const algorithm = tla`archetype A(ref api) variables c, seen = [id \in 1..2 |-> 0]; { a: c := api; with (id = c.id) { seen[id] := 1 } }
    process (P = 1) == instance A(NewEndpoint({"get"}, 1)) mapping @1 via Endpoint;`;
  const fromText = expect.stringContaining('Count the calls');
  expect(await notesOf('call-id', { algorithm, options: await withSettings('{}') })).toEqual([fromText]);
  expect(await notesOf('call-id', { algorithm })).not.toContainEqual(fromText);
});

describe('the ids of two endpoints of one process', () => {
  const comparing = (test: string): string => `
    archetype A(ref first, ref second) variables one, other, last = 0, isEarlier; {
      take: one := first; other := second;
      compare: isEarlier := ${test}; last := one.id;
    }
    process (P = 1) == instance A(NewEndpoint({1}, 1), NewEndpoint({1}, 1)) mapping @1 via Endpoint mapping @2 via Endpoint;`;
  const ordered = [expect.stringContaining('a later call has a larger id')];

  it.each(['one.id <= other.id', 'other.id > last'])('have no order: %s', async (test) => {
    const options = await withSettings('{}');
    expect(await notesOf('call-id', { algorithm: comparing(test), options })).toEqual(ordered);
    expect(await notesOf('host', { algorithm: comparing(test) })).toEqual(ordered);
  });

  it('each keep their own order', async () => {
    const options = await withSettings('{}');
    expect(await notesOf('call-id', { algorithm: comparing('one.id > last'), options })).toEqual([]);
  });
});
