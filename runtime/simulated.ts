import type { Environment } from './kernel/environment.ts';
import type { Transport } from './net/transport.ts';

/** The outside world of a simulated process. */
export interface SimulatedOutside {
  readonly environment: Environment;
  readonly transport: Transport;
}

/** While a simulation runs, `find` gives the simulated process whose code is running, if any. */
export const simulated: { find: (() => SimulatedOutside | undefined) | undefined } = { find: undefined };
