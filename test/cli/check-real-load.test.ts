/** `check --settings` must doubt real constants and inputs that may need more room than the program's buffers have. */
import { describe, expect, it } from 'vitest';
import type { Note } from '../../checker/index.ts';
import { start } from '../launch/run.ts';
import { folderWith, jsonOf } from './check-spec.ts';
import { notesOf, specOf, textsOf } from './start-notes.ts';

const tla = String.raw;
const units = 'INSTANCE FiniteSets\nCONSTANT Batch\nSlots == 1..Batch';
const finishes = ['--prop', '<>(pc[0] = "Done")'];

function settingsWith(batch: unknown, params: object = {}): string {
  return JSON.stringify({ constants: { Batch: batch }, archetypes: { AStore: { params } } });
}

/** The doubts with `Batch = 2` in the model. Each spec's process 0 finishes. */
async function doubtsOfKind(kind: Note['kind'], algorithm: string, yaml: string): Promise<readonly string[]> {
  return textsOf(await notesOf(specOf(algorithm, units), yaml, '--const', 'Batch=2', ...finishes), kind);
}

function doubtsOf(algorithm: string, yaml: string): Promise<readonly string[]> {
  return doubtsOfKind('real-load', algorithm, yaml);
}

function waitingFor(test: string): string {
  return tla`
  archetype ASensor(ref net[_]) { send: while (TRUE) {
    \* @fair
    net[0] := 1 } }
  archetype AStore(ref net[_], ref count[_], ref out, size) {
    wait: await ${test};
    take: out := net[self];
  }
  variables network = NewBoundedMailboxes({0}, 4);
  fair process (Sensor = 1) == instance ASensor(ref network[_]) mapping @1[_] via RelaxedMailbox;
  fair process (Store = 0) == instance AStore(ref network[_], ref network[_], <<>>, 2)
    mapping @1[_] via RelaxedMailbox mapping @2[_] via MailboxLength mapping @3 via OutputChannel;`;
}

const batchOfMessages = waitingFor('count[self] >= Batch');

function windowOf(test: string, mailboxes = 'NewMailboxes({0, 1})'): string {
  return tla`
  archetype AStore(ref net[_]) variables sent = 0, got = 0, width = Batch; {
    go: while (got < 3) {
      if (sent < 3 /\ ${test}) { sent := sent + 1; net[1] := 1 } else { got := got + net[self] }
    }
  }
  archetype AWorker(ref net[_]) { work: while (TRUE) { net[0] := net[self] } }
  variables network = ${mailboxes};
  fair process (Store = 0) == instance AStore(ref network[_]) mapping @1[_] via TcpMailbox;
  fair process (Worker = 1) == instance AWorker(ref network[_]) mapping @1[_] via TcpMailbox;`;
}

const window = windowOf('sent - got < Batch');

const windowOverChannels = tla`
  archetype AStore(ref jobs, ref results) variables sent = 0, got = 0; {
    go: while (got < 3) {
      if (sent < 3 /\ sent - got < Batch) { sent := sent + 1; jobs := 1 } else { got := got + results }
    }
  }
  archetype AWorker(ref jobs, ref results) { work: while (TRUE) { results := jobs } }
  variables asked = NewChannel(16), done = NewChannel(16);
  fair process (Store = 0) == instance AStore(ref asked, ref done) mapping @1 via Channel mapping @2 via Channel;
  fair process (Worker = 1) == instance AWorker(ref asked, ref done) mapping @1 via Channel mapping @2 via Channel;`;

const crowdAtChannel = tla`
  archetype AWorker(ref results, ref done) { put: results := self; done := done + 1 }
  archetype AStore(ref results, ref done) variables m = 0; { join: await done = Batch; m := results }
  variables queue = NewChannel(16), finished = 0;
  fair process (Worker \in Slots) == instance AWorker(ref queue, ref finished) mapping @1 via Channel;
  fair process (Store = 0) == instance AStore(ref queue, ref finished) mapping @1 via Channel;`;

const twoWrites = tla`
  archetype AStore(ref jobs) variables m = 0; { one: jobs := 1; two: jobs := 2; take: m := jobs }
  variables queue = NewChannel(Batch);
  fair process (Store = 0) == instance AStore(ref queue) mapping @1 via Channel;`;

const crowdAtMailbox = tla`
  archetype AWorker(ref net[_], ref done) { put: net[0] := self; done := done + 1 }
  archetype AStore(ref net[_], ref done) variables m = 0; { join: await done = Batch; m := net[self] }
  variables network = NewMailboxes({0}), finished = 0;
  fair process (Worker \in Slots) == instance AWorker(ref network[_], ref finished) mapping @1[_] via TcpMailbox;
  fair process (Store = 0) == instance AStore(ref network[_], ref finished) mapping @1[_] via TcpMailbox;`;

function serverWith(step: string): string {
  return tla`
  archetype AStore(ref api) variables waiting = <<>>, room = Batch; {
    take: while (room > 0) { ${step}; room := room - 1 }
  }
  fair process (Store = 0) == instance AStore(NewEndpoint({1}, 2)) mapping @1 via Endpoint;`;
}

const batchOfCalls = serverWith('waiting := Append(waiting, api.id)');

describe('a constant that differs from that of the search', () => {
  it.each([
    ['a batch of messages', batchOfMessages, 'the messages that AStore.count counts'],
    [
      'a window',
      window,
      /the loop at AStore\.go \(s\.tla:\d+:\d+\) may fill network \(1,024 messages or 16 MiB\)/,
    ],
    ['a window in a variable', windowOf('sent - got < width'), 'may fill network'],
    ['a window that is a set', windowOf('sent - got < Cardinality(Slots)'), 'may fill network'],
    ['a window over channels', windowOverChannels, 'may fill the channel asked'],
    ['writers of a channel', crowdAtChannel, 'the writes to AWorker.results may fill the channel queue'],
    ['senders of one node', crowdAtMailbox, 'more senders than in the model may fill network'],
    ['the capacity of a channel', twoWrites, 'the writes to AStore.jobs may fill the channel queue'],
  ])('is doubted with %s', async (_name, algorithm, cause) => {
    expect(await doubtsOf(algorithm, settingsWith(2))).toEqual([]);
    const doubts = await doubtsOf(algorithm, settingsWith(100));
    expect(doubts).toEqual([expect.stringContaining('Batch = 100 (2 in the model)')]);
    expect(doubts[0]).toMatch(cause);
  });

  it.each([
    [
      'calls that are answered at once',
      serverWith('with (one = api) { api := [id |-> one.id, reply |-> 1] }'),
    ],
    ['one request at a time', window.replace(/if \(sent.*/, 'net[1] := 1; answer: got := got + net[self]')],
  ])('is not doubted with %s', async (_name, algorithm) => {
    expect(await doubtsOf(algorithm, settingsWith(100_000))).toEqual([]);
  });

  it('is not doubted in a check of safety', async () => {
    const notes = await notesOf(specOf(window, units), settingsWith(2000), '--const', 'Batch=2');
    expect(textsOf(notes, 'real-load')).toEqual([]);
  });

  it('may come from the module of the settings', async () => {
    expect(await doubtsOf(window, 'module: values.ts')).toEqual([
      expect.stringContaining('any values that the module of s.yaml:1 gives'),
    ]);
  });

  it('may be a value parameter', async () => {
    expect(await doubtsOf(waitingFor('count[self] >= size'), settingsWith(2, { size: 2000 }))).toEqual([
      expect.stringContaining('room for AStore.size = 2000.'),
    ]);
  });

  it.each([
    ['other names', 'Batch = {a, b}', ['ann', 'bob'], undefined],
    ['more names', 'Batch = {a, b}', ['ann', 'bob', 'cy'], '({a, b} in the model)'],
    ['the same string', 'Batch = "test"', 'test', undefined],
    ['another string', 'Batch = "test"', 'live', 'Batch = "live" ("test" in the model)'],
    ['another Boolean', 'Batch = FALSE', true, 'Batch = TRUE (FALSE in the model)'],
    [
      'a long string with another end',
      `Batch = "${'x'.repeat(500)}a"`,
      `${'x'.repeat(500)}b`,
      '(503 characters) in the model',
    ],
    ['the same long string', `Batch = "${'x'.repeat(500)}"`, 'x'.repeat(500), undefined],
    ['a value in place of a definition', 'Batch <- Small', { size: 2000 }, 'Batch = [size |-> 2000].'],
  ])("is compared with the model's: %s", async (_name, constant, real, doubt) => {
    const algorithm = windowOf('sent - got < 2');
    const folder = folderWith({
      's.tla': specOf(algorithm, 'CONSTANT Batch\nSmall == [size |-> 2]'),
      's.cfg': `CONSTANT ${constant} CHECK_DEADLOCK FALSE`,
      's.yaml': settingsWith(real),
    });
    const { report } = await jsonOf(folder, 'check', 's.tla', '--settings', 's.yaml', ...finishes);
    expect(report['result']).toBe('ok');
    expect(textsOf(report['noteDetails'] as Note[], 'real-load')).toEqual(
      doubt === undefined ? [] : [expect.stringContaining(doubt)],
    );
  });
});

describe('a search with a real constant that exceeds a capacity', () => {
  const doubtsAt = async (batch: number, algorithm: string): Promise<readonly string[]> => {
    const notes = await notesOf(specOf(algorithm, units), '{}', '--const', `Batch=${batch}`, ...finishes);
    return textsOf(notes, 'real-load');
  };

  it('is doubted if the model lacks that capacity', async () => {
    expect(await doubtsAt(1024, window)).toEqual([]);
    expect(await doubtsAt(1025, window)).toEqual([expect.stringMatching(/room for Batch = 1025\. /)]);
  });

  it.each([
    ['Batch.size', '[size |-> 1025]'],
    ['Cardinality(Batch)', '1..100000'],
  ])('is doubted if a definition gives it: %s', async (width, large) => {
    const spec = specOf(
      windowOf(`sent - got < ${width}`),
      `INSTANCE FiniteSets\nCONSTANT Batch\nLarge == ${large}`,
    );
    const folder = folderWith({ 's.tla': spec, 's.cfg': 'CONSTANT Batch <- Large', 's.yaml': '{}' });
    const { report } = await jsonOf(
      folder,
      'check',
      's.tla',
      '--settings',
      's.yaml',
      '--no-deadlock',
      ...finishes,
    );
    expect(textsOf(report['noteDetails'] as Note[], 'real-load')).toEqual([
      expect.stringContaining('room for Batch = '),
    ]);
  });

  it('is not doubted if the model has it', async () => {
    const bounded = windowOf('sent - got < Batch', 'NewBoundedMailboxes({0, 1}, 1024)');
    expect(await doubtsAt(1025, bounded)).toEqual([]);
    expect(await doubtsAt(1025, windowOverChannels)).toEqual([]);
  });
});

describe('a search that is long enough to overfill a mailbox', () => {
  function batchOf(
    size: string,
    sends = 'net[0] := 1; sent := sent + 1',
    mailboxes = 'NewMailboxes({0})',
  ): string {
    return tla`
  archetype ASensor(ref net[_]) variables sent = 0; { send: while (sent < ${size}) { ${sends} } }
  archetype AStore(ref count[_]) { wait: await count[self] >= ${size} }
  variables network = ${mailboxes};
  fair process (Sensor = 1) == instance ASensor(ref network[_]) mapping @1[_] via TcpMailbox;
  fair process (Store = 0) == instance AStore(ref network[_]) mapping @1[_] via MailboxLength;`;
  }

  it.each([
    ['a literal', batchOf('1025')],
    ['a computed number', batchOf(tla`Cardinality((1..21) \X (1..50))`)],
    ['two sends in a step', batchOf('1026', 'net[0] := 1; net[0] := 2; sent := sent + 2')],
  ])('is doubted if the model lacks that limit: %s', async (_name, algorithm) => {
    expect(await doubtsOf(algorithm, '{}')).toEqual([
      expect.stringMatching(/room for all that [\d,]+ steps of the search may send\. .* may fill network/),
    ]);
  });

  it.each([
    ['the search is shorter', batchOf('1000')],
    ['the model has the limit', batchOf('1024', undefined, 'NewBoundedMailboxes({0}, 1024)')],
    ['a large number gives no long path', windowOf('sent - got < 5000')],
  ])('is not doubted if %s', async (_name, algorithm) => {
    expect(await doubtsOf(algorithm, '{}')).toEqual([]);
  });
});

describe('a deep search is doubted too', () => {
  it('if --reduce merges its sends', async () => {
    const algorithm = tla`
  archetype ASensor(ref net[_], ref done) variables sent = 0; {
    send: while (sent < 1100) { net[sent - sent] := sent; sent := sent + 1 };
    tell: done := TRUE
  }
  archetype AStore(ref net[_], ref done) variables m = 0, go; {
    wait: go := done;
    take: m := net[self]
  }
  variables network = NewMailboxes({0}), signal = NewChannel(1);
  process (Sensor = 1) == instance ASensor(ref network[_], ref signal) mapping @1[_] via TcpMailbox mapping @2 via Channel;
  process (Store = 0) == instance AStore(ref network[_], ref signal) mapping @1[_] via TcpMailbox mapping @2 via Channel;`;
    const folder = folderWith({ 's.tla': specOf(algorithm), 's.yaml': '{}' });
    const { report } = await jsonOf(folder, 'check', 's.tla', '--settings', 's.yaml', '--reduce');
    expect(report['depth']).toBeLessThan(1000);
    expect(textsOf(report['noteDetails'] as Note[], 'real-load')).toEqual([
      expect.stringContaining('steps of the search may send (a check without --reduce counts fewer)'),
    ]);
  });

  it('if two senders of one node each have the whole room in the model', async () => {
    const algorithm = tla`
  archetype ASensor(ref net[_], ref turn) variables sent = 0; {
    wait: await turn = self;
    send: while (sent < 520) { net[0] := 1; sent := sent + 1 };
    pass: turn := turn + 1
  }
  archetype AStore(ref count[_]) { wait: await count[self] >= 1040 }
  variables network = NewBoundedMailboxes({0}, 1024), next = 1;
  fair process (Sensor \in {1, 2}) == instance ASensor(ref network[_], ref next) mapping @1[_] via TcpMailbox;
  fair process (Store = 0) == instance AStore(ref network[_]) mapping @1[_] via MailboxLength;`;
    expect(await doubtsOf(algorithm, '{}')).toEqual([
      expect.stringContaining('steps of the search may send'),
    ]);
  });
});

describe('relaxed senders share the room of a mailbox, also from two nodes', () => {
  function twoSendersWith(bound: number): string {
    return tla`
  archetype ASensor(ref net[_], most) variables sent = 0; {
    send: while (sent < 2 /\ sent < most) { net[0] := 1; sent := sent + 1 }
  }
  archetype AStore(ref net[_]) variables m = 0; { take: m := net[self] }
  variables network = NewBoundedMailboxes({0}, ${bound});
  fair process (Sensor \in {1, 2}) == instance ASensor(ref network[_], Batch) mapping @1[_] via RelaxedMailbox;
  fair process (Store = 0) == instance AStore(ref network[_]) mapping @1[_] via RelaxedMailbox;`;
  }

  it.each([
    [512, []],
    [513, [expect.stringContaining('may fill network (1,024 messages')]],
  ])('with a bound of %i for each', async (bound, doubts) => {
    const flags = ['--const', 'Batch=2000', '--prop', '<>(pc[1] = "Done")'];
    const notes = await notesOf(specOf(twoSendersWith(bound), units), '{}', ...flags);
    expect(textsOf(notes, 'real-load')).toEqual(doubts);
  });
});

it('a loop may go on beyond the constraint of the model', async () => {
  const folder = folderWith({
    's.tla': specOf(windowOf('sent - got < 5000'), units).replace('====', 'Few == sent < 9\n===='),
    's.cfg': 'CONSTANT Batch = 2 CONSTRAINT Few CHECK_DEADLOCK FALSE',
    's.yaml': '{}',
  });
  const { report } = await jsonOf(folder, 'check', 's.tla', '--settings', 's.yaml', ...finishes);
  expect(textsOf(report['noteDetails'] as Note[], 'real-load')).toEqual([
    expect.stringContaining("room for any load beyond the model's constraint"),
  ]);
});

describe('a loop that may leave calls open', () => {
  it.each([
    ['in a statement', batchOfCalls],
    ['within an expression', serverWith('waiting := Append(waiting, IF room > 0 THEN api.id ELSE 0)')],
  ])('is doubted with the constants of the model, if it reads them %s', async (_name, algorithm) => {
    expect(await doubtsOf(algorithm, settingsWith(2))).toEqual([
      expect.stringMatching(
        /room for any load from AStore\.api\. .* may fill AStore\.api \(4,096 open calls\)\. .* at once fits$/,
      ),
    ]);
  });
});

describe('an input that gives the number of relaxed messages', () => {
  function senderWith(pause: string): string {
    return tla`
  \* @reads AStore.input: Nat
  archetype AStore(ref input, ref net[_], ref timeout) variables left = 0, m = 0; {
    ask: left := input;
    send: while (left > 0) { left := left - 1; net[1] := left; pause: ${pause} }
  }
  archetype AWorker(ref net[_]) variables m = 0; { work: while (TRUE) { m := net[self] } }
  variables network = NewBoundedMailboxes({0, 1}, 2);
  fair process (Store = 0) == instance AStore(NewInputChannel({2}, 1), ref network[_], NewTimer)
    mapping @1 via InputChannel mapping @2[_] via RelaxedMailbox mapping @3 via Timer;
  fair process (Worker = 1) == instance AWorker(ref network[_]) mapping @1[_] via RelaxedMailbox;`;
  }

  it('is doubted for a burst', async () => {
    expect(await doubtsOf(senderWith('skip'), '{}')).toEqual([
      expect.stringMatching(/room for any load from AStore\.input\. But the loop at AStore\.send /),
    ]);
  });

  it.each([
    ['an index that varies', senderWith('skip').replace('net[1] := left', 'net[left % 2] := left')],
    ['a timer that it only tests', senderWith('if (timeout) { left := 0 }')],
    ['a timeout that it never restarts', senderWith('either { m := net[self] } or { await timeout }')],
    [
      'a timeout that only an answer restarts',
      senderWith('either { m := net[self]; timeout := FALSE } or { await timeout }'),
    ],
    [
      'a timeout that it restarts in each round',
      senderWith('timeout := FALSE; wait: either { m := net[self] } or { await timeout }'),
    ],
    ['a read that it may skip', senderWith('if (left = 7) { m := net[self] }')],
  ])('is doubted for a burst with %s', async (_name, algorithm) => {
    expect(await doubtsOf(algorithm, '{}')).toEqual([expect.stringContaining('any load from AStore.input')]);
  });

  it('is not doubted if the sender waits for an answer to each', async () => {
    const algorithm = senderWith('m := net[self]').replace('(TRUE) { m :=', '(TRUE) { net[0] :=');
    // A lost message ends the exchange, so this sender need not finish.
    const flags = ['--const', 'Batch=2', '--prop', '<>(pc[0] = "pause")'];
    expect(textsOf(await notesOf(specOf(algorithm, units), '{}', ...flags), 'real-load')).toEqual([]);
  });
});

describe('a loop that sends for each input', () => {
  const relay = 'work: while (TRUE) { net[2] := net[self] }';
  const sink = 'take: while (TRUE) { out := net[self] }';

  function pipelineOf(worker: string, store: string): string {
    return tla`
  \* @reads AFront.input: Nat
  archetype AFront(ref input, ref net[_]) variables n = 0; { feed: while (n < 2) { net[1] := input; n := n + 1 } }
  archetype AWorker(ref net[_], ref isOpen) { ${worker} }
  archetype AStore(ref net[_], ref out, ref isOpen) variables n = 0; { ${store} }
  variables network = NewMailboxes(0..2), open = TRUE;
  fair process (Front = 0) == instance AFront(NewInputChannel({1}, 2), ref network[_])
    mapping @1 via InputChannel mapping @2[_] via TcpMailbox;
  fair process (Worker = 1) == instance AWorker(ref network[_], ref open) mapping @1[_] via TcpMailbox;
  fair process (Store = 2) == instance AStore(ref network[_], <<>>, ref open)
    mapping @1[_] via TcpMailbox mapping @2 via OutputChannel;`;
  }

  it('is not doubted if nothing can keep its readers from reading', async () => {
    expect(await doubtsOf(pipelineOf(relay, sink), settingsWith(5000))).toEqual([]);
  });

  it.each([
    ['awaits something else', relay, 'take: while (TRUE) { await isOpen; out := net[self] }'],
    ['chooses from a set', relay, tla`take: while (TRUE) with (one \in 1..Batch) { out := net[self] }`],
    ['can go round without reading', relay, 'take: while (TRUE) { if (isOpen) { out := net[self] } }'],
    ['can finish', relay, 'take: while (n < 2) { out := net[self]; n := n + 1 }'],
    ['reads in two places', relay, 'take: while (TRUE) { out := net[self]; again: out := net[self] }'],
    ['sends in a circle', relay, 'take: while (TRUE) { n := net[self]; if (n = 7) { net[1] := n } }'],
    ['is reached through a computed index', 'work: while (TRUE) { net[Batch] := net[self] }', sink],
    ['sends back', 'work: while (TRUE) { net[0] := net[self] }', sink],
  ])('is doubted if a reader %s', async (_name, worker, store) => {
    expect(await doubtsOf(pipelineOf(worker, store), '{}')).toEqual([
      expect.stringMatching(/room for any load from AFront\.input\. But the loop at AFront\.feed /),
    ]);
  });

  it('is doubted if a reader may die', async () => {
    const algorithm = pipelineOf(relay, sink).replace('fair process (Store', 'process (Store');
    expect(await doubtsOf(algorithm, settingsWith(5000))).toEqual([
      expect.stringContaining('Declare Store fair'),
    ]);
  });

  it('is doubted if the constants give the id of a reader', async () => {
    const algorithm = pipelineOf(relay, sink).replace('(Store = 2)', '(Store = Batch)');
    expect(await doubtsOf(algorithm, settingsWith(3))).toEqual([expect.stringContaining('Batch = 3')]);
  });

  const front = tla`
  \* @reads AFront.input: Nat
  archetype AFront(ref input, ref jobs, ref events) variables job = 0, got = 0; {
    serve: while (got < 2) {
      either { job := input } or { got := got + events; goto serve };
      hand: jobs := job
    }
  }
  archetype AWorker(ref jobs, ref events) { work: while (TRUE) { events := jobs } }
  variables asked = NewChannel(2), told = NewChannel(2);
  fair process (Front = 0) == instance AFront(NewInputChannel({1}, 2), ref asked, ref told)
    mapping @1 via InputChannel mapping @2 via Channel mapping @3 via Channel;
  fair process (Worker = 1) == instance AWorker(ref asked, ref told) mapping @1 via Channel mapping @2 via Channel;`;

  it('is doubted if it blocks at a channel whose reader may block too', async () => {
    expect(await doubtsOf(front, '{}')).toEqual([expect.stringContaining('may fill the channel asked')]);
  });

  it('gets a note on that channel without settings', async () => {
    const folder = folderWith({ 's.tla': specOf(front) });
    const { report } = await jsonOf(folder, 'check', 's.tla', '--no-deadlock', ...finishes);
    expect(textsOf(report['noteDetails'] as Note[], 'scope')).toContainEqual(
      expect.stringContaining('no sender waits for ever at a full channel'),
    );
  });
});

it('a window of the results of a task may be too many bytes', async () => {
  const algorithm = window
    .replace('AStore(ref net[_])', 'AStore(ref net[_], ref scan)')
    .replace('net[1] := 1 }', 'scan := sent; pass: with (page = scan) { net[1] := 1 } }')
    .replace('AStore(ref network[_])', 'AStore(ref network[_], NewTask({Ok(1)})) mapping @2 via Task');
  expect(await doubtsOf(algorithm, '{}')).toEqual([expect.stringContaining('any load from AStore.scan')]);
});

it.each([
  ['count[self] >= 2', false],
  ['count[self] >= input', true],
])('inputs count for the length of a mailbox unless that meets a literal: %s', async (test, isNamed) => {
  const algorithm = waitingFor(test)
    .replace('ref out, size)', 'ref out, ref input)')
    .replace('wait: await', 'wait: with (first = input) { skip }; again: await')
    .replace('<<>>, 2)', '<<>>, NewInputChannel({2}, 2)) mapping @4 via InputChannel');
  // The sensor's endless loop is doubted in either case.
  const doubts = await doubtsOf(algorithm, '{}');
  expect(doubts).toEqual([expect.stringContaining('any load from AStore.input')]);
  expect(doubts[0]?.includes('the messages that AStore.count counts')).toBe(isNamed);
});

it('the doubt names the capacity of the settings', async () => {
  expect(await doubtsOf(window, settingsWith(17, { net: { receiveChanSize: 16 } }))).toEqual([
    expect.stringContaining('(16 messages'),
  ]);
  expect(await doubtsOf(batchOfCalls, settingsWith(101, { api: { capacity: 100 } }))).toEqual([
    expect.stringContaining('(100 open calls)'),
  ]);
});

it('a program that waits for more than a relaxed mailbox holds warns, and ends with the remedy', async () => {
  const files = { 's.tla': specOf(batchOfMessages, units) };
  const stuck = start(files, settingsWith(2000), 's.tla');
  await stuck.says('raise receiveChanSize');
  expect(stuck.values).toEqual([]);

  const run = start(files, settingsWith(2000, { net: { receiveChanSize: 2000 } }), 's.tla');
  await expect.poll(() => run.values).toEqual([1]);
});

it.each(['receiveChanBytes', 'sendChanBytes'])('%s is doubted below its default', async (option) => {
  const doubtsAt = (bytes: number): Promise<readonly string[]> =>
    doubtsOfKind('other-program', batchOfMessages, settingsWith(2, { net: { [option]: bytes } }));
  expect(await doubtsAt(2 ** 24)).toEqual([]);
  expect(await doubtsAt(100)).toEqual([expect.stringContaining(`s.yaml:1 lowers ${option} to 100`)]);
});

it('a run that ends with TCP messages behind a full mailbox names the limits', async () => {
  const spec = specOf(
    `
  archetype ASensor(ref net[_]) variables sent = 0; { send: while (sent < 20) { sent := sent + 1; net[0] := sent } }
  archetype AStore(ref net[_], ref count[_]) variables m = 0; { wait: await count[self] >= Batch; m := net[self] }
  variables network = NewMailboxes({0});
  process (Sensor = 1) == instance ASensor(ref network[_]) mapping @1[_] via TcpMailbox;
  process (Store = 0) == instance AStore(ref network[_], ref network[_]) mapping @1[_] via TcpMailbox mapping @2[_] via MailboxLength;`,
    'CONSTANT Batch',
  );
  const run = start({ 's.tla': spec }, settingsWith(20, { net: { receiveChanSize: 2 } }), 's.tla');
  await run.says('so their mailbox may be full');
  expect(run.error).toContain('raise receiveChanSize or receiveChanBytes');
});
