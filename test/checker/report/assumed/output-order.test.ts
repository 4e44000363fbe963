import { expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

/** Two processes take turns, so the model's output is always a prefix of `<<1, 2>>`. */
function claiming(claim: string, units = '', kind: 'invariants' | 'properties' = 'invariants'): Case {
  return {
    algorithm: tla`archetype A(ref turn, ref out) { a: await turn = self; out := self; turn := self + 1; }
      variables next = 1, lines = <<>>;
      process (P \in 1..2) == instance A(ref next, ref lines) mapping lines via OutputChannel;`,
    units,
    options: { [kind]: [claim] },
  };
}

it.each<[string, string?]>([
  [tla`\A i \in DOMAIN lines : lines[i] = i`],
  [tla`\A i, j \in 1..Len(lines) : i < j => lines[i] < lines[j]`],
  [tla`lines # <<>> => Head(lines) = 1`],
  [tla`Len(lines) = 2 => lines[Len(lines)] = 2`],
  [tla`lines \in {<<>>, <<1>>, <<1, 2>>}`],
  [tla`lines # <<2, 1>>`],
  ['Has(2) => Has(1)', tla`Has(n) == \E i \in DOMAIN lines : lines[i] = n`],
  [tla`{i \in DOMAIN lines : lines[i] = 2} \subseteq {2}`],
  [tla`DOMAIN SelectSeq(lines, LAMBDA n : n > 0) # {} => SelectSeq(lines, LAMBDA n : n > 0)[1] = 1`],
  ['IsSorted(lines)', tla`IsSorted(s) == \A i \in 2..Len(s) : s[i - 1] < s[i]`],
  [tla`\A i \in DOMAIN Log : LET line == Log[i] IN line = i`, 'Log == lines'],
])('doubts %s, which sees the order of two processes', async (claim, units) => {
  expect(await notesOf('output-order', claiming(claim, units))).toEqual([
    expect.stringContaining('in the order of their steps'),
  ]);
});

it.each<[string, string?]>([
  [tla`Len(lines) = next - 1`],
  [tla`lines = <<>> \/ next > 1`],
  [tla`lines \in Seq(1..2)`],
  [tla`\A i, j \in DOMAIN lines : i # j => lines[i] # lines[j]`],
  [tla`\A i \in 1..Len(lines) : lines[i] < next`],
  [tla`Cardinality({i \in DOMAIN lines : lines[i] = 1}) <= 1`],
  [tla`Len(SelectSeq(lines, LAMBDA n : n = 1)) <= 1`],
  [tla`Elements(lines) \subseteq 1..2`, tla`Elements(s) == {s[i] : i \in DOMAIN s}`],
  [tla`\A i, j \in DOMAIN lines : i < j => lines[i] # lines[j]`],
  ['Sum(lines) <= 3', 'RECURSIVE Sum(_) Sum(s) == IF s = <<>> THEN 0 ELSE Head(s) + Sum(Tail(s))'],
  [tla`LET all == lines IN \A i \in DOMAIN all : all[i] > 0`],
])('accepts %s, which holds in every order', async (claim, units) => {
  expect(await notesOf('output-order', claiming(claim, units))).toEqual([]);
});

it('names an order that holds in every view, if the views end with a clock', async () => {
  const algorithm = tla`archetype A(ref out, ref clock) { a: await clock >= 1; out := 1; } variables lines = <<>>;
    process (P \in 1..2) == instance A(ref lines, NewClock(1)) mapping lines via OutputChannel mapping @2 via Clock;`;
  const naming = (claim: string): Case => ({ algorithm, options: { invariants: [claim] } });
  const ordered = naming(tla`lines # <<>> => Head(lines) = 1`);
  expect(await notesOf('output-order', ordered)).toEqual([]);
  expect(await notesOf('scope', ordered)).toEqual([
    expect.stringContaining('only up to the end of the clock'),
  ]);
  expect(await notesOf('scope', naming('Len(lines) <= 2'))).toEqual([]);
  const options = { ...ordered.options, ...(await withSettings('{}')) };
  expect(await notesOf('output-order', { ...ordered, options })).toHaveLength(1);
});

it('reads properties too', async () => {
  const sees = claiming(tla`[][lines = <<>> \/ lines'[1] = 1]_lines`, '', 'properties');
  const counts = claiming(tla`[][Len(lines') = Len(lines) + 1]_lines`, '', 'properties');
  expect(await notesOf('output-order', sees)).toHaveLength(1);
  expect(await notesOf('output-order', counts)).toEqual([]);
});

it.each([
  ["[][Has(lines', 2) => Has(lines, 1)]_lines", 1],
  ["[][Has(lines', 2) => Has(lines, 1)]_vars", 1],
  ["[][Has(lines, 2) => Has(lines', 2)]_vars", 0],
  ["[][Len(lines') - Len(lines) = next' - next]_vars", 0],
])('tries each arrival of an output with %s, which gets %i doubts', async (property, count) => {
  const given = claiming(property, tla`Has(s, n) == \E i \in DOMAIN s : s[i] = n`, 'properties');
  expect(await notesOf('output-order', given)).toHaveLength(count);
});

it.each([
  [tla`[][(Has(lines', 2) => Has(lines, 1)) /\ next' >= next]_vars`, 1],
  [tla`[](next > 0 /\ (Has(lines, 2) => Has(lines, 1)))`, 1],
  [tla`[](LET least == 1 IN next >= least /\ (Has(lines, 2) => Has(lines, 1)))`, 1],
  [tla`[](LET has[n \in 1..2] == Has(lines, n) IN next > 0 /\ (has[2] => has[1]))`, 1],
  [tla`[](next = 3 => Has(lines, 1) /\ Has(lines, 2))`, 0],
])('tries each conjunct of %s. It gets %i notes, which are doubts with settings', async (property, count) => {
  const given = claiming(property, tla`Has(s, n) == \E i \in DOMAIN s : s[i] = n`, 'properties');
  const options = { ...given.options, ...(await withSettings('{}')) };
  const notes = new Array(count).fill(expect.stringContaining('or else a conjunct of'));
  expect(await notesOf('output-order', given)).toEqual([]);
  expect(await notesOf('scope', given)).toEqual(notes);
  expect(await notesOf('output-order', { ...given, options })).toEqual(notes);
});

it('lets the writes of one step arrive together', async () => {
  const algorithm = tla`archetype A(ref out) { a: out := "begin"; out := "end" } variables lines = <<>>;
    process (P \in 1..2) == instance A(ref lines) mapping lines via OutputChannel;`;
  const options = { properties: ["[][Len(lines') = Len(lines) + 2]_lines"] };
  expect(await notesOf('output-order', { algorithm, options })).toEqual([]);
});

it('names a property of steps on an answer and an output', async () => {
  const algorithm = `archetype A(ref api, ref out) variables c; { take: c := api; out := 1; answer: api := [id |-> c.id, reply |-> 1] }
    variables calls = NewEndpoint({0}, 1), lines = <<>>;
    process (P = 1) == instance A(ref calls, ref lines) mapping @1 via Endpoint mapping @2 via OutputChannel;`;
  const options = { properties: ["[][Cardinality(AnsweredCalls(calls')) <= Len(lines)]_vars"] };
  expect(await notesOf('scope', { algorithm, options })).toContainEqual(
    expect.stringContaining('reads lines and calls'),
  );
});

it.each([
  ['Has(2) => Has(1)', 1],
  [tla`next > 0 /\ (Has(2) => Has(1))`, 1],
  [tla`lines \in Seq(1..2)`, 0],
  [tla`next > 0 /\ \A i \in DOMAIN lines : lines[i] \in 1..2`, 0],
])('names %s in %i notes, if the model is too large for a search', async (claim, count) => {
  const given = claiming(claim, tla`Has(n) == \E i \in DOMAIN lines : lines[i] = n`);
  const algorithm = given.algorithm.replace('variables next', tla`variables any \in 1..1000, next`);
  expect(await notesOf('scope', { ...given, algorithm })).toEqual(
    new Array(count).fill(expect.stringContaining('needs no order between the outputs of several processes')),
  );
});

it.each([
  ['self', 0],
  ['1', 1],
])('gives the outputs at the index %s %i notes', async (index, count) => {
  const algorithm = tla`archetype A(ref out[_], ref turn) { a: await turn = self; turn := 2; out[${index}] := self; } variables next = 1, lines = [id \in 1..2 |-> <<>>];
    process (P \in 1..2) == instance A(ref lines[_], ref next) mapping lines[_] via OutputChannel;`;
  const invariants = [tla`lines[1] # <<>> => lines[1][1] = 1`];
  expect(await notesOf('output-order', { algorithm, options: { invariants } })).toHaveLength(count);
});

it('doubts an order between two outputs of one process', async () => {
  const algorithm = `archetype A(ref first, ref second) { a: first := 1; b: second := 1; } variables paid = <<>>, shipped = <<>>;
    process (P = 1) == instance A(ref paid, ref shipped) mapping paid via OutputChannel mapping shipped via OutputChannel;`;
  const options = { invariants: ['Len(shipped) <= Len(paid)'] };
  const onSteps = { properties: ["[][Len(shipped') <= Len(paid)]_shipped"] };
  expect(await notesOf('output-order', { algorithm, options })).toHaveLength(1);
  expect(await notesOf('output-order', { algorithm, options: onSteps })).toHaveLength(1);
  const withoutValue = { properties: ["[][shipped'[1] = paid[1]]_shipped"] };
  expect(await notesOf('output-order', { algorithm, options: withoutValue })).toHaveLength(1);
});

it.each([
  [tla`\A i, j \in DOMAIN lines : i < j => lines[i] # lines[j]`, 1],
  ['Len(lines) <= 2', 0],
])('reads the text of %s if the model is too large for a search', async (claim, count) => {
  const { algorithm, ...rest } = claiming(claim);
  const large = {
    ...rest,
    algorithm: algorithm.replace('variables next', tla`variables any \in 1..1000, next`),
  };
  expect(await notesOf('output-order', large)).toHaveLength(count);
});

it('doubts an order that only a restart can upset', async () => {
  const algorithm = tla`archetype A(ref out) { a: out := self; if (self = 2) { out := self }; } variables lines = <<>>;
    process (P \in 1..2) == instance A(ref lines) mapping lines via OutputChannel;`;
  const options = { invariants: ['lines # <<2, 1, 2, 1>>'] };
  expect(await notesOf('output-order', { algorithm, options })).toEqual([]);
  expect(await notesOf('output-order', { algorithm, options: { ...options, restarts: 1 } })).toHaveLength(1);
});

it.each([
  ['net[2] := 1; wait: await net[self] = 1', 1],
  ['out := 1', 0],
])(
  'doubts that a line is out before its answer only if another process writes it: %s',
  async (log, count) => {
    const notes = await notesOf('output-order', {
      algorithm: `archetype Front(ref api, ref net[_], ref out) variables c; { take: c := api; ${log}; answer: api := [id |-> c.id, reply |-> 1] }
      archetype Auditor(ref net[_], ref out) { write: out := net[self]; net[1] := 1 }
      variables calls = NewEndpoint({0}, 1), network = NewMailboxes(1..2), lines = <<>>;
      process (F = 1) == instance Front(ref calls, ref network[_], ref lines)
        mapping @1 via Endpoint mapping @2[_] via TcpMailbox mapping @3 via OutputChannel;
      process (A = 2) == instance Auditor(ref network[_], ref lines) mapping @1[_] via TcpMailbox mapping @2 via OutputChannel;`,
      options: { invariants: ['Cardinality(AnsweredCalls(calls)) <= Len(lines)'] },
    });
    expect(notes).toHaveLength(count);
  },
);

it.each([
  ['Cardinality(AnsweredCalls(calls)) <= Len(lines)', 1],
  ['AnsweredCalls(calls) # {} => lines[1] = 1', 1],
  ['Len(Effects(bank)) <= Len(lines)', 1],
  ['Len(lines) <= Len(Effects(bank)) + 1', 0],
])('tells the host if %s needs a consumer that keeps up', async (invariant, count) => {
  const notes = await notesOf('host', {
    algorithm: `archetype A(ref api, ref out, ref charge) variables c; {
        take: c := api; out := 1; pay: charge := 1; answer: api := [id |-> c.id, reply |-> charge.ok] }
      variables calls = NewEndpoint({0}, 1), lines = <<>>, bank = NewTaskWithEffects({Ok(TRUE)});
      process (P = 1) == instance A(ref calls, ref lines, ref bank)
        mapping @1 via Endpoint mapping @2 via OutputChannel mapping @3 via Task;`,
    options: { invariants: [invariant] },
  });
  expect(notes).toHaveLength(count);
});

it.each([
  [1, { properties: ["[][Len(shipped') <= Len(paid) + any - 1]_shipped"] }, 1],
  [1, { properties: ["[][Len(shipped') >= Len(shipped)]_vars"] }, 0],
  [1, { properties: ['paid # <<>> ~> shipped # <<>>'] }, 0],
  [1000, { invariants: ['Len(shipped) <= Len(paid)'] }, 1],
])('names an undecided formula on two outputs, with %i starts and %j', async (starts, options, count) => {
  const algorithm = tla`archetype A(ref first, ref second) { a: first := 1; b: second := 1; }
    variables any \in 1..${starts}, paid = <<>>, shipped = <<>>;
    fair process (P = 1) == instance A(ref paid, ref shipped) mapping paid via OutputChannel mapping shipped via OutputChannel;`;
  expect(await notesOf('scope', { algorithm, options })).toHaveLength(count);
});

it.each([
  [tla`\A i \in DOMAIN lines : lines[i] = i`, 1],
  [tla`pc[1] \in {"a", "Done"}`, 0],
])('with one output for two parameters, %s gets %i doubts', async (invariant, count) => {
  const algorithm = `archetype A(ref first, ref second) { a: first := 1; second := 2; }
    variables lines = <<>>;
    process (P = 1) == instance A(ref lines, ref lines) mapping lines via OutputChannel;`;
  expect(await notesOf('output-order', { algorithm, options: { invariants: [invariant] } })).toEqual(
    new Array(count).fill(
      expect.stringContaining('the writes of A.first and A.second to lines keep their order'),
    ),
  );
});
