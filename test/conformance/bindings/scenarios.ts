import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { newAConsumer, newAProducer } from '../../../generated/dqueue/dqueue.ts';
import * as jobqueue from '../../../generated/jobqueue/jobqueue.ts';
import { newHashMap, newInputChannel, newOutputChannel, openNode } from '../../../runtime/index.ts';
import type { SystemNode } from '../../../runtime/index.ts';
import type { SimulationOptions, World } from '../../../simulation/index.ts';
import { openServer, withLock } from '../../../systems/locksvc/nodes.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { steadyCluster } from '../../systems/raftkvs/simulated-cluster.ts';

/** The one fault test of a system. All its faulty bindings get the same scenario and the same seeds. */
export interface Scenario {
  readonly description: string;
  readonly options: SimulationOptions & { readonly spec: string; readonly seeds: number };
  run(world: World): Promise<void>;
}

const pathOf = (file: string): string => fileURLToPath(new URL(`../../../${file}`, import.meta.url));

/** For specs that have no model of a crash. */
const withoutCrashes = ['delay', 'loss', 'partition', 'pause'] as const;

/** Correct runs are far shorter. With the default, each run of a busy loop takes minutes to validate. */
const maxSteps = 5000;

const seeds = 30;

const { openDesk, buySeat } = (await loadCompiled(
  'tickets',
  readFileSync(pathOf('tools/template/tickets.tla'), 'utf8'),
  [pathOf('tools/template/desk.ts'), pathOf('tools/template/customer.ts')],
)) as {
  openDesk(listen: string, directory: string): Promise<unknown>;
  buySeat(name: string, desk: string): Promise<string>;
};

const customers = ['customer1', 'customer2', 'customer3'];

const tickets: Scenario = {
  description: 'three customers ask for two seats, as in the test that `init` creates',
  options: {
    spec: pathOf('tools/template/tickets.tla'),
    constants: ['Seats = 2', `Customers = {"${customers.join('", "')}"}`],
    seeds,
    maxSteps,
  },
  async run(world) {
    world.start('desk', () => openDesk('desk:7400', 'data'));
    const answers = [];
    for (const name of customers) {
      answers.push(world.start(name, () => buySeat(name, 'desk:7400')).result());
      await world.sleep(20 * world.random());
    }
    assert.deepEqual((await Promise.all(answers)).sort(), ['Seat 1', 'Seat 2', 'Sold out']);
  },
};

/** The calls of `shout` in the current run. */
let shouts = 0;

export async function shout(node: SystemNode, { payload }: jobqueue.Job): Promise<string> {
  shouts += 1;
  await node.sleep(30);
  if (payload === '') throw new Error('there is nothing to shout');
  return payload.toUpperCase();
}

const jobs: Scenario = {
  description: 'two workers run four jobs, and one job fails; without faults, each job runs once',
  options: {
    spec: pathOf('specs/jobqueue/jobqueue.tla'),
    constants: ['LeaseTime = 300', 'Workers = {"worker1", "worker2"}'],
    progressMilliseconds: 10_000,
    seeds,
    maxSteps,
  },
  async run(world) {
    const { Job, newABroker, newAWorker, Request, Status, ToBroker } = jobqueue;
    const broker = world.start('broker', async () => {
      const node = await openNode({ self: 'broker', listen: 'broker:7500', directory: 'data' });
      const api = node.endpoint(Request, Status);
      const params = { api, net: node.relaxedMailboxes(ToBroker), clock: node.clock, leaseTime: 300 };
      void node.run(newABroker, { durable: true, params });
      return api;
    });
    shouts = 0;
    for (const self of ['worker1', 'worker2'])
      world.start(self, async () => {
        const node = await openNode({ self, peers: { broker: 'broker:7500' } });
        const work = node.task((job) => shout(node, job), { input: Job, output: jobqueue.Output });
        await node.run(newAWorker, {
          params: { net: node.relaxedMailboxes(Job), work, timeout: node.timer(200) },
        });
      });
    const outcomeOf = async (payload: string, index: number): Promise<jobqueue.Status> => {
      const id = `job${index}`;
      let status = await broker.retry((api) => api.call({ op: 'submit', id, payload }));
      while (status.state === 'waiting' || status.state === 'running') {
        await world.sleep(250);
        status = await broker.retry((api) => api.call({ op: 'status', id }));
      }
      return status;
    };
    assert.deepEqual(await Promise.all(['one', '', 'three', 'one more job'].map(outcomeOf)), [
      { state: 'done', output: 'ONE' },
      { state: 'failed', error: 'there is nothing to shout' },
      { state: 'done', output: 'THREE' },
      { state: 'done', output: 'ONE MORE JOB' },
    ]);
    if (world.seed === 0) assert.equal(shouts, 4);
  },
};

const locksvc: Scenario = {
  description: 'four clients take the lock once each',
  options: {
    spec: pathOf('specs/locksvc/locksvc.tla'),
    constants: ['NumClients = 4'],
    faults: withoutCrashes,
    // A client that closes waits three seconds for its last message, and then fails. The spec has no such failure.
    faultMilliseconds: 300,
    seeds,
  },
  async run(world) {
    const addresses = ['server:1', 'client1:1', 'client2:1', 'client3:1', 'client4:1'];
    world.start('server', async () => (await openServer(addresses)).serve());
    let holders = 0;
    let most = 0;
    let finished = 0;
    for (const self of [1, 2, 3, 4])
      world.start(`client${self}`, () =>
        withLock(self, addresses, async () => {
          most = Math.max(most, (holders += 1));
          await world.sleep(10);
          holders = holders - 1;
          finished = finished + 1;
        }),
      );
    await world.until(() => finished === 4);
    assert.equal(most, 1);
  },
};

const itemsEach = 12;

const dqueue: Scenario = {
  description: `two producers give ${itemsEach} items each to two slow consumers`,
  options: {
    spec: pathOf('specs/dqueue/dqueue.tla'),
    // A link of the spec is the sender's buffer and the receiver's together.
    constants: [`NumItems = ${itemsEach}`, 'BufferSize = 4'],
    faults: withoutCrashes,
    seeds,
  },
  async run(world) {
    const peers = { 1: 'producer1:1', 2: 'producer2:1', 3: 'consumer3:1', 4: 'consumer4:1' };
    const open = async (self: keyof typeof peers) => {
      const node = await openNode({ self, listen: peers[self], peers });
      return { node, net: node.tcpMailboxes(undefined, { sendChanSize: 2, receiveChanSize: 2 }) };
    };
    for (const self of [1, 2] as const)
      world.start(`producer${self}`, async () => {
        const { node, net } = await open(self);
        const items = newInputChannel({ capacity: itemsEach });
        for (let item = 1; item <= itemsEach; item += 1) items.push([self, item]);
        const params = { net, stream: newHashMap([[self, items]]), consumers: new Set([3, 4]) };
        await node.run(newAProducer, { params });
      });
    let consumed = 0;
    for (const self of [3, 4] as const)
      world.start(`consumer${self}`, async () => {
        const { node, net } = await open(self);
        const consumer = (): Promise<void> => node.sleep(10).then(() => void (consumed += 1));
        const out = newHashMap([[self, newOutputChannel({ capacity: 1, consumer })]]);
        await node.run(newAConsumer, { params: { net, out } });
      });
    await world.until(() => consumed >= 2 * itemsEach);
  },
};

const [raftOptions, runCluster] = steadyCluster;

const raftkvs: Scenario = {
  description:
    'three real servers answer 20 requests of two real clients, linearizably; then the leader fails, and a client must find the next one without a timeout',
  options: { ...raftOptions, spec: raftOptions.spec as string, seeds: 8, maxSteps: 4 * maxSteps },
  run: runCluster,
};

export const scenarios = { tickets, jobqueue: jobs, locksvc, dqueue, raftkvs };

export type SystemName = keyof typeof scenarios;
