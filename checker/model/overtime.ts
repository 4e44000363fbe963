/**
 * Tests an excuse by random walks after the end of the clocks. A process with a periodic branch always waits for a later
 * time, even if its other work hangs for ever.
 */
import type { Value } from '../../runtime/tla/index.ts';
import { hashOf, makeTupleFrom } from '../../runtime/tla/index.ts';
import { longestIn, pastEnd } from './machine/clocks.ts';
import type { SectionRunner } from './machine/section-runner.ts';
import type { RunnerProcess } from './machine/runner-process.ts';
import { DID_NOT_RUN } from './branches.ts';
import type { ModelParts } from './model-parts.ts';
import type { SlotValues } from './model.ts';
import { StepFailure } from './model.ts';
import { constantsOfSteps } from './plan/time-uses.ts';
import { Random } from './random.ts';

const WALKS = 2;
const PERIODS = 32;
const MOST_STEPS_IN_PERIOD = 12;
/** The number of steps that the walks for one predicate may try. Each excused state adds one. */
const FEWEST_STEPS = 5000;

/** An excused state, with the processes and the slots that matter to the goal. */
export interface Excused {
  readonly values: SlotValues;
  readonly processes: readonly RunnerProcess[];
  readonly slots: ReadonlySet<number>;
  readonly isGoal: (values: SlotValues) => boolean;
}

/** Serves one predicate. */
export class Overtime {
  private readonly parts: ModelParts;
  private readonly runner: SectionRunner;
  private readonly clocks: ReadonlySet<number>;
  private readonly known = new Map<number, boolean>();
  private constants: readonly Value[] | undefined;
  private stepsLeft = FEWEST_STEPS;

  constructor(parts: ModelParts, runner: SectionRunner, clocks: ReadonlySet<number>) {
    this.parts = parts;
    this.runner = runner;
    this.clocks = clocks;
  }

  /** True if the processes were seen to go on, period after period, without reaching the goal. */
  isFutile(excused: Excused): boolean {
    const { values, slots, processes } = excused;
    if (this.parts.impurities.steps.some(({ operator }) => !operator.startsWith('Print'))) return false;
    const key = hashOf(makeTupleFrom(values.filter((_, slot) => slots.has(slot))));
    const known = this.known.get(key);
    this.stepsLeft += 1;
    if (known !== undefined || this.stepsLeft <= 0) return known === true;
    const random = new Random(0);
    let isFutile = true;
    try {
      // A hang usually shows where all are blocked, so those states get the last of the steps.
      if (this.stepsLeft < FEWEST_STEPS / 2 && processes.some((one) => this.movesOf(one, values).length > 0))
        return false;
      for (let walk = 0; walk < WALKS && isFutile; walk += 1) isFutile = this.circles(excused, random);
    } catch (error) {
      // The report looks for such failures itself.
      if (!(error instanceof StepFailure || error instanceof RangeError)) throw error;
      isFutile = false;
    }
    this.known.set(key, isFutile);
    return isFutile;
  }

  /** Allows more steps, to find out whether a futile excuse matters. */
  extend(): void {
    this.stepsLeft += 10 * FEWEST_STEPS;
  }

  private circles({ values, processes, isGoal }: Excused, random: Random): boolean {
    const { spec } = this.parts;
    this.constants ??= spec.sections.flatMap(({ section }) => constantsOfSteps(spec, section.label));
    const longest = longestIn([...values, ...this.constants]);
    let state = values;
    let lastActive = 0;
    for (let period = 0; period < PERIODS; period += 1) {
      const delay = period % 2 === 0 ? 1 : longest;
      state = state.map((value, slot) => (this.clocks.has(slot) ? pastEnd(value, delay) : value));
      for (let count = 0; count < MOST_STEPS_IN_PERIOD; count += 1) {
        const moves = processes.flatMap((process) => this.movesOf(process, state));
        this.stepsLeft -= processes.length;
        if (moves.length === 0) break;
        if (moves.some(isGoal)) return false;
        state = moves[random.below(moves.length)] as SlotValues;
        lastActive = period;
      }
    }
    // A walk that ends at once may only have jumped over a span of time.
    return lastActive > 2;
  }

  private movesOf({ steps, pcSlot }: RunnerProcess, state: SlotValues): readonly SlotValues[] {
    const moves: SlotValues[] = [];
    const step = steps.get(state[pcSlot] as Value);
    if (step !== undefined)
      this.runner.successorsOf(state, step.number, (next, _, branches) => {
        if (branches !== DID_NOT_RUN) moves.push(next.slice());
      });
    return moves;
  }
}
