import { TlaEvaluationError } from '../../../runtime/tla/index.ts';
import type { Branches } from '../branches.ts';
import type { ExecutableModel } from '../executable-model.ts';
import type { MergeListener, Model, ModelStep, State, SuccessorSink } from '../model.ts';
import { unlessStepFails } from '../model.ts';
import { Phase, during } from '../profiler.ts';
import { withChanges } from '../with-changes.ts';
import { Accesses } from './accesses.ts';
import { CrashParts } from './crash-parts.ts';
import { Ledger } from './ledger.ts';
import type { Move } from './merger.ts';
import { Merger } from './merger.ts';
import type { ReductionPlan } from './plan.ts';
import { Resets } from './resets.ts';
import { Shortcuts } from './shortcuts.ts';
import { Visibility } from './visibility.ts';

export class Reduction {
  /** Its dead variables have fixed values, and each successor has also taken the shortcuts that follow its step. */
  readonly model: Model;
  readonly plan: ReductionPlan;
  readonly ledger: Ledger;
  private readonly whole: ExecutableModel;
  /** Undefined if no steps may be merged. */
  private readonly accesses: Accesses | undefined;
  private readonly visibility: Visibility;
  private readonly resets: Resets;
  private merger: Merger;

  /**
   * `whole` must not have taken a step yet, because its caches would hide accesses. `memory` is that of the ledger of
   * another thread.
   */
  constructor(whole: ExecutableModel, plan: ReductionPlan, memory?: SharedArrayBuffer) {
    const { rows, stepping } = whole.engine;
    const pcs = stepping.pcSlots.map((slot) => rows.firstPart(slot));
    const images = whole.symmetry?.targets ?? [];
    const ledger = new Ledger({ steps: whole.steps.length, parts: rows.size, pcs, images }, memory);
    this.whole = whole;
    this.plan = plan;
    this.ledger = ledger;
    this.accesses = plan.againstMerging === undefined ? new Accesses(whole, plan, ledger) : undefined;
    this.visibility = new Visibility(whole, plan.watchers, ledger);
    this.resets = new Resets(whole, plan, ledger, this.visibility);
    this.merger = this.newMerger();
    const changes: Pick<Model, 'ledger' | 'initialStates' | 'successors'> = {
      ledger,
      initialStates: (visit, draw, onMerged) =>
        whole.initialStates((state) => this.settle(state, -1, visit, onMerged), draw),
      successors: (state, sink, onMerged) => this.successors(state, sink, onMerged),
    };
    this.model = withChanges(whole, changes);
  }

  /** Prepares another search, after the ledger has been contradicted. */
  restart(): void {
    this.ledger.restart();
    this.merger = this.newMerger();
  }

  /**
   * The moves of the full model that a path of the reduced one stands for. The first is an initial state. Without
   * `endsSettled`, the shortcuts after the last step are left out.
   */
  movesOf(states: readonly State[], steps: readonly number[], endsSettled: boolean): readonly Move[] {
    const { whole, merger } = this;
    return states.flatMap((target, index) => {
      const step = steps[index - 1] ?? -1;
      let ordinal = 0;
      let moves: readonly Move[] | undefined;
      const follow = (next: State): void => {
        merger.settle(next, step, (settled) => {
          if (settled.every((word, part) => word === target[part]))
            moves ??= [{ step, ordinal }, ...merger.trail];
        });
        ordinal += 1;
      };
      if (index === 0) whole.initialStates(follow);
      else unlessStepFails(undefined, () => whole.successorsOf(states[index - 1] as State, step, follow));
      if (moves === undefined) throw new Error('model: a reduced step cannot be taken again');
      return endsSettled || index < steps.length ? moves : moves.slice(0, 1);
    });
  }

  private successors(state: State, sink: SuccessorSink, onMerged: MergeListener | undefined): void {
    const { whole, accesses } = this;
    if (accesses !== undefined && !this.mayStutter(state)) this.ledger.forbidAll();
    whole.successors(state, (next, step, branches) => {
      const { process, fault } = whole.steps[step] as ModelStep;
      if (fault === undefined) accesses?.noteWrites(process, state, next);
      this.settle(next, step, sink, onMerged, branches);
    });
  }

  private settle(
    state: State,
    step: number,
    sink: SuccessorSink,
    onMerged: MergeListener | undefined,
    branches?: Branches,
  ): void {
    const { profiler } = this.whole.parts;
    if (profiler === undefined) return this.merger.settle(state, step, sink, onMerged, branches);
    const { activity } = profiler;
    const ofCaller: SuccessorSink = (next) => during(profiler, activity, () => sink(next, step, branches));
    during(profiler, Phase.reduction, () => this.merger.settle(state, step, ofCaller, onMerged));
  }

  /** To an action constraint, a shortcut looks like a step that changes nothing. */
  private mayStutter(state: State): boolean {
    try {
      for (const constraint of this.whole.actionConstraints)
        if (!constraint.holds(state, state)) return false;
      return true;
    } catch (error) {
      if (error instanceof TlaEvaluationError) return false;
      throw error;
    }
  }

  private newMerger(): Merger {
    const { whole: model, plan, ledger, accesses, visibility, resets } = this;
    if (accesses === undefined) return new Merger({ model, resets, shortcuts: undefined, listeners: [] });
    const crashes = model.crashes && new CrashParts(model, model.crashes, plan.mentions);
    const shortcuts = new Shortcuts({ model, ledger, accesses, visibility, crashes });
    return new Merger({ model, resets, shortcuts, listeners: this.usersOfMailboxes() });
  }

  private usersOfMailboxes(): readonly number[] {
    const { layout, population } = this.whole.parts;
    const macros = [...this.plan.mailboxes.values()].map(({ macro }) => macro);
    return population.places.flatMap(({ declaration }, process) => {
      const mappings = layout.declarations[declaration]?.instance?.mappings ?? [];
      return macros.some((macro) => mappings.includes(macro)) ? [process] : [];
    });
  }
}
