import { expect, it } from 'vitest';
import { RecentAborts } from '../../../runtime/tracing/recent-aborts.ts';
import { VariableText } from '../../../runtime/tracing/variable-text.ts';
import type { Access } from '../../../runtime/tracing/variable-text.ts';

const variable = new VariableText('A.x');
const read = (value: number): Access[] => [{ kind: 'read', variable, indices: [], value }];

it('an abort is logged again only if its label or its reads differ', () => {
  const aborts = new RecentAborts();
  const attempts = [
    ['a', 1],
    ['a', 1],
    ['a', 2],
    ['b', 1],
    ['a', 1],
  ] as const;
  expect(attempts.map(([label, value]) => aborts.add(label, read(value)))).toEqual([
    true,
    false,
    true,
    true,
    false,
  ]);
});

it('an abort that precedes every commit is repeated in the log 16 times', () => {
  const aborts = new RecentAborts();
  let logged = 0;
  for (; aborts.commits < 100; aborts.commits += 1) if (aborts.add('a', read(1))) logged += 1;
  expect(logged).toBe(1 + 16);
});
