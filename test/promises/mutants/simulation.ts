import type { CodeMutant } from '../mutant.ts';

export const simulationMutants: readonly CodeMutant[] = [
  {
    name: 'seed-never-repeated',
    promise: 'Every 25th seed runs twice.',
    file: 'simulation/simulate.ts',
    edit: ['(count += 1) % seedsPerRepeat === 0', 'false'],
    caughtBy: [['simulation/simulate.test.ts', 'repeats seed 0 and every 25th seed']],
  },
  {
    name: 'fault-hits-finished-node',
    promise: 'Random faults spare a node whose work is done.',
    file: 'simulation/strike.ts',
    edit: ['machine.isRunning && ', ''],
    caughtBy: [['simulation/faults.test.ts', 'spare a node whose work is done']],
  },
  {
    name: 'unconfirmed-write-always-lost',
    promise: 'An unconfirmed write may survive a crash.',
    file: 'simulation/disk.ts',
    edit: ['Math.round(this.random())', '0 * this.random()'],
    caughtBy: [['simulation/faults.test.ts', 'keeps or loses an unconfirmed write by chance: %s']],
  },
];
