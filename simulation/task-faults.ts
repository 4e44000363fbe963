/** Makes the calls of tasks fail, hang and land late. Without such a fault, a call runs and draws nothing from the seed. */
import type { SimulatedCall } from '../runtime/kernel/environment.ts';
import { drawBetween } from './faults.ts';
import type { Fault, Faults } from './faults.ts';
import type { VirtualTime } from './virtual-time.ts';

/** A process that calls tasks. */
interface Caller {
  readonly name: string;
  after(delayMilliseconds: number, action: () => void): void;
}

/** The part of a run that the faults of tasks use. */
interface TaskRun {
  readonly time: VirtualTime;
  readonly faults: Faults;
  /** Runs the late calls, out of the reach of any fault. */
  readonly outside: Caller;
}

/** The faults of the tasks of one process. */
export class TaskFaults {
  /** A call hangs that nothing will ever end. */
  hasEndlessCall = false;
  private readonly process: Caller;
  private readonly run: TaskRun;
  /** The calls that are held up, each by the function that lets it land. */
  private readonly held = new Map<() => void, SimulatedCall<unknown>>();

  constructor(process: Caller, run: TaskRun) {
    this.process = process;
    this.run = run;
  }

  /** The outcome of a call that does not reach its function now, if a fault says so. */
  beforeCall<Output>(call: SimulatedCall<Output>): Promise<Output> | undefined {
    const late = this.run.faults.find('taskLate', this.process.name);
    if (late !== undefined) return this.holdUp(call, late);
    const fault = this.breakingFault();
    return fault !== undefined && randomOf(fault)() < 0.5 ? this.breakOff(call, fault) : undefined;
  }

  /** The outcome of a call whose function has succeeded, if a fault loses the answer. */
  afterCall(call: SimulatedCall<unknown>): Promise<never> | undefined {
    const fault = this.breakingFault();
    return fault && this.breakOff(call, fault);
  }

  /** Gives up the calls of a dead process. The next one calls this, so that they land after the restart. */
  abandon(): void {
    for (const giveUp of [...this.held.keys()]) giveUp();
  }

  /** Called when `taskLate` ends. A call without a time limit would otherwise never end. */
  release(): void {
    for (const [giveUp, { hasTimeLimit }] of [...this.held]) if (!hasTimeLimit) giveUp();
  }

  private breakingFault(): Fault | undefined {
    const { faults } = this.run;
    return faults.find('taskFails', this.process.name) ?? faults.find('taskHangs', this.process.name);
  }

  private breakOff(call: SimulatedCall<unknown>, fault: Fault): Promise<never> {
    if (!call.signal.aborted) this.run.faults.felt.add(fault);
    return new Promise((_, reject) => {
      const fail = (): void => reject(new Error('the simulation has made this call fail'));
      // A failure takes time, or a spec that retries at once would spin until the fault ends.
      if (fault.kind === 'taskFails') this.process.after(drawBetween(randomOf(fault), 1, 50), fail);
      else this.hasEndlessCall ||= !call.hasTimeLimit;
    });
  }

  /** The call is a fault of its own until it lands, so the schedule shows it, and `world.heal` ends it. */
  private holdUp<Output>(call: SimulatedCall<Output>, cause: Fault): Promise<Output> {
    const { run, process, held } = this;
    const { faults } = run;
    faults.felt.add(cause);
    return new Promise((resolve) => {
      // The request has left its process, so neither a crash nor the signal can stop it.
      const perform = async (): Promise<Output> => call.perform(new AbortController().signal);
      const fault: Fault = {
        kind: 'taskLate',
        text: `a call of a task of ${process.name} is held up`,
        milliseconds: Infinity,
        onEnd: () => {
          held.delete(giveUp);
          run.outside.after(0, () => {
            const outcome = perform();
            // A dead process never looks at it.
            outcome.catch(() => undefined);
            resolve(outcome);
          });
        },
      };
      const land = (): void => {
        if (faults.active.has(fault))
          faults.endAll(`a late call of ${process.name} lands`, (one) => one === fault);
      };
      const delay = drawBetween(randomOf(cause), 1, Math.max(1, cause.size ?? 1));
      const giveUp = (): void => {
        if (held.delete(giveUp)) run.time.setTimer(delay, land);
      };
      held.set(giveUp, call);
      faults.begin(fault);
      call.signal.addEventListener('abort', giveUp);
    });
  }
}

function randomOf({ random }: Fault): () => number {
  return random as () => number;
}
