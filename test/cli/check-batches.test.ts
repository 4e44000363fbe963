/** `check --settings` must doubt a batch that fits into the model's buffers, but not into the program's. */
import { describe, expect, it } from 'vitest';
import type { Note } from '../../checker/index.ts';
import { start } from '../launch/run.ts';
import { folderWith, jsonOf } from './check-spec.ts';
import { notesOf, specOf, textsOf } from './start-notes.ts';

const tla = String.raw;

function specWith(wait: string): string {
  return specOf(
    tla`
  archetype ASensor(ref net[_]) { send: while (TRUE) {
    \* @fair
    net["store"] := 1 } }
  archetype AStore(ref net[_], ref count[_], ref out, size) variables goal = Batch, seen = 0; {
    wait: ${wait};
    take: out := net[self];
  }
  variables network = NewBoundedMailboxes({"store"}, 4);
  fair process (Sensor = "sensor") == instance ASensor(ref network[_]) mapping @1[_] via RelaxedMailbox;
  fair process (Store = "store") == instance AStore(ref network[_], ref network[_], <<>>, Batch)
    mapping @1[_] via RelaxedMailbox mapping @2[_] via MailboxLength mapping @3 via OutputChannel;`,
    'INSTANCE FiniteSets\nCONSTANT Batch\nTwice == 2 * Batch\nIsBatch(n) == n >= Batch',
  ).replace('====', 'Stored == <>(pc["store"] = "Done")\n====');
}

const plainWait = 'await count[self] >= Batch';

function settingsWith(batch: number, params: object = {}): string {
  return JSON.stringify({ constants: { Batch: batch }, archetypes: { AStore: { params } } });
}

async function doubtsOf(wait: string, yaml: string): Promise<readonly string[]> {
  const notes = await notesOf(specWith(wait), yaml, '--const', 'Batch=2', '--prop', 'Stored');
  return [...textsOf(notes, 'large-batch'), ...textsOf(notes, 'other-program')];
}

describe('a wait for the length of a mailbox', () => {
  it.each([
    [plainWait, 1024],
    ['await count[self] > Batch', 1023],
    ['await Batch <= count[self]', 1024],
    ['await Batch < count[self]', 1023],
    ['await count[self] >= Twice', 512],
    ['await count[self] >= size', 1024],
    ['await IsBatch(count[self])', 1024],
    ['await count[self] >= goal', 1024],
    ['with (most = Batch) { await count[self] >= most }', 1024],
    ['seen := count[self]; await seen >= Batch', 1024],
  ])('is doubted from the first value that cannot be reached: %s', async (wait, most) => {
    expect(await doubtsOf(wait, settingsWith(most))).toEqual([]);
    expect(await doubtsOf(wait, settingsWith(most + 1))).toEqual([
      expect.stringMatching(
        /s\.tla:\d+:\d+ needs. A real one may hold only 1,024 .* Raise receiveChanSize to 102[56] /,
      ),
    ]);
  });

  it('is doubted for a value parameter of the settings', async () => {
    expect(await doubtsOf('await count[self] >= size', settingsWith(2, { size: 2000 }))).toEqual([
      expect.stringContaining('Raise receiveChanSize to 2000'),
    ]);
  });

  it.each([
    'await count[self] - 1 >= Batch',
    tla`await count[self] \div Batch >= 2`,
    'seen := count[self] * 0; await count[self] >= seen + Batch',
    'seen := Batch; await count[self] >= seen',
    tla`await count[self] \in Batch..4000`,
  ])('is doubted if the check cannot tell how many messages it needs: %s', async (wait) => {
    expect(await doubtsOf(wait, '{}')).toEqual([]);
    expect(await doubtsOf(wait, settingsWith(1000))).toEqual([
      expect.stringContaining('cannot tell how many'),
    ]);
  });

  it.each([
    ['(Batch)', '2', (size: number): unknown => size],
    ['Batch.size', '[size |-> 2]', (size: number): unknown => ({ size, timeout: 5000 })],
    ['Cardinality(Batch)', '1..2', (size: number): unknown => Array.from({ length: size }, (_, id) => id)],
  ])(
    'has the real value of a constant that the configuration replaces: %s',
    async (threshold, small, valueOf) => {
      const spec = specWith(`await count[self] >= ${threshold}`).replace('====', `Small == ${small}\n====`);
      const doubtsAt = async (size: number): Promise<readonly string[]> => {
        const folder = folderWith({
          's.tla': spec,
          's.cfg': 'CONSTANT Batch <- Small PROPERTY Stored CHECK_DEADLOCK FALSE',
          's.yaml': JSON.stringify({ constants: { Batch: valueOf(size) } }),
        });
        const { report } = await jsonOf(folder, 'check', 's.tla', '--settings', 's.yaml');
        return textsOf(report['noteDetails'] as Note[], 'large-batch');
      };
      expect(await doubtsAt(1024)).toEqual([]);
      expect(await doubtsAt(1025)).toEqual([expect.stringContaining('Raise receiveChanSize to 1025')]);
    },
  );

  it('gets no doubt for a constant that it does not use', async () => {
    expect(await doubtsOf('await count[self] > seen', settingsWith(2000))).toEqual([]);
  });

  it('gets a note on the bytes that each message may have', async () => {
    const notes = await notesOf(
      specWith(plainWait),
      settingsWith(512),
      '--const',
      'Batch=2',
      '--prop',
      'Stored',
    );
    expect(textsOf(notes, 'scope')).toContainEqual(
      expect.stringContaining('512 messages must have at most 32,768 bytes'),
    );
  });

  it('gets no doubt in a check of safety', async () => {
    const notes = await notesOf(specWith(plainWait), settingsWith(2000), '--const', 'Batch=2');
    expect(textsOf(notes, 'large-batch')).toEqual([]);
  });

  it('gets a warning in the program, and ends with the remedy of the doubt', async () => {
    const files = { 's.tla': specWith(plainWait) };
    const stuck = start(files, settingsWith(2000), 's.tla');
    await stuck.says('raise receiveChanSize');
    expect(stuck.values).toEqual([]);

    const remedied = settingsWith(2000, { net: { receiveChanSize: 2000 } });
    expect(await doubtsOf(plainWait, remedied)).toEqual([]);
    const run = start(files, remedied, 's.tla');
    await expect.poll(() => run.values).toEqual([1]);
  });
});

it.each(['receiveChanBytes', 'sendChanBytes'])('%s is doubted below its default', async (option) => {
  expect(await doubtsOf(plainWait, settingsWith(2, { net: { [option]: 2 ** 24 } }))).toEqual([]);
  expect(await doubtsOf(plainWait, settingsWith(2, { net: { [option]: 100 } }))).toEqual([
    expect.stringContaining(`s.yaml:1 lowers ${option} to 100`),
  ]);
});

/** The doubts with `Batch = 2` in the model. Each spec's process 0 finishes. */
async function doubtsOfKind(kind: Note['kind'], algorithm: string, yaml: string): Promise<readonly string[]> {
  const spec = specOf(algorithm, 'INSTANCE FiniteSets\nCONSTANT Batch');
  return textsOf(await notesOf(spec, yaml, '--const', 'Batch=2', '--prop', '<>(pc[0] = "Done")'), kind);
}

it.each(['sent - got < Batch', 'sent < got + Batch'])(
  'the window %s must fit into a mailbox',
  async (test) => {
    const algorithm = tla`
  archetype AStore(ref net[_]) variables sent = 0, got = 0; {
    go: while (got < 3) {
      if (sent < 3 /\ ${test}) { sent := sent + 1; net[1] := 1 } else { got := got + net[self] }
    }
  }
  archetype AWorker(ref net[_]) { work: while (TRUE) { net[0] := net[self] } }
  variables network = NewMailboxes({0, 1});
  fair process (Store = 0) == instance AStore(ref network[_]) mapping @1[_] via TcpMailbox;
  fair process (Worker = 1) == instance AWorker(ref network[_]) mapping @1[_] via TcpMailbox;`;
    const doubt = [expect.stringContaining('the messages from AWorker.work stay unread')];
    expect(await doubtsOfKind('backlog', algorithm, settingsWith(1024))).toEqual([]);
    expect(await doubtsOfKind('backlog', algorithm, settingsWith(1025))).toEqual(doubt);
    expect(
      await doubtsOfKind('backlog', algorithm, settingsWith(17, { net: { receiveChanSize: 16 } })),
    ).toEqual(doubt);
  },
);

it.each([
  ['Len(waiting)', 'Append(waiting, one.id)'],
  ['Len(waiting)', 'Append(waiting, [caller |-> one.id])'],
  ['Cardinality(DOMAIN waiting)', tla`waiting \o <<one>>`],
  ['taken', 'Append(waiting, one)'],
])('a batch of %s calls must fit into its endpoint: %s', async (number, gathered) => {
  const algorithm = tla`
  archetype AStore(ref api) variables waiting = <<>>, taken = 0; {
    take: while (${number} < Batch) with (one = api) { waiting := ${gathered}; taken := taken + 1 }
  }
  fair process (Store = 0) == instance AStore(NewEndpoint({1}, 2)) mapping @1 via Endpoint;`;
  expect(await doubtsOfKind('large-batch', algorithm, settingsWith(4096))).toEqual([]);
  expect(await doubtsOfKind('large-batch', algorithm, settingsWith(4097))).toEqual([
    expect.stringContaining('run keeps at most 4,096'),
  ]);
  expect(await doubtsOfKind('large-batch', algorithm, settingsWith(101, { api: { capacity: 100 } }))).toEqual(
    [expect.stringContaining('has the capacity 100')],
  );
});

it('a server that answers each call at once may count any number of them', async () => {
  const algorithm = tla`
  archetype AStore(ref api) variables log = <<>>; {
    take: while (Len(log) < Batch) with (one = api) {
      log := Append(log, one.request); api := [id |-> one.id, reply |-> "ok"]
    }
  }
  fair process (Store = 0) == instance AStore(NewEndpoint({1}, 2)) mapping @1 via Endpoint;`;
  expect(await doubtsOfKind('large-batch', algorithm, settingsWith(100_000))).toEqual([]);
});

it('a mailbox must hold one message of each sender on its node', async () => {
  const algorithm = tla`
  archetype AWorker(ref net[_], ref done) { put: net[0] := self; done := done + 1 }
  archetype AStore(ref net[_], ref done) variables m = 0; { join: await done = Batch; m := net[self] }
  variables network = NewMailboxes({0}), finished = 0;
  fair process (Worker \in 1..Batch) == instance AWorker(ref network[_], ref finished) mapping @1[_] via TcpMailbox;
  fair process (Store = 0) == instance AStore(ref network[_], ref finished) mapping @1[_] via TcpMailbox;`;
  expect(await doubtsOfKind('backlog', algorithm, settingsWith(3))).toEqual([]);
  expect(await doubtsOfKind('backlog', algorithm, settingsWith(1025))).toEqual([
    expect.stringContaining('1,025 processes of Worker run on one node'),
  ]);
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
