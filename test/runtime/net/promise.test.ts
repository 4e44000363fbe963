import { describe, it } from 'vitest';
import { runSchedule } from './promise-model.ts';

/** `make mailbox-schedules` runs many more. */
const schedules = Number(process.env['COUNT'] ?? 25);
const firstSeed = Number(process.env['SEED'] ?? 1);

describe('reliable mailboxes', () => {
  it(
    'deliver everything once and in order under random schedules of faults',
    { timeout: 60_000 + schedules * 1_000 },
    async () => {
      for (let seed = firstSeed; seed < firstSeed + schedules; seed += 1) await runSchedule(seed, 400);
    },
  );
});
