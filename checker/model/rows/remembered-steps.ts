import type { Value } from '../../../runtime/tla/index.ts';
import { DID_NOT_RUN } from '../branches.ts';
import type { Stepping } from '../machine/section-runner.ts';
import { StepFailure } from '../model.ts';
import type { Profiler } from '../profiler.ts';
import { pack } from '../words/packing.ts';
import type { Word } from '../words/word.ts';
import { Decisions, UNKNOWN } from './decisions.ts';
import { Inflater } from './inflater.ts';
import type { ObservedMachine, RowChange } from './observed-machine.ts';
import type { ObservedStepping } from './observed-sections.ts';
import type { RowLayout } from './row-layout.ts';
import type { Row } from './row.ts';
import type { Successors } from './successors.ts';
import { CachePolicy, observationPrices } from './cache-policy.ts';

/** A step with more successors is not remembered. */
const MOST_OUTCOMES = 1 << 12;
/** The misses that all steps together may spend on filling their diagrams. */
const EARLY_MISSES = 1 << 15;

export interface StepObservation {
  readonly profiler: Profiler | undefined;
  /** False for a step that must run every time. */
  isPure(step: number): boolean;
  /** Loads the observed copy of the program on first use. */
  observer(): { readonly machine: ObservedMachine; readonly runner: ObservedStepping };
}

/** Takes steps with the generated code, and remembers their outcomes by the parts that they read. Most steps then run no code. */
export class RememberedSteps {
  private readonly rows: RowLayout;
  private readonly runner: Stepping;
  private readonly observation: StepObservation;
  private readonly out: Successors;
  private readonly inflater: Inflater;
  /** The root of a step's diagram is the number of the step. */
  private readonly decisions: Decisions;
  private readonly policies: readonly CachePolicy[];
  /** By step. Observed code does not meet bounds, so such a step runs again if it is blocked. */
  private readonly mayMeetBound: readonly boolean[];
  /** Indexed by the answer of a diagram. The first is that of a blocked step. */
  private readonly outcomes: (readonly RowChange[])[] = [[]];

  constructor(rows: RowLayout, runner: Stepping, observation: StepObservation, out: Successors) {
    this.rows = rows;
    this.runner = runner;
    this.observation = observation;
    this.out = out;
    this.inflater = new Inflater(rows);
    this.decisions = new Decisions(rows.size);
    this.mayMeetBound = runner.steps.map((_, step) => runner.mayMeetBound?.(step) === true);
    this.policies = runner.steps.map((_, step) => {
      this.decisions.add();
      const policy = new CachePolicy(observationPrices, Math.floor(EARLY_MISSES / runner.steps.length));
      if (!observation.isPure(step)) policy.giveUp();
      return policy;
    });
  }

  take(step: number, row: Row): void {
    const policy = this.policies[step] as CachePolicy;
    if (!policy.isTried()) return this.finish(step, row);
    const answer = this.decisions.find(step, row, row);
    if (answer === UNKNOWN) {
      if (policy.missed()) this.decisions.forget(step);
      return this.observe(step, row, policy);
    }
    policy.found();
    const outcomes = this.outcomes[answer] as readonly RowChange[];
    for (let index = 0; index < outcomes.length; index += 1) this.give(outcomes[index] as RowChange);
    if (this.mayMeetBound[step] === true && isBlocked(outcomes)) this.finish(step, row);
  }

  /** Runs the generated code unobserved, and gives the successors that an earlier attempt did not get to. */
  finish(step: number, row: Row): void {
    const { out, rows } = this;
    this.observation.profiler?.countSlowCall();
    const values = this.inflater.valuesOf(row);
    const slots = this.runner.writesOf(step);
    let toSkip = out.given;
    this.runner.successorsOf(values, step, (next, taken, branches) => {
      if (toSkip-- > 0) return;
      out.step = taken;
      for (const slot of slots)
        if (next[slot] !== values[slot]) out.putSlot(slot, pack(rows.heap, next[slot] as Value));
      out.give(branches);
    });
  }

  private give({ parts, words, branches }: RowChange): void {
    const { out } = this;
    for (let index = 0; index < parts.length; index += 1)
      out.put(parts[index] as number, words[index] as Word);
    out.give(branches);
  }

  private observe(step: number, row: Row, policy: CachePolicy): void {
    const { machine, runner } = this.observation.observer();
    const { decisions } = this;
    const outcomes: RowChange[] = [];
    this.observation.profiler?.countSlowCall();
    machine.beginStep(row);
    try {
      runner.observe(step, (outcome) => {
        if (outcomes.length <= MOST_OUTCOMES) outcomes.push(outcome);
        this.give(outcome);
      });
    } catch (error) {
      if (this.out.isGiving || !(error instanceof StepFailure)) throw error;
      // Observed code sees stand-ins for functions, so its error messages differ. Report the real one.
      return this.finish(step, row);
    }
    const footprint = outcomes.length <= MOST_OUTCOMES && decisions.hasRoom ? machine.footprint() : undefined;
    if (footprint !== undefined) {
      for (const { words } of outcomes) for (const word of words) this.rows.heap.pin(word);
      const answer = outcomes.length === 0 ? 0 : this.outcomes.push(outcomes) - 1;
      if (!decisions.learn(step, footprint.parts, footprint.words, answer)) policy.giveUp();
    }
    if (this.mayMeetBound[step] === true && isBlocked(outcomes)) this.finish(step, row);
  }
}

/** Waits come last. */
function isBlocked([first]: readonly RowChange[]): boolean {
  return first === undefined || first.branches === DID_NOT_RUN;
}
