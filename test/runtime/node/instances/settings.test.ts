import { expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { load, spec } from '../../../compiler/emit/harness.ts';
import { eventually } from '../../../waiting.ts';
import { settle, testNode } from '../fixtures.ts';
import type { Factory } from '../fixtures.ts';
import { lasting } from './shop.ts';

const newAGate = load(
  spec(`archetype AGate(ref isOpen[_]) variables was; {
    look: was := isOpen[1];
    wait: await self # "idle"; await isOpen[1];
  }`),
)['newAGate'] as Factory;

class Own extends rt.Resource {
  override readonly isStateless = true;
  isOpen = false;
  protected override readValue(): boolean {
    return this.isOpen;
  }
  override commit(): void {}
  override abort(): void {}
}

it.each<[string, (isOpen: boolean) => rt.Resource]>([
  ['an immutable resource', (isOpen) => rt.newImmutableResource([isOpen])],
  ['a dummy', (isOpen) => rt.newDummy(isOpen)],
  ['a map', (isOpen) => rt.newIncrementalMap(() => rt.newImmutableResource(isOpen))],
  ["the host's resource", (isOpen) => rt.newHashMap([[1, Object.assign(new Own(), { isOpen })]])],
])('a start resumes only the instances that wait for a setting in %s', async (_, settingOf) => {
  const storage = lasting();
  const live = async (open: string): Promise<unknown> => {
    const node = await testNode({ storage });
    const bound = new Set<unknown>();
    const params = (id: unknown): object => (bound.add(id), { isOpen: settingOf(id === open) });
    const gates = await node.instances('gate', newAGate, { params });
    for (const id of ['a', 'b', 'idle']) await gates.start(id);
    await eventually(() => bound.has('a'));
    await settle();
    const finished = (await gates.list({ status: 'finished' })).map(({ id }) => id);
    await node.close();
    return [bound, finished];
  };
  await live('none');
  expect(await live('b')).toEqual([new Set(['a', 'b']), ['b']]);
  expect(await live('a')).toEqual([new Set(['a']), ['a', 'b']]);
});

it('a shared resource stays open if an instance reaches it through a map of its own', async () => {
  const { newATell } = load(spec('archetype ATell(ref topics[_]) { tell: topics["eu"] := self }'));
  const node = await testNode({ storage: rt.newMemoryStorage() });
  const told: unknown[] = [];
  const topic = rt.newOutputChannel({ consumer: (value) => void told.push(value) });
  const params = () => ({ topics: rt.newIncrementalMap(() => topic) });
  const tellers = await node.instances('teller', newATell as Factory, { params } as never);
  for (const id of ['a', 'b']) {
    await tellers.start(id as never);
    expect(await tellers.wait(id as never)).toMatchObject({ status: 'finished' });
    await settle();
  }
  expect(told).toEqual(['a', 'b']);
});

it('a node warns once if instances share a task through maps of their own', async () => {
  const { newAAsk } = load(
    spec('archetype AAsk(ref work[_]) { ask: work[1] := self; take: await work[1].ok }'),
  );
  const node = await testNode({ storage: rt.newMemoryStorage() });
  const task = node.task(() => true);
  const params = () => ({ work: rt.newIncrementalMap(() => task) });
  const questions = await node.instances('question', newAAsk as Factory, { params } as never);
  for (const id of ['a', 'b']) {
    await questions.start(id as never);
    await questions.wait(id as never);
  }
  expect(node.warnings.map(String)).toEqual([
    expect.stringContaining('a task that all instances would share'),
  ]);
});
