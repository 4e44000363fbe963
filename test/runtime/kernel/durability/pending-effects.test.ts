import { expect, it } from 'vitest';
import { DurableStore } from '../../../../runtime/kernel/index.ts';
import { PendingEffects } from '../../../../runtime/kernel/durability/pending-effects.ts';
import { makeWorld, ManualStorage } from '../world.ts';

/** Two stores, each with a batch that is not synced yet. `seen` gets the effects and failures. */
async function setUp() {
  const { environment, scheduler } = makeWorld();
  const disks = [new ManualStorage(), new ManualStorage()] as const;
  const [first, second] = disks.map((disk) => new DurableStore(disk, scheduler)) as [
    DurableStore,
    DurableStore,
  ];
  const change = (store: DurableStore): void => store.markDirty({ collect: () => undefined });
  change(first);
  change(second);
  await environment.runUntilIdle();
  const seen: string[] = [];
  const dependingOn = (...stores: DurableStore[]): PendingEffects => {
    const pending = new PendingEffects(() => seen.push('failed'));
    for (const store of stores) pending.dependOn(store.alone);
    return pending;
  };
  return { environment, disks, first, second, seen, dependingOn };
}

it.each(['older', 'newer'])(
  'effects that wait for two stores keep their order if the %s syncs first',
  async (age) => {
    const { environment, disks, first, second, seen, dependingOn } = await setUp();
    dependingOn(second, first).release(() => seen.push('earlier'));
    dependingOn(first, second).release(() => seen.push('later'));
    for (const disk of age === 'older' ? disks : disks.toReversed()) {
      expect(seen).toEqual([]);
      disk.releaseSyncs();
      await environment.runUntilIdle();
    }
    expect(seen).toEqual(['earlier', 'later']);
  },
);

it.each([0, 1] as const)('an effect is lost once if store %i of two fails', async (broken) => {
  const { environment, disks, first, second, seen, dependingOn } = await setUp();
  dependingOn(first, second, first).release(
    () => seen.push('left'),
    () => seen.push('lost'),
  );
  disks[broken].fail(new Error('full'));
  for (const disk of disks) disk.releaseSyncs();
  await environment.runUntilIdle();
  expect(seen.sort()).toEqual(['failed', 'lost']);
});

it('a context that has ended no longer hears of its store', async () => {
  const { environment, disks, first, seen, dependingOn } = await setUp();
  dependingOn(first).end();
  disks[0].fail(new Error('full'));
  await environment.runUntilIdle();
  expect(seen).toEqual([]);
});
