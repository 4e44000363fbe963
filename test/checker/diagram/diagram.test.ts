import { expect, it } from 'vitest';
import {
  checkModel,
  diagramOfLogs,
  diagramOfTrace,
  prepareModel,
  renderTrace,
} from '../../../checker/index.ts';
import type { PreparedModel, Trace } from '../../../checker/index.ts';
import { argumentsOf } from '../../../checker/diagram/counterexample.ts';
import { boxChanges } from '../../../checker/diagram/index.ts';
import { messageName } from '../../../checker/diagram/message-name.ts';
import { packDiagram, unpackDiagram } from '../../../checker/diagram/packing.ts';
import { SpecIndex, indexOfSpec } from '../../../checker/diagram/spec-index.ts';
import { variableText } from '../../../checker/trace/index.ts';
import type { TraceState, TraceStep } from '../../../checker/trace/index.ts';
import { Source } from '../../../compiler/index.ts';
import { parseTlaValue } from '../../../runtime/tla/index.ts';
import { end, recordings } from '../conformance/recordings.ts';
import { textsOf } from '../session/client.ts';

const texts = textsOf(
  `Ping == "p"
(* --algorithm Toy { variables net = <<>>;
  procedure Send(n) { put: net := Append(net, [type |-> Ping, n |-> n]); back: return; }
  process (A = 1) { a: call Send(7); }
  process (B = 2) { b: await net # <<>> /\\ pc[1] = "Done"; net := Tail(net); } } *)
Busy == pc[2] # "Done"`,
  'SPECIFICATION Spec INVARIANT Busy CONSTANT defaultInitValue = defaultInitValue',
);
const trace = (await checkModel(prepareModel(texts).value as PreparedModel)).report.trace as Trace;

it('names a message as the spec does, and links each step to its source', () => {
  const { arrows, boxes, sources } = diagramOfTrace(trace, '', texts);
  expect(arrows).toEqual([{ from: 2, to: 4, isMessage: true, name: 'Ping', args: 'n = 7' }]);
  expect(boxes[2]?.source).toMatchObject({ file: 'Toy.tla', line: 5 });
  expect(sources).toEqual([{ name: 'Toy.tla', text: texts.source.text }]);
  expect(diagramOfTrace(trace, '').arrows[0]?.name).toBe('p');
});

it('shows a stack as calls, on the page and in the terminal', () => {
  const { boxes } = diagramOfTrace(trace, '');
  expect(boxes[1]?.state).toContainEqual(['stack', '<<<<Send (returns to Done)>>, <<>>>>']);
  expect(boxes[3]?.changes).toContainEqual(['stack[1]', ':', 'leaves Send']);
  expect(renderTrace(trace)).toContain('stack[1]: enters Send, to return to Done');
});

it.each(['<<1, 2>>', '[a |-> <<>>]', '<<[pc |-> 1, procedure |-> 2]>>'])(
  "leaves the spec's own stack %s alone",
  (text) => {
    expect(variableText('stack', parseTlaValue(text))).toBe(text);
  },
);

it('keeps the flat details for programs, and everything else on the way to a page', () => {
  const diagram = diagramOfTrace(trace, 'wrong');
  expect(diagram.boxes[1]?.details).toContainEqual(['changed pc[1]', '"a" → "put"']);
  const boxes = diagram.boxes.map((box) => ({ ...box, details: [] }));
  expect(unpackDiagram(JSON.parse(JSON.stringify(packDiagram(diagram))))).toEqual({ ...diagram, boxes });
});

it.each([
  ['[mtype |-> "vote", term |-> 2]', 'vote', 'term = 2'],
  ['<<"ack", 3>>', 'ack', '3'],
  ['"stop"', 'stop', ''],
  ['[key |-> "k", from |-> 1]', 'key', 'key = "k", from = 1'],
  ['<<>>', 'net', '<<>>'],
])('names the message %s', (text, name, args) => {
  expect(messageName(parseTlaValue(text), 'net', new SpecIndex())).toEqual({ name, args });
});

it.each([
  ['[item |-> "a"]', 'Order'],
  ['[cost |-> 1]', 'Bill'],
  ['[srcTyp |-> 3, typ |-> 3]', 'PUT'],
  ['[typ |-> 4, to |-> 1]', 'typ 4'],
  ['[full |-> TRUE]', 'Answer'],
  ['5', 'Grant'],
  ['3', 'net'],
])('names the message %s after a definition', (text, name) => {
  const spec = textsOf(
    `Order == [item : STRING]  Bill(n) == [cost |-> n]  PUT == 3
Answer == [seat : Nat] \\cup [full : BOOLEAN]  BACKUP == 3
IsPut(m) == m.typ = PUT /\\ m.srcTyp = BACKUP  Grant == 5
(* --algorithm Toy { variables net = <<0>>; { a: net[1] := Grant } } *)`,
    '',
  );
  expect(messageName(parseTlaValue(text), 'net', indexOfSpec(spec)).name).toBe(name);
});

it('a loop receives the messages of its closing step, and those of its previous round', async () => {
  const rally = textsOf(
    `(* --algorithm Toy { variables there = <<>>, back = <<>>;
  fair process (A = 1) { hit: there := Append(there, "ping"); wait: await back # <<>>; back := Tail(back); goto hit; }
  fair process (B = 2) { get: await there # <<>>; there := Tail(there); back := Append(back, "pong"); goto get; } } *)`,
    'SPECIFICATION Spec PROPERTY Termination',
  );
  const lasso = (await checkModel(prepareModel(rally).value as PreparedModel)).report.trace as Trace;
  expect(diagramOfTrace(lasso, '').arrows.map(({ to, name }) => `${name} ${to}`)).toEqual([
    'ping 2',
    'pong 3',
  ]);
  // The same loop, entered after two more steps: its closing step sends the second "pong".
  const [start, hit, get] = lasso.states as [TraceState, TraceState, TraceState];
  const { step } = lasso.end as { step: TraceStep };
  const states = [start, hit, get, { ...start, step }, hit];
  const later = diagramOfTrace(
    { ...lasso, states, end: { kind: 'lasso', backTo: 2, step: get.step as TraceStep } },
    '',
  );
  expect(later.arrows).toHaveLength(3);
  expect(later.boxes.flatMap(({ unread = [] }) => unread)).toEqual([]);
});

it.each([
  ['either { x := 1 } or { x := 2 }', 'x := 2'],
  ['either { skip; x := 1 } or { skip; x := 2 }', 'branch 2: skip'],
])('shows the branch of %s by its first statement', async (statement, shown) => {
  const spec = textsOf(
    `(* --algorithm Toy { variables x = 0; { a: ${statement} } } *) Low == x < 2`,
    'SPECIFICATION Spec INVARIANT Low',
  );
  const found = (await checkModel(prepareModel(spec).value as PreparedModel)).report.trace as Trace;
  expect(diagramOfTrace(found, '').boxes[1]?.args).toEqual([['', shown]]);
});

it.each([
  ['Append(q, "fresh")', 'q: now with "fresh" at 31'],
  ['Tail(q)', 'q: now without 1 at 1'],
  ['Append(Tail(q), 0)', 'q: now without 1 at 1, with 0 at 30'],
  ['SubSeq(q, 1, 9) \\o SubSeq(q, 11, 30)', 'q: now without 10 at 10'],
  ['<<0>> \\o SubSeq(q, 1, 29)', 'q: now without 30 at 30, with 0 at 1'],
  ['SelectSeq(q, LAMBDA i : i \\notin {2, 29})', 'q: now without 2 at 2, without 29 at 29'],
  ['Tail(q) \\o <<1, 1>>', 'q: now without 1 at 1,\n    with 1 at 30,\n    with 1 at 31'],
])('the terminal shows only what %s changes in a long sequence', async (next, line) => {
  const spec = textsOf(
    `VARIABLE q Init == q = [i \\in 1..30 |-> i] Next == q' = ${next} Same == q = [i \\in 1..30 |-> i]`,
    'INIT Init NEXT Next INVARIANT Same',
  );
  const found = (await checkModel(prepareModel(spec).value as PreparedModel)).report.trace as Trace;
  expect(
    renderTrace(found)
      .trimEnd()
      .slice(-line.length - 3),
  ).toBe(`\n  ${line}`);
});

const long = `"${'a'.repeat(40)}"`;
it.each([
  [`{${long}, "b"}`, `{${long}, "c"}`, '- "b", + "c"'],
  [`<<${long}>>`, `<<${long}, 1>>`, '+ 1'],
  [`<<1, ${long}>>`, `<<${long}>>`, '- 1'],
  [`<<1, 1, ${long}>>`, `<<1, ${long}, ${long}, 2>>`, `- 1, + ${long}, + 2`],
  [`<<${long}>>`, '<<1>>', '= <<1>>'],
  [`<<${long}, 1>>`, `<<${long}>>`, `= <<${long}>>`],
])('describes the change from %s to %s', (before, after, text) => {
  const changes = boxChanges({ path: 'q', before: parseTlaValue(before), after: parseTlaValue(after) });
  expect(changes.map(([, sign, value]) => `${sign} ${value}`).join(', ')).toBe(text);
});

it('finds the queued and the unread messages in a mailbox of Resources', async () => {
  const text = `---- MODULE Mail ---- EXTENDS Resources
(* --mpcal Mail {
  archetype A(ref net[_]) { one: net[2] := "first"; two: net[2] := "second"; }
  archetype B(ref net[_]) { take: await net[2] = "first"; }
  variables net = NewMailboxes({2});
  process (P = 1) == instance A(ref net[_]) mapping net[_] via TcpMailbox;
  process (Q = 2) == instance B(ref net[_]) mapping net[_] via TcpMailbox; } *)
====`;
  const mail = { source: new Source('Mail.tla', text), findModule: () => undefined, config: undefined };
  const { value } = prepareModel({ ...mail, invariants: ['pc # <<"Done", "Done">>'] });
  const { arrows, boxes } = diagramOfTrace(
    (await checkModel(value as PreparedModel)).report.trace as Trace,
    '',
  );
  expect(arrows).toEqual([{ from: 1, to: 3, isMessage: true, name: 'first', args: '' }]);
  expect(boxes.map(({ unread }) => unread)).toEqual([undefined, undefined, [['second', '']], undefined]);
});

it('says in words that a crash will lose a write', () => {
  const step = { ...(trace.states[1]?.step as TraceStep), choices: [], unsent: ['seen'] };
  expect(argumentsOf(step)).toEqual([['', 'a crash will lose its write to seen']]);
});

it('a recorded run has times, and marks the last step of a process that died', () => {
  const lines = ['work -> work', 'work -> work'];
  const { boxes } = diagramOfLogs(
    'run',
    recordings([
      { of: 'AWorker(1)@first', lines },
      { of: 'AWorker(1)@second', lines: [...lines, end] },
      { of: 'AWorker(1)@third', lines },
    ]),
  );
  const steps = boxes.filter(({ kind }) => kind === 'step');
  expect(steps.map(({ diesAfter }) => diesAfter === true)).toEqual([false, true, false, false, false, false]);
  expect(steps.map(({ time }) => time)).toEqual([0, 0, 1, 1, 2, 2]);
});
