import type { Value } from '../../../runtime/tla/index.ts';
import { except, fieldOf, hashOf, makeTupleFrom, sameValue } from '../../../runtime/tla/index.ts';
import { DID_NOT_RUN } from '../branches.ts';
import type { SlotValues } from '../model.ts';
import { StepFailure } from '../model.ts';
import { asClock, likelyTimes } from './clocks.ts';
import { MappedReference } from './reference.ts';
import type { Target } from './target.ts';
import { SectionRunner, failureOf } from './section-runner.ts';
import type { SlotValuesSink } from './section-runner.ts';
import type { RunnerProcess, RunnerStep } from './runner-process.ts';

const MOST_SEARCHES = 1 << 12;

interface Bound {
  readonly part: Target;
  readonly reached: Value;
  readonly passed: Value;
}

/** What a process is doing in one state. */
export interface Attempt {
  readonly isBlocked: boolean;
  /** The slots that it has used through references. */
  readonly slots: ReadonlySet<number>;
  /** The variables that are at their bounds, if the process could do something else beyond them. */
  readonly awaited: readonly Bound[];
}

/**
 * Lets a process that waits for something beyond a bound of the model, such as the end of a clock, move the variable to
 * that bound. A temporal property can then excuse the wait. A process that waits for anything else takes no such step,
 * or every property with that excuse would hold.
 */
export class BoundedRunner extends SectionRunner {
  /** The constant values that the code at a label mentions. */
  private readonly constantsAt: (label: string) => readonly Value[];
  private readonly constants: (readonly Value[] | undefined)[] = [];
  /** The results of recent searches for a span of time, by the hash of all that they depend on. */
  private readonly searches = new Map<number, { readonly key: Value; readonly isFound: boolean }>();

  constructor(
    constantsAt: BoundedRunner['constantsAt'],
    ...parts: ConstructorParameters<typeof SectionRunner>
  ) {
    super(...parts);
    this.constantsAt = constantsAt;
  }

  mayMeetBound(step: number): boolean {
    const { process, own } = this.parts(step);
    return (process?.references ?? []).some(
      (reference) => reference instanceof MappedReference && reference.hasBoundIn(own?.writes ?? []),
    );
  }

  /** Undefined if the process has ended. The machine must have no other listeners. */
  attemptOf(process: RunnerProcess, state: SlotValues): Attempt | undefined {
    const { machine } = this;
    const step = process.steps.get(state[process.pcSlot] as Value);
    if (step === undefined) return undefined;
    const slots = new Set<number>();
    const accessed = (machine.bounds = new Map<string, () => readonly [Target, Value]>());
    machine.onTouch = (_, slot) => slots.add(slot);
    const isBlocked = this.effectsIn(process, step, state).length === 0;
    machine.bounds = undefined;
    this.begin(state);
    const bounds = this.boundsOf(step, [...accessed.values()]);
    const met = bounds.filter(({ part, reached }) => sameValue(part.get(machine), reached));
    if (met.length === 0) return { isBlocked, slots, awaited: [] };
    const known = this.effectsIn(process, step, this.stateWith(state, bounds, 'reached'));
    return { isBlocked, slots, awaited: this.gainsBeyond(process, step, state, bounds, known) ? met : [] };
  }

  protected override take(
    process: RunnerProcess,
    step: RunnerStep,
    state: SlotValues,
    sink: SlotValuesSink,
  ): void {
    const { machine } = this;
    const accessed = new Map<string, () => readonly [Target, Value]>();
    let isBlocked = true as boolean;
    machine.bounds = accessed;
    try {
      super.take(process, step, state, (next, number, branches) => {
        isBlocked &&= branches === DID_NOT_RUN;
        sink(next, number, branches);
      });
    } finally {
      machine.bounds = undefined;
    }
    if (!isBlocked || accessed.size === 0) return;
    const bounds = this.boundsOf(step, [...accessed.values()]);
    if (bounds.every(({ part, reached }) => sameValue(part.get(machine), reached))) return;
    if (this.gainsBeyond(process, step, state, bounds, []))
      sink(this.stateWith(state, bounds, 'reached'), step.number, DID_NOT_RUN);
    this.begin(state);
  }

  /** True if the step has more than the `known` effects beyond the bounds. */
  private gainsBeyond(
    process: RunnerProcess,
    step: RunnerStep,
    state: SlotValues,
    bounds: readonly Bound[],
    known: readonly string[],
  ): boolean {
    const gains = (beyond: readonly Bound[]): boolean => {
      const effects = this.effectsIn(process, step, this.stateWith(state, beyond, 'passed'));
      return effects.length > known.length || effects.some((effect) => !known.includes(effect));
    };
    if (gains(bounds)) return true;
    // A span of time is over long before the far value.
    const ends = bounds.flatMap(({ reached }) => asClock(reached)?.end ?? []);
    if (ends.length === 0) return false;
    const constants = (this.constants[step.number] ??= this.constantsAt(state[process.pcSlot] as string));
    const { sharedSize, declarations } = this.machine.layout;
    const reached = this.stateWith(state, bounds, 'reached');
    const own = reached.slice(process.base, process.base + (declarations[process.declaration]?.size ?? 0));
    const variables = [...own, ...reached.slice(0, sharedSize)];
    // Of other processes, an archetype can see only whether they have ended.
    const ended = this.processes.map(({ pcSlot }) => state[pcSlot] === 'Done');
    const key = makeTupleFrom([step.number, known.join(';'), bounds.length, ...ended, ...variables]);
    const place = hashOf(key) & (MOST_SEARCHES - 1);
    const earlier = this.searches.get(place);
    if (earlier !== undefined && sameValue(earlier.key, key)) return earlier.isFound;
    const isFound = likelyTimes(Math.min(...ends), variables, constants).some((time) =>
      gains(bounds.map((bound) => passedAt(bound, time))),
    );
    this.searches.set(place, { key, isFound });
    return isFound;
  }

  private boundsOf(step: RunnerStep, accessed: readonly (() => readonly [Target, Value])[]): Bound[] {
    try {
      return accessed.map((evaluate) => {
        const [part, bound] = evaluate();
        return { part, reached: fieldOf(bound, 'reached'), passed: fieldOf(bound, 'passed') };
      });
    } catch (error) {
      throw failureOf(step.number, error);
    }
  }

  stateWith(state: SlotValues, bounds: readonly Bound[], side: 'reached' | 'passed'): SlotValues {
    this.begin(state);
    for (const bound of bounds) bound.part.set(this.machine, bound[side]);
    return this.machine.next.slice();
  }

  /** For each way through the step, its next label and the slots that it changes. */
  private effectsIn(process: RunnerProcess, step: RunnerStep, state: SlotValues): readonly string[] {
    const { machine } = this;
    const { onAccess, onWait, onBlocked } = machine;
    // No explanation may show this run, whose values are outside the model.
    machine.onAccess = machine.onWait = machine.onBlocked = undefined;
    const effects: string[] = [];
    this.begin(state);
    try {
      super.take(process, step, state, (next, _, branches) => {
        if (branches === DID_NOT_RUN) return;
        const changed = step.writes.filter((slot) => !sameValue(next[slot] as Value, state[slot] as Value));
        effects.push(`${next[process.pcSlot] as string} ${changed.join()}`);
      });
      return effects;
    } catch (error) {
      // The step no longer blocks. That it fails on a value outside the model says nothing about the spec.
      if (error instanceof StepFailure) return ['failure'];
      throw error;
    } finally {
      Object.assign(machine, { onAccess, onWait, onBlocked, noted: [] });
    }
  }
}

function passedAt(bound: Bound, time: number): Bound {
  const clock = asClock(bound.reached);
  if (clock === undefined) return bound;
  const now = Math.max(time, clock.end);
  return { ...bound, passed: except(except(bound.reached, 'now', now), 'end', now) };
}
