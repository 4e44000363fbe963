/**
 * An instance that has waited on disk may join full queues of calls, so that a workflow with several calls waits only once.
 * But instances that call in an endless loop would then keep the queue full, and all others on disk. So that right ends.
 */
import { sameValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';

/** A loop that counts never repeats its state, and looks like a long workflow. So this is far beyond a usual one. */
const mostCalls = 1_000;

export class Admission {
  /** Called once the instance has had its chance to call. */
  readonly onTried: () => void;
  private calls = 0;
  private isLooping = false;
  /** For each label, the state before its last call. */
  private readonly states = new Map<string, Value>();

  constructor(onTried: () => void) {
    this.onTried = onTried;
  }

  get isValid(): boolean {
    return !this.isLooping && this.calls < mostCalls;
  }

  /** Called for each call that joins a full queue. */
  use(label: string, state: Value): void {
    this.calls += 1;
    this.isLooping ||= sameValue(state, this.states.get(label) ?? false);
    this.states.set(label, state);
  }
}
