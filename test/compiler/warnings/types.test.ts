// cspell:ignore pnig stpo cuont tpye reqest vlaue dnoe
import { describe, expect, it } from 'vitest';
import { Source, check, spanText } from '../../../compiler/internals.ts';
import type { Diagnostic } from '../../../compiler/internals.ts';
import { seededRandom } from '../../../runtime/testing/seeded-random.ts';
import {
  annotatedSpecs,
  misspelt,
  partlyAnnotatedSpecs,
  placesIn,
  specs,
  warningsOf,
} from './misspellings.ts';

const tla = String.raw;

const counts = tla`\* @values A.free: UNION {[D -> Nat] : D \in SUBSET {"done", "busy"}}`;

const repeated = (count: number, text: (at: number) => string): string =>
  Array.from({ length: count }, (_, at) => text(at)).join('');

function warnings(body: string, definitions = '', units = ''): readonly Diagnostic[] {
  const text = tla`---- MODULE Spec ----
EXTENDS Resources, TLC
CONSTANT Nil
Ping == "ping"
Note == [type: {Ping}, from: Nat] \cup [type: {"stop"}, count: 1..9]
${definitions}
\* @values A.net: Note
\* @indices A.net: Nat
\* @reads A.api: Calls(Note)
\* @writes A.api: Replies({"done", "busy"})
\* @reads A.work: Results(Seq(Note))
\* @values A.log: Seq(Note)
\* @values A.maybe: Note \cup {Nil}
(* --mpcal Spec {
  ${units}
  archetype A(ref net[_], ref api, ref work, ref free) variables x, n = Nil, q = <<>>, s = {}, tag = "none", log = <<>>, maybe = Nil, m; {
    a: m := net[self];
    b: ${body}
  }
} *)
====`;
  const { diagnostics } = check(new Source('Spec.tla', text), { findModule: () => undefined });
  return diagnostics.filter(({ code }) => code !== 'MP901' && code !== 'MP912');
}

describe('a misspelling is reported with its correction', () => {
  it.each<[string, string, string?, string?]>([
    ['form from', 'if (FALSE) { print m.form }'],
    ['form from', 'print m["form"]'],
    ['form from', 'print x.form; c: x := m; goto b'],
    ['form from', 'n := m; c: print n.form'],
    ['form from', 'print maybe.form'],
    ['form from', 'q := Append(q, m); c: print Head(Tail(q)).form'],
    ['form from', 'q := q @@ (1 :> m); c: print q[1].form'],
    ['form from', tla`s := s \cup {m}; c: with (e \in s) { print e.form }`],
    ['form from', 'print SelectSeq(log, LAMBDA e : e.form = 1)'],
    ['form from', 'print From(m) + From(free)', 'From(r) == LET F(e) == e.form IN F(r)'],
    [
      'form from',
      'print Sum(log)',
      'RECURSIVE Sum(_)\nSum(r) == IF r = <<>> THEN 0 ELSE r[1].form + Sum(Tail(r))',
    ],
    ['form from', 'call P(m)', '', 'procedure P(v) { p: print v.form; call P(v); return }'],
    [
      'form from',
      'call P(ref net[_], ref x); c: print x.form',
      '',
      'procedure P(ref r[_], ref v) { p: v := r[1]; return }',
    ],
    ['form from', 'Send([type |-> Ping, form |-> 1])', '', 'macro Send(v) { net[1] := v }'],
    ['form from', 'either { x := m } or { x := [type |-> Ping, form |-> 1] }; c: net[1] := x'],
    ['cuont count', 'print [m EXCEPT !.cuont = 1]'],
    ['cuont count', 'log[1].cuont := 1'],
    ['tpye type', 'log := Append(log, [tpye |-> "stop", count |-> 1])'],
    [
      'cuont count',
      'print Twice(m, LAMBDA e : e.cuont)',
      'Do(v, F(_)) == F(v)\nTwice(v, G(_)) == 2 * Do(v, G)',
    ],
    ['cuont count', 'print SortSeq(log, LAMBDA u, v : u.count < v.cuont)'],
    ['cuont count', tla`print {u.cuont : <<u, v>> \in {m} \X {1}}`],
    ['cuont count', 'print ([hops |-> 1] @@ m).cuont'],
    ['cuont count', 'x := [cuont |-> m.count]; c: print x.count'],
    ['stpo stop', 'await <<m.type, 1>> = <<"stpo", 1>>'],
    ['stpo stop', 'print [ping |-> 1, stpo |-> 2][m.type]'],
    ['dnoe done', 'print free.dnoe', counts],
    ['dnoe done', 'free := [dnoe |-> 1]', counts],
    ['dnoe done', 'free := ("dnoe" :> 1) @@ free', counts],
    ['reqest request', 'print api.reqest'],
    ['vlaue value', 'print work.vlaue'],
    ['pnig ping', 'await "pnig" # work.value[1].type'],
    ['pnig ping', tla`await m.type \in {"stop", "pnig"}`],
    ['pnig ping', tla`await m.type \notin Tags`, 'Tags == {"stop", "pnig"}'],
    ['stpo stop', 'print CASE m.type = Ping -> 1 [] m.type = "stpo" -> 2'],
    ['stpo stop', tla`await Is(m, Ping) \/ Is(net[2], "stpo")`, 'Is(r, t) == r.type = t'],
    ['stpo stop', 'net[1] := [m EXCEPT !.type = "stpo"]'],
    ['dnoe done', 'api := [id |-> 1, reply |-> IF free THEN "busy" ELSE "dnoe"]'],
  ])('%s in %s', (expected, ...parts) => {
    expect(
      warnings(...parts).map(({ span, fix, message }) => `${spanText(span)} ${fix?.text ?? message}`),
    ).toEqual([expected]);
  });
});

it('a misspelling is found beside as many as 64 other alternatives', () => {
  const body = tla`with (e \in {${repeated(64, (at) => `${at}, `)}m}) { print e.form }`;
  expect(warnings(body).map(({ span }) => spanText(span))).toEqual(['form']);
});

describe('what cannot fit is reported', () => {
  it.each<[string, string, string?]>([
    [
      'This value has no field count. Here it is a record [type, from].',
      'if (m.type = Ping) { print m.count }',
    ],
    ['The tag "halt" does not fit the type of m.type.', 'await m.type = Halt', 'Halt == "halt"'],
    ['A record without the field count does not fit the type of A.net.', 'net[1] := [type |-> "stop"]'],
    ['The field count does not fit the type of A.net.', 'net[1] := [type |-> Ping, count |-> 1]'],
    [
      'The field count is 10, which does not fit the type of A.net.',
      'net[1] := [type |-> "stop", count |-> 10]',
    ],
    ['The value is a natural number, which does not fit the type of A.log.', 'log := Append(log, m.from)'],
    ['The value is TRUE, which does not fit the type of A.net.', 'net[1] := IF free THEN m ELSE TRUE'],
    ['The value is "one", which does not fit the indices of A.net.', 'net["one"] := m'],
  ])('%s', (expected, ...parts) => {
    expect(warnings(...parts).map(({ message }) => message)).toEqual([expected]);
  });
});

describe('a part that cannot fit is reported beside one that can', () => {
  it.each([
    'net[1] := [type |-> "stop", count |-> IF free THEN 1 ELSE "bad"]',
    'net[1] := [m EXCEPT !.count = IF free THEN 1 ELSE "bad"]',
    'net[1] := CASE free -> m [] OTHER -> "bad"',
    'net[1] := CASE free -> "bad" [] OTHER -> m',
    'net[1] := LET same == m IN IF free THEN same ELSE "bad"',
    'log := <<IF free THEN m ELSE "bad">>',
    'log := Append(log, IF free THEN m ELSE "bad")',
    tla`log := log \o <<IF free THEN m ELSE "bad">>`,
  ])('in %s', (body) => {
    expect(warnings(body).map(({ span }) => spanText(span))).toEqual(['"bad"']);
  });
});

describe('there is no warning', () => {
  it.each<[string, string, string?, string?]>([
    ['without an annotation', 'print free.form; net[1] := free'],
    ['for a local with an unknown value', 'either { x := m } or { x := free }; c: print x.form'],
    ['for a local that is used for two types', 'x := 1; c: x := m; d: net[1] := x'],
    ['for an initial value that resembles a tag', 'tag := "busy"; c: api := [id |-> 1, reply |-> tag]'],
    ['for a field that is tested', tla`if ("extra" \in DOMAIN m) { print m.extra }`],
    ['for a field that was added', 'print (m @@ [extra |-> 1]).extra'],
    ['for a larger set of tags', tla`await m.type \in Tags`, 'Tags == {"ping", "other"}'],
    ['for a redundant test', tla`if (m.type # Ping) { await m.type \in {Ping, "stop"} }`],
    ['after the tested local has changed', 'await m.type = Ping; if (free) { m := net[1] }; print m.count'],
    [
      'in an operator for two types',
      'print F(m) + F([type |-> "big", size |-> 1])',
      'F(r) == IF r.type = "big" THEN r.size ELSE 0',
    ],
    [
      'in a macro for two targets',
      'Put(TRUE, 1)',
      '',
      'macro Put(isFree, v) { if (isFree) { free := v } else { net[1] := v } }',
    ],
    ['for a tested field that is also a tag', tla`if ("stop" \in DOMAIN m) { print m.stop }`],
    [
      'for a tag that a condition keeps away',
      tla`either { x := "done" } or { x := "gone" }; c: if (x \in {"done"}) { api := [id |-> 1, reply |-> x] }`,
    ],
    ['for a tag that the local holds at another time', 'tag := m.type; await tag # "none"'],
    ['for a failing branch', 'net[1] := CASE free -> m [] OTHER -> Assert(FALSE, "unreachable")'],
    ...['IsStop(e)', 'e["type"] = "stop"', tla`e \in [type: {"stop"}, count: Nat]`].map(
      (test): [string, string, string] => [
        `in an operator that tests ${test}`,
        'if (m.type = Ping) { print Size(m) }',
        `IsStop(e) == e.type = "stop"\nSize(e) == IF ${test} THEN e.count ELSE 0`,
      ],
    ),
    [
      'in a macro that selects with await',
      'Put(TRUE, 1)',
      '',
      'macro Put(c, v) { either { await c; free := v } or { await ~c; net[1] := v } }',
    ],
    [
      'in a macro that selects with CASE',
      'Put(TRUE, 1)',
      '',
      'macro Put(c, v) { net[1] := CASE c -> m [] OTHER -> v }',
    ],
    [
      'in a procedure that selects a label',
      'call P(FALSE, 1, ref net[_])',
      '',
      'procedure P(c, v, ref r[_]) { p: if (c) { send: r[1] := v }; last: return }',
    ],
    [
      'for a constant at a label that no call of its procedure selects',
      'call P(FALSE)',
      '\\* @values P.kept: Note',
      'procedure P(c) variables kept = [type |-> Ping, from |-> 1]; { p: if (c) { clear: kept := 1 }; last: return }',
    ],
    [
      'for nested definitions that each call the next twice',
      `print ${repeated(26, (at) => `LET F${at}(v${at}) == `)} m ${repeated(26, (at) => ` IN <<F${25 - at}(1), F${25 - at}(2)>>`)}`,
    ],
    [
      'for deeply nested unions',
      `x := ${'[inner |-> '.repeat(30)}1${']'.repeat(30)}`,
      `T0 == Nat\n${repeated(30, (at) => `T${at + 1} == [inner: T${at}] \\cup [inner: T${at}, more: Nat]\n`)}\\* @values A.x: T30`,
    ],
    ['for a value that grows without end', 'x := <<x, [inner |-> x], m>>; goto b'],
    ['below a comment that allows it', 'skip;\n\\* mpcal-ts-allow MP919\nprint m.form'],
  ])('%s', (_, ...parts) => {
    expect(warnings(...parts).map(({ message }) => message)).toEqual([]);
  });

  it('in our specs, the template and the manual', () => {
    expect([...specs, ...partlyAnnotatedSpecs].flatMap(warningsOf).map(({ message }) => message)).toEqual([]);
  });
});

describe('a property that reads a variable of the model', () => {
  /** The corrections in `Inv`, where `v` is mapped by the macro and `note` is a local. */
  function corrections(macro: string, initial: string, formula: string, rest = ''): readonly string[] {
    const annotations: Readonly<Record<string, string>> = {
      Endpoint: '@reads A.r: Calls(Note)\n\\* @writes A.r: Replies(Note)',
      Task: '@reads A.r: Results(Note)\n\\* @writes A.r: Note',
    };
    const text = tla`---- MODULE Spec ----
EXTENDS Resources
Note == [count: Nat]
Zero == [count |-> 0]
\* ${annotations[macro] ?? '@values A.r: Note'}
\* @values A.note: Note
(* --mpcal Spec {
  mapping macro Whole { read { yield $variable } write { yield $value } }
  mapping macro Own { read { yield $variable[self] } write { yield [$variable EXCEPT ![self] = $value] } }
  mapping macro First { read { yield Head($variable) } write { yield <<$value>> } }
  archetype A(ref r) variables note = Zero; { a: print r }
  variables v = ${initial};
  process (P \in {1}) == instance A(ref v) mapping v via ${macro};
  ${rest}
} *)
Inv == ${formula}
====`;
    return check(new Source('Spec.tla', text), { findModule: () => undefined })
      .diagnostics.filter(({ code, severity }) => code === 'MP919' || severity === 'error')
      .map(({ span, fix, message }) => `${spanText(span)} ${fix?.text ?? message}`);
  }

  it.each([
    ['Whole', 'Zero', 'note[1].cuont = 0'],
    ['Whole', 'Zero', 'v.cuont = 0'],
    ['Own', '<<Zero>>', 'v[1].cuont = 0'],
    ['Persistent', 'Zero', 'v.cuont = 0'],
    ['Channel', 'NewChannel(1)', 'v.values[1].cuont = 0'],
    ['InputChannel', 'NewInputChannel({Zero}, 1)', 'v.taken[1].cuont = 0'],
    ['InputChannel', 'NewInputChannel({Zero}, 1)', tla`\A i \in v.inputs : i.cuont = 0`],
    ['OutputChannel', '<<>>', 'v[1].cuont = 0'],
    ['Endpoint', 'NewEndpoint({Zero}, 1)', 'v.calls[1].request.cuont = 0'],
    ['Endpoint', 'NewEndpoint({Zero}, 1)', 'v.calls[1].reply.cuont = 0'],
    ['Task', 'NewTaskWithEffects({Ok(Zero)})', 'v.effects[1].input.cuont = 0'],
    ['Task', 'NewTaskWithEffects({Ok(Zero)})', 'v.effects[1].value.cuont = 0'],
  ])('is checked behind %s from %s: %s', (macro, initial, formula) => {
    expect(corrections(macro, initial, formula)).toEqual(['cuont count']);
    expect(corrections(macro, initial, formula.replace('cuont', 'count'))).toEqual([]);
  });

  it.each([
    ['a macro stores the values in its own way', 'First', '<<Zero>>', 'v.cuont = v[1].cuont', ''],
    [
      'an ordinary process changes it',
      'Whole',
      'Zero',
      'v.cuont = 0',
      'process (Q = 2) { q: v := [cuont |-> 0] }',
    ],
    [
      'its users map it differently',
      'Whole',
      'Zero',
      'v.cuont = 0',
      'process (Q = 2) == instance A(ref v) mapping v via First;',
    ],
  ])('is not checked if %s', (_, ...parts) => {
    expect(corrections(...parts)).toEqual([]);
  });
});

const seed = 1;

it.each([
  ['our annotated specs', annotatedSpecs],
  ['partly annotated specs', partlyAnnotatedSpecs],
])(`36 of 40 misspellings in %s are reported (seed ${seed})`, (_, sources) => {
  const random = seededRandom(seed);
  const below = (count: number): number => Math.floor(random() * count);
  const left = sources.map((source) => ({ source, places: [...placesIn(source)] }));
  const reported: boolean[] = [];
  while (reported.length < 40) {
    const { source, places } = left[below(left.length)] as (typeof left)[number];
    for (const place of places.splice(below(places.length), 1))
      reported.push(warningsOf(misspelt(source, place, below)).length > 0);
  }
  expect(reported.filter(Boolean).length).toBeGreaterThanOrEqual(36);
});
