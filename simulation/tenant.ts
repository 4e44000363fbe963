import { AsyncLocalStorage } from 'node:async_hooks';
import type { SimulatedOutside } from '../runtime/simulated.ts';
import type { ProcessClock } from './clocks.ts';

/** A simulated process, as the owner of running code and of all promises that this code creates. */
export interface Tenant extends SimulatedOutside {
  readonly name: string;
  readonly isAlive: boolean;
  /** False for the scenario, which no fault hits. */
  readonly isHost: boolean;
  /** It is dead or paused. */
  readonly isStopped: boolean;
  readonly clock: ProcessClock;
  /** Uniform in [0, 1). Drawing from it does not change the timing of the run. */
  readonly chance: () => number;
  /** Runs `action` now, or after a pause, or never if the process is dead. */
  dispatch(action: () => void): void;
  /** Holds virtual time while a job is in Node's thread pool. The result takes the job's callback when it ends. */
  beginJob(): (callback: () => void) => void;
  /** Its code has started something that the real event loop will finish. `evidence` has the stack. */
  escaped(what: string, evidence: Error): void;
  /** It has left an error unhandled, which would end a real process. */
  died(error: unknown): void;
}

const tenants = new AsyncLocalStorage<Tenant | undefined>();

/** The process whose code is running. */
export function currentTenant(): Tenant | undefined {
  return tenants.getStore();
}

/** The simulation runs its own code as `undefined`, so that no fault stops it. */
export function runAs(tenant: Tenant | undefined, action: () => void): void {
  tenants.run(tenant, action);
}

export function forgetTenants(): void {
  tenants.disable();
}
