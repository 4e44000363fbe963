import { ExecutableModel } from './executable-model.ts';
import type { CrashSteps } from './machine/crash-steps.ts';
import type { ModelParts } from './model-parts.ts';
import type { Fingerprint, LiveStates, State, StateCollector, SuccessorSink } from './model.ts';
import type { Profiler } from './profiler.ts';
import { Phase, during } from './profiler.ts';

/** A model that tells a profiler what it is doing. The time in a sink belongs to the caller's activity. */
export class ProfiledModel extends ExecutableModel {
  readonly profiler: Profiler;
  /** The profile refers to these formulas by number. */
  readonly formulas: Pick<ModelParts, 'plan' | 'expressions'>;

  constructor(parts: ModelParts, profiler: Profiler) {
    super(parts);
    this.profiler = profiler;
    this.formulas = parts;
  }

  override initialStates(visit: (state: State) => void, draw?: () => number): void {
    const sink = this.ofCaller(visit);
    const outer = this.profiler.call(Phase.initialStates);
    try {
      super.initialStates((state) => sink(state, 0), draw);
    } finally {
      this.profiler.enter(outer);
    }
  }

  override successors(state: State, sink: SuccessorSink): void {
    const outer = this.profiler.activity;
    try {
      super.successors(state, this.ofCaller(sink));
    } finally {
      this.profiler.enter(outer);
    }
  }

  override successorsOf(state: State, step: number, sink: SuccessorSink): void {
    const { profiler } = this;
    during(profiler, profiler.activity, () => super.successorsOf(state, step, this.ofCaller(sink)));
  }

  protected override crash(
    crashes: CrashSteps,
    state: State,
    from: number,
    to: number,
    sink: SuccessorSink,
  ): void {
    during(this.profiler, Phase.crashes, () => super.crash(crashes, state, from, to, sink));
  }

  override fingerprint(state: State, into: Fingerprint): void {
    if (!this.hasSymmetry) return super.fingerprint(state, into);
    const outer = this.profiler.enter(Phase.symmetry);
    super.fingerprint(state, into);
    this.profiler.enter(outer);
  }

  override newCollector(liveStates: LiveStates): StateCollector {
    const { profiler } = this;
    const collector = super.newCollector(liveStates);
    return (slice) => {
      const outer = profiler.activity === Phase.betweenSlices ? Phase.search : profiler.activity;
      return during(profiler, Phase.collection, () => collector(() => during(profiler, outer, slice)));
    };
  }

  private ofCaller(sink: SuccessorSink): SuccessorSink {
    const { profiler } = this;
    const caller = profiler.activity;
    return (next, step, branches) => {
      const inner = profiler.enter(caller);
      sink(next, step, branches);
      profiler.enter(inner);
    };
  }
}
