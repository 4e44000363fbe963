/** A release changes the type of a task's input, while an instance waits inside `Retry` with a copy of the old one. */
import { expect, it, vi } from 'vitest';
import type * as rt from '../../../runtime/index.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { testNode } from './fixtures.ts';
import type { Factory } from './fixtures.ts';
import { lasting } from './instances/shop.ts';

async function orderOf(type: string, input: string): Promise<Factory> {
  const text = `---- MODULE order ----
    EXTENDS Naturals, Resources
    \\* @writes AOrder.work: ${type}
    (* --mpcal order {
      archetype AOrder(ref work, ref clock) variables result; {
        pay: call Retry(ref work, ref clock, ${input}, 3, 60000, ref result);
      }
      process (P = "a") == instance AOrder(NewTask({Ok(1)}), NewClock(1)) mapping @1 via Task mapping @2 via Clock;
    } *)
    ====`;
  return ((await loadCompiled('order', text)) as { newAOrder: Factory }).newAOrder;
}

const first = await orderOf('[cents: Nat]', '[cents |-> 5]');
const second = await orderOf('[cents: Nat, unit: STRING]', '[cents |-> 5, unit |-> "EUR"]');

/** Runs a program until the order is as expected, and returns the storage after a crash. */
async function life(
  storage: ReturnType<typeof lasting>,
  factory: Factory,
  options: object,
  expected: object,
) {
  const node = await testNode({ storage });
  const params = () => ({ work: () => Promise.reject(new Error('down')) });
  const orders = await node.instances('order', factory, { params, onFailure() {}, ...options });
  await orders.start('a');
  // Waiting instances are migrated in the background.
  await vi.waitFor(async () => expect(await orders.get('a')).toMatchObject(expected));
  const left = storage.crash();
  await node.close({ graceMilliseconds: 0 }).catch(() => {});
  return left;
}

function withUnit(stored: rt.StoredState): rt.StoredState {
  const calls = stored.calls.map((call) => ({
    ...call,
    variables: { ...call.variables, input: { cents: 5, unit: 'EUR' } },
  }));
  return { ...stored, calls };
}

it('a migrate that forgets the input inside Retry stores nothing, so a mended one still converts it', async () => {
  const before = await life(lasting(), first, {}, { status: 'waiting' });
  const forgetful = { version: 2, migrate: (stored: object) => stored };
  const error = expect.stringContaining('the input.unit of its call of Retry for work is missing');
  const parked = await life(before, second, forgetful, { status: 'failed', version: 1, error });
  await life(parked, second, { version: 2, migrate: withUnit }, { status: 'waiting', version: 2 });
});
