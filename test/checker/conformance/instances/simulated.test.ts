import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../../cli/harness.ts';
import { campaign } from '../../../simulation/hosts.ts';
import { simulateDepot } from './depots.ts';

const { seeds, limit } = campaign(5);
const faults = ['crash', 'slowDisk', 'fullDisk', 'pause', 'taskFails', 'taskHangs', 'taskLate'] as const;

describe('simulated instances', () => {
  it('conform under crashes, faults of tasks, stops, deletions and migrations', limit, async () => {
    const summary = await simulateDepot({
      seeds,
      faults,
      directory: temporaryFolder(),
      sometimes: ['crash', 'Retry.retryPause', 'AAuditor.audit'],
    });
    expect(summary.notes.join('\n')).toMatch(/The run has 3 instances, with \d+ stays/);
  });

  it('conform if the disk fills up while a deletion waits for the last step', async () => {
    const summary = await simulateDepot({ seeds: [14569424], faults, directory: temporaryFolder() });
    expect(summary.faults['fullDisk']).toBeGreaterThan(0);
  });
});
