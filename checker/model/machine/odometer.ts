import type { Value } from '../../../runtime/tla/index.ts';

/**
 * Enumerates all combinations of choices. Each run of the code calls `choose` for its choices in turn. `advance` moves
 * to the next combination, with the last choice changing fastest. The alternatives of a choice may depend on earlier
 * choices.
 */
export class Odometer {
  private readonly chosen: number[] = [];
  private readonly ceilings: number[] = [];
  /** The number of choices made so far in this run. */
  depth = 0;
  /** The number of choices that are preset for this run. The rest start at 0. */
  private fixed = 0;
  /** The costly values of this run, in order. The first `valid` were computed before the choice that changed. */
  private readonly kept: Value[] = [];
  private readonly keptBefore: number[] = [];
  private keptCount = 0;
  private valid = 0;

  /** After `advance`: the position of the choice that it has changed, or -1. */
  get changed(): number {
    return this.fixed - 1;
  }

  /** Call this before the first run. */
  reset(): void {
    this.depth = 0;
    this.fixed = 0;
    this.keptCount = 0;
    this.valid = 0;
  }

  /** Generated code says `recall() ?? keep(e)`, so that the set of a `with` is not built again for each element. */
  recall(): Value | undefined {
    return this.keptCount < this.valid ? this.kept[this.keptCount++] : undefined;
  }

  keep(value: Value): Value {
    return (this.kept[this.keptCount++] = value);
  }

  /** Returns an index below `ceiling`, which is at least 1. */
  choose(ceiling: number): number {
    const depth = this.depth;
    this.depth = depth + 1;
    if (depth < this.fixed) return this.chosen[depth] as number;
    this.chosen[depth] = 0;
    this.ceilings[depth] = ceiling;
    this.keptBefore[depth] = this.keptCount;
    this.fixed = depth + 1;
    return 0;
  }

  /** Moves to the next combination. Returns false after the last. */
  advance(): boolean {
    let depth = this.depth - 1;
    this.depth = 0;
    this.keptCount = 0;
    for (; depth >= 0; depth -= 1) {
      const chosen = (this.chosen[depth] as number) + 1;
      if (chosen < (this.ceilings[depth] as number)) {
        this.chosen[depth] = chosen;
        this.fixed = depth + 1;
        this.valid = this.keptBefore[depth] as number;
        return true;
      }
    }
    this.reset();
    return false;
  }
}
