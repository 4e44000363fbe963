/**
 * Random walks through a model, on one thread. The caller supplies the seed, so every walk can be reproduced.
 *
 * To change how steps are chosen, see `#moveFrom` in simulation.ts. checker/parallel divides walks among threads.
 */
export type { SimulationOptions, SimulationOutcome, SimulationStatistics } from './simulation.ts';
export { Simulation, simulate } from './simulation.ts';
