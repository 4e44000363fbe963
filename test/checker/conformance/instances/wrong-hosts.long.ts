import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../../cli/harness.ts';
import { simulateDepot } from './depots.ts';

describe('simulated instances are rejected', () => {
  it('if their disk forgets confirmed writes', async () => {
    await expect(
      simulateDepot({ seeds: 40, faults: ['forgetfulDisk'], directory: temporaryFolder() }),
    ).rejects.toThrow(/parcels has no behaviour|the storage has/);
  });

  it('if each start uses a new directory', async () => {
    const host = (start: number) => ({ place: { directory: `data${start}` } });
    await expect(
      simulateDepot({ seeds: 40, faults: ['crash'], directory: temporaryFolder() }, host),
    ).rejects.toThrow('it starts again although it was stored');
  });
});
