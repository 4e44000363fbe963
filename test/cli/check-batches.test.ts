/** `check --settings` must doubt a batch that fits into the model's mailbox, but not into the program's. */
import { describe, expect, it } from 'vitest';
import { start } from '../launch/run.ts';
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
    'CONSTANT Batch\nTwice == 2 * Batch\nIsBatch(n) == n >= Batch',
  ).replace('====', 'Stored == <>(pc["store"] = "Done")\n====');
}

const plainWait = 'await count[self] >= Batch';

function settingsWith(batch: number, params: object = {}): string {
  return JSON.stringify({ constants: { Batch: batch }, archetypes: { AStore: { params } } });
}

async function doubtsOf(wait: string, yaml: string): Promise<readonly string[]> {
  const notes = await notesOf(specWith(wait), yaml, '--const', 'Batch=2', '--prop', 'Stored');
  return [...textsOf(notes, 'backlog'), ...textsOf(notes, 'other-program')];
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
    ['await count[self] - Batch >= 0', 1024],
    ['seen := count[self]; await seen >= Batch', 1024],
  ])('is doubted from the first value that cannot be reached: %s', async (wait, most) => {
    expect(await doubtsOf(wait, settingsWith(most))).toEqual([]);
    expect(await doubtsOf(wait, settingsWith(most + 1))).toEqual([
      expect.stringMatching(
        /s\.tla:\d+:\d+ needs. A real one holds 1,024 .* Raise receiveChanSize to 102[56] /,
      ),
    ]);
  });

  it('is doubted for a value parameter of the settings', async () => {
    expect(await doubtsOf('await count[self] >= size', settingsWith(2, { size: 2000 }))).toEqual([
      expect.stringContaining('Raise receiveChanSize to 2000'),
    ]);
  });

  it('is doubted if the settings change its threshold in an unknown way', async () => {
    expect(await doubtsOf('await count[self] >= goal', settingsWith(2))).toEqual([]);
    expect(await doubtsOf('await count[self] >= goal', settingsWith(2000))).toEqual([
      expect.stringContaining('cannot tell how many'),
    ]);
  });

  it('gets no doubt for a constant that it does not use', async () => {
    expect(await doubtsOf('await count[self] > seen', settingsWith(2000))).toEqual([]);
  });

  it('gets no doubt in a check of safety', async () => {
    const notes = await notesOf(specWith(plainWait), settingsWith(2000), '--const', 'Batch=2');
    expect(textsOf(notes, 'backlog')).toEqual([]);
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
