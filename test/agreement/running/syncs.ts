/** Notes the writes of a node to its disk, so that an early effect shows without a crash at the right moment. */
import type { Environment } from '../../../runtime/index.ts';
import type { SimulatedProcess } from '../../../simulation/process.ts';
import { currentTenant } from '../../../simulation/tenant.ts';

/** A write that the disk has confirmed. */
export interface Sync {
  readonly beginMilliseconds: number;
  readonly endMilliseconds: number;
}

function hooks(): Required<Environment>['simulation'] {
  return ((currentTenant() as SimulatedProcess).environment as Required<Environment>).simulation;
}

/** The time by the clock of the logs. No two readings are equal, so it orders the events of one instant too. */
export function logMilliseconds(): number {
  return hooks().nowMicroseconds() / 1000;
}

/** Applies to the simulated process that calls it. */
export function noteSyncs(syncs: Sync[]): void {
  const simulation = hooks();
  const openStorage = simulation.openStorage.bind(simulation);
  simulation.openStorage = async (name) => {
    const storage = await openStorage(name);
    const write: typeof storage.write = async (batch) => {
      const beginMilliseconds = logMilliseconds();
      await storage.write(batch);
      syncs.push({ beginMilliseconds, endMilliseconds: logMilliseconds() });
    };
    return { ...storage, write };
  };
}
