import type { ModelDeclaration, ModelVariable } from '../../../compiler/internals.ts';
import { slotOf } from '../../../compiler/internals.ts';
import type { ExecutableModel } from '../executable-model.ts';
import type { ProcessPlace } from '../machine/machine.ts';
import type { RowChange } from '../rows/observed-machine.ts';
import type { Row } from '../rows/row.ts';
import type { Word } from '../words/word.ts';
import { FALSE } from '../words/word.ts';
import type { Ledger } from './ledger.ts';
import type { ReductionPlan } from './plan.ts';
import type { Visibility } from './visibility.ts';
import { isFailureOfSpec } from './visibility.ts';

/** Beyond this many values of a slot, each further one is checked whenever it is reset. */
const MOST_REMEMBERED = 1 << 16;

interface Reset {
  /** Sets the variables that no formula reads to FALSE. */
  readonly unwatched: RowChange;
  /** Also gives the others their values of the first initial state, which the invariants accept. */
  readonly all: RowChange;
  /** Those of the others. */
  readonly slots: readonly number[];
}

/** Gives the dead variables of a process fixed values. */
export class Resets {
  private readonly model: ExecutableModel;
  private readonly plan: ReductionPlan;
  private readonly ledger: Ledger;
  private readonly visibility: Visibility;
  /** By step, and then by process for those that are done. */
  private readonly resets: (Reset | undefined)[];
  /** By slot: the words that the invariants are known to accept. */
  private readonly accepted: (Set<Word> | undefined)[] = [];
  /** By slot. */
  private readonly initial: readonly Word[];

  constructor(model: ExecutableModel, plan: ReductionPlan, ledger: Ledger, visibility: Visibility) {
    this.model = model;
    this.plan = plan;
    this.ledger = ledger;
    this.visibility = visibility;
    this.resets = [...model.steps, ...model.processes].map(() => undefined);
    this.initial = plan.checked.size === 0 ? [] : firstInitialState(model);
  }

  /** `step` is negative if the process is done. */
  at(process: number, step: number, row: Row): RowChange {
    const { model } = this;
    const index = step < 0 ? model.steps.length + process : step;
    const reset = (this.resets[index] ??= this.resetAt(process, model.steps[step]?.label ?? 'Done'));
    for (let at = 0; at < reset.slots.length; at += 1)
      if (!this.mayForget(reset.slots[at] as number, row)) return reset.unwatched;
    return reset.all;
  }

  private mayForget(slot: number, row: Row): boolean {
    if (this.ledger.showsAll) return false;
    const { rows } = this.model.engine;
    const word = rows.wordIn(row, slot);
    const accepted = (this.accepted[slot] ??= new Set());
    if (accepted.has(word)) return true;
    if (!this.visibility.mayHide(row)) return false;
    if (accepted.size < MOST_REMEMBERED) accepted.add(rows.heap.pin(word));
    return true;
  }

  private resetAt(process: number, label: string): Reset {
    const { layout, population } = this.model.parts;
    const { declaration, base } = population.places[process] as ProcessPlace;
    const bodies = [(layout.declarations[declaration] as ModelDeclaration).body, ...layout.procedures];
    const dead = bodies.flatMap((body) => this.plan.dead.get(body)?.get(label) ?? []);
    const isChecked = (variable: ModelVariable): boolean => this.plan.checked.has(variable);
    const outcomeOf = (variables: readonly ModelVariable[]): RowChange => {
      const outcome: RowChange = { parts: [], words: [] };
      const put = (part: number, word: Word): void => {
        outcome.parts.push(part);
        outcome.words.push(word);
      };
      for (const variable of variables) {
        const slot = slotOf(variable, base);
        const word = isChecked(variable) ? this.initial[slot] : FALSE;
        if (word !== undefined) this.model.engine.rows.spread(slot, word, { put });
      }
      return outcome;
    };
    return {
      unwatched: outcomeOf(dead.filter((variable) => !isChecked(variable))),
      all: outcomeOf(dead),
      slots: dead.filter(isChecked).map((variable) => slotOf(variable, base)),
    };
  }
}

/** Empty if there is none. The search meets a failure of the initial values again, and reports it. */
function firstInitialState(model: ExecutableModel): readonly Word[] {
  const { rows } = model.engine;
  const found = new Error('there is an initial state');
  let words: readonly Word[] = [];
  try {
    model.initialStates((state) => {
      words = model.slots.map((_, slot) => rows.heap.pin(rows.wordIn(state as Row, slot)));
      throw found;
    });
  } catch (error) {
    if (error !== found && !isFailureOfSpec(error)) throw error;
  }
  return words;
}
