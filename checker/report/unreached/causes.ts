/** Finds the bounds that cut code off. A bound is named only if a behaviour that passes it has run the code. */
import { hasBranch } from '../../model/branches.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import type { Random, StepFailure } from '../../model/index.ts';
import type { Bound, ModelBound } from './bounds.ts';
import { boundsOf } from './bounds.ts';
import type { Gap } from './gaps.ts';
import type { Lookout, Move, Position } from './scout.ts';

export class Causes implements Lookout {
  /** The fewest bounds past which each gap was seen to run. */
  readonly found = new Map<Gap, readonly ModelBound[]>();
  readonly bounds: readonly Bound[];
  readonly passed: readonly ModelBound[];
  private readonly gaps: readonly Gap[];
  private readonly marks: ReadonlyMap<number, readonly { readonly gap: Gap; readonly bit: number }[]>;

  /** The model itself has passed the bounds of the kind `raised`. */
  constructor(model: ExecutableModel, gaps: readonly Gap[], raised?: ModelBound['kind']) {
    this.gaps = gaps;
    this.bounds = boundsOf(model).filter(
      ({ kind }) => raised === undefined || kind === raised || kind === 'constraint',
    );
    this.passed = this.bounds.filter(({ kind }) => kind === raised);
    const marks = gaps.flatMap((gap) =>
      gap.marks.flatMap(({ steps, bit }) => steps.map((step) => ({ gap, bit, step }))),
    );
    this.marks = Map.groupBy(marks, ({ step }) => step);
  }

  get isSatisfied(): boolean {
    return this.gaps.every((gap) => this.found.get(gap)?.length === 1);
  }

  trips(round: number, random: Random): readonly (readonly Bound[])[] {
    const { bounds } = this;
    const some = bounds.filter(() => round % 2 === 0 || random.below(2) === 0);
    // Where several bounds were passed, one of them may be needless.
    const fewer = [...this.found.values()]
      .filter(({ length }) => length > 1)
      .slice(0, 1)
      .flatMap((all) =>
        all.map((spared) => bounds.filter((bound) => bound !== spared && all.includes(bound))),
      );
    return [...fewer, ...bounds.map((bound) => [bound]), some];
  }

  see({ passed }: Position, moves: readonly Move[], failure: StepFailure | undefined): void {
    for (const { step, branches } of failure === undefined ? moves : [...moves, failure])
      for (const { gap, bit } of this.marks.get(step) ?? []) {
        const isFewer = passed.length > 0 && passed.length < (this.found.get(gap)?.length ?? Infinity);
        if (isFewer && hasBranch(BigInt(branches), bit)) this.found.set(gap, passed);
      }
  }
}
