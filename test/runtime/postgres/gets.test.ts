import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { RowReader } from '../../../runtime/postgres/tables/rows.ts';
import type { Row } from '../../../runtime/postgres/connection/session.ts';

it('the gets that come during one query share the next', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const asked: unknown[] = [];
  let answer = (_: Row[]): void => {};
  const answered = new Promise<Row[]>((resolve) => (answer = resolve));
  const read = (_: string, [ids]: readonly unknown[]): Promise<Row[]> => {
    asked.push(ids);
    return answered;
  };
  const reader = new RowReader(read, 'shop', 1);
  const gets: Promise<unknown>[] = [];
  for (const id of ['a', 'b', 'c', 'd']) {
    gets.push(reader.get(id));
    await setImmediate().then(() => setImmediate());
  }
  answer([]);
  await Promise.all(gets);
  expect(asked).toEqual([['a'], ['b', 'c', 'd']]);
});
