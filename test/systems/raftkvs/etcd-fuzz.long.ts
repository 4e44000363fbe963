import { expect, it, vi } from 'vitest';
import { methods, pathOf } from '../../../systems/raftkvs/etcd/messages.ts';
import type { MethodName, TxnRequest } from '../../../systems/raftkvs/etcd/messages.ts';
import type { Draft, Message } from '../../../systems/raftkvs/etcd/protobuf.ts';
import { Capacity } from '../../../systems/raftkvs/http/capacity.ts';
import { storedForm } from '../../../systems/raftkvs/protocol/bytes.ts';
import { seededRandom } from '../../seeded-random.ts';
import { TestCluster, until } from './cluster.ts';
import { serveEtcdDuring } from './etcd-api.ts';
import { dial, framed, openCall, outcomeOf } from './etcd-wire.ts';

const firstSeed = Number(process.env['SEED'] ?? 1);
const count = Number(process.env['COUNT'] ?? 2_000);
const [concurrentCalls, callsPerConnection] = [64, 200];

const names = Object.keys(methods) as MethodName[];
const numbers = [0, 0, 0, 0, 1, 2, 100, -1, 2 ** 31, 2 ** 53, 9e9, 2 ** 63 - 1024, -(2 ** 63)];
const keys = ['', '\0', 'a', 'a', 'b', 'c', 'é', 'k'.repeat(500), storedForm(Buffer.of(0xff, 0))];
const leases = ['0000000000000000', '0000000000000000', '0000000000000001', 'ffffffffffffffff'];

/** gRPC reports a damaged message as INTERNAL too, but with a text of its own. */
const acceptable = /^(?:0$|(?:3|5|8|9|11|12) |13 grpc: )/u;

class RandomCall {
  readonly name: MethodName;
  readonly isReset: boolean;
  private readonly random: () => number;

  constructor(random: () => number) {
    this.random = random;
    this.name = this.pick(names);
    this.isReset = this.below(20) === 0;
  }

  body(): Buffer {
    const request = methods[this.name].request as Message<unknown>;
    const frames = Array.from({ length: this.pick([1, 1, 1, 2, 4]) }, () =>
      framed(this.sometimesDamaged(request.encode(this.fields()))),
    );
    return this.sometimesDamaged(Buffer.concat(frames));
  }

  /** The fields of all requests. A message encodes only its own. */
  private fields(): object {
    const watchId = BigInt(this.pick(numbers));
    const watch = this.pick([
      { createRequest: { ...this.options(), watchId, filters: [this.below(3)] } },
      { cancelRequest: { watchId } },
      { progressRequest: {} },
    ]);
    return { ...this.options(), ...watch, ...(this.name === 'Txn' && this.transaction(this.below(12))) };
  }

  private options() {
    const [number, flag] = [(): number => this.pick(numbers), (): boolean => this.below(5) === 0];
    return {
      ...{ key: this.pick(keys), rangeEnd: this.pick(keys), value: this.pick(keys) },
      ...{ id: this.pick(leases), lease: this.pick(leases), ttl: number(), limit: number() },
      ...{
        revision: number(),
        startRevision: number(),
        minModRevision: number(),
        maxCreateRevision: number(),
      },
      ...{ sortOrder: this.below(4), sortTarget: this.below(6), action: this.below(4) },
      ...{ result: this.below(5), target: this.below(6), keys: flag(), fragment: flag(), prevKv: flag() },
      ...{ keysOnly: flag(), countOnly: flag(), ignoreValue: flag(), ignoreLease: flag() },
    };
  }

  private transaction(depth: number): Draft<TxnRequest> {
    const kind = this.pick(['requestRange', 'requestPut', 'requestDeleteRange']);
    const operation = { [kind]: { ...this.options(), key: 'a' } };
    const list = Array.from({ length: this.below(50) === 0 ? 129 : this.below(2) }, () => operation);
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

it(
  `survives ${count} random gRPC calls from seed ${firstSeed}`,
  { timeout: 120_000 + 10 * count },
  async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    const { address, client } = await serveEtcdDuring(context, cluster);
    const enter = vi.spyOn(Capacity.prototype, 'enter');
    await client.call('Put', { key: 'a' });
    const capacity = enter.mock.contexts[0] as { readonly bytes: number; readonly requests: number };
    enter.mockRestore();

    const random = seededRandom(firstSeed);
    const answered = new Set<MethodName>();
    let started = 0;
    const useConnection = async (): Promise<void> => {
      const session = dial(address);
      for (let calls = 0; calls < callsPerConnection && started < count; calls += 1) {
        started += 1;
        const call = new RandomCall(random);
        const body = call.body();
        const stream = openCall(session, pathOf(call.name));
        const ended = outcomeOf(stream);
        // A Watch stream outlives its requests, so only a reset can end it.
        const isCut = call.isReset || call.name === 'Watch';
        if (call.isReset) stream.write(body, () => stream.destroy());
        else stream.end(body);
        const timer = isCut ? setTimeout(() => stream.destroy(), 50) : undefined;
        const outcome = await ended;
        clearTimeout(timer);
        stream.destroy();
        if (outcome === '0') answered.add(call.name);
        else if (!isCut || outcome !== 'closed')
          expect(outcome, `${call.name} ${body.toString('hex', 0, 2_000)}`).toMatch(acceptable);
      }
      session.destroy();
    };
    await Promise.all(
      Array.from({ length: concurrentCalls }, async () => {
        while (started < count) await useConnection();
      }),
    );

    await until('all capacity to return', () => capacity.bytes === 0 && capacity.requests === 0);
    expect([...answered]).toEqual(expect.arrayContaining(['Range', 'Put', 'Txn', 'LeaseKeepAlive']));
    await client.call('Put', { key: 'last', value: '1' });
    expect((await client.call('Range', { key: 'last' })).kvs).toMatchObject([{ value: '1' }]);
  },
);
