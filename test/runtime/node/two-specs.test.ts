/** The default name of a set of mailboxes does not say which spec it belongs to. */
import { expect, it } from 'vitest';
import type { Plain } from '../../../runtime/index.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { eventually } from '../../waiting.ts';
import { testNode } from './fixtures.ts';
import type { Factory } from './fixtures.ts';

const textOf = (name: string): string => String.raw`---- MODULE ${name} ----
EXTENDS Resources
(* --mpcal ${name} {
  archetype ASender(ref net[_]) { send: net[2] := "from ${name}" }
  archetype AReader(ref net[_], ref out) { take: out := net[self] }
  variables network = NewMailboxes({1, 2});
  process (Sender = 1) == instance ASender(ref network[_]) mapping @1[_] via RelaxedMailbox;
  process (Reader = 2) == instance AReader(ref network[_], <<>>)
    mapping @1[_] via RelaxedMailbox mapping @2 via OutputChannel;
} *)
====`;
type Spec = Record<'newASender' | 'newAReader', Factory>;
const shop = (await loadCompiled('shop', textOf('shop'))) as Spec;
const bank = (await loadCompiled('bank', textOf('bank'))) as Spec;

/** Starts the reader of `bank` and then each sender, and waits for the first message that it gets. */
async function exchange(
  bankOptions: object,
  senders: readonly (readonly [spec: Spec, options: object])[],
): Promise<{ readonly received: readonly Plain[]; readonly warnings: readonly string[] }> {
  const node = await testNode({ listen: '127.0.0.1:0', self: 1, peers: () => node.address });
  const received: Plain[] = [];
  const out = (message: Plain): void => void received.push(message);
  await node.start(bank.newAReader, { self: 2, params: { net: bankOptions, out } } as never);
  for (const [{ newASender }, net] of senders) await node.run(newASender, { params: { net } } as never);
  await eventually(() => received.length > 0);
  const warnings = node.warnings.filter((one) => 'code' in one && one.code === 'MAILBOXES_SHARED');
  return { received, warnings: warnings.map(({ message }) => message) };
}

it('two specs that share mailboxes by default get one warning, and their messages still arrive', async () => {
  const { received, warnings } = await exchange({}, [
    [shop, {}],
    [shop, {}],
  ]);
  expect(received).toEqual(['from shop']);
  expect(warnings).toEqual([expect.stringMatching(/^shop\.tla:\d+: the specs bank and shop .* option name/)]);
});

it('a name keeps the mailboxes of two specs apart', async () => {
  const named = { name: 'bank' };
  expect(
    await exchange(named, [
      [shop, {}],
      [bank, named],
    ]),
  ).toEqual({ received: ['from bank'], warnings: [] });
});

it('two specs share mailboxes without a warning if both give the same name', async () => {
  const named = { name: 'both' };
  expect(await exchange(named, [[shop, named]])).toEqual({ received: ['from shop'], warnings: [] });
});

it('the processes of one spec share mailboxes without a warning', async () => {
  expect(await exchange({}, [[bank, {}]])).toEqual({ received: ['from bank'], warnings: [] });
});
