import { fileURLToPath } from 'node:url';
import { conformanceText, LogReader, validateRun } from 'mpcal-ts/checker';
import { expect, it } from 'vitest';
import { loadValidation } from '../../../checker/internals.ts';
import { sized } from '../../bulk.ts';
import { campaign } from '../../simulation/hosts.ts';
import { LockRun } from './lock-run.ts';

const pathOf = (name: string): string =>
  fileURLToPath(new URL(`../../../specs/leaselock/${name}`, import.meta.url));
// SEED and COUNT choose other runs.
const { seeds, limit } = campaign(sized(6, 100));

it('each run of the lock is a behaviour of its spec', limit, async () => {
  const { texts, options } = loadValidation({
    spec: pathOf('leaselock.tla'),
    config: pathOf('recorded.cfg'),
    strict: true,
    maxUnlogged: 0,
  });
  const actions = new Set<string>();
  for (const seed of seeds) {
    const run = new LockRun(seed);
    await expect(run.run(), `seed ${seed}`).resolves.toBeUndefined();
    const text = run.lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    const report = validateRun(texts, [new LogReader().read(`seed-${seed}.jsonl`, text)], options);
    expect(report.result, conformanceText(report)).toBe('conforms');
    for (const { action } of run.lines) actions.add(action);
  }
  if (process.env['SEED'] === undefined && seeds.length >= 6)
    expect([...actions].sort().join(' ')).toBe(
      'ArriveLate EndLease Enter Leave Look LoseAnswer TimeOut Wake Write',
    );
});
