import { expect, it, onTestFinished, vi } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { StoredStack } from '../../../../runtime/kernel/durable-state/stored-stack.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { outputTo, settle, testNode } from '../../node/fixtures.ts';
import type { Factory } from '../../node/fixtures.ts';

/**
 * `Sum` writes its caller's variable, one of the archetype, and one that a tail call has left at the bottom of the stack.
 * It passes the gate once on its way down, and once on its way up.
 */
const text = String.raw`---- MODULE deep ----
EXTENDS Naturals
(* --mpcal deep {
  procedure Sum(n, ref total, ref visits, ref left, ref gate) variables part = 0; {
    down: await gate; visits := visits + 1; left := left + n;
    deeper: if (n > 0) { call Sum(n - 1, ref part, ref visits, ref left, ref gate) };
    up: await gate; total := part + n + left; return;
  }
  procedure Begin(n, ref total, ref visits, ref gate) variables own = 0; {
    hand: call Sum(n, ref total, ref visits, ref own, ref gate); return;
  }
  archetype ADeep(ref gate, ref out, depth) variables sum = 0, count = 0; {
    start: call Begin(depth, ref sum, ref count, ref gate);
    report: out := <<sum, count>>;
  }
} *)
====`;
const { newADeep } = (await loadCompiled('deep', text)) as { newADeep: Factory };

function expectedAt(depth: number): readonly number[] {
  const triangle = (depth * (depth + 1)) / 2;
  return [triangle + (depth + 1) * triangle, depth + 1];
}

it.each([1, 2, 3, 5])(
  'a recursion that crashes after every %i passes of a gate gets its result',
  async (passes) => {
    const depth = 6;
    const results: rt.Plain[] = [];
    let storage = rt.newMemoryStorage();
    for (let passed = 0; passed < 2 * (depth + 1); passed += passes) {
      const node = await testNode({ storage });
      const gate = rt.newInputChannel();
      for (let count = 0; count < passes; count += 1) gate.push(true);
      void node.run(newADeep, { durable: true, params: { gate, out: outputTo(results), depth } });
      await settle();
      storage = storage.crash();
    }
    expect(results).toEqual([expectedAt(depth)]);
  },
);

it('a step of a deep recursion makes only a few new records of calls', async () => {
  const depth = 100;
  const { update } = StoredStack.prototype;
  let mostNew = 0;
  const spy = vi.spyOn(StoredStack.prototype, 'update').mockImplementation(function (
    this: StoredStack,
    top,
    label,
  ) {
    const before = new Set(this.calls);
    update.call(this, top, label);
    mostNew = Math.max(mostNew, this.calls.toArray().filter((call) => !before.has(call)).length);
  });
  onTestFinished(() => spy.mockRestore());
  const results: rt.Plain[] = [];
  const node = await testNode({ storage: rt.newMemoryStorage() });
  const params = { gate: rt.newLocalSharedVariable(true), out: outputTo(results), depth };
  await node.run(newADeep, { durable: true, params });
  expect(results).toEqual([expectedAt(depth)]);
  // The running call, the one that it makes, and the two that its references reach.
  expect(mostNew).toBe(4);
});
