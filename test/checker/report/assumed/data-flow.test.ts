// The rules share one flow of data. These tests follow times and the ids of calls through it.
import { describe, expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

function doubtsOnSending(message: string): Promise<readonly string[]> {
  return notesOf('clock-skew', {
    modules: 'SequencesExt, FiniteSetsExt, Functions, BagsExt',
    algorithm: tla`define {
        Later(t) == t + 1  First(a, b) == a  Second(a, b) == b
        Apply(F(_), v) == F(v)  Apply2(F(_, _), a, b) == F(a, b)  HandOn(G(_), v) == Apply(G, v)
        Folded(F(_, _), s) == FoldLeft(F, 0, s)
        Postponed[t \in Nat] == t + 1
        Even[t \in Nat] == IF t % 2 = 0 THEN t ELSE Even[t + 1]
        Map(F(_), s) == [i \in DOMAIN s |-> F(s[i])]
        Larger(a, b) == IF a > b THEN a ELSE b  Age(a, b) == a - b
        RECURSIVE Fold(_, _, _)
        Fold(F(_, _), base, s) == IF s = <<>> THEN base ELSE F(Head(s), Fold(F, base, Tail(s)))
        Without(f, k) == [x \in DOMAIN f \ {k} |-> f[x]]
        AnyOf(S) == CHOOSE one \in S : TRUE
      }
      archetype A(ref net[_], ref clock) variables now; { a: now := clock; net[3 - self] := ${message} }
      variables network = NewMailboxes(1..2), time = NewClock(1);
      process (P \in 1..2) == instance A(ref network[_], ref time) mapping @1[_] via TcpMailbox mapping @2 via Clock;`,
  });
}

it.each([
  'Apply(Later, now)',
  'HandOn(Later, now)',
  'Apply(LAMBDA t : t + 1, now)',
  'Apply(LAMBDA t : now, 1)',
  'Apply(Head, <<now>>)',
  'Apply2(+, now, 1)',
  'Folded(Second, <<now>>)',
  'FoldSeq(First, 0, <<now>>)',
  'FoldSeq(Second, now, <<1>>)',
  'FoldSet(First, 0, {now})',
  'FoldFunction(First, 0, <<now>>)',
  'FoldFunctionOnSet(First, 0, <<now>>, {1})',
  'FoldLeft(Second, 0, <<now>>)',
  'FoldLeft(Append, <<>>, <<now>>)',
  'FoldRight(First, <<now>>, 0)',
  'ReduceSet(First, {now}, 0)',
  'FoldLeftDomain(First, now, <<1>>)',
  'FoldRightDomain(Second, <<1>>, now)',
  'MapThenFoldSet(First, 0, Later, AnyOf, {now})',
  'Pointwise(<<1>>, <<now>>, Second)',
  tla`LET later[n \in 0..1] == IF n = 0 THEN now ELSE later[n - 1] + 1 IN later[1]`,
  tla`LET later[t \in Nat] == t + 1 IN later[now]`,
  tla`LET even[t \in Nat] == IF t % 2 = 0 THEN t ELSE even[t + 1] IN even[now]`,
  'Postponed[now]',
  'Map(Later, Map(LAMBDA t : t, <<now>>))',
  'Last(<<now>>)',
  '[<<<<1, now>>>> EXCEPT ![1] = Tail(@)][1][1]',
  '[due |-> now :> "job"]',
  tla`<<(now \div 2) * 2>>[1]`,
  'Fold(First, 0, <<now>>)',
  'DOMAIN Without(now :> 1, 9)',
  tla`{pair[1] : <<n, pair>> \in {<<1, <<now, 2>>>>}}`,
  '<<now, 1>>[1]',
  '<<now, 1>>[self]',
  'Head(Append(<<>>, <<1, now>>))[2]',
  'Tail(<<1, now>>)[1]',
  '[<<1, 1>> EXCEPT ![2] = now][2]',
  '<<<<<<<<1, now>>>>>>>>[1][1][1][2]',
  'Head(Head(Map(LAMBDA t : <<t>>, <<now>>)))',
  'Min(DOMAIN ((now :> "job") @@ <<>>))',
  tla`Min(DOMAIN [t \in {now} |-> "job"])`,
  tla`UNION {{now} \cap {now}}`,
  'FoldBag(Larger, 0, now :> 1)',
  'Cons(now, <<>>)',
  'SortSeq(<<now>>, <)',
  'InsertAt(<<>>, 1, now)',
  'Even[now]',
  tla`LET later[t \in {now}] == t + 1 IN later`,
  tla`LET later[<<t, n>> \in Nat \X Nat] == t + n IN later[<<now, 1>>]`,
])('a time is followed through %s', async (message) => {
  expect(await doubtsOnSending(message)).toEqual([expect.stringContaining('same time from time')]);
});

it.each([
  'Apply(LAMBDA t : 1, now)',
  'Apply(Len, <<now>>)',
  'Apply2(First, 1, now)',
  'Apply2(-, now, now)',
  'FoldSeq(LAMBDA t, count : count + 1, 0, <<now>>)',
  'FoldLeft(LAMBDA count, t : count + 1, 0, <<now>>)',
  'FoldRight(Second, <<now>>, 0)',
  'FoldLeftDomain(Second, 0, <<now>>)',
  'MapThenFoldSet(First, 0, LAMBDA t : 1, AnyOf, {now})',
  'Pointwise(<<1>>, <<now>>, First)',
  'Remove(<<1>>, now)',
  'Fold(LAMBDA t, count : count + 1, 0, <<now>>)',
  'IF Without(now :> 1, now) = <<>> THEN DOMAIN Without(1 :> 1, 2) ELSE {}',
  tla`{n : <<t, n>> \in {<<now, 1>>}}`,
  '<<now, 1>>[2]',
  'Head(Append(<<>>, <<now, 1>>))[2]',
  '(now :> "job")[now]',
  'DOMAIN ("job" :> now)',
  'IF Map(LAMBDA t : t, <<now>>) = <<now>> THEN Map(LAMBDA n : n + 1, <<1>>) ELSE <<>>',
  'Map(LAMBDA t : Age(now, t), <<now>>)',
  'Map(LAMBDA t : Larger(0, now - t), <<now>>)',
  'FoldSeq(LAMBDA t, most : Larger(most, now - t), 0, <<now>>)',
  tla`{now - t : t \in {now}}`,
  tla`LET second[t, n \in Nat] == n IN second[now, 1]`,
  'SelectInSeq(<<now>>, LAMBDA t : t = now)',
])('%s is no time', async (message) => {
  expect(await doubtsOnSending(message)).toEqual([]);
});

it.each([
  'SelectSeq(<<clock>>, LAMBDA t : t >= 1) # <<>>',
  'Quantify({clock}, LAMBDA t : t >= 1) = 1',
  'Some(LAMBDA t : t >= 1, {clock})',
])('a test gets the elements that it selects: %s', async (guard) => {
  const notes = await notesOf('clock-skew', {
    modules: 'FiniteSetsExt',
    algorithm: tla`define { Some(P(_), S) == \E x \in S : P(x) }
      archetype A(ref clock) { a: await ${guard} }
      variables time = NewClock(1);
      process (P \in 1..2) == instance A(ref time) mapping @1 via Clock;`,
  });
  expect(notes).toEqual([expect.stringContaining('at a fixed time')]);
});

describe('two applications of one helper stay apart', () => {
  const doubtsOn = (code: string): Promise<readonly string[]> =>
    notesOf('call-id', {
      algorithm: tla`define { Map(F(_), s) == [i \in DOMAIN s |-> F(s[i])]  Filter(P(_), S) == {x \in S : P(x)} }
        archetype A(ref api) variables c, kept; { take: c := api; answer: ${code} }
        process (P = 1) == instance A(NewEndpoint({1, 3}, 1)) mapping @1 via Endpoint;`,
    });

  it('so no id reaches the test of the other', async () => {
    const code = (tested: string): string => `kept := Filter(LAMBDA id : id # c.id, {c.id});
      api := [id |-> c.id, reply |-> Filter(LAMBDA n : n > 2, {${tested}})]`;
    expect(await doubtsOn(code('c.request'))).toEqual([]);
    expect(await doubtsOn(code('c.id'))).toHaveLength(1);
  });

  it('so a counted id does not pass for that of a call', async () => {
    const code = (ids: string): string => `kept := Map(LAMBDA one : one.request, <<c>>);
      api := [id |-> ${ids}[1], reply |-> kept[1]]`;
    expect(await doubtsOn(code('Map(LAMBDA one : one.id, <<c>>)'))).toEqual([]);
    expect(await doubtsOn(code('Map(LAMBDA n : n + 1, <<0>>)'))).toHaveLength(1);
  });
});

describe('the ids of calls', () => {
  const keeping = (entry: string, reply: string): Case => ({
    modules: 'FiniteSetsExt, SequencesExt, Functions',
    algorithm: tla`archetype A(ref api) variables log = <<>>; {
        serve: while (TRUE) with (c = api) { log := ${entry}; api := [id |-> c.id, reply |-> ${reply}] }
      }
      process (P = 1) == instance A(NewEndpoint({1, 2}, 2)) mapping @1 via Endpoint;`,
  });
  const inTable = '(c.id :> c.request) @@ log';
  const durable = (): ReturnType<typeof withSettings> => withSettings('archetypes: { A: { durable: true } }');

  it('may be bounded by the type of a table', async () => {
    const claiming = (formula: string): Case => ({
      ...keeping(inTable, 'c.id'),
      units: `Claim == ${formula}`,
      config: 'INVARIANT Claim',
    });
    expect(await notesOf('call-id', claiming(tla`\A id \in DOMAIN log : id \in 1..2 /\ id <= 2`))).toEqual(
      [],
    );
    expect(await notesOf('call-id', claiming(tla`\A id \in DOMAIN log : id % 3 # 0`))).toHaveLength(1);
    expect(await notesOf('call-id', claiming(tla`\A id \in DOMAIN log : id = 1 \/ id = 2`))).toHaveLength(1);
  });

  it('are not the other element of a pair', async () => {
    const inPairs = 'Append(log, <<c.id, c.request>>)';
    expect(await notesOf('call-id', keeping(inPairs, 'Head(log)[2] + 1'))).toEqual([]);
    expect(await notesOf('call-id', keeping(inPairs, 'Head(log)[1] + 1'))).toHaveLength(1);
  });

  it.each(['log[Max(DOMAIN log)]', tla`log[CHOOSE i \in DOMAIN log : \A j \in DOMAIN log : j <= i]`])(
    'are followed as the keys of a table: %s',
    async (latest) => {
      const notes = await notesOf('call-id', { ...keeping(inTable, latest), options: await durable() });
      expect(notes).toEqual([expect.stringContaining('a later call has a larger id')]);
    },
  );

  it.each([
    'FoldFunction(LAMBDA one, all : one, 0, log)',
    'log[FoldSet(LAMBDA one, all : one, 0, DOMAIN log)]',
    'log[Last(SetToSeq(DOMAIN log))]',
  ])('get a note if they give the order of %s', async (latest) => {
    const notes = await notesOf('scope', { ...keeping(inTable, latest), options: await durable() });
    expect(notes).toContainEqual(expect.stringContaining('a later call has a larger id'));
  });
});

it.each([
  { writer: 'ref table[_]', mapping: '', write: 'table[1] := <<"job", clock>>', read: 'table[1][2]' },
  {
    writer: 'ref table',
    mapping: 'mapping @1 via Boxing',
    write: 'table := <<"job", clock>>',
    read: 'table[1][2]',
  },
])(
  'a time is followed if its variable is read in another shape: $write',
  async ({ writer, mapping, write, read }) => {
    const notes = await notesOf('clock-skew', {
      algorithm: tla`mapping macro Boxing { read { yield $variable } write { yield <<$value>> } }
      archetype AWriter(${writer}, ref clock) { w: ${write} }
      archetype AReader(ref table, ref net[_]) { r: net[3] := ${read} }
      archetype ASink(ref net[_], ref clock) { s: await clock >= net[self] }
      variables network = NewMailboxes({3}), time = NewClock(1), shared = <<<<"none", 0>>>>;
      process (W = 1) == instance AWriter(${writer.replace('table', 'shared')}, ref time) ${mapping} mapping @2 via Clock;
      process (R = 2) == instance AReader(ref shared, ref network[_]) mapping @2[_] via TcpMailbox;
      process (S = 3) == instance ASink(ref network[_], ref time) mapping @1[_] via TcpMailbox mapping @2 via Clock;`,
    });
    expect(notes).toEqual([expect.stringContaining('one sends it to another')]);
  },
);
