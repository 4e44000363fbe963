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

it('two variables of mailboxes may have the same id on different nodes', async () => {
  const spec = specOf(`archetype A(ref own[_], ref other[_]) { a: other["box"] := 1; b: await own["box"] = 1 }
    variables east = NewMailboxes({"box"}), west = NewMailboxes({"box"});
    process (P = 1) == instance A(ref east[_], ref west[_]) mapping @1[_] via TcpMailbox mapping @2[_] via TcpMailbox;
    process (Q = 2) == instance A(ref west[_], ref east[_]) mapping @1[_] via TcpMailbox mapping @2[_] via TcpMailbox;`);
  const deployment = await plan(moduleOf(spec));
  const wiring = new Wiring(deployment);
  wiring.addresses = (await wired()).addresses;
  const [first] = deployment.nodes;
  const addresses = first?.processes[0]?.references.map((reference) => {
    const addressOf = wiring.optionsOf(reference.plan as never, first)['addressOf'] as (id: string) => string;
    return addressOf('box');
  });
  expect(addresses).toEqual(['host:1', 'host:2']);
  expect(['1', '2'].map((node) => wiring.mayActAs(node, 'box'))).toEqual([true, true]);
});

it('a node answers for the id of its stored data after the process with that id has left', async () => {
  const deployment = await plan(relay);
  const nodes = deployment.nodes.map((node) => ({ ...node, self: node.name === '1' ? 7 : 1 }));
  const wiring = new Wiring({ ...deployment, nodes });
  wiring.addresses = (await wired()).addresses;
  expect([7, 1].map((id) => wiring.addressesOf(id)?.address)).toEqual(['host:1', 'host:1']);
});
