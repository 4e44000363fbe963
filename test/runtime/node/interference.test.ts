/** The host inspects, gives up or closes just as a section is about to run, or is committing. */
import { expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { Harness } from '../../../runtime/testing/index.ts';
import { settle, spec, testNode } from './fixtures.ts';

/** Reads TRUE, and keeps each commit waiting until `approve`. */
class SlowGate extends rt.Resource {
  approve: (verdict: boolean) => void = () => undefined;
  private readonly verdict = new Promise<boolean>((resolve) => (this.approve = resolve));

  override preCommit(): Promise<boolean> {
    return this.verdict;
  }

  override commit(): void {}
  override abort(): void {}

  protected override readValue(): boolean {
    return true;
  }
}

it('inspect changes no variable of a section that has just been woken', async () => {
  const node = await testNode();
  const api = node.endpoint();
  void node.run(spec.newACounter, { params: { api, step: 1, left: 5 } });
  await settle();
  const answer = api.call('add');
  expect(node.inspect()).toMatchObject([{ waitsFor: ['api'] }]);
  expect(await answer).toEqual({ count: 1, left: 4 });
});

it('inspect keeps the write of a commit that another section waits for', async () => {
  const node = await testNode();
  const a = rt.newLocalSharedVariable(5);
  const b = rt.newLocalSharedVariable(0);
  const slow = new SlowGate();
  const runs = [slow, rt.newImmutableResource(true)].map((gate) =>
    node.run(spec.newAPay, { params: { a, b, gate } }),
  );
  await settle();
  const waitsFor = node.inspect()[1]?.waitsFor;
  slow.approve(true);
  await Promise.all(runs);
  expect([waitsFor, a.value, b.value]).toEqual([['gate', 'a'], 3, 2]);
});

it('a caller that gives up while its call is being committed does not lose the next call', async () => {
  const api = rt.newEndpoint();
  const harness = new Harness();
  const controller = new AbortController();
  const outcomes = Promise.allSettled([api.call('first', { signal: controller.signal }), api.call('second')]);
  const attempt = harness.attempt();
  api.read(attempt);
  controller.abort();
  attempt.commitNow();
  expect(rt.fromValue(api.read(harness.attempt()) ?? 'blocked')).toMatchObject({ request: 'second' });
  await Promise.all([api.close(), outcomes]);
});

it('a task that closes right after the commit does not call its function', async () => {
  const inputs: rt.Plain[] = [];
  const task = rt.newTask((input) => inputs.push(input));
  task.write(new Harness().attempt(), 1);
  task.commit({ durable() {}, release: (effect) => effect() });
  await task.close();
  await settle();
  expect(inputs).toEqual([]);
});
