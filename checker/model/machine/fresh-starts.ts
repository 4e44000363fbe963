/** Starts processes afresh in the middle of a behaviour, as after a crash. */
import type { SlotValues } from '../model.ts';
import type { Machine } from './machine.ts';
import { force, noInitialState } from './machine.ts';
import type { SectionRunner } from './section-runner.ts';

/** A machine and its runner. No step may be under way on them. */
export interface Starter {
  readonly machine: Machine;
  readonly runner: SectionRunner;
}

/** The states after the processes have computed their initial values anew. Those may choose, or block. */
export function afterFreshStart(
  { machine, runner }: Starter,
  processes: readonly number[],
  state: SlotValues,
): readonly SlotValues[] {
  const found: SlotValues[] = [];
  machine.choices.reset();
  do {
    const next = state.slice();
    machine.state = machine.next = next;
    try {
      for (const process of processes) runner.restart(process);
      next.forEach(force);
      found.push(next);
    } catch (error) {
      if (error !== noInitialState) throw error;
    }
  } while (machine.choices.advance());
  return found;
}
