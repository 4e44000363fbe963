import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { newMemoryStorage } from '../../../../runtime/resources/durable/memory-storage.ts';
import type { MemoryStorage } from '../../../../runtime/resources/durable/memory-storage.ts';
import { newPersistentLog } from '../../../../runtime/resources/durable/persistent-log.ts';
import type { PersistentLog } from '../../../../runtime/resources/durable/persistent-log.ts';
import { makeRecordFromObject, makeTuple, modelValue } from '../../../../runtime/tla/index.ts';
import { isTuple, toTlaString } from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { codeOf, Harness, contractSuite } from '../../../../runtime/testing/index.ts';

const commands = { concat: modelValue('LogConcat'), pop: 2, drop: 'drop', reset: 'reset' };
const concat = (...entries: Value[]): Value =>
  makeRecordFromObject({ cmd: commands.concat, entries: makeTuple(...entries) });
const pop = (count: number): Value => makeRecordFromObject({ cmd: commands.pop, cnt: count });
const drop = (count: number): Value => makeRecordFromObject({ cmd: commands.drop, cnt: count });
const reset = (dropped: number): Value => makeRecordFromObject({ cmd: commands.reset, dropped });

function entriesOf(log: Value): readonly Value[] {
  if (!isTuple(log)) throw new Error('a log is a tuple');
  return log.toArray();
}

contractSuite(
  it,
  'a persistent log',
  {
    reads: 'value',
    writes: 'updates',
    indexable: true,
    durable: true,
    reopens: true,
    afterClose: 'unaffected',
  },
  async () => {
    const storage = newMemoryStorage();
    return {
      resource: await newPersistentLog('plog', { storage }, commands),
      reopen: () => newPersistentLog('plog', { storage }, commands),
      harness: new Harness({ storage }),
      samples: [concat('a', 'b'), pop(1)],
      validIndex: 1,
      after: (before, written) =>
        toTlaString(written) === toTlaString(pop(1))
          ? makeTuple(...entriesOf(before).slice(0, -1))
          : makeTuple(...entriesOf(before), 'a', 'b'),
    };
  },
);

interface Opened {
  readonly log: PersistentLog;
  readonly harness: Harness;
  run(...written: Value[]): void;
}

async function open(storage: MemoryStorage, name = 'plog'): Promise<Opened> {
  const harness = new Harness({ storage });
  const log = await newPersistentLog(name, { storage }, commands);
  const run = (...written: Value[]): void => {
    const attempt = harness.attempt();
    for (const command of written) log.write(attempt, command);
    attempt.commitNow();
  };
  return { log, harness, run };
}

/** A log as an array, and the number of entries that were dropped. */
interface Model {
  readonly entries: readonly Value[];
  readonly dropped: number;
}

type ModelCommand =
  | { readonly concat: readonly number[] }
  | { readonly pop: number }
  | { readonly drop: number }
  | { readonly reset: number };

function modelOf(log: PersistentLog): Model {
  return { entries: entriesOf(log.value), dropped: log.dropped };
}

function commandOf(command: ModelCommand): Value {
  if ('concat' in command) return concat(...command.concat);
  if ('pop' in command) return pop(command.pop);
  return 'drop' in command ? drop(command.drop) : reset(command.reset);
}

function afterCommand({ entries, dropped }: Model, command: ModelCommand): Model {
  if ('concat' in command) return { entries: [...entries, ...command.concat], dropped };
  if ('pop' in command)
    return { entries: entries.slice(0, Math.max(0, entries.length - command.pop)), dropped };
  if ('reset' in command) return { entries: [], dropped: command.reset };
  return { entries: entries.slice(command.drop), dropped: dropped + Math.min(command.drop, entries.length) };
}

describe('a persistent log', () => {
  it('supports reading the sequence, an entry, and a field of an entry', async () => {
    const { log, harness, run } = await open(newMemoryStorage());
    run(concat(makeRecordFromObject({ term: 3 }), makeRecordFromObject({ term: 4 })));
    const attempt = harness.attempt();
    expect(toTlaString(log.read(attempt) ?? 0)).toBe('<<[term |-> 3], [term |-> 4]>>');
    expect(toTlaString(log.readAt(attempt, 2) ?? 0)).toBe('[term |-> 4]');
    expect(log.readPath(attempt, [2, 'term'])).toBe(4);
    expect(log.index(1, attempt).readAt(attempt, 'term')).toBe(3);
  });

  it('reports a read outside the log', async () => {
    const { log, harness } = await open(newMemoryStorage());
    expect(() => log.readAt(harness.attempt(), 1)).toThrow();
  });

  it('becomes empty when too many entries are popped, like SubSeq', async () => {
    const { log, run } = await open(newMemoryStorage());
    run(concat(1, 2), pop(5));
    expect(log.value.length).toBe(0);
  });

  const nonsense: readonly Value[] = [
    1,
    makeTuple(1, 2),
    makeRecordFromObject({ cmd: 99, entries: makeTuple(1) }),
    makeRecordFromObject({ cmd: commands.concat, cnt: 1 }),
    makeRecordFromObject({ cmd: commands.pop, entries: makeTuple(1) }),
    makeRecordFromObject({ entries: makeTuple(1) }),
    makeRecordFromObject({ cmd: commands.drop }),
    makeRecordFromObject({ cmd: commands.reset, dropped: -1 }),
    makeRecordFromObject({ cmd: commands.reset, dropped: 'all' }),
  ];
  it.each(nonsense.map((value) => [toTlaString(value), value] as const))(
    'rejects %s and lists the valid commands',
    async (_text, value) => {
      const { log, harness } = await open(newMemoryStorage());
      const write = (): unknown => log.write(harness.attempt(), value);
      expect(codeOf(write)).toBe('RESOURCE_BAD_VALUE');
      expect(write).toThrow(
        'takes [cmd |-> LogConcat, entries |-> <<...>>] or [cmd |-> 2, cnt |-> n] or [cmd |-> "drop", cnt |-> n] or [cmd |-> "reset", dropped |-> n], but',
      );
    },
  );

  it('rejects indexed writes', async () => {
    const { log, harness, run } = await open(newMemoryStorage());
    run(concat(1));
    const attempt = harness.attempt();
    expect(codeOf(() => log.writeAt(attempt, 1, 2))).toBe('RESOURCE_UNSUPPORTED_OPERATION');
    expect(codeOf(() => log.writePath(attempt, [1, 1], 2))).toBe('RESOURCE_UNSUPPORTED_OPERATION');
    expect(codeOf(() => log.index(1, attempt).write(attempt, 2))).toBe('RESOURCE_UNSUPPORTED_OPERATION');
  });

  it.each([
    { concat: 1, pop: 1 },
    { concat: 1, pop: 2, drop: 2 },
    { concat: 1, pop: 2, drop: 3, reset: 1 },
  ])('rejects duplicate command values: %o', async (same) => {
    const log = newPersistentLog('plog', { storage: newMemoryStorage() }, same);
    await expect(log).rejects.toMatchObject({ code: 'RESOURCE_BAD_OPTION' });
  });

  it('rejects commands that were not configured', async () => {
    const storage = newMemoryStorage();
    const log = await newPersistentLog('plog', { storage }, { concat: commands.concat, pop: commands.pop });
    const attempt = new Harness({ storage }).attempt();
    expect(codeOf(() => log.write(attempt, drop(1)))).toBe('RESOURCE_BAD_VALUE');
    expect(codeOf(() => log.write(attempt, reset(1)))).toBe('RESOURCE_BAD_VALUE');
  });

  it('needs no sync for commands that change nothing', async () => {
    const { harness, run } = await open(newMemoryStorage());
    run(concat(1));
    await harness.domain.sync();
    run(concat(), pop(0), drop(0));
    run(drop(1), reset(1));
    await harness.domain.sync();
    run(drop(1), pop(1), reset(1));
    expect(harness.domain.dirtyParticipants).toBe(0);
  });

  it('stores all entries since the last batch as one record', async () => {
    const { harness, run } = await open(newMemoryStorage());
    for (let entry = 1; entry <= 50; entry += 1) run(concat(entry));
    expect((await harness.domain.sync()).length).toBe(1);
    run(concat(51), concat(52));
    const operations = await harness.domain.sync();
    expect(operations.map(({ kind, key }) => `${kind} ${key}`)).toEqual(['put log:plog:0000000000000051']);
  });

  it('stores a batch of the same size however long the log is', async () => {
    const { harness, run } = await open(newMemoryStorage());
    run(concat(...Array.from({ length: 20_000 }, (_none, index) => index)));
    await harness.domain.sync();
    run(concat('x'));
    const [operation, ...others] = await harness.domain.sync();
    expect(others).toEqual([]);
    expect(operation?.kind === 'put' ? operation.value.length : 0).toBeLessThan(32);
  });

  it('rewrites nothing for an aborted pop', async () => {
    const { log, harness, run } = await open(newMemoryStorage());
    run(concat(1, 2, 3));
    await harness.domain.sync();
    const attempt = harness.attempt();
    log.write(attempt, pop(3));
    attempt.abort();
    run(concat(4));
    const operations = await harness.domain.sync();
    expect(operations.map(({ kind, key }) => `${kind} ${key}`)).toEqual(['put log:plog:0000000000000004']);
  });

  it('deletes the records after a truncation, and rewrites the one it splits', async () => {
    const storage = newMemoryStorage();
    const { harness, run } = await open(storage);
    for (const entries of [
      [1, 2, 3],
      [4, 5, 6],
      [7, 8, 9],
    ]) {
      run(concat(...entries));
      await harness.domain.sync();
    }
    run(pop(4), concat(60));
    const operations = await harness.domain.sync();
    expect(operations.map(({ kind, key }) => `${kind} ${key}`)).toEqual([
      'put log:plog:0000000000000004',
      'delete log:plog:0000000000000007',
    ]);
    const { log } = await open(storage.crash());
    expect(toTlaString(log.value)).toBe('<<1, 2, 3, 4, 5, 60>>');
  });

  it('stores entries that were replaced between batches without changing the length', async () => {
    const storage = newMemoryStorage();
    const { harness, run } = await open(storage);
    run(concat(1, 2, 3));
    await harness.domain.sync();
    run(pop(2));
    run(concat(20, 30));
    await harness.domain.sync();
    const { log } = await open(storage.crash());
    expect(toTlaString(log.value)).toBe('<<1, 20, 30>>');
  });

  describe('that drops a prefix', () => {
    async function reopened(storage: MemoryStorage): Promise<string> {
      const copy = newMemoryStorage();
      await copy.write((await storage.entries('')).map(([key, value]) => ({ kind: 'put', key, value })));
      const { log } = await open(copy);
      return `${toTlaString(log.value)} after ${log.dropped}`;
    }

    async function withThreeRecords(): Promise<Opened & { readonly storage: MemoryStorage }> {
      const storage = newMemoryStorage();
      const opened = await open(storage);
      for (const first of [1, 4, 7]) {
        opened.run(concat(first, first + 1, first + 2));
        await opened.harness.domain.sync();
      }
      return { storage, ...opened };
    }

    async function operationsOf({ harness }: Opened): Promise<readonly string[]> {
      return (await harness.domain.sync()).map(
        ({ kind, key }) => `${kind} ${key.replace(/^log:plog:0*/, '')}`,
      );
    }

    it('deletes only whole records, and stores the dropped count', async () => {
      const opened = await withThreeRecords();
      opened.run(drop(5));
      expect(toTlaString(opened.log.value)).toBe('<<6, 7, 8, 9>>');
      expect(opened.log.dropped).toBe(5);
      expect(await operationsOf(opened)).toEqual(['delete 1', 'put dropped']);
      expect(await reopened(opened.storage)).toBe('<<6, 7, 8, 9>> after 5');
    });

    it('keeps the dropped count when no entries remain', async () => {
      const opened = await withThreeRecords();
      opened.run(drop(100));
      expect(await operationsOf(opened)).toEqual(['delete 1', 'delete 4', 'delete 7', 'put dropped']);
      expect(await reopened(opened.storage)).toBe('<<>> after 9');
      opened.run(concat('x'));
      expect(await operationsOf(opened)).toEqual(['put 10']);
      expect(await reopened(opened.storage)).toBe('<<"x">> after 9');
    });

    it('can be truncated inside a partly dropped record', async () => {
      const opened = await withThreeRecords();
      opened.run(drop(4));
      await opened.harness.domain.sync();
      opened.run(pop(4));
      expect(await operationsOf(opened)).toEqual(['put 5', 'delete 7', 'delete 4']);
      expect(await reopened(opened.storage)).toBe('<<5>> after 4');
    });

    it('starts after a snapshot, with or without new entries', async () => {
      const opened = await withThreeRecords();
      opened.run(reset(5), concat('new'));
      expect(await operationsOf(opened)).toEqual([
        'put 6',
        'delete 7',
        'delete 4',
        'delete 1',
        'put dropped',
      ]);
      expect(await reopened(opened.storage)).toBe('<<"new">> after 5');
      opened.run(reset(1_000_000));
      expect(await reopened(opened.storage)).toBe('<<"new">> after 5');
      await opened.harness.domain.sync();
      expect(await reopened(opened.storage)).toBe('<<>> after 1000000');
    });

    it('can be read by versions without drops once it starts from 0 again', async () => {
      const opened = await withThreeRecords();
      opened.run(drop(2));
      await opened.harness.domain.sync();
      opened.run(reset(0), concat('new'));
      expect(await operationsOf(opened)).toEqual(['put 1', 'delete 7', 'delete 4', 'delete dropped']);
    });

    it('needs the same number of operations for any log length', async () => {
      const opened = await open(newMemoryStorage());
      opened.run(concat(...Array.from({ length: 50_000 }, (_none, index) => index)));
      await opened.harness.domain.sync();
      opened.run(drop(4_097));
      expect(await operationsOf(opened)).toEqual(['delete 1', 'put dropped']);
    });

    it.each([
      ['lost its first record', ['0000000000000004'], 'lacks the entries 6 to 6'],
      ['lost the number of dropped entries', ['dropped'], 'lacks the entries 1 to 3'],
    ])('is corrupt if it %s', async (_damage, suffixes, reason) => {
      const opened = await withThreeRecords();
      opened.run(drop(5));
      await opened.harness.domain.sync();
      const deletions = suffixes.map((suffix) => ({ kind: 'delete' as const, key: `log:plog:${suffix}` }));
      await opened.storage.write(deletions);
      await expect(reopened(opened.storage)).rejects.toMatchObject({
        code: 'STORAGE_CORRUPT',
        message: expect.stringContaining(reason) as string,
      });
    });
  });

  it('opens a log that was stored before logs could drop entries', async () => {
    const storage = newMemoryStorage();
    const stored = {
      '0000000000000001': '01671eb5f901a2c7047465726d01c80002',
      '0000000000000003': '01e588d24501a18163',
    };
    await storage.write(
      Object.entries(stored).map(([position, hex]) => ({
        kind: 'put',
        key: `log:plog:${position}`,
        value: Buffer.from(hex, 'hex'),
      })),
    );
    const { log } = await open(storage);
    expect(toTlaString(log.value)).toBe('<<[term |-> 1], [term |-> 2], "c">>');
    expect(log.dropped).toBe(0);
  });

  it('keeps logs of different names apart', async () => {
    const storage = newMemoryStorage();
    for (const name of ['a', 'a:', 'ab']) {
      const { harness, run } = await open(storage, name);
      run(concat(name));
      await harness.domain.sync();
    }
    const { log } = await open(storage.crash(), 'a');
    expect(toTlaString(log.value)).toBe('<<"a">>');
  });

  it('recovers a log of many records', async () => {
    const storage = newMemoryStorage();
    const { harness, run } = await open(storage);
    const entries = Array.from({ length: 10_000 }, (_none, index) => index);
    run(concat(...entries));
    await harness.domain.sync();
    for (let extra = 0; extra < 20; extra += 1) {
      run(concat(`extra ${extra}`));
      await harness.domain.sync();
    }
    const { log } = await open(storage.crash());
    expect(log.value.length).toBe(10_020);
    expect(log.value.toArray().slice(0, 10_000)).toEqual(entries);
  });

  describe('whose records are damaged', () => {
    async function stored(): Promise<MemoryStorage> {
      const storage = newMemoryStorage();
      const { harness, run } = await open(storage);
      for (const entries of [
        [1, 2],
        [3, 4],
        [5, 6],
      ]) {
        run(concat(...entries));
        await harness.domain.sync();
      }
      return storage;
    }
    const keyOf = (index: number): string => `log:plog:${String(index).padStart(16, '0')}`;

    it('reports missing entries', async () => {
      const storage = await stored();
      await storage.write([{ kind: 'delete', key: keyOf(3) }]);
      await expect(open(storage.crash())).rejects.toMatchObject({
        code: 'STORAGE_CORRUPT',
        message: expect.stringContaining('lacks the entries 3 to 4') as string,
      });
    });

    it('reports a missing first record', async () => {
      const storage = await stored();
      await storage.write([{ kind: 'delete', key: keyOf(1) }]);
      await expect(open(storage.crash())).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
    });

    it('reports a record under the wrong key', async () => {
      const storage = await stored();
      const record = (await storage.entries(keyOf(3)))[0]?.[1] ?? new Uint8Array();
      await storage.write([{ kind: 'put', key: keyOf(5), value: record }]);
      await expect(open(storage.crash())).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
    });

    it('reports a malformed key', async () => {
      const storage = await stored();
      await storage.write([{ kind: 'put', key: 'log:plog:x', value: new Uint8Array(10) }]);
      await expect(open(storage.crash())).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
    });

    it('reports any changed byte', async () => {
      let storage = await stored();
      const record = (await storage.entries(keyOf(3)))[0]?.[1] ?? new Uint8Array();
      expect(record.length).toBeGreaterThan(5);
      for (let position = 0; position < record.length; position += 1) {
        const value = record.with(position, (record[position] ?? 0) ^ 0x40);
        await storage.write([{ kind: 'put', key: keyOf(3), value }]);
        storage = storage.crash();
        await expect(open(storage)).rejects.toMatchObject({
          code: 'STORAGE_CORRUPT',
        });
      }
    });
  });

  it('behaves like an array, and recovers to a section boundary at or after the last sync', async () => {
    const section = fc.record({
      kind: fc.constant('section' as const),
      commands: fc.array(
        fc.oneof(
          fc.record({ concat: fc.array(fc.nat(99), { maxLength: 4 }) }),
          fc.record({ pop: fc.nat(6) }),
          fc.record({ drop: fc.nat(6) }),
          fc.record({ reset: fc.nat(30) }),
        ),
        { maxLength: 4 },
      ),
      commits: fc.boolean(),
    });
    const step = fc.oneof(
      { weight: 6, arbitrary: section },
      { weight: 3, arbitrary: fc.record({ kind: fc.constant('batch' as const) }) },
      { weight: 2, arbitrary: fc.record({ kind: fc.constant('synced' as const) }) },
      { weight: 1, arbitrary: fc.record({ kind: fc.constant('crash' as const), reached: fc.nat(3) }) },
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), async (steps) => {
        let storage = newMemoryStorage();
        storage.holdSyncs();
        let { log, harness } = await open(storage);
        let model: Model = { entries: [], dropped: 0 };
        /** The log as of the last synced batch, and of each unsynced batch after it. */
        let boundaries = [model];
        for (const taken of steps) {
          if (taken.kind === 'section') {
            const attempt = harness.attempt();
            let seen = model;
            for (const command of taken.commands) {
              expect(log.write(attempt, commandOf(command))).toBe(true);
              seen = afterCommand(seen, command);
              expect(entriesOf(log.read(attempt) ?? 0)).toEqual(seen.entries);
            }
            if (taken.commits) {
              attempt.commitNow();
              model = seen;
            } else attempt.abort();
            expect(modelOf(log)).toEqual(model);
          } else if (taken.kind === 'batch') {
            if (harness.domain.dirtyParticipants === 0) continue;
            const held = storage.heldBatches;
            void harness.domain.sync();
            if (storage.heldBatches > held) boundaries.push(model);
            // An empty batch does not change the disk.
            else boundaries[boundaries.length - 1] = model;
          } else if (taken.kind === 'synced') {
            if (storage.heldBatches === 0) continue;
            storage.releaseSyncs(1);
            boundaries.shift();
          } else {
            const reached = Math.min(taken.reached, storage.heldBatches);
            storage = storage.crash(reached);
            storage.holdSyncs();
            ({ log, harness } = await open(storage));
            model = boundaries[reached] ?? model;
            boundaries = [model];
            expect(modelOf(log)).toEqual(model);
          }
        }
      }),
      { seed: 7_411, numRuns: 400 },
    );
  });
});
