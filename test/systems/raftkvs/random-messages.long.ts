/** `make fuzz-net` runs this with a million messages. */
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { linkOptions } from '../../../systems/raftkvs/protocol/links.ts';
import { lowestGuest } from '../../../systems/raftkvs/protocol/node-ids.ts';
import { retainedMegabytes } from '../../retained-memory.ts';
import { newAuthority } from '../../runtime/net/tls/world.ts';
import { seededRandom } from '../../seeded-random.ts';
import { TestCluster, until } from './cluster.ts';
import { access, tlsSection } from './secure-cluster.ts';

const [count, seed] = [Number(process.env['COUNT'] ?? 20_000), Number(process.env['SEED'] ?? 1)];
const random = seededRandom(seed);
const below = (limit: number): number => Math.floor(random() * limit);
const pick = <T>(items: readonly T[]): T => items[below(items.length)] as T;

const odd: readonly rt.Plain[] = [
  0,
  -1,
  2 ** 53 - 1,
  '',
  '\0',
  'removed',
  true,
  [],
  ['a', 'b'],
  new Set([1]),
  { a: 1 },
];

function mutated(fields: Record<string, rt.Plain>): rt.Plain {
  const kept = Object.entries(fields).filter(() => random() > 0.01);
  return Object.fromEntries(kept.map(([name, value]) => [name, random() < 0.03 ? pick(odd) : value]));
}

function randomMessage(): Uint8Array {
  const once = { key: `key${below(1e4)}`, digest: `digest${below(2)}` };
  const [mtype, fields] = pick<readonly [string, Record<string, rt.Plain>]>([
    ['cgq', { type: 'get' }],
    ['cpq', { type: pick(['put', 'get']) }],
    ['cgq', { type: 'put' }],
    ['ccq', { type: 'open', value: 'guest' }],
    ['ccq', { type: pick(['open', 'delete', 'members', 'noop']) }],
    ['ccq', { type: pick(['put', 'delete']), once }],
    ['ccq', { type: 'cas', expected: pick([[], ['v']]) }],
    ['ccq', { type: 'list', from: '', limit: pick([0, 1, 2 ** 40]) }],
    ['ccq', { type: 'server', server: 1, value: 'removed' }],
  ]);
  const mcmd = mutated({
    session: pick([-1, -2, 0, 1, 2 ** 53 - 1]),
    idx: below(1e3),
    key: `k${below(20)}`,
    value: 'v',
    ...fields,
  });
  const vote = { mtype: 'rvq', mterm: 99, mlastLogTerm: 99, mlastLogIndex: 99, msource: 2, mdest: 1 };
  const request = {
    mtype,
    mcmd,
    msource: pick([7, lowestGuest + below(3), lowestGuest + below(1e9)]),
    mdest: 1,
  };
  const bytes = rt.encodeValue(rt.toValue(mutated(random() < 0.05 ? vote : request)));
  return random() < 0.1 ? bytes.map((byte) => (random() < 0.02 ? below(256) : byte)) : bytes;
}

it(`${count} random messages from seed ${seed} by a writer crash no server, and memory stays bounded`, async () => {
  const authority = newAuthority();
  const settings = `persist: false\ntls: ${JSON.stringify(tlsSection(authority, 1))}\naccess: ${JSON.stringify(access)}`;
  const cluster = await TestCluster.start({ servers: 1, clients: 1, settings });
  onTestFinished(() => cluster.stop());
  const store = await cluster.connect({ tls: authority.issue('operator') });
  await store.put('kept', 'value');
  const [server, { term }] = [await cluster.leader(), cluster.statusOf(1)];
  const hub = await rt.startHub({ environment: rt.nodeEnvironment(), tls: authority.issue('client-1') });
  onTestFinished(() => hub.close());
  const address = cluster.config.servers.get(1)?.mailboxAddr ?? '';
  const channelTo = (mailbox: rt.Value): rt.OutgoingChannel =>
    hub.openRelaxed(address, mailbox, linkOptions(cluster.config));
  const [requests, others] = [channelTo(1), [channelTo('inquiries'), channelTo('backups')]];
  const [before, growth] = [retainedMegabytes(), [] as number[]];
  for (let sent = 1; sent <= count; sent += 1) {
    (random() < 0.02 ? pick(others) : requests).send(randomMessage());
    if (sent % 200 === 0) await Promise.race([server.failed, setImmediate()]);
    if (sent % 2_000 === 0) await store.get('kept');
    if (sent % Math.ceil(count / 5) === 0) growth.push(retainedMegabytes() - before);
  }
  await until('the last message', () => hub.counters.messagesOut === count);
  expect(await store.get('kept')).toBe('value');
  const status = server.status();
  console.log(`${status.commitIndex} entries were committed. Growth in MB: ${growth.join(', ')}`);
  expect(status).toMatchObject({ role: 'leader', term, servers: [1] });
  expect(status.commitIndex).toBeGreaterThan(count / 100);
  expect(Math.max(...growth)).toBeLessThan(100);
});
