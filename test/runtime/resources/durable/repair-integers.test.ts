import { beforeEach, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';

/** Written by commit 83bd42c. Each resource named a holds <<5, 1798199520000000000, -1e30>>, and b holds 7. */
const released = {
  'log:a:0000000000000001': '018e78687e01a305c2808083c7fa9d9ffa18c3808080808080c0bac6a0f3e4f29303',
  'structure:a:0000000000000001':
    '01e792f11301a3a701c2d8015800c2d80100a0a0a1a4a0a100a1a305c2808083c7fa9d9ffa18c3808080808080c0bac6a0f3e4f29303a0',
  'value:a:': '01ab95b80f01a305c2808083c7fa9d9ffa18c3808080808080c0bac6a0f3e4f29303',
  'value:b:': '01e6d587d40107',
};

let storage: rt.MemoryStorage;

beforeEach(async () => {
  storage = rt.newMemoryStorage();
  await storage.write(
    Object.entries(released).map(([key, hex]) => ({ kind: 'put', key, value: Buffer.from(hex, 'hex') })),
  );
});

it.each([
  ['value', () => rt.newPersistentValue('a', { storage }, 0)],
  ['structure', () => rt.newPersistentStructure('a', { storage }, 0)],
  ['log', () => rt.newPersistentLog('a', { storage })],
])('a %s with a huge integer names it and the remedy, and opens after the repair', async (_, open) => {
  await expect(open()).rejects.toThrow(/holds the integer 1798199520000000000.*repairStoredIntegers/u);
  expect(await rt.repairStoredIntegers(storage, String)).toHaveLength(3);
  expect(rt.toTlaString((await open()).value)).toBe('<<5, "1798199520000000000", "-1e+30">>');
  expect(await rt.repairStoredIntegers(storage, String)).toEqual([]);
});

it('a repair with a wrong replacement changes nothing', async () => {
  const before = await storage.entries('');
  await expect(
    rt.repairStoredIntegers(storage, (_, key) => (key.startsWith('log') ? 0.5 : 0)),
  ).rejects.toThrow(rt.TlaValueError);
  expect(await storage.entries('')).toEqual(before);
});
