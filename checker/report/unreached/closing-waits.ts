/**
 * Finds waits that the end of a clock keeps open. `await clock < 10` always passes if the clock ends at 5, but a real
 * process can come too late. So this lookout tries steps at much later times.
 */
import { DID_NOT_RUN } from '../../model/branches.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import type { State } from '../../model/index.ts';
import { Random, unlessStepFails } from '../../model/index.ts';
import { pastEnd } from '../../model/machine/clocks.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { Bound } from './bounds.ts';
import { boundsOf } from './bounds.ts';
import type { Lookout, Move, Position } from './scout.ts';
import { stepText, stepsOfArchetypes } from './scout.ts';

const MOST_TRIES_OF_STEP = 12;
/** A span that comes again, such as an hour of each day, is open at one of these. */
const LATE_TIMES = 256;

export class ClosingWaits implements Lookout {
  readonly bounds: readonly Bound[];
  private readonly model: ExecutableModel;
  private readonly clocks: readonly Bound[];
  private readonly tries: number[];
  private readonly random = new Random(0);
  private readonly closing = new Set<string>();

  constructor(model: ExecutableModel) {
    this.model = model;
    this.bounds = boundsOf(model).filter(({ kind }) => kind === 'constraint');
    this.clocks = boundsOf(model).filter(({ kind }) => kind === 'clock');
    this.tries = model.steps.map(() => 0);
  }

  get notes(): readonly Note[] {
    const closing = `Not checked: a process that comes too late blocks at ${[...this.closing].join(', ')}, but the clock ends before that. Raise its end`;
    return this.closing.size === 0 ? [] : [note('short-clock', closing)];
  }

  trips(): readonly (readonly Bound[])[] {
    return [[]];
  }

  see({ state }: Position, moves: readonly Move[]): void {
    for (const step of stepsOfArchetypes(this.model, moves)) {
      if ((this.tries[step] as number)++ >= MOST_TRIES_OF_STEP || !this.closes(state, step)) continue;
      this.tries[step] = MOST_TRIES_OF_STEP;
      this.closing.add(stepText(this.model, step));
    }
  }

  private closes(state: State, step: number): boolean {
    const { model, clocks, random } = this;
    const values = model.valuesOf(state).slice();
    const blocksAfter = (delay: number): boolean => {
      const late = values.map((value, slot) =>
        clocks.some(({ slots }) => slots?.has(slot)) ? pastEnd(value, delay) : value,
      );
      return unlessStepFails(false, () => {
        let isBlocked = true;
        model.successorsOf(
          model.stateOf(late),
          step,
          (_next, _step, branches) => (isBlocked &&= branches === DID_NOT_RUN),
        );
        return isBlocked;
      });
    };
    for (let count = 0; count < LATE_TIMES; count += 1)
      if (!blocksAfter(2 ** 29 + random.below(2 ** 29))) return false;
    return !blocksAfter(0);
  }
}
