import type { ModelDeclaration } from '../../../compiler/internals.ts';
import { slotOf } from '../../../compiler/internals.ts';
import { TlaEvaluationError } from '../../../runtime/tla/index.ts';
import type { ExecutableModel } from '../executable-model.ts';
import type { ProcessPlace } from '../machine/machine.ts';
import type { MergeListener, Model, ModelStep, State, SuccessorSink } from '../model.ts';
import { unlessStepFails } from '../model.ts';
import type { Outcome } from '../rows/observed-machine.ts';
import type { Word } from '../words/word.ts';
import { FALSE } from '../words/word.ts';
import { noteReads, partsOf } from './accesses.ts';
import { CrashParts } from './crash-parts.ts';
import { Ledger, WRITE } from './ledger.ts';
import type { Move } from './merger.ts';
import { Merger } from './merger.ts';
import type { ReductionPlan } from './plan.ts';
import { Shortcuts } from './shortcuts.ts';

export class Reduction {
  /** Its dead variables are FALSE, and each successor has also taken the shortcuts that follow its step. */
  readonly model: Model;
  readonly plan: ReductionPlan;
  readonly ledger: Ledger;
  private readonly whole: ExecutableModel;
  private readonly merges: boolean;
  private merger: Merger;

  /**
   * `whole` must not have taken a step yet, because its caches would hide accesses. `memory` is that of the ledger of
   * another thread.
   */
  constructor(whole: ExecutableModel, plan: ReductionPlan, memory?: SharedArrayBuffer) {
    const { rows, stepping } = whole.engine;
    const ledger = new Ledger(rows, { images: whole.images, pcSlots: stepping.pcSlots }, memory);
    this.whole = whole;
    this.plan = plan;
    this.ledger = ledger;
    this.merges = plan.againstMerging === undefined;
    if (this.merges) noteReads(whole, plan.mentions, ledger);
    this.merger = this.newMerger();
    const changes: Pick<Model, 'ledger' | 'initialStates' | 'successors'> = {
      ledger,
      initialStates: (visit, draw, onMerged) =>
        whole.initialStates((state) => this.merger.settle(state, -1, visit, onMerged), draw),
      successors: (state, sink, onMerged) => this.successors(state, sink, onMerged),
    };
    this.model = Object.assign(Object.create(whole) as Model, changes);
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
    const { whole, ledger, merger, merges } = this;
    const { size } = whole.engine.rows;
    if (merges && !this.mayStutter(state)) ledger.forbidAll();
    whole.successors(state, (next, step) => {
      const { process, fault } = whole.steps[step] as ModelStep;
      if (merges && fault === undefined)
        for (let part = 0; part < size; part += 1)
          if (next[part] !== state[part]) ledger.note(process, part, WRITE);
      merger.settle(next, step, sink, onMerged);
    });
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
    const { whole } = this;
    const { rows, runner, stepping } = whole.engine;
    const history = whole.crashes && rows.firstPart(whole.crashes.historySlot);
    return new Merger({
      rows,
      runner,
      shortcuts: this.merges ? this.newShortcuts() : undefined,
      steps: whole.steps,
      allowed: whole.allowed,
      resets: stepping.steps.map(({ process, label }) => this.resetsAt(process, label)),
      resetsWhenDone: whole.processes.map((_, process) => this.resetsAt(process, 'Done')),
      mayCrash: (row) => history !== undefined && row[history] !== FALSE,
    });
  }

  private newShortcuts(): Shortcuts {
    const { whole, plan, ledger } = this;
    const { rows, stepping, trialObserver } = whole.engine;
    const watched = whole.parts.layout.variables.filter(({ name }) => plan.visible.has(name));
    const visible = new Set(watched.flatMap((variable) => partsOf(whole, variable)));
    const pcs = stepping.pcSlots.map((slot) => rows.firstPart(slot));
    return new Shortcuts({
      rows,
      ledger,
      steps: stepping.steps,
      crashes: whole.crashes && new CrashParts(whole, whole.crashes, plan.mentions),
      observer: trialObserver,
      isVisible: (label, part, value) =>
        visible.has(part) || (pcs.includes(part) && !plan.sight.areAlike(label, value() as string)),
    });
  }

  private resetsAt(process: number, label: string): Outcome {
    const { layout, population } = this.whole.parts;
    const { declaration, base } = population.places[process] as ProcessPlace;
    const bodies = [(layout.declarations[declaration] as ModelDeclaration).body, ...layout.procedures];
    const resets: Outcome = { parts: [], words: [] };
    const put = (part: number, word: Word): void => {
      resets.parts.push(part);
      resets.words.push(word);
    };
    for (const variable of bodies.flatMap((body) => this.plan.dead.get(body)?.get(label) ?? []))
      this.whole.engine.rows.spread(slotOf(variable, base), FALSE, { put });
    return resets;
  }
}
