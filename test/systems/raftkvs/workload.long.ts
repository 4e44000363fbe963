import { beforeAll, describe, expect, it } from 'vitest';
import { wholeSpec } from '../../specs/compiled-spec.ts';
import { installSmallBuild } from './small-build.ts';
import { simulateTurmoil } from './turmoil-spec.ts';
import { idsFrom, turmoils, workloadTurmoil } from './turmoil.ts';

const seeds = idsFrom(Number(process.env['SEED'] ?? 1), Number(process.env['COUNT'] ?? 10));

/** A campaign of a hundred seeds must reach each of these cases. */
const cases = [
  'crash',
  'pause',
  'partition',
  'clockJump',
  'RAFTKVS_NO_ANSWER',
  'RAFTKVS_COMPACTED',
  'RAFTKVS_LOCK_LOST',
  'range: compacted',
  'renew: no lease',
  'a guarded write',
  'a write of a former holder',
];

describe(
  'under faults, transactions, leases, watches and locks',
  { timeout: 600_000 + 20_000 * seeds.length },
  () => {
    const text = wholeSpec('raftkvs');
    const turmoil = turmoils[workloadTurmoil];
    beforeAll(() => installSmallBuild(text), 300_000);

    it('keep their guarantees', async () => {
      const options = { spec: false as const, seeds, sometimes: seeds.length < 100 ? [] : cases };
      await expect(simulateTurmoil(text, turmoil, options).then(() => 'ok', String)).resolves.toBe('ok');
    });

    it('follow the spec and its invariants', () =>
      simulateTurmoil(text, turmoil, { seeds: seeds.slice(0, Math.ceil(seeds.length / 50)) }));
  },
);
