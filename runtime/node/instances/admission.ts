/**
 * An instance that has waited on disk may join full queues of calls, so that a workflow with several calls waits only once.
 * But instances that call in an endless loop would then keep the queue full, and all others on disk. So that right ends.
 */
import { sameValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';

/** A loop that counts never repeats its state, and looks like a long workflow. So this is far beyond a usual one. */
const mostSteps = 1_000;
/** A step that retries a failed call repeats its state too, but not for long. */
const mostRepeats = 32;

export class Admission {
  /** Called once the instance has had its chance to call. */
  readonly onTried: () => void;
  private steps = 0;
  private repeats = 0;
  /** For each label, the state before its last call. */
  private readonly states = new Map<string, Value>();

  constructor(onTried: () => void) {
    this.onTried = onTried;
  }

  get isValid(): boolean {
    return this.repeats < mostRepeats && this.steps < mostSteps;
  }

  /** Called once for each step whose calls join a full queue. */
  use(label: string, state: Value): void {
    this.steps += 1;
    if (sameValue(state, this.states.get(label) ?? false)) this.repeats += 1;
    this.states.set(label, state);
  }
}
