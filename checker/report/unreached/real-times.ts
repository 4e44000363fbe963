/**
 * A model's clock starts at 0, and a real one at about 1.8e12. With `last = 0`, the first `(now - last) * Rate` is then no
 * short duration, and overflows. So this lookout starts the clocks at a real time, before any local reads them.
 */
import { TlaEvaluationError, except } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import type { State, StepFailure } from '../../model/index.ts';
import { withClocks } from '../../model/machine/clocks.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { Bound } from './bounds.ts';
import { boundsOf } from './bounds.ts';
import type { Lookout, Move, Position } from './scout.ts';
import { stepText } from './scout.ts';

/** January 2027, in milliseconds since 1970. */
const REAL_TIME = 1_800_000_000_000;

export class RealTimes implements Lookout {
  readonly bounds: readonly Bound[];
  readonly notes: Note[] = [];
  private readonly model: ExecutableModel;

  constructor(model: ExecutableModel) {
    this.model = model;
    this.bounds = boundsOf(model).filter(({ kind }) => kind === 'constraint');
  }

  get isSatisfied(): boolean {
    return this.notes.length > 0;
  }

  initialStates(visit: (state: State) => void): void {
    const clocks = boundsOf(this.model).filter(({ kind }) => kind === 'clock');
    const startingLate = (value: Value): Value =>
      withClocks(value, (clock, { now, end }) =>
        except(except(clock, 'now', REAL_TIME + now), 'end', REAL_TIME + end),
      );
    this.model.initialStatesWith(
      (value, slot) => (clocks.some(({ slots }) => slots?.has(slot)) ? startingLate(value) : value),
      visit,
    );
  }

  trips(): readonly (readonly Bound[])[] {
    return [[]];
  }

  see(_: Position, __: readonly Move[], failure: StepFailure | undefined): void {
    if (failure === undefined || this.model.steps[failure.step]?.isOfArchetype !== true) return;
    if (!(failure.cause instanceof TlaEvaluationError) || failure.cause.code !== 'overflow') return;
    const text = `Assumed: the clock starts at 0. A real one counts the milliseconds since 1970, and then ${stepText(this.model, failure.step)} computes a number beyond 2^53. Multiply only durations, and start a stored time at the clock, as in \`last = clock\``;
    this.notes.push(note('short-clock', text));
  }
}
