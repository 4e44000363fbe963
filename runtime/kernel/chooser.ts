/** Resolves the choices (`either`, `with x \in S`) in a section's attempts. */
export interface Chooser {
  /** Called before a section's first attempt. */
  beginEvaluation(label: number): void;
  /** Called before each attempt. Choices start again from the first. */
  beginAttempt(): void;
  /** Returns a choice from 0 to `ceiling - 1`. `ceiling` is at least 1. */
  choose(site: number, ceiling: number): number;
  /**
   * Called after a blocked attempt. Moves to an untried combination, or returns false if this evaluation has tried them
   * all.
   */
  advance(): boolean;
  /** The attempt has committed. */
  committed(): void;
}

/**
 * The default chooser. Each label has a counter with one digit per choice on the path, the deepest being least
 * significant. The counter starts at random and advances with every commit.
 *
 * So a combination that stays enabled is taken infinitely often, and two choices in a section never move in lockstep. A
 * section counts as blocked only after every combination has been tried.
 */
export class FairChooser implements Chooser {
  private readonly random: () => number;
  /** For each label and depth, the digit that the next evaluation starts with. Unset until a choice is made there. */
  private readonly startsByLabel: number[][] = [];
  private starts: number[] = [];
  /** For each choice in the current attempt: the alternative taken, the number of alternatives, and the number tried. */
  private readonly chosen: number[] = [];
  private readonly ceilings: number[] = [];
  private readonly tried: number[] = [];
  /** The number of leading digits that are fixed for the current attempt. */
  private fixedDepth = 0;
  private depth = 0;

  constructor(random: () => number) {
    this.random = random;
  }

  beginEvaluation(label: number): void {
    this.starts = this.startsByLabel[label] ??= [];
    this.fixedDepth = 0;
  }

  beginAttempt(): void {
    this.depth = 0;
  }

  choose(_site: number, ceiling: number): number {
    const depth = this.depth;
    this.depth = depth + 1;
    if (depth < this.fixedDepth) return this.chosen[depth] as number;
    const start = (this.starts[depth] ??= Math.floor(this.random() * ceiling)) % ceiling;
    this.chosen[depth] = start;
    this.ceilings[depth] = ceiling;
    this.tried[depth] = 1;
    this.fixedDepth = depth + 1;
    return start;
  }

  advance(): boolean {
    // The state cannot change between attempts, so a blocked attempt has reached all its fixed choices.
    for (let depth = this.depth - 1; depth >= 0; depth -= 1) {
      const ceiling = this.ceilings[depth] as number;
      if ((this.tried[depth] as number) < ceiling) {
        this.tried[depth] = (this.tried[depth] as number) + 1;
        this.chosen[depth] = ((this.chosen[depth] as number) + 1) % ceiling;
        this.fixedDepth = depth + 1;
        return true;
      }
    }
    return false;
  }

  committed(): void {
    let carry = true;
    for (let depth = this.depth - 1; depth >= 0; depth -= 1) {
      const digit: number = (this.chosen[depth] as number) + (carry ? 1 : 0);
      carry = digit === this.ceilings[depth];
      this.starts[depth] = carry ? 0 : digit;
    }
  }
}
