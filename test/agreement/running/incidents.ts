/**
 * The faults of a run. They come in incidents of several faults around one node, because the hard cases need two at once.
 * For example, a partition may hide a crash from one peer.
 */
import type { SimulatedNode, World } from '../../../simulation/index.ts';

export interface Target {
  readonly machine: SimulatedNode;
  readonly mayCrash: boolean;
  /** Present if the node may die for good. */
  readonly kill?: (() => void) | undefined;
  /** Closes the node in good order, unless it has crashed before it gets to that. */
  readonly close: () => Promise<void>;
}

/** A fault that may keep bytes from arriving. */
export interface Lag {
  readonly kind: Trouble;
  readonly beginMilliseconds: number;
  readonly endMilliseconds: number;
}

type Trouble = 'loss' | 'delay' | 'partition' | 'slowDisk' | 'pause';

const troubles: readonly Trouble[] = ['loss', 'loss', 'loss', 'delay', 'partition', 'slowDisk', 'pause'];
/** These keep the effects of a node's last steps, or the news of its crash, from arriving in time. */
const troublesOfCrash: readonly Trouble[] = ['partition', 'partition', 'delay', 'delay', 'slowDisk'];

/** Consecutive seeds take these in turn. */
const weathers = [undefined, 'loss', 'delay', undefined, 'loss', 'slowDisk'] as const;

interface Climate {
  /** No incident begins after more attempts at a step, or later. */
  readonly attempts: number;
  readonly milliseconds: number;
  /** The possible numbers of incidents without a crash. */
  readonly disturbances: readonly number[];
  /** The ways in which a life of a node may end. */
  readonly endings: readonly ('crash' | 'closing' | 'fullDisk')[];
}

const usualClimate: Climate = {
  attempts: 24,
  milliseconds: 800,
  disturbances: [0, 1, 1, 2],
  endings: ['crash'],
};
const stressedClimate: Climate = {
  attempts: 160,
  milliseconds: 1200,
  disturbances: [0, 1, 2, 4],
  endings: ['crash', 'crash', 'crash', 'closing', 'fullDisk'],
};

/** A run ends all faults so long after its last incident. */
export const faultMilliseconds = 1000;

export class Incidents {
  readonly lags: Lag[] = [];
  private readonly climate: Climate;
  private readonly world: World;
  private readonly targets: readonly Target[];
  /** The incidents that wait for a number of further attempts at a step. */
  private readonly waiting = new Set<{ attempts: number; readonly begin: () => void }>();

  constructor(world: World, targets: readonly Target[], isStressed: boolean) {
    this.climate = isStressed ? stressedClimate : usualClimate;
    this.world = world;
    this.targets = targets;
  }

  /** Resolves when all have struck. Their faults may last on. */
  async strike(crashes: number): Promise<void> {
    const { world, targets } = this;
    const fragile = targets.filter(({ mayCrash }) => mayCrash);
    const mortal = targets.filter(({ kill }) => kill !== undefined && world.random() < 0.7);
    this.chooseWeather();
    await Promise.all([
      ...this.several(fragile.length > 0 ? crashes : 0, fragile).map((victim) => this.crash(victim)),
      ...this.several(this.pick(this.climate.disturbances), targets).map((victim) => this.disturb(victim)),
      ...mortal.map((victim) => this.approachEnd(victim).then(victim.kill)),
    ]);
  }

  onAttempt(): void {
    for (const incident of this.waiting) if ((incident.attempts -= 1) < 0) incident.begin();
  }

  /** A brief fault seldom meets one of the few messages or writes. So most runs have one from their start on. */
  private chooseWeather(): void {
    const { world, targets } = this;
    const kind = weathers[world.seed % weathers.length];
    if (kind === undefined) return;
    const size = kind === 'loss' ? 0.1 + 0.15 * world.random() : 60 * world.random();
    for (const { machine } of targets) machine.fault(kind, { milliseconds: 2 * faultMilliseconds, size });
    this.note(kind, 2 * faultMilliseconds);
  }

  private async disturb(victim: Target): Promise<void> {
    await this.moment();
    this.trouble(victim);
  }

  /** Resolves when a life of the node should end. Its last effects are then often still on their way. */
  private async approachEnd(victim: Target): Promise<void> {
    const { world } = this;
    await this.moment();
    if (world.random() < 0.8) {
      this.trouble(victim, troublesOfCrash);
      if (world.random() < 0.5) await this.moment(4, 100);
    }
  }

  private async crash(victim: Target): Promise<void> {
    const { world } = this;
    await this.approachEnd(victim);
    const ending = this.pick(this.climate.endings);
    // The crash may come in the middle of the closing, or of the node's failure.
    if (ending === 'closing') await Promise.race([victim.close(), world.sleep(300 * world.random())]);
    if (ending === 'fullDisk') {
      victim.machine.fault(ending, { milliseconds: 200 });
      await world.sleep(200 * world.random());
    }
    await victim.machine.crash({ milliseconds: 1 + 400 * world.random() ** 3 });
    if (world.random() < 0.3) this.trouble(victim);
  }

  private trouble({ machine }: Target, kinds = troubles): void {
    const { world } = this;
    const kind = this.pick(kinds);
    // A long fault outlasts the shortest timeouts of a connection.
    const isLong = this.climate === stressedClimate && world.random() < 0.25;
    const milliseconds = faultMilliseconds * (isLong ? 2 : world.random());
    const others = this.targets.map((target) => target.machine).filter((other) => other !== machine);
    this.note(kind, milliseconds);
    if (kind === 'delay') machine.fault(kind, { milliseconds: milliseconds / 4, size: 600 * world.random() });
    else if (kind !== 'partition') machine.fault(kind, { milliseconds });
    else if (others.length > 0) {
      const far = world.random() < 0.7 ? [this.pick(others)] : others;
      const options = { milliseconds, oneWay: world.random() < 0.3 };
      if (world.random() < 0.5) world.partition([machine], far, options);
      else world.partition(far, [machine], options);
    }
  }

  private note(kind: Trouble, milliseconds: number): void {
    const now = this.world.nowMilliseconds;
    if (kind !== 'loss' && kind !== 'slowDisk')
      this.lags.push({ kind, beginMilliseconds: now, endMilliseconds: now + milliseconds });
  }

  /** Attempts put a fault near a step, while the system is busy. The time puts it into a wait. */
  private async moment(
    mostAttempts = this.climate.attempts,
    mostMilliseconds = this.climate.milliseconds,
  ): Promise<void> {
    const { world, waiting } = this;
    const incident = {
      attempts: Math.floor(mostAttempts * world.random() ** 2),
      begin: (): void => undefined,
    };
    await new Promise<void>((begin) => {
      incident.begin = begin;
      if (world.random() < 0.75) waiting.add(incident);
      void world.sleep(mostMilliseconds * world.random()).then(begin);
    });
    waiting.delete(incident);
    // A few milliseconds later, the step may be on the disk, on the network, or at its receiver.
    await world.sleep(5 * world.random() ** 2);
  }

  private several<T>(count: number, items: readonly T[]): readonly T[] {
    return Array.from({ length: count }, () => this.pick(items));
  }

  private pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.world.random() * items.length)] as T;
  }
}
