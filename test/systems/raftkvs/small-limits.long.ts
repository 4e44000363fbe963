import { beforeAll, describe, it } from 'vitest';
import { wholeSpec } from '../../specs/compiled-spec.ts';
import { installSmallBuild } from './small-build.ts';
import { simulateTurmoil } from './turmoil-spec.ts';
import { turmoils, workloadTurmoil } from './turmoil.ts';
import type { Turmoil } from './turmoil.ts';

const firstSeed = Number(process.env['SEED'] ?? 1);
/** The invariants make these runs slow, so they get one seed for each 50 of the campaign. */
const count = Math.ceil(Number(process.env['COUNT'] ?? 1) / 50);
const seeds = Array.from({ length: count }, (_, index) => firstSeed + index);

const survivable = Object.entries<Turmoil>(turmoils).filter(([, { mayFail }]) => mayFail !== true);

describe('raftkvs with small limits keeps the invariants of Raft, and answers linearizably', () => {
  const text = wholeSpec('raftkvs');
  beforeAll(() => installSmallBuild(text), 300_000);

  it.each(survivable)('%s', { timeout: 600_000 + 60_000 * seeds.length }, (name, turmoil) =>
    // The invariants would triple the time of the workload, so workload.long.ts checks them.
    simulateTurmoil(text, turmoil, { seeds }, name === workloadTurmoil ? [] : undefined),
  );
});
