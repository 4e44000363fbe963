import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { StructureRecovery } from '../../../../runtime/resources/durable/structure-records.ts';
import type { RecoveredStructure as Recovered } from '../../../../runtime/resources/durable/structure-records.ts';
import { makeFunctionFromEntries, toTlaString } from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { changedAt, step } from './random-edits.ts';

/** So small that a copy takes many batches. */
const sizes = { fullRecordBytes: 200, copyAfterBytes: 500, deletedPerBatch: 3 };

type Disk = ReadonlyMap<string, Uint8Array>;

/** Returns the disk's contents after one batch. */
function afterBatch(disk: Disk, { records }: Recovered, before: Value | undefined, after: Value): Disk {
  const changed = new Map(disk);
  const rest = records.collect(before, after, {
    put: (key, record) => changed.set(key, record),
    delete: (key) => {
      expect(changed.delete(key)).toBe(true);
    },
  });
  while (rest.next().done !== true);
  return changed;
}

function recovered(disk: Disk): Recovered {
  const entries = [...disk].sort(([a], [b]) => (a < b ? -1 : 1));
  const recovery = new StructureRecovery('s:', entries.at(-1));
  recovery.add(entries);
  return recovery.finish(sizes);
}

describe('the records of a structure', () => {
  it('hold the value after any batch and any restart', async () => {
    let batchesWithDeletions = 0;
    let largest = 0;
    await fc.assert(
      fc.property(fc.array(step, { minLength: 30, maxLength: 120 }), (steps) => {
        let disk: Disk = new Map();
        let state = recovered(disk);
        let stored: Value | undefined = undefined;
        let value: Value = 'initial';
        for (const { edits, restarts } of steps) {
          for (const [keys, element] of edits) value = changedAt(value, keys, element);
          const next = afterBatch(disk, state, stored, value);
          if ([...disk.keys()].some((key) => !next.has(key))) batchesWithDeletions += 1;
          disk = next;
          stored = value;
          largest = Math.max(largest, disk.size);
          const found = recovered(disk);
          expect(toTlaString(found.value ?? 'nothing')).toBe(toTlaString(value));
          if (restarts) state = found;
        }
      }),
      { seed: 60_521, numRuns: 25 },
    );
    expect(batchesWithDeletions).toBeGreaterThan(200);
    expect(largest).toBeGreaterThan(50);
  });
});

it('old records are deleted as fast as large batches add new ones', () => {
  const keys = new Set<string>();
  const batch = { put: (key: string) => void keys.add(key), delete: (key: string) => void keys.delete(key) };
  const { records } = new StructureRecovery('s:', undefined).finish({
    fullRecordBytes: 100,
    copyAfterBytes: 0,
    deletedPerBatch: 2,
  });
  let before: Value | undefined;
  for (let round = 0; round < 30; round += 1) {
    const after = makeFunctionFromEntries(
      Array.from({ length: 50 }, (_, index) => [`key${index}`, String(round).repeat(100)]),
    );
    Array.from(records.collect(before, after, batch));
    before = after;
  }
  expect(keys.size).toBeLessThan(5 * 50);
});
