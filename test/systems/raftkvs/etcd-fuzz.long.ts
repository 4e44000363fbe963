import type { ClientHttp2Session } from 'node:http2';
import { expect, it } from 'vitest';
import { methods, pathOf } from '../../../systems/raftkvs/etcd/messages.ts';
import type { MethodName, TxnRequest } from '../../../systems/raftkvs/etcd/messages.ts';
import type { Draft, Message } from '../../../systems/raftkvs/etcd/protobuf.ts';
import { storedForm } from '../../../systems/raftkvs/protocol/bytes.ts';
import { seededRandom } from '../../seeded-random.ts';
import { TestCluster, until } from './cluster.ts';
import { serveEtcdDuring } from './etcd-api.ts';
import type { EtcdClient } from './etcd-api.ts';
import { dial, framed, openCall, outcomeOf } from './etcd-wire.ts';
import { lineOfLeader } from './full-line.ts';

const firstSeed = Number(process.env['SEED'] ?? 1);
const count = Number(process.env['COUNT'] ?? 2_000);
const callsPerRound = 2_000;
const connections = 4;
const concurrentCalls = 256;

/** A round that takes longer has a call that hangs. */
const roundMilliseconds = 60_000;

const names = Object.keys(methods) as MethodName[];
const numbers = [0, 0, 0, 0, 1, 2, 100, -1, 2 ** 31, 2 ** 53, 9e9, 2 ** 63 - 1024, -(2 ** 63)];
const keys = ['', '\0', 'a', 'a', 'b', 'c', 'é', 'k'.repeat(500), storedForm(Buffer.of(0xff, 0))];
const leases = ['0000000000000000', '0000000000000000', '0000000000000001', 'ffffffffffffffff'];

/** Below the limit of a key with its value, between that and the limit of a message, and beyond both. */
const largeTexts = [1_000_000, 1_600_000, 2_200_000].map((length) => 'x'.repeat(length));

/** gRPC reports a damaged message as INTERNAL too, but with a text of its own. */
const acceptable = /^(?:0$|(?:3|5|8|9|11|12) |13 grpc: )/u;

class RandomCall {
  readonly name: MethodName;
  readonly isReset: boolean;
  readonly body: Buffer;
  private readonly random: () => number;
  private readonly revision: number;

  /** `revision` is where the store's history begins. */
  constructor(random: () => number, revision: number) {
    this.random = random;
    this.revision = revision;
    this.name = this.pick(names);
    this.isReset = this.below(20) === 0;
    const request = methods[this.name].request as Message<unknown>;
    const frames = Array.from({ length: this.pick([1, 1, 1, 2, 4]) }, () =>
      framed(this.sometimesDamaged(request.encode(this.fields()))),
    );
    this.body = this.sometimesDamaged(Buffer.concat(frames));
  }

  toString(): string {
    return `${this.name} of ${this.body.length} bytes: ${this.body.toString('hex', 0, 2_000)}`;
  }

  private fields(): object {
    if (this.name === 'Txn') return this.transaction(this.pick([0, 0, 0, 1, 2, this.below(20)]));
    if (this.name !== 'Watch') return this.options();
    const options = this.options();
    return this.pick([{ createRequest: options }, { cancelRequest: options }, { progressRequest: {} }]);
  }

  /** The fields of all flat requests. A message encodes only its own. */
  private options() {
    return {
      key: this.text(),
      rangeEnd: this.text(),
      value: this.text(),
      id: this.pick(leases),
      lease: this.pick(leases),
      ttl: this.number(),
      limit: this.number(),
      version: this.number(),
      revision: this.number(),
      startRevision: this.number(),
      minModRevision: this.number(),
      maxCreateRevision: this.number(),
      watchId: BigInt(this.pick(numbers)),
      filters: [this.below(3)],
      sortOrder: this.below(4),
      sortTarget: this.below(6),
      action: this.below(4),
      result: this.below(5),
      target: this.below(6),
      keys: this.flag(),
      fragment: this.flag(),
      progressNotify: this.flag(),
      prevKv: this.flag(),
      keysOnly: this.flag(),
      countOnly: this.flag(),
      ignoreValue: this.flag(),
      ignoreLease: this.flag(),
    };
  }

  private text(): string {
    return this.pick(this.below(10_000) === 0 ? largeTexts : keys);
  }

  private number(): number {
    return this.below(8) === 0 ? this.revision + this.below(50) : this.pick(numbers);
  }

  private flag(): boolean {
    return this.below(5) === 0;
  }

  private transaction(depth: number): Draft<TxnRequest> {
    const kind = this.pick(['requestRange', 'requestPut', 'requestDeleteRange']);
    const operation = { [kind]: Object.assign(this.options(), { key: this.pick(['a', 'b', 'c']) }) };
    const list = Array.from({ length: this.below(200) === 0 ? 129 : this.below(2) }, () => operation);
    return {
      compare: this.below(3) === 0 ? [this.options()] : [],
      [this.pick(['success', 'failure'])]:
        depth === 0 ? list : [...list, { requestTxn: this.transaction(depth - 1) }],
    };
  }

  private sometimesDamaged(bytes: Buffer): Buffer {
    if (this.below(8) > 0) return bytes;
    const at = this.below(bytes.length);
    const noise = Buffer.from(Array.from({ length: this.below(4) }, () => this.below(256)));
    return Buffer.concat([
      bytes.subarray(0, at),
      noise,
      bytes.subarray(at + this.pick([0, 1, bytes.length])),
    ]);
  }

  private below(bound: number): number {
    return Math.floor(this.random() * bound);
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }
}

/** Resolves to the outcome, or to `cut` if the client has ended the call. */
async function perform(session: ClientHttp2Session, { name, body, isReset }: RandomCall): Promise<string> {
  const stream = openCall(session, pathOf(name));
  const ended = outcomeOf(stream);
  let isCut = false;
  const cut = (): void => {
    isCut = true;
    stream.destroy();
  };
  if (isReset) stream.write(body, cut);
  else stream.end(body);
  // A Watch stream outlives its requests, and some of those get no answer.
  const timer = name === 'Watch' ? setTimeout(cut, 200) : undefined;
  const outcome = await ended;
  clearTimeout(timer);
  stream.destroy();
  return isCut && outcome === 'closed' ? 'cut' : outcome;
}

/** Makes calls on new connections, and adds the names of those that succeed to `answered`. */
async function runRound(address: string, calls: RandomCall[], answered: Set<MethodName>): Promise<void> {
  const sessions = Array.from({ length: connections }, () => dial(address));
  const close = (): void => sessions.forEach((session) => session.destroy());
  const deadline = setTimeout(close, roundMilliseconds);
  const work = async (_: unknown, index: number): Promise<void> => {
    for (let call = calls.pop(); call !== undefined; call = calls.pop()) {
      const outcome = await perform(sessions[index % connections] as ClientHttp2Session, call);
      if (outcome === '0') answered.add(call.name);
      else if (outcome !== 'cut' && !acceptable.test(outcome))
        expect.fail(`"${outcome}" is the outcome of ${call.toString()}`);
    }
  };
  await Promise.all(Array.from({ length: concurrentCalls }, work)).finally(() => {
    clearTimeout(deadline);
    close();
  });
}

/** Removes all leases, keys and history, so that late calls cost no more than early ones. Returns the revision. */
async function empty(client: EtcdClient): Promise<number> {
  const { leases: granted } = await client.call('LeaseLeases', {});
  // A lease may expire first.
  await Promise.allSettled(granted.map(({ id }) => client.call('LeaseRevoke', { id })));
  await client.call('Put', { key: 'last', value: '1' });
  expect((await client.call('Range', { key: 'last' })).kvs).toMatchObject([{ value: '1' }]);
  const { header } = await client.call('DeleteRange', { key: '\0', rangeEnd: '\0' });
  const revision = header?.revision as number;
  await client.call('Compact', { revision });
  return revision;
}

it(
  `survives ${count} random gRPC calls from seed ${firstSeed}`,
  { timeout: 120_000 + 10 * count },
  async (context) => {
    const settings = 'leaderElection: { timeout: 150ms, timeoutOffset: 150ms }';
    const cluster = await TestCluster.during(context, { servers: 1, settings });
    const { address, client } = await serveEtcdDuring(context, cluster);
    let revision = await empty(client);
    const line = await lineOfLeader(cluster);

    const random = seededRandom(firstSeed);
    const answered = new Set<MethodName>();
    for (let done = 0; done < count;) {
      const length = Math.min(callsPerRound, count - done);
      const calls = Array.from({ length }, () => new RandomCall(random, revision));
      await runRound(address, calls, answered);
      await until('all memory to return', () => line.isIdle);
      revision = await empty(client);
      done += length;
      if (done % 50_000 === 0) console.log(`made ${done} calls`);
    }
    expect([...answered]).toEqual(expect.arrayContaining(['Range', 'Put', 'Txn', 'LeaseKeepAlive']));
  },
);
