import { describe, expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';

interface Relay {
  /** The type of a request, and the one that the model tries. */
  readonly request: readonly [type: string, example: string];
  /** The front's statements, which send to `net[2]`. The request is in `c.request`. */
  readonly send?: string;
  /** The type of the worker's messages. */
  readonly message: string;
  /** The type of the worker's outputs, and its output for the message `got`. */
  readonly output?: readonly [type: string, value: string];
}

const number = ['Nat', '1'] as const;
const operations = '[op: {"add"}, n: Nat] \\cup [op: {"pick"}, n: 1..3]';
const order = ['[n: Nat, size: 1..3]', '[n |-> 1, size |-> 2]'] as const;

/** The notes of this rule, each with its kind in front. */
async function notesOn(
  { request, send, message, output }: Relay,
  hasSettings = true,
): Promise<readonly string[]> {
  const {
    result,
    message: problem,
    noteDetails,
  } = await reportOf({
    constants: 'Most',
    modules: 'SequencesExt, Functions, BagsExt',
    config: 'CONSTANT Most = 5',
    algorithm: `define { Boxed(v) == [n |-> v]  IsSmall(v) == v < 5  Second(a, b) == b
        Apply(F(_), v) == F(v)  Apply2(F(_, _), a, b) == F(a, b)  HandOn(G(_), v) == Apply(G, v)
        Folded(F(_, _), s) == FoldLeft(F, 1, s) }
      \\* @reads AFront.api: Calls(${request[0]})
      archetype AFront(ref api, ref net[_], ref files[_]) variables c, kept = <<>>; {
        take: c := api;
        send: ${send ?? 'net[2] := c.request'};
        answer: api := [id |-> c.id, reply |-> "ok"]
      }
      \\* @reads AWorker.net: ${message}
      ${output === undefined ? '' : `\\* @writes AWorker.out: ${output[0]}`}
      archetype AWorker(ref net[_], ref out) variables got; { work: got := net[self]; out := ${output?.[1] ?? 'TRUE'} }
      variables network = NewMailboxes({2});
      process (Front = 1) == instance AFront(NewEndpoint({${request[1]}}, 1), ref network[_], NewFiles({"a"}))
        mapping @1 via Endpoint mapping @2[_] via TcpMailbox mapping @3[_] via FileSystem;
      process (Worker = 2) == instance AWorker(ref network[_], <<>>)
        mapping @1[_] via TcpMailbox mapping @2 via OutputChannel;`,
    options: hasSettings ? await withSettings('{}') : {},
  });
  if (result !== 'ok') throw new Error(problem);
  return noteDetails
    .filter(({ text }) => text.startsWith('The type of'))
    .map(({ kind, text }) => `${kind}: ${text}`);
}

it('the doubt names the value, both types and the write', async () => {
  expect(await notesOn({ request: number, message: '1..100' })).toEqual([
    expect.stringMatching(
      /^wide-input: The type of AFront.api admits 0 in request, but that of AWorker.net does not. Assumed: no such value reaches the write at Spec.tla:\d+:\d+. Narrow/,
    ),
  ]);
});

it.each<Relay & { refused: string }>([
  { refused: 'a large number', request: number, message: '0..100' },
  { refused: 'a large number', request: number, message: '0..Most' },
  { refused: '0', request: number, message: 'Nat \\ {0}' },
  { refused: '0', request: ['0..Most', '1'], message: '1..Most' },
  { refused: 'any string', request: ['Any', '1'], message: '1..100' },
  { refused: '0', request: number, send: 'net[2] := [op |-> "pick", n |-> c.request]', message: operations },
  {
    refused: '0',
    request: number,
    send: 'kept := Append(kept, <<1, c.request>>); net[2] := kept[1][2]',
    message: '1..9',
  },
  {
    refused: '0',
    request: number,
    send: 'kept := "a" :> c.request; with (k \\in {"a"}) { net[2] := kept[k] }',
    message: '1..9',
  },
  {
    refused: '0',
    request: number,
    send: 'with (n \\in {c.request}) { net[2] := <<1, n>> }',
    message: 'Seq(1..9)',
  },
  {
    refused: '0',
    request: order,
    send: 'net[2] := [c.request EXCEPT !.n = Boxed(@)]',
    message: '[n: [n: 1..9], size: 1..3]',
  },
  { refused: '0', request: number, send: 'net[2] := c.request :> "a"', message: '[Nat \\ {0} -> STRING]' },
  {
    refused: '0',
    request: number,
    send: 'net[2] := [n \\in {c.request} |-> 1]',
    message: '[Nat \\ {0} -> Nat]',
  },
  { refused: '0', request: number, send: 'net[2] := DOMAIN (c.request :> "a")', message: 'SUBSET (1..9)' },
  { refused: '0 in request[key]', request: ['[Nat -> 1..9]', '2 :> 1'], message: '[Nat \\ {0} -> 1..9]' },
  { refused: '0', request: number, send: 'net[2] := Last(Cons(c.request, kept))', message: '1..9' },
  { refused: '0', request: number, send: 'net[2] := SetToSeq(Range(<<c.request>>))', message: 'Seq(1..9)' },
  { refused: '0', request: number, send: 'net[2] := FlattenSeq(<<<<c.request>>>>)', message: 'Seq(1..9)' },
  {
    refused: '0',
    request: number,
    send: 'net[2] := [a \\in {c.request}, b \\in {1} |-> 1]',
    message: '[(Nat \\ {0}) \\X Nat -> Nat]',
  },
  { refused: '0', request: number, send: 'net[2] := Apply(Boxed, c.request)', message: '[n: 1..9]' },
  { refused: '0', request: number, send: 'net[2] := HandOn(Boxed, c.request)', message: '[n: 1..9]' },
  { refused: '0', request: number, send: 'net[2] := Apply(LAMBDA one : one.request, c)', message: '1..9' },
  { refused: '0', request: number, send: 'net[2] := Apply(LAMBDA one : c.request, 1)', message: '1..9' },
  { refused: '0', request: number, send: 'net[2] := Apply(Head, <<c.request>>)', message: '1..9' },
  {
    refused: '0',
    request: number,
    send: 'net[2] := Apply2(\\cup, {1}, {c.request})',
    message: 'SUBSET (1..9)',
  },
  { refused: '-1', request: ['Int', '1'], message: 'Nat' },
  { refused: '9', request: ['1..9', '1'], message: '1..8' },
  { refused: 'any string', request: ['STRING', '"a"'], message: '{"a", "b"}' },
  { refused: '"c"', request: ['{"a", "c"}', '"a"'], message: '{"a", "b"}' },
  { refused: '0 in request.n', request: order, message: '[n: 1..9, size: 1..3]' },
  {
    refused: '0',
    request: number,
    send: 'net[2] := [body |-> Boxed(c.request)]',
    message: '[body: [n: 1..9]]',
  },
  { refused: '0', request: number, send: 'net[2] := <<"put", c.request>>', message: 'STRING \\X (1..9)' },
  {
    refused: '0',
    request: number,
    send: 'net[2] := [Boxed(1) EXCEPT !.n = c.request]',
    message: '[n: 1..9]',
  },
  {
    refused: '0',
    request: number,
    send: 'kept := Append(kept, c.request); net[2] := Head(kept)',
    message: '1..9',
  },
  { refused: '0', request: ['Seq(Nat)', '<<1>>'], message: 'Seq(1..9)' },
  { refused: '0', request: number, message: 'Nat', output: ['[n: 1..9]', 'Boxed(got)'] },
  {
    refused: '0 in request, but a file of AFront.files',
    request: ['STRING \\cup Nat', '"a"'],
    send: 'files["a"] := c.request; net[2] := 1',
    message: 'Nat',
  },
])('$request.0 is doubted on its way to $message, by $send', async ({ refused, ...relay }) => {
  expect(await notesOn(relay)).toEqual([
    expect.stringContaining(`wide-input: The type of AFront.api admits ${refused}`),
  ]);
});

it.each<Relay>([
  { request: number, message: 'Int' },
  { request: number, message: 'Any' },
  { request: number, send: 'net[2] := c.request :> 1', message: '[Nat -> 1..9]' },
  { request: number, send: 'net[2] := 2 :> c.request', message: '[Nat \\ {0} -> Nat]' },
  { request: number, send: 'kept := c.request :> 1; net[2] := kept[c.request]', message: '1..9' },
  { request: number, send: 'net[2] := FoldSeq(LAMBDA one, all : 1, 1, <<c.request>>)', message: '1..9' },
  { request: number, send: 'kept := Append(kept, <<c.request, 1>>); net[2] := kept[1][2]', message: '1..9' },
  { request: order, send: 'net[2] := [n |-> 1] @@ c.request', message: '[n: 1..3, size: 1..3]' },
  { request: [operations, '[op |-> "add", n |-> 7]'], message: operations },
  { request: number, send: 'net[2] := [op |-> "add", n |-> c.request]', message: operations },
  { request: number, send: 'kept := Boxed(c.request); net[2] := Boxed(1)', message: '[n: 1..3]' },
  {
    request: number,
    send: 'kept := c.request; grow: kept := [left |-> kept, right |-> kept]; net[2] := 1',
    message: '1..3',
  },
  {
    request: number,
    send: 'kept := Apply(LAMBDA one : one, c.request); net[2] := Apply(LAMBDA one : 1, c.request)',
    message: '1..3',
  },
  { request: number, send: 'net[2] := FoldSeq(Second, 1, <<c.request>>)', message: '1..3' },
  { request: number, send: 'net[2] := Apply2(Second, c.request, 1)', message: '1..3' },
  { request: ['1..100', '1'], message: '1..100' },
  { request: ['1..Most', '1'], message: '1..Most' },
  { request: ['Nat \\ {0}', '1'], message: 'Nat \\ {0}' },
  { request: ['{n \\in Nat : n > 0}', '1'], message: 'Nat \\ {0}' },
  { request: order, message: order[0] },
  { request: order, send: 'net[2] := [n |-> c.request.size]', message: '[n: 1..3]' },
  { request: order, send: 'net[2] := [c.request EXCEPT !.n = 1]', message: '[n: 1..3, size: 1..3]' },
  { request: ['Nat \\X (1..3)', '<<1, 2>>'], send: 'net[2] := c.request[2]', message: '1..3' },
  { request: number, send: 'net[2] := c.request % 3', message: '0..2' },
  { request: order, message: order[0], output: ['1..3', 'got.size'] },
])('$request.0 gets no note on its way to $message, by $send', async (relay) => {
  expect(await notesOn(relay)).toEqual([]);
});

describe('of several readers', () => {
  const kindsWith = async (mailbox: string): Promise<readonly string[]> => {
    const { noteDetails } = await reportOf({
      algorithm: `\\* @reads AFront.in: Nat
        archetype AFront(ref in, ref net[_]) variables next = 2; { send: net[${mailbox}] := in; next := 3 }
        \\* @reads ANarrow.net: 1..9
        archetype ANarrow(ref net[_]) variables got; { take: got := net[self] }
        \\* @reads AWide.net: Nat
        archetype AWide(ref net[_]) variables got; { take: got := net[self] }
        variables network = NewMailboxes({2, 3});
        process (Front = 1) == instance AFront(NewInputChannel({1}, 1), ref network[_])
          mapping @1 via InputChannel mapping @2[_] via TcpMailbox;
        process (Narrow = 2) == instance ANarrow(ref network[_]) mapping @1[_] via TcpMailbox;
        process (Wide = 3) == instance AWide(ref network[_]) mapping @1[_] via TcpMailbox;`,
      options: await withSettings('{}'),
    });
    return noteDetails.filter(({ text }) => text.startsWith('The type of')).map(({ kind }) => kind);
  };

  it('a constant index selects one', async () => {
    expect(await kindsWith('2')).toEqual(['wide-input']);
    expect(await kindsWith('3')).toEqual([]);
  });

  it('any other index may mean the one that refuses', async () => {
    expect(await kindsWith('next')).toEqual(['scope']);
  });
});

describe('the note is no doubt', () => {
  it('without settings, since a host may test each call', async () => {
    expect(await notesOn({ request: number, message: '1..100' }, false)).toEqual([
      expect.stringMatching(/^host: /),
    ]);
  });

  it.each([
    'if (c.request \\in 0..4) { net[2] := c.request }',
    'kept := SelectSeq(<<c.request>>, IsSmall); if (kept # <<>>) { net[2] := Head(kept) }',
    'if (IsSmall(c.request)) { net[2] := c.request }',
    'net[2] := Max({c.request, 1})',
    'net[2] := FoldSeq(LAMBDA one, all : one, 1, <<c.request>>)',
    'net[2] := FoldLeft(Second, 1, <<c.request>>)',
    'net[2] := Folded(Second, <<c.request>>)',
    'net[2] := LET same[n \\in Nat] == n IN same[c.request]',
    'net[2] := FoldBag(Second, 1, c.request :> 1)',
    'net[2] := Head(FoldLeft(Append, <<>>, <<c.request>>))',
    'net[2] := Pointwise(<<1>>, <<c.request>>, Second)[1]',
    'if (Apply(IsSmall, c.request)) { net[2] := c.request }',
    'if (Apply2(<, c.request, 5)) { net[2] := c.request }',
    'kept := c.request; clamp: kept := kept % 5; net[2] := kept',
  ])('if the code examines the value: %s', async (send) => {
    expect(await notesOn({ request: number, send, message: '0..4' })).toEqual([
      expect.stringMatching(/^scope: /),
    ]);
  });

  it('if another field may tell the type of the value', async () => {
    const request = [
      '[op: {"add"}, n: Nat] \\cup [op: {"pick"}, n: 1..3]',
      '[op |-> "pick", n |-> 1]',
    ] as const;
    const send = 'if (c.request.op = "pick") { net[2] := c.request.n }';
    expect(await notesOn({ request, send, message: '1..3' })).toEqual([expect.stringMatching(/^scope: /)]);
  });
});

describe('a CRDT', () => {
  async function doubtsOn(
    type: string,
    crdt: string,
    write: string,
    annotation = '',
  ): Promise<readonly string[]> {
    const algorithm = `\\* @reads A.api: Calls(${type})
      ${annotation}
      archetype A(ref api, ref total) variables c; { take: c := api; add: total := ${write}; answer: api := [id |-> c.id, reply |-> "ok"] }
      variables shared = ${crdt};
      process (P = 1) == instance A(NewEndpoint({1}, 1), ref shared) mapping @1 via Endpoint mapping @2 via Crdt;`;
    return notesOf('wide-input', { algorithm, options: await withSettings('{}') });
  }

  it('that counts takes no negative number', async () => {
    expect(await doubtsOn('Int', 'NewGrowOnlyCounter', 'c.request')).toEqual([
      expect.stringContaining('admits -1 in request, but the grow-only counter A.total does not'),
    ]);
    expect(await doubtsOn('Nat', 'NewGrowOnlyCounter', 'c.request')).toEqual([]);
  });

  it('that is a set takes only the elements of its type', async () => {
    const annotation = '\\* @writes A.total: SetCommands(1..9)';
    expect(await doubtsOn('Nat', 'NewAddWinsSet', 'AddElement(c.request)', annotation)).toHaveLength(1);
    expect(await doubtsOn('1..5', 'NewAddWinsSet', 'AddElement(c.request)', annotation)).toEqual([]);
  });
});
