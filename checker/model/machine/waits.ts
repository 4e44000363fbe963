/**
 * Keeps a guard from choosing what the environment does.
 *
 * A mapping macro chooses inside the step, so an `await` would drop the requests that it dislikes. A real request stays,
 * and the process waits in front of it. So if all runs block after one outcome of an access, but not after another, the
 * step has a further successor, a *wait*. It changes only that resource, as its operator `M_Refused` says.
 *
 * If the step blocks whatever the outcome, the choice can be left for later. A spec without such guards therefore has
 * no further states. A wait counts for the fairness of its process, but only narrows a choice, so waits cannot go on
 * for ever.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { elements, makeRecordFromObject, makeTupleFrom, sameValue } from '../../../runtime/tla/index.ts';
import { isTimer } from '../plan/timer-uses.ts';
import type { Timers } from '../plan/timer-uses.ts';
import { Callers } from './callers.ts';
import { clocksOf, laterClocks } from './clocks.ts';
import { Detectors } from './detectors.ts';
import type { Machine } from './machine.ts';
import { overlaps } from './reference.ts';
import type { MappedElement, MappedReference, WaitRecorder } from './reference.ts';
import type { Target } from './target.ts';
import type { RunnerProcess } from './runner-process.ts';
import { TimerRestarts } from './timer-restarts.ts';

export interface WaitSettings {
  /** False if neither deadlocks nor temporal properties are checked. Only those notice an accurate failure detector. */
  readonly checksProgress: boolean;
  /** Only then does a loop that polls wait. A reduced search could not tell one, because it resets dead variables. */
  readonly checksLiveness?: boolean;
  /** True if an invariant reads the time. It then also passes where no step would notice. */
  readonly watchesTime: boolean;
  /** True if a liveness property can see an open call. Calls then also arrive where no step reads them. */
  readonly watchesCalls?: boolean;
  /** Undefined unless liveness is checked and the model has timers. Restarts may then keep one from expiring. */
  readonly timers?: Timers | undefined;
}

/** A read or write through a macro with `M_Refused`. */
interface Access extends MappedElement {
  readonly fields: Readonly<Record<'kind' | 'value' | 'self' | 'before' | 'after', Value>>;
  /** The number of choices by its end. */
  readonly depth: number;
  /** Some run after it has completed. */
  isComplete: boolean;
  /** One of those has done more than poll. */
  isAccepted: boolean;
  /** Some run after it has blocked in the spec's own code. */
  isGuarded: boolean;
}

/** The outcomes of one access, after particular earlier choices. */
interface Fork {
  /** The number of those choices. */
  readonly depth: number;
  current: Access | undefined;
  isAccepted: boolean;
  /** For each refused outcome, the accesses to its resource up to it. */
  readonly refused: (readonly Access[])[];
}

/** Changes `machine.next` from the state of the step to a successor. */
export type Wait = () => void;

const hasCompleted = (accesses: readonly Access[]): boolean => accesses.at(-1)?.isComplete === true;

export class Waits implements WaitRecorder {
  readonly detectors: Detectors;
  readonly callers: Callers | undefined;
  private readonly machine: Machine;
  private readonly settings: WaitSettings;
  /** Runs come in depth-first order. The current one has passed `passed` of these. */
  private forks: Fork[] = [];
  private passed = 0;
  private hasCompleted = false;
  private isBlockedInMacro = false;
  private refused: (readonly Access[])[] = [];
  private timerRestarts: TimerRestarts | undefined;

  constructor(machine: Machine, processes: readonly RunnerProcess[], settings: WaitSettings) {
    this.machine = machine;
    this.settings = settings;
    this.detectors = new Detectors(machine, processes);
    this.callers = settings.watchesCalls === true ? new Callers(machine, processes) : undefined;
  }

  /** Call this before the first run of a step. */
  begin(): void {
    this.machine.waits = this;
    this.callers?.begin();
    this.hasCompleted = false;
    this.forks = [];
    this.refused = [];
    const { timers } = this.settings;
    this.timerRestarts = timers && new TimerRestarts(timers);
    this.passed = 0;
    this.isBlockedInMacro = false;
  }

  /** True if the rest of this run decides whether an earlier access is refused. */
  get isDeciding(): boolean {
    return this.passed > 0;
  }

  /** Call this before a macro with `M_Refused` runs, and its result with the value, unless the macro blocks. */
  watch(
    reference: MappedReference,
    indices: readonly Value[],
    part: Target,
    kind: 'read' | 'write',
  ): (value: Value) => void {
    const { machine } = this;
    const { depth } = machine.choices;
    const before = part.get(machine);
    this.callers?.noteRead(reference, indices);
    return (value) => {
      const fork = (this.forks[this.passed++] ??= {
        depth,
        current: undefined,
        isAccepted: false,
        refused: [],
      });
      fork.current ??= {
        reference,
        indices,
        fields: { kind, value, self: machine.self, before, after: part.get(machine) },
        depth: machine.choices.depth,
        isComplete: false,
        isAccepted: false,
        isGuarded: false,
      };
    };
  }

  noteBlockedMacro(): void {
    this.isBlockedInMacro = true;
  }

  /** Ends a run, whose `writes` are still in place, and moves to the next choices. Returns false after the last. */
  advance(isComplete: boolean, writes: readonly number[]): boolean {
    const { forks } = this;
    const { choices } = this.machine;
    for (let at = 0; at < this.passed; at += 1) {
      const access = forks[at]?.current as Access;
      access.isComplete ||= isComplete;
      access.isAccepted ||= isComplete && !this.onlyPolls(access, writes);
      access.isGuarded ||= !isComplete && !this.isBlockedInMacro;
    }
    if (isComplete && this.timerRestarts !== undefined) {
      const accesses = forks.slice(0, this.passed).map(({ current }) => current as Access);
      this.timerRestarts.addRun(accesses, this.hasChanged(writes));
    }
    this.passed = 0;
    this.isBlockedInMacro = false;
    this.hasCompleted ||= isComplete;
    const hasMore = choices.advance();
    const { changed } = choices;
    for (let fork = forks.at(-1); fork !== undefined; fork = forks.at(-1)) {
      if (fork.current !== undefined && fork.current.depth > changed) this.judge(fork, fork.current);
      if (fork.depth <= changed) break;
      // A loop that polls may still block on another outcome, which is a deadlock.
      const polls = fork.refused.some(hasCompleted);
      for (const each of fork.refused)
        if (fork.isAccepted || (polls && !hasCompleted(each))) this.refused.push(each);
      forks.pop();
    }
    return hasMore;
  }

  /** The waits of the step. `machine.next` must be its state again. Throws TlaEvaluationError. */
  end(process: RunnerProcess): readonly Wait[] {
    const { machine } = this;
    machine.waits = undefined;
    const waits = this.refused.flatMap((accesses) => this.waitsAfter(accesses, process));
    if (this.timerRestarts !== undefined) {
      this.timerRestarts.addRefusals(this.refused.map((accesses) => accesses.at(-1) as Access));
      waits.push(...this.timerRestarts.waits(machine));
    }
    if (this.settings.watchesTime)
      for (const { slot } of clocksOf(process))
        for (const later of laterClocks(this.touched(slot))) waits.push(() => (machine.next[slot] = later));
    return this.callers === undefined
      ? waits
      : [...waits, ...this.callers.arrivals(process, !this.hasCompleted)];
  }

  /**
   * These reads can leave no trace, even the expiry of a timer that the step restarts. Fairness ignores a run that changes
   * nothing, so it would choose as a guard does.
   */
  private onlyPolls({ reference: { builtIn } }: Access, writes: readonly number[]): boolean {
    if (builtIn !== 'FailureDetector' && builtIn !== 'MailboxLength' && !isTimer(builtIn)) return false;
    return this.settings.checksLiveness === true && !this.hasChanged(writes);
  }

  private hasChanged(writes: readonly number[]): boolean {
    const { state, next } = this.machine;
    // The slots of the process come last, and are the most likely to differ.
    return writes.findLast((slot) => !sameValue(state[slot] as Value, next[slot] as Value)) !== undefined;
  }

  private touched(slot: number): Value {
    const { machine } = this;
    machine.onTouch?.(machine.base, slot, undefined);
    return machine.next[slot] as Value;
  }

  private judge(fork: Fork, access: Access): void {
    const { builtIn } = access.reference;
    if (access.isAccepted) fork.isAccepted = true;
    // Properties ask for the open calls, so a call shows even if the guard accepts none.
    else if (builtIn === 'Endpoint' && access.isGuarded) this.refused.push(this.accessesUpTo(access));
    // Times are tried in order, and one that is too early passes by itself.
    else if (builtIn !== 'Clock' || fork.isAccepted) fork.refused.push(this.accessesUpTo(access));
    fork.current = undefined;
  }

  private accessesUpTo(access: Access): readonly Access[] {
    return this.forks
      .map(({ current }) => current as Access)
      .filter((other) => other.reference.macro === access.reference.macro && overlaps(other, access));
  }

  private waitsAfter(accesses: readonly Access[], process: RunnerProcess): Wait[] {
    const { machine } = this;
    const { reference, indices } = accesses.at(-1) as Access;
    const isDetector = reference.builtIn === 'FailureDetector';
    if (isDetector && !this.settings.checksProgress) return [];
    const before = reference.asReader(machine, indices, (part) => part.get(machine));
    const records = makeTupleFrom(accesses.map(({ fields }) => makeRecordFromObject(fields)));
    return elements(reference.refused(machine, before, records))
      .flatMap((after) => (isDetector ? this.detectors.settled(process, indices, after) : [after]))
      .filter((after) => !sameValue(after, before))
      .map((after) => () => reference.asReader(machine, indices, (part) => part.set(machine, after)));
  }
}
