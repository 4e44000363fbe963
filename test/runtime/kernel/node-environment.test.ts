import { describe, expect, it } from 'vitest';
import { nodeEnvironment } from '../../../runtime/kernel/index.ts';

/** Records the order of deferred actions relative to the next event loop turn. */
async function orderOf(first: () => void): Promise<readonly string[]> {
  const order: string[] = [];
  const [one, other] = [nodeEnvironment(), nodeEnvironment()];
  await new Promise<void>((resolve) => {
    one.defer(() => {
      order.push('section');
      first();
      other.defer(() => order.push('answer'));
      setImmediate(() => {
        order.push('next turn');
        setImmediate(resolve);
      });
    });
  });
  return order;
}

describe('an action deferred by another deferred action', () => {
  it('runs in the same event loop turn, even across environments', async () => {
    expect(await orderOf(() => undefined)).toEqual(['section', 'answer', 'next turn']);
  });

  it('yields to I/O if the first action was slow', async () => {
    const busy = (): void => {
      const end = performance.now() + 2;
      while (performance.now() < end);
    };
    expect(await orderOf(busy)).toEqual(['section', 'next turn', 'answer']);
  });
});
