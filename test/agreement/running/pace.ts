/**
 * Computing takes no time in the simulation, so this gives each run its own pace. A label that is slow stays slow.
 * Random delays would let every process win a race sooner or later, but a real one may lose it each time.
 */
import type * as rt from '../../../runtime/index.ts';
import type { World } from '../../../simulation/index.ts';
import type { SimulatedProcess } from '../../../simulation/process.ts';
import { currentTenant } from '../../../simulation/tenant.ts';
import type { System } from '../grammar/system.ts';
import { unitMilliseconds } from './deployment.ts';

/** At this time, the faults of a stressed run are long over. */
export const calmMilliseconds = 6000;

/** The most that the clocks are ahead of the simulation's time. */
export const mostLeadMilliseconds = 3 * unitMilliseconds;

/** An endless loop gets a slow label after this many quick steps in a row. Otherwise it would use up the run. */
const mostQuickSteps = 5;

export class Pace {
  private readonly world: World;
  private readonly isStressed: boolean;
  private readonly freeSteps: number;
  private readonly slowShare: number;
  /** By the id of a process and its label. */
  private readonly delays = new Map<string, number>();
  private readonly steps = new WeakMap<rt.MPCalContext, { all: number; quick: number }>();
  /** By the id of a process, the attempts that it may still make before the calm. */
  private readonly allowances = new Map<unknown, number>();
  /** In some runs, time passes between any two readings of a clock. All clocks then have this lead. */
  private leadMilliseconds = 0;
  private readonly mostLeadMilliseconds: number;

  /** @param rounds A process may take the steps of so many rounds at full speed. */
  constructor(world: World, { isStressed = false, variables }: System, rounds: number) {
    const { random } = world;
    this.world = world;
    this.isStressed = isStressed;
    const hasClock = variables.some(({ kind }) => kind === 'Clock');
    this.mostLeadMilliseconds = hasClock && random() < 0.5 ? mostLeadMilliseconds : 0;
    this.freeSteps = isStressed ? 100 : 8 + 4 * rounds;
    this.slowShare = rounds > 10 || random() < 0.3 ? 0 : isStressed ? 0.8 : 0.5;
  }

  /** Applies to the simulated process that calls it. `onAttempt` sees each context before it tries a step. */
  install(onAttempt: (context: rt.MPCalContext) => void): void {
    const { environment } = currentTenant() as SimulatedProcess;
    const { clock, simulation } = environment as Required<rt.Environment>;
    const { delayBefore } = simulation;
    this.letTimePass(clock as Required<typeof clock>);
    simulation.delayBefore = (context) => {
      if (context.archetype.module.name === 'nested') return delayBefore(context);
      onAttempt(context);
      return delayBefore(context) + this.delayBefore(context) + this.restBefore(context);
    };
  }

  private letTimePass(clock: { unixMilliseconds: () => number }): void {
    const { unixMilliseconds } = clock;
    clock.unixMilliseconds = () => {
      if (this.leadMilliseconds < this.mostLeadMilliseconds)
        this.leadMilliseconds += Math.floor(60 * this.world.random());
      return unixMilliseconds() + this.leadMilliseconds;
    };
  }

  /** Under stress, some processes keep a part of their work for the calm. Meanwhile, their mailboxes fill up. */
  private restBefore({ self }: rt.MPCalContext): number {
    const { allowances, world } = this;
    if (!this.isStressed) return 0;
    const allowance = allowances.get(self) ?? (world.random() < 0.4 ? 10 + 40 * world.random() : Infinity);
    allowances.set(self, allowance - 1);
    return allowance > 0 ? 0 : Math.max(0, calmMilliseconds - world.nowMilliseconds);
  }

  private delayBefore(context: rt.MPCalContext): number {
    const { delays } = this;
    const { random } = this.world;
    const longest = this.isStressed ? unitMilliseconds / 2 : 2 * unitMilliseconds;
    const key = `${context.self as number} ${context.currentLabel}`;
    const steps = this.steps.get(context) ?? { all: 0, quick: 0 };
    this.steps.set(context, steps);
    if (!delays.has(key)) delays.set(key, random() < this.slowShare ? longest * random() : 0);
    const isSpinning = steps.all > this.freeSteps && steps.quick >= mostQuickSteps;
    if (isSpinning) delays.set(key, unitMilliseconds * (1 + random()));
    const delay = delays.get(key) as number;
    context.afterSection(() => {
      steps.all += 1;
      steps.quick = delay < unitMilliseconds / 2 ? steps.quick + 1 : 0;
    });
    return delay * (0.5 + random());
  }
}
