/** A loss fails the run, and a line that is too large does not end it. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { InputLines } from '../../runtime/launch/running/input-lines.ts';
import { itInBulk } from '../bulk.ts';
import { folderWith } from '../cli/check-spec.ts';
import { runIn } from '../cli/harness.ts';
import { savedFiles } from '../docs/pages.ts';
import { Run } from './run.ts';
import { specOf } from './specs.ts';

itInBulk('a message that its mailbox refuses fails the run and its validation', async () => {
  const folder = folderWith(
    specOf(`archetype A(ref net[_]) { a: net[2] := "one" }
      \\* @reads B.net: Nat
      archetype B(ref net[_]) { b: await net[self] > 0 }
      variables n = NewMailboxes(1..2);
      process (P = 1) == instance A(ref n[_]) mapping @1[_] via TcpMailbox;
      process (Q = 2) == instance B(ref n[_]) mapping @1[_] via TcpMailbox;`),
  );
  expect((await new Run(folder, 's.tla --record logs').ends(1)).error).toContain('refused a message');
  const { code, out } = await runIn(folder, 'trace', 'validate', 's.tla', join(folder, 'logs'));
  expect([code, out]).toEqual([12, expect.stringContaining('has lost a message')]);
});

itInBulk('a run that ends with a sender at a full mailbox fails, and names that mailbox', async () => {
  const folder = folderWith({
    ...specOf(`archetype A(ref net[_]) variables n = 0; { a: while (n < 10) { net[self] := n; n := n + 1 }; b: n := net[self] }
      variables n1 = NewMailboxes({1});
      process (P = 1) == instance A(ref n1[_]) mapping @1[_] via TcpMailbox;`),
    's.yaml': 'archetypes: { A: { params: { net: { receiveChanSize: 4 } } } }',
  });
  const { error } = await new Run(folder, 's.tla --settings s.yaml').ends(1);
  expect(error).toContain('s.tla:4: A(1) cannot send, because the buffer of net[1] is full.');
});

itInBulk("the manual's till answers again after it was stopped during its task", async () => {
  const slow =
    'export const ATill = { price: () => new Promise(() => process.kill(process.pid, "SIGINT")) };';
  const folder = folderWith({ ...savedFiles('docs/hosting/running.md'), 'slow.mjs': slow });
  const words = 'till.tla --settings till.yaml';
  await new Run(folder, `${words} --module slow.mjs`).ends(130, '{"call":"tea"}');
  expect((await new Run(folder, words).ends(0, '{"call":"tea"}')).values).toEqual([{ ok: true, value: 3 }]);
});

it.each([
  ['an id that JSON would round', '{"id":9007199254740993,"call":1}', 'Write it as a string'],
  ['6,000 levels', `{"call":${'['.repeat(6000)}${']'.repeat(6000)}}`, 'levels deep'],
  ['a million objects', `{"call":[${'{},'.repeat(1_000_000)}1]}`, 'more than a million'],
  ['brackets in a text', `{"call":"\\"${'['.repeat(6000)}"}`, 'delivered'],
])('a line with %s is judged before it can do harm', async (_, line, outcome) => {
  const said: string[] = [];
  const process = { node: '1', title: 'A(1)', self: 1, references: [{ name: 'api', stream: 'call' }] };
  const lines = new InputLines([{ processes: [process] }] as never, {
    deliver: async () => void said.push('delivered'),
    print: async () => {},
    complain: (text) => said.push(text),
  });
  await lines.read(
    (async function* () {
      yield line;
    })(),
  );
  expect(said).toEqual([expect.stringContaining(outcome)]);
});
