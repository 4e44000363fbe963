import { fileURLToPath } from 'node:url';
import { newHashMap, newOutputChannel, openNode } from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import type { World } from 'mpcal-ts/testing';
import { describe, expect, it } from 'vitest';
import * as locksvc from '../../generated/locksvc/locksvc.ts';
import { failureOf } from '../simulation/hosts.ts';
import { edited, loadCompiled, specText } from './compiled-spec.ts';

const clients = [1, 2, 3, 4];
const peers = [0, ...clients].map((id) => `node${id}:1`);

/** The lock service does not tolerate crashes. */
const options = {
  spec: false,
  faults: ['delay', 'loss', 'partition', 'pause'],
  faultMilliseconds: 200,
  progressMilliseconds: 5_000,
} as const;

/** Each client must get the lock three times, and never together with another. */
async function takeTurns(world: World, module: typeof locksvc): Promise<void> {
  const holders = new Set<number>();
  const turns: number[] = [];
  world.start('server', async () => {
    const node = await openNode({ self: 0, listen: peers[0], peers });
    await node.run(module.newAServer, { params: { net: node.tcpMailboxes() } });
  });
  for (const self of clients) {
    world.start(`client${self}`, async () => {
      const node = await openNode({ self, listen: peers[self], peers });
      // With room for one value, the client holds the lock until the consumer has finished with TRUE.
      const hasLock = newOutputChannel({
        capacity: 1,
        consumer: async (isHeld) => {
          if (isHeld === false) return;
          if (holders.add(self).size > 1) throw new Error('two clients hold the lock');
          await node.sleep(5);
          holders.delete(self);
          turns.push(self);
        },
      });
      const params = {
        net: node.tcpMailboxes<locksvc.ToClient>(),
        hasLock: newHashMap([[self, hasLock]]),
        server: 0,
      };
      await node.run(module.newAClient, { params });
    });
  }
  await world.until(() => clients.every((self) => turns.filter((turn) => turn === self).length >= 3));
}

async function failureOfMutant(find: string, replace: string): Promise<string> {
  const module = (await loadCompiled(
    'locksvc',
    edited(specText('locksvc/locksvc.tla'), find, replace),
  )) as typeof locksvc;
  return (await failureOf({ ...options, seeds: 1 }, (world) => takeTurns(world, module))).message;
}

describe('the compiled lock service in a simulation', () => {
  it('grants the lock to one client at a time, and repeatedly to each', () => {
    const spec = fileURLToPath(new URL('../../specs/locksvc/locksvc.tla', import.meta.url));
    const constants = [`NumClients = ${clients.length}`];
    return simulate({ ...options, spec, constants, seeds: 5 }, (world) => takeTurns(world, locksvc));
  });

  it('a mutant that grants every request is caught', async () => {
    expect(await failureOfMutant('if (waiting = <<>>) {', 'if (TRUE) {')).toContain(
      'two clients hold the lock',
    );
  });

  it('a mutant that wakes no waiter is caught', async () => {
    expect(await failureOfMutant('if (waiting # <<>>) {', 'if (FALSE) {')).toContain('has not ended');
  });
});
