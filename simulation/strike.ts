/** A plan says when a random fault is due, and of which kind. Its victims depend on the machines that run by then. */
import { seededRandom } from '../runtime/testing/seeded-random.ts';
import type { PartitionOptions } from './api.ts';
import type { FaultKind } from './faults.ts';
import type { Machine } from './machine.ts';
import { pick } from './plan.ts';
import type { PlannedFault } from './plan.ts';

/** A partition belongs to no machine, so the run begins it. */
interface Partitioner {
  partition(
    from: readonly Machine[],
    to: readonly Machine[],
    options: PartitionOptions,
    random: () => number,
  ): void;
}

/** True if a random fault of this kind would have an effect on the machine now. */
export function isExposed(machine: Machine, kind: FaultKind): boolean {
  return (
    machine.isRunning && machine.exposure.includes(kind) && (machine.disk.isUsed || !kind.endsWith('Disk'))
  );
}

/** Chooses the victims of a planned fault, and starts it. */
export function strike(run: Partitioner, { kind, seed }: PlannedFault, running: readonly Machine[]): void {
  const random = seededRandom(seed);
  const victim = pick(random, running);
  if (victim === undefined || !isExposed(victim, kind)) return;
  if (kind === 'crash') void victim.crash({}, random);
  else if (kind !== 'partition') victim.fault(kind, {}, random);
  else {
    const others = running.filter((machine) => machine !== victim);
    const opponent = pick(random, others);
    const sides: [Machine[], Machine[]] = [[victim], []];
    // A node on neither side still reaches both.
    for (const machine of others)
      sides[machine === opponent ? 1 : (pick(random, [0, 1, 1, 1, 2]) ?? 1)]?.push(machine);
    if (random() < 0.5) sides.reverse();
    if (opponent !== undefined) run.partition(...sides, { oneWay: random() < 0.4 }, random);
  }
}
