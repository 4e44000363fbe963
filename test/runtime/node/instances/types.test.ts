import { expect, it } from 'vitest';
import type * as rt from '../../../../runtime/index.ts';
import { temporaryFolder } from '../../../cli/harness.ts';
import { load, spec } from '../../../compiler/emit/harness.ts';
import { testNode } from '../fixtures.ts';
import type { Factory } from '../fixtures.ts';

const walletOf = (cents: string): Factory =>
  load(
    spec(
      `\\* @values AWallet.balance: Cents
      archetype AWallet(ref api) variables balance = 0; {
        serve: while (TRUE) { with (c = api) { balance := balance - Fee; api := [id |-> c.id, reply |-> balance]; } }
      }`,
      { before: `CONSTANTS Most, Fee\nCents == ${cents}` },
    ),
  )['newAWallet'] as Factory;
const wallet = walletOf('0..Most');
const retyped = walletOf('1..Most');

it.each(['an instance', 'a durable archetype'])(
  '%s resumes outside its type until the type changes',
  async (kind) => {
    const directory = temporaryFolder();
    const pay = async (factory: Factory, constants: object): Promise<rt.Plain> => {
      const node = await testNode({ directory });
      const untyped = { constants };
      try {
        if (kind === 'an instance') {
          const all = await node.instances('wallet', factory, {
            ...untyped,
            params: () => ({ api: node.endpoint() }),
          });
          await all.start('a');
          return await all.call('a', 'api', 1);
        }
        const api = node.endpoint();
        node.run(factory, { ...untyped, durable: true, params: { api } }).catch(() => {});
        return await api.call(1);
      } finally {
        await node.close();
      }
    };
    expect(await pay(wallet, { Most: 9, Fee: 1 })).toBe(-1);
    await expect(pay(wallet, { Most: 9, Fee: 2 })).resolves.toBe(-3);
    await expect(pay(wallet, { Most: 8, Fee: 1 })).rejects.toThrow('balance of AWallet is -3');
    await expect(pay(retyped, { Most: 9, Fee: 1 })).rejects.toThrow('balance of AWallet is -3');
  },
);
