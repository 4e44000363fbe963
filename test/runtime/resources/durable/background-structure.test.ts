import { describe, expect, it, vi } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { storedVariables } from '../../../../runtime/resources/durable/stored-variables.ts';
import { Harness } from '../../../../runtime/testing/index.ts';
import { settle } from '../../../waiting.ts';

const writer = 1;
const other = 2;
/** 2 MB. */
const table = (text: string): rt.Value => rt.makeFunction(rt.interval(2, 501), () => text.padEnd(4_000));

async function open(storage = rt.newMemoryStorage()) {
  const store = new rt.DurableStore(storage, new rt.Scheduler(rt.nodeEnvironment()));
  const structure = await rt.newPersistentStructure('s', store, 'none', { backgroundWriter: writer });
  /** Returns false if the section blocks. */
  const write = (self: number, value: rt.Value): boolean => {
    if (!structure.write(new Harness().attempt(self), value)) return false;
    structure.commit({ durable: (one) => store.markDirty(one), release: (effect) => store.release(effect) });
    return true;
  };
  const sync = async (): Promise<void> => {
    storage.releaseSyncs(1);
    await settle();
  };
  storage.holdSyncs();
  return { storage, store, structure, write, sync };
}

describe('a structure with a background writer', () => {
  it('holds back no output, and other changes only for one small batch', async () => {
    const { storage, store, write, sync } = await open();
    const batches = vi.spyOn(storage, 'write');
    const effect = vi.fn();
    expect(write(writer, table('a'))).toBe(false);
    await settle();
    store.release(effect);
    expect([storage.heldBatches, effect.mock.calls.length]).toEqual([1, 1]);
    store.markDirty({ collect: (batch) => batch.put('entry', new Uint8Array()) });
    store.release(effect);
    await sync();
    expect(effect).toHaveBeenCalledTimes(1);
    await sync();
    expect(effect).toHaveBeenCalledTimes(2);
    expect(write(writer, table('a'))).toBe(false);
    // The job rests between its slices, so no batch may be waiting for a moment.
    while (!write(writer, table('a'))) await sync();
    await sync();
    expect(Math.max(...batches.mock.calls.map(([batch]) => batch.length))).toBeLessThan(8);
  });

  it.each([writer, other])(
    'commits with the rest of the section, whichever batch of process %i is the last',
    async (self) => {
      for (let batches = 0, isStored = false; !isStored; batches += 1) {
        const { storage, store, write, sync } = await open();
        write(self, 'small');
        await settle();
        await sync();
        // Another process overtakes this value.
        if (self === other) write(writer, table('a'));
        await settle();
        for (let count = 0, isWritten = false; count < batches; count += 1) {
          if (!isWritten && (isWritten = write(self, table('b'))))
            store.markDirty({ collect: (batch) => batch.put('rest', new Uint8Array()) });
          await sync();
        }
        const next = await open(storage.crash());
        isStored = (await next.storage.get('rest')) !== undefined;
        expect(rt.sameValue(next.structure.value, isStored ? table('b') : 'small')).toBe(true);
        if (isStored) expect(batches).toBeGreaterThan(6);
      }
    },
  );

  it('commits a value that changes faster than it is written, which the tools then read', async () => {
    const { storage, store, structure, write } = await open();
    storage.releaseSyncs();
    const outcomes: boolean[] = [];
    for (const text of ['a', 'b', 'c']) {
      outcomes.push(write(writer, table(text)));
      await settle();
    }
    expect(outcomes).toEqual([false, false, true]);
    await store.whenIdle();
    const keys = async (prefix: string): Promise<string[]> =>
      (await storage.entries(prefix)).map(([key]) => key);
    const found: unknown[] = [];
    for await (const { name, read } of storedVariables(Object.assign(storage, { keys })))
      found.push(name, rt.sameValue(await read(), structure.value));
    expect(found).toEqual(['s', true]);
  });

  it('is abandoned when the store closes', async () => {
    const { storage, store, write } = await open();
    write(writer, table('a'));
    await settle();
    const closing = store.close();
    storage.releaseSyncs();
    await closing;
    await settle();
    expect([store.failure, storage.syncedBatches]).toEqual([undefined, 2]);
  });

  it('fails the store if a write fails', async () => {
    const { storage, store, write } = await open();
    storage.failNextWrite();
    write(writer, table('a'));
    await settle();
    expect(store.failure?.code).toBe('DURABILITY_LOST');
  });

  it('needs a store', async () => {
    const opening = rt.newPersistentStructure('s', { storage: rt.newMemoryStorage() }, 0, {
      backgroundWriter: 1,
    });
    await expect(opening).rejects.toThrow('needs a store');
  });
});
