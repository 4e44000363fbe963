/** Each id leads to the node that has it, and only that node's certificate may speak for it. */
import { expect, it } from 'vitest';
import { Wiring } from '../../runtime/launch/running/wiring.ts';
import { moduleOf, plan } from './in-process.ts';
import { specOf } from './specs.ts';

const relay = moduleOf(
  specOf(`archetype A(ref net[_]) { a: net["box"] := 5 }
  archetype B(ref net[_]) { b: await net["box"] = 5 }
  variables n = NewMailboxes({"box"});
  process (P = 1) == instance A(ref n[_]) mapping @1[_] via TcpMailbox;
  process (Q = 2) == instance B(ref n[_]) mapping @1[_] via TcpMailbox;`),
);

async function wired(): Promise<Wiring> {
  const wiring = new Wiring(await plan(relay, { yaml: 'nodes: { 1: { mailboxes: [spare] } }' }));
  wiring.addresses = new Map(
    ['1', '2'].map((name) => [name, { address: `host:${name}`, monitor: undefined }]),
  );
  return wiring;
}

const ids = [1, 2, 'box', 'spare', 'unknown'];

it('a certificate is good only for the processes and mailboxes of its own node', async () => {
  const wiring = await wired();
  const allowed = ['1', '2', 'stranger'].map((node) => ids.filter((id) => wiring.mayActAs(node, id)));
  expect(allowed).toEqual([[1, 'spare'], [2, 'box'], []]);
});

it('an id has the address of the node that runs its process or reads its mailbox', async () => {
  const wiring = await wired();
  expect(ids.map((id) => wiring.addressesOf(id)?.address)).toEqual([
    'host:1',
    'host:2',
    'host:2',
    'host:1',
    undefined,
  ]);
});
