import { fromValue, newHashMap, newInputChannel, newOutputChannel, openNode } from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import type { World } from 'mpcal-ts/testing';
import { describe, expect, it } from 'vitest';
import * as dqueue from '../../generated/dqueue/dqueue.ts';
import { failureOf } from '../simulation/hosts.ts';
import { edited, loadCompiled, specText } from './compiled-spec.ts';

const producers = [1, 2, 3];
const consumers = [4, 5];
const constants = {
  NumProducers: producers.length,
  NumConsumers: consumers.length,
  BufferSize: 2,
  NumItems: 12,
};
const itemsOf = (producer: number): string[] =>
  Array.from({ length: constants.NumItems }, (_, index) => `${producer}/${index}`);

/** The queue does not tolerate crashes. */
const options = {
  spec: false,
  faults: ['delay', 'loss', 'partition', 'pause'],
  faultMilliseconds: 200,
  progressMilliseconds: 5_000,
} as const;

interface Received {
  readonly producer: number;
  readonly number: number;
  readonly item: string;
}

/** Every item must come out once, and in the order of its producer. */
async function drain(world: World, module: typeof dqueue): Promise<void> {
  const open = async (self: number) => {
    const node = await openNode({ self, listen: `node${self}:1`, peers: (id) => `node${String(id)}:1` });
    const size = constants.BufferSize;
    return { node, net: node.tcpMailboxes(undefined, { receiveChanSize: size, sendChanSize: size }) };
  };
  const outputs = consumers.map((self) => {
    const received: Received[] = [];
    world.start(`node${self}`, async () => {
      const { node, net } = await open(self);
      const out = newOutputChannel({
        consumer: (value) => void received.push(fromValue(value) as unknown as Received),
      });
      await node.run(module.newAConsumer, { constants, params: { net, out: newHashMap([[self, out]]) } });
    });
    return received;
  });
  for (const self of producers) {
    world.start(`node${self}`, async () => {
      const { node, net } = await open(self);
      const stream = newInputChannel();
      for (const item of itemsOf(self)) stream.push(item);
      const params = { net, stream: newHashMap([[self, stream]]), consumers: new Set(consumers) };
      await node.run(module.newAProducer, { constants, params });
    });
  }
  const expected = producers.flatMap(itemsOf);
  await world.until(() => outputs.flat().length >= expected.length);
  await world.sleep(1_000);
  expect(
    outputs
      .flat()
      .map(({ item }) => item)
      .sort(),
  ).toEqual(expected.sort());
  for (const output of outputs) {
    for (const producer of producers) {
      const numbers = output.filter((received) => received.producer === producer).map(({ number }) => number);
      expect(numbers).toEqual(numbers.toSorted((a, b) => a - b));
    }
  }
}

async function failureOfMutant(find: string, replace: string): Promise<string> {
  const module = (await loadCompiled(
    'dqueue',
    edited(specText('dqueue/dqueue.tla'), find, replace),
  )) as typeof dqueue;
  return (await failureOf({ ...options, seeds: 1 }, (world) => drain(world, module))).code;
}

describe('the compiled distributed queue in a simulation', () => {
  it('delivers every item once, in producer order, through bounded mailboxes', () =>
    simulate({ ...options, seeds: 8 }, (world) => drain(world, dqueue)));

  it('a mutant that keeps a sent item is caught', async () => {
    const twice = 'if (sent % 5 # 4) { item := stream[self]; };';
    expect(await failureOfMutant('item := stream[self];', twice)).toBe('SCENARIO_FAILED');
  });

  it('a mutant that loses held items is caught', async () => {
    const losing = 'with (lost = net[self]) { if (lost.number # 3) { out[self] := lost; }; };';
    expect(await failureOfMutant('out[self] := net[self];', losing)).toBe('NO_PROGRESS');
  });
});
