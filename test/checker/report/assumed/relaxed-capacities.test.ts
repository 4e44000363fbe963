import { expect, it } from 'vitest';
import { notesOf, withSettings } from './specs.ts';

const tla = String.raw;

const algorithmWith = (senders: string): string => tla`
  archetype ASensor(ref net[_]) { s: while (TRUE) {
    \* @fair
    net["r"] := 1 } }
  archetype ABatch(ref net[_], ref count[_], ref out) { r: await count[self] >= 3; out := net[self] + net[self] + net[self] }
  variables network = NewBoundedMailboxes({"r"}, 3);
  fair process (S \in ${senders}) == instance ASensor(ref network[_]) mapping @1[_] via RelaxedMailbox;
  fair process (R = "r") == instance ABatch(ref network[_], ref network[_], <<>>)
    mapping @1[_] via RelaxedMailbox mapping @2[_] via MailboxLength mapping @3 via OutputChannel;`;

const sums = 'Sums == <>(pc["r"] = "Done")';

async function doubtsWith(size: number, config: string, senders = '{"s"}'): Promise<readonly string[]> {
  const options = await withSettings(
    `archetypes: { ABatch: { params: { net: { receiveChanSize: ${size} } } } }`,
  );
  return notesOf('other-program', {
    algorithm: algorithmWith(senders),
    units: sums,
    config,
    options,
  });
}

it('a temporal property is doubted if a relaxed mailbox has less room than its model', async () => {
  expect(await doubtsWith(2, 'PROPERTY Sums')).toEqual([
    expect.stringContaining('app.yaml:1 gives ABatch.net less room than the model has'),
  ]);
});

it('the room of the model is enough', async () => {
  expect(await doubtsWith(3, 'PROPERTY Sums')).toEqual([]);
});

it('all senders share that room', async () => {
  expect(await doubtsWith(3, 'PROPERTY Sums', '{"s", "t"}')).toEqual([
    expect.stringContaining('Raise receiveChanSize to 6'),
  ]);
  expect(await doubtsWith(6, 'PROPERTY Sums', '{"s", "t"}')).toEqual([]);
});

it("the option of a sender counts too, since it limits the mailboxes of the sender's node", async () => {
  const options = await withSettings('archetypes: { ASensor: { params: { net: { receiveChanSize: 2 } } } }');
  const given = { algorithm: algorithmWith('{"s"}'), units: sums, config: 'PROPERTY Sums', options };
  expect(await notesOf('other-program', given)).toEqual([
    expect.stringContaining('gives ASensor.net less room'),
  ]);
});

it('safety needs no room', async () => {
  expect(await doubtsWith(2, '')).toEqual([]);
});
