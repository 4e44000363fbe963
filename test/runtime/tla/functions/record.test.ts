import { expect, it } from 'vitest';
import { decodeValue, encodeValue, makeFunctionFromEntries } from '../../../../runtime/tla/index.ts';
import { retainedMegabytes } from '../../../retained-memory.ts';

it('the earlier versions of a small map with a long key take bounded memory', () => {
  const longKey = 'k'.repeat(500_000);
  const before = retainedMegabytes();
  for (let version = 0; version < 200; version += 1) {
    const map = makeFunctionFromEntries([
      [longKey, 1],
      [`short ${version}`, 2],
    ]);
    decodeValue(encodeValue(map));
  }
  expect(retainedMegabytes() - before).toBeLessThan(50);
});
