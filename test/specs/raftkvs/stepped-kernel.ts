import { FairChooser, Scheduler } from '../../../runtime/kernel/index.ts';
import type { Chooser, Environment, Runnable } from '../../../runtime/kernel/index.ts';
import { takeAny } from './random.ts';
import type { Random } from '../../seeded-random.ts';

/** A scheduler that the simulation drives. Each call runs one section of a random ready context. */
export class RandomScheduler extends Scheduler {
  private readonly runnables: Runnable[] = [];
  private readonly sliceEnds: (() => void)[] = [];
  private readonly random: Random;
  private halted = false;

  constructor(environment: Environment, random: Random) {
    super(environment);
    this.random = random;
  }

  get isIdle(): boolean {
    return this.runnables.length === 0 && this.sliceEnds.length === 0;
  }

  override makeReady(runnable: Runnable): void {
    if (!this.halted) this.runnables.push(runnable);
  }

  override onceAtSliceEnd(action: () => void): void {
    if (!this.halted) this.sliceEnds.push(action);
  }

  /** Runs one section; false if no context is ready. */
  runOne(): boolean {
    const runnable = takeAny(this.random, this.runnables);
    runnable?.runSection();
    return runnable !== undefined;
  }

  endSlice(): void {
    for (const action of this.sliceEnds.splice(0)) action();
  }

  /** Simulates a crash: nothing that is scheduled will run. */
  halt(): void {
    this.halted = true;
    this.runnables.length = 0;
    this.sliceEnds.length = 0;
  }
}

/** Tries the combinations of choices in a new random order each time. */
export class RandomChooser implements Chooser {
  private readonly random: Random;
  private inner: FairChooser;

  constructor(random: Random) {
    this.random = random;
    this.inner = new FairChooser(random);
  }

  beginEvaluation(label: number): void {
    this.inner = new FairChooser(this.random);
    this.inner.beginEvaluation(label);
  }

  beginAttempt(): void {
    this.inner.beginAttempt();
  }

  choose(site: number, ceiling: number): number {
    return this.inner.choose(site, ceiling);
  }

  advance(): boolean {
    return this.inner.advance();
  }

  committed(): void {
    this.inner.committed();
  }
}
