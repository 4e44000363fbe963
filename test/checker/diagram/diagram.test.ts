import { expect, it } from 'vitest';
import { checkModel, diagramOfTrace, prepareModel, renderTrace } from '../../../checker/index.ts';
import type { PreparedModel, Trace } from '../../../checker/index.ts';
import { boxChanges } from '../../../checker/diagram/index.ts';
import { messageName } from '../../../checker/diagram/message-name.ts';
import { packDiagram, unpackDiagram } from '../../../checker/diagram/packing.ts';
import { SpecIndex } from '../../../checker/diagram/spec-index.ts';
import { variableText } from '../../../checker/trace/index.ts';
import { Source } from '../../../compiler/index.ts';
import { parseTlaValue } from '../../../runtime/tla/index.ts';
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
  ['[key |-> "k"]', 'net', 'key = "k"'],
  ['<<>>', 'net', '<<>>'],
])('names the message %s', (text, name, args) => {
  expect(messageName(parseTlaValue(text), 'net', new SpecIndex())).toEqual({ name, args });
});

const long = `"${'a'.repeat(40)}"`;
it.each([
  [`{${long}, "b"}`, `{${long}, "c"}`, '- "b", + "c"'],
  [`<<${long}>>`, `<<${long}, 1>>`, '+ 1'],
  [`<<1, ${long}>>`, `<<${long}>>`, '- 1'],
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
