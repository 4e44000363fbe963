/** The launcher's data are guarded in any storage, since `postgres copy` can move them out of their directory. */
import { expect, it } from 'vitest';
import { newMemoryStorage } from '../../../runtime/index.ts';
import { project } from '../assumptions/specs.ts';
import { testNode } from './fixtures.ts';

it('a host without a directory does not start anew beside a state of the launcher', async () => {
  const { newA } = project('archetype A() { a: skip } process (P = 1) == instance A();');
  const node = await testNode({ storage: newMemoryStorage() });
  await node.run(newA, { durable: { name: 'A(1)' } });
  await expect(node.run(newA, { durable: true })).rejects.toThrow('pass durable: { name: "A(1)" }');
});
