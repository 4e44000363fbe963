import { expect, it, vi } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { ManualClock } from '../../../../runtime/testing/index.ts';
import { load, spec } from '../../../compiler/emit/harness.ts';
import { eventually } from '../../../waiting.ts';
import { settle, testNode } from '../fixtures.ts';
import type { Factory } from '../fixtures.ts';
import { lasting } from './shop.ts';

const newATeller = load(spec('archetype ATeller(ref out) { tell: out := 1; rest: await FALSE; }'))[
  'newATeller'
] as Factory;

it('an instance leaves memory once its consumer has taken the outputs', async () => {
  const clock = new ManualClock();
  const node = await testNode({ storage: lasting(), environment: { ...rt.nodeEnvironment(), clock } });
  const close = vi.fn(() => Promise.resolve());
  let finish: (() => void) | undefined;
  const consumer = (): Promise<void> => new Promise((resolve) => (finish = resolve));
  const params = (): object => ({ out: Object.assign(rt.newOutputChannel({ consumer }), { close }) });
  const tellers = await node.instances('teller', newATeller, { params });
  await tellers.start('a');
  await eventually(() => finish);
  clock.advance(2000);
  await settle();
  expect(close).not.toHaveBeenCalled();
  finish?.();
  await settle();
  clock.advance(2000);
  await eventually(() => close.mock.calls.length > 0);
  expect([(await tellers.get('a'))?.status, node.warnings]).toEqual(['waiting', []]);
});

it('one warning names a resource that keeps idle instances in memory', async () => {
  const node = await testNode({ storage: lasting() });
  const tellers = await node.instances('teller', newATeller, {
    params: () => ({ out: rt.newOutputChannel() }),
  });
  for (const id of ['a', 'b']) await tellers.start(id);
  await settle();
  expect(node.warnings).toMatchObject([
    { code: 'INSTANCE_STAYS', message: expect.stringContaining('resource out') },
  ]);
});
