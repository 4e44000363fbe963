/** `make fuzz-net` runs this with a million messages. */
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import * as rt from '../../../runtime/index.ts';
import { storedForm } from '../../../systems/raftkvs/protocol/bytes.ts';
import { constantsOf } from '../../../systems/raftkvs/protocol/constants.ts';
import { linkOptions } from '../../../systems/raftkvs/protocol/links.ts';
import { serverMessageSchema, suitsServer } from '../../../systems/raftkvs/protocol/messages.ts';
import { lowestGuest } from '../../../systems/raftkvs/config/node-ids.ts';
import { snapshotPart } from '../../../systems/raftkvs/protocol/portions.ts';
import { retainedMegabytes } from '../../retained-memory.ts';
import { newAuthority } from '../../runtime/net/tls/world.ts';
import { seededRandom } from '../../seeded-random.ts';
import { TestCluster, testConfig, until } from './cluster.ts';
import { access, tlsSection } from './secure-cluster.ts';

const count = Number(process.env['COUNT'] ?? 20_000);
const seed = Number(process.env['SEED'] ?? 1);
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

const key = (): string => (random() < 0.1 ? pick(['', storedForm(Buffer.of(0xff))]) : `k${below(20)}`);
const end = (): string[] => pick([[], [''], [key()]]);
const number = (): number => pick([0, 0, 1, below(50), below(5_000), 2 ** 53 - 1]);
const lease = (): string => `000000000000000${1 + below(4)}`;
const flag = (): boolean => random() < 0.2;
const some = <T>(make: () => T): T[] => Array.from({ length: below(3) }, make);
const counter = (): Record<string, rt.Plain> => ({
  field: pick(['created', 'modified', 'version']),
  relation: pick(['=', '!=', '<', '>']),
  operand: pick([1, -1]) * number(),
});

function keyRead(): rt.Plain {
  if (random() < 0.3) return { op: 'get', key: key() };
  const shows = pick(['pairs', 'keys', 'count']);
  const order = pick(['key', 'value', 'modified']);
  const selection = { revision: number(), limit: number(), shows, order, isDescending: flag() };
  return { op: 'range', key: key(), end: end(), ...selection, filters: some(counter) };
}

function transaction(inner: () => rt.Plain): rt.Plain {
  const text = { field: pick(['value', 'lease']), operand: pick(['', lease()]) };
  const compare = some(() => ({ key: key(), end: end(), ...counter(), ...(flag() && text) }));
  return { op: 'txn', compare, success: some(inner), failure: some(inner) };
}

function keyOperation(): rt.Plain {
  const kind = random();
  if (kind < 0.2) return transaction(keyOperation);
  if (kind < 0.4) return keyRead();
  if (kind < 0.5) return { op: 'delete', key: key(), end: end(), withPairs: flag() };
  const options = { lease: flag() ? lease() : '', keepsValue: flag(), keepsLease: flag(), withPairs: flag() };
  return { op: 'put', key: key(), value: key(), ...options };
}

function operation(): rt.Plain {
  if (random() < 0.7) return keyOperation();
  return pick<rt.Plain>([
    { op: 'grant', id: lease(), ttl: pick([1, 9e9, number()]), at: number() },
    { op: 'renew', id: lease(), at: number() },
    { op: 'revoke', id: lease() },
    { op: 'lease', id: lease(), withKeys: flag() },
    { op: pick(['leases', 'history']) },
    { op: 'compact', revision: pick([1, -1]) * number() },
  ]);
}

/** Replaces a few of the numbers, strings and rows at any depth. */
function damaged(value: rt.Value, rate: number): rt.Value {
  if (typeof value === 'number') return random() < rate ? number() : value;
  if (typeof value === 'string') return random() < rate / 2 ? pick([key(), lease()]) : value;
  if (!rt.isFunctionLike(value)) return value;
  const rows = Array.from(
    { length: value.size },
    (_, at) => [value.keyAt(at), damaged(value.valueAt(at), rate)] as const,
  );
  return rt.makeFunctionFromEntries(rows.filter(() => random() > rate / 4));
}

/** A request takes effect only if its number is new. */
let lastRequest = 0;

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
    ['ccq', { type: 'batch', key: '', value: '', ops: [operation(), ...some(operation)] }],
    ['ccq', { type: 'batch', key: '', value: '', ops: [damaged(rt.toValue(operation()), 0.1)], once }],
    ['ccq', { type: 'query', key: '', value: '', ops: [keyRead(), transaction(keyRead)] }],
    ['ccq', { type: 'watch', end: end(), start: number() }],
    ['ccq', { type: pick(['revisions', 'expire']), stamps: some(number) }],
    ['ccq', { type: 'server', server: 1, value: 'removed' }],
  ]);
  const mcmd = mutated({
    session: pick([-1, -2, 0, 1, 2 ** 53 - 1]),
    idx: (lastRequest += 1) - below(5),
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
  const server = await cluster.leader();
  const { term } = cluster.statusOf(1);
  const hub = await rt.startHub({ environment: rt.nodeEnvironment(), tls: authority.issue('client-1') });
  onTestFinished(() => hub.close());
  const address = cluster.config.servers.get(1)?.mailboxAddr ?? '';
  const channelTo = (mailbox: rt.Value): rt.OutgoingChannel =>
    hub.openRelaxed(address, mailbox, linkOptions(cluster.config));
  const requests = channelTo(1);
  const others = [channelTo('inquiries'), channelTo('backups')];
  const before = retainedMegabytes();
  const growth = [] as number[];
  for (let sent = 1; sent <= count; sent += 1) {
    (random() < 0.02 ? pick(others) : requests).send(randomMessage());
    if (sent % 200 === 0) await Promise.race([server.failed, setImmediate()]);
    if (sent % 2_000 === 0) await store.get('kept');
    if (sent % Math.ceil(count / 5) === 0) growth.push(retainedMegabytes() - before);
  }
  // A relaxed link drops some messages if a busy machine stalls it.
  const dropped = (): number =>
    hub.counters.messagesDroppedQueueFull +
    hub.counters.messagesDroppedConnectionLost +
    hub.counters.messagesDroppedPeerDown;
  await until('the last message', () => hub.counters.messagesOut + dropped() === count);
  expect(dropped()).toBeLessThan(count / 10);
  await store.put('kept', 'still');
  expect(await store.get('kept')).toBe('still');
  const status = server.status();
  console.log(`${status.commitIndex} entries were committed. Growth in MB: ${growth.join(', ')}`);
  expect(status).toMatchObject({ role: 'leader', term, servers: [1] });
  expect(status.commitIndex).toBeGreaterThan(count / 100);
  expect(status.revision).toBeGreaterThan(count / 500);
  expect(Math.max(...growth)).toBeLessThan(100);
});

it(`no operation fails on a damaged snapshot from seed ${seed} that a follower accepts`, async () => {
  const { operators: spec } = model(constantsOf(await testConfig({ servers: 2, clients: 1 }, ''), []));
  const schema = serverMessageSchema(2);
  const isAccepted = (fields: Record<string, rt.Plain>): boolean => {
    const message = rt.toValue({ mdest: 1, ...fields });
    return schema.accepts(message) && suitsServer(1, message);
  };
  const afterBatches = (start: rt.Value, batches: number): rt.Value => {
    let machine = start;
    for (let round = 0; round < batches; round += 1) {
      const cmd = {
        type: 'batch',
        session: 1,
        idx: (lastRequest += 1),
        key: '',
        value: '',
        ops: [operation()],
      };
      if (isAccepted({ mtype: 'ccq', msource: 13, mcmd: cmd }))
        machine = rt.toValue(spec.AfterEntry({ term: 1, client: 13, cmd }, machine));
    }
    return machine;
  };
  const empty = rt.toValue(spec.EmptyStateMachine());
  const incarnations = [{ name: 'a', index: 1 }];
  const mmembers = {
    index: 1,
    cluster: 'c',
    servers: [''],
    incarnations,
    voters: new Set([1]),
    leaving: new Set<number>(),
  };
  const header = {
    mtype: 'isq',
    msource: 2,
    mterm: 1,
    mindex: 9,
    mindexTerm: 1,
    mmembers,
    mopened: 0,
    mpart: 1,
  };
  let source = empty;
  let installed = 0;
  for (let round = 0; round < count / 20; round += 1) {
    if (round % 20 === 0) source = afterBatches(rt.toValue(spec.WithRevisions(empty)), 30);
    const part = damaged(snapshotPart(source, rt.emptyTuple), 0.01);
    if (!isAccepted({ ...header, mcontent: [part] })) continue;
    const snapshot = rt.toValue(spec.WithPart(empty, part, 0));
    if (spec.IsCoherent(snapshot) !== true) continue;
    installed += 1;
    // A part without `store` is that of an earlier version. A server starts the revisions before it uses them.
    const received = rt.toValue(spec.WithRevisions(snapshot));
    spec.WatchResult({ key: '', end: [''], start: number(), value: '' }, received);
    spec.WithDeadlines(new Set(), [], spec.LeasesOf(received), 0, 2 ** 40);
    spec.Expired(afterBatches(received, 10), [1, 2, 3, 4, 5]);
  }
  expect(installed).toBeGreaterThan(count / 200);
});
