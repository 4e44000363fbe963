/**
 * Picks the branches of `either` and the elements of `with`.
 *
 * A section is blocked only if every combination of its choices blocks, so an evaluation must be able to try them all.
 * And a loop that always began with the same combination would starve the others. The choices are not known in advance,
 * since a later one may depend on an earlier one. So the chooser treats those of an attempt as digits of an odometer:
 *
 *     either { with (x \in {"a", "b", "c"}) { ... } } or { ... }
 *
 *     attempt   1       2       3       4
 *     digits    0, 0    0, 1    0, 2    1       then `advance` returns false
 *
 * That is the order if the label's counter stands at 0, 0. If attempt 2 commits, the next evaluation starts at 0, 2,
 * and wraps around. `FairChooser` says how much fairness this gives.
 */

/** Resolves the choices (`either`, `with x \in S`) in a step's attempts. */
export interface Chooser {
  /** Called before a step's first attempt. */
  beginEvaluation(label: number): void;
  /** Called before each attempt. Choices start again from the first. */
  beginAttempt(): void;
  /** Returns a choice from 0 to `ceiling - 1`. `ceiling` is at least 1. `isFair` marks an `either` with `@fair`. */
  choose(site: number, ceiling: number, isFair?: boolean): number;
  /**
   * Counts the next alternatives of the latest choice as blocked, starting with the chosen one. Returns the new choice,
   * which is the last untried alternative if there are too few.
   */
  skip?(count: number): number;
  /**
   * Called after a blocked attempt. Moves to an untried combination, or returns false if this evaluation has tried them
   * all.
   */
  advance(): boolean;
  /** The attempt has committed. */
  committed(): void;
  /** The step has been vetoed again and again, so the next evaluation should prefer other choices. */
  passOver?(): void;
  /** True if the last attempt has passed a fair `either`. */
  wasFair?(): boolean;
  /** Kernel only: the results of `choose` in the last attempt. */
  choicesOfLastAttempt?(): readonly number[];
  /** Kernel only: makes the next evaluation begin with those. */
  repeatChoices?(): void;
  /** Kernel only: the fair `either`s whose branches will not be in their written order once the last attempt has committed. */
  turnsAfterCommit?(): readonly FairTurns[];
  /** Kernel only: goes on with the turns of an earlier context of the same process. */
  resumeTurns?(turns: readonly FairTurns[]): void;
}

/** The order in which a fair `either` will try its branches. */
export interface FairTurns {
  readonly label: number;
  readonly site: number;
  readonly branches: readonly number[];
}

/** True if `way` begins with these choices, so that an attempt which has made them may continue along it. */
export function leadsAlong(choices: readonly number[], way: readonly number[]): boolean {
  return choices.every((choice, depth) => choice === way[depth]);
}

/** A way through a section is named by its choices. For the choices 1 and 0, this returns `''`, `'1'` and `'1,0'`. */
export function waysAlong(choices: readonly number[]): readonly string[] {
  return Array.from({ length: choices.length + 1 }, (_, length) => choices.slice(0, length).join());
}

/** The odometer of a label, or of a fair branch. */
interface Counter {
  /** For each depth, the digit that the next evaluation starts with. Unset until a choice is made there. */
  readonly starts: number[];
  /** For each depth, a `Digit.origin`. Each is drawn when first needed. Without this array, all are 0. */
  origins: number[] | undefined;
}

/** A branch of a fair `either`. It has a counter of its own for the choices that follow it. */
interface FairBranch {
  readonly branch: number;
  readonly counter: Counter;
  /** Its rounds since that counter has got new origins. */
  rounds: number;
}

/** A fair `either`. */
interface FairChoice {
  /** The one that has waited longest comes first. */
  readonly branches: FairBranch[];
  /** The index of the branch to try first. It is 0, except once after `repeatChoices`. */
  start: number;
}

/** A choice in the current attempt. */
interface Digit {
  counter: Counter;
  /** The position that is being tried, below `ceiling`. It counts from the origin, or is an index into `branches`. */
  chosen: number;
  /** Says which alternative has the position 0. It is a fraction of `ceiling`, since one depth has choices of any size. */
  origin: number;
  site: number;
  ceiling: number;
  /** The number of alternatives that this evaluation has tried, including `chosen`. From 1 to `ceiling`. */
  tried: number;
  /** Set only for a fair `either`: its branches, the one that has waited longest first. */
  branches: FairBranch[] | undefined;
}

/**
 * The number of times that an evaluation starts a changed choice afresh. Without a limit, a set that differs at each
 * attempt would keep the evaluation from ending.
 */
const mostRevisions = 8;

/** After so many rounds through its combinations, a counter gets new origins. That of a label must make them in a row. */
const roundsPerOrigin = 64;

function newCounter(): Counter {
  return { starts: [], origins: undefined };
}

function newFairChoice(order: readonly number[]): FairChoice {
  return { branches: order.map((branch) => ({ branch, counter: newCounter(), rounds: 0 })), start: 0 };
}

/** The result of `choose` for this digit. */
function alternativeOf({ chosen, origin, ceiling, branches }: Digit): number {
  if (branches !== undefined) return (branches[chosen] as FairBranch).branch;
  return (chosen + Math.floor(origin * ceiling)) % ceiling;
}

/**
 * The default chooser. A section counts as blocked only after every combination of its choices has been tried.
 *
 * Each label has a counter with one digit per choice on the path, the deepest being least significant. The counter
 * starts at random and advances with every commit. While a section keeps meeting the same choices, with sets of the
 * same sizes, it therefore takes every combination that stays enabled.
 *
 * The counter could move in step with another process, so that its element is always the wrong one:
 *
 *     place: while (~done) with (w \in Workers) { if (load[w] = 0) { done := TRUE } }
 *
 * And a branch that is never open twice in a row would always get the first of its inner alternatives:
 *
 *     poll: while (~done) either { skip } or { await seldomUnlocked; either { skip } or { done := TRUE } } or ...
 *
 * In both loops the model's fairness forces `done`, because the other choices change nothing. So at a label that runs again and
 * again, each digit now and then gets a random *origin*: the alternative from which it counts.
 *
 * A fair `either` first tries the branch that has waited longest. So an enabled branch is passed over at most once for
 * each other branch, unless `repeatChoices` intervenes. That leaves no room for chance, so this order can stay in step with
 * another process. The checker doubts a verdict that depends on it. See checker/wasted-turns.ts.
 */
export class FairChooser implements Chooser {
  private readonly random: () => number;
  private readonly countersByLabel: Counter[] = [];
  /** By label, and then by site. */
  private readonly fairChoices: FairChoice[][] = [];
  private label = 0;
  /** The counter of the next choice. */
  private counter = newCounter();
  /** The choices of the current attempt, up to `depth`. The objects are reused, so that choosing allocates nothing. */
  private readonly digits: Digit[] = [];
  /** The number of leading digits that the current attempt must keep. Deeper ones start from the counter. */
  private fixedDepth = 0;
  /** The number of choices that the current attempt has made. */
  private depth = 0;
  private revisions = 0;
  /** The rounds at this label since it was entered, or since its counter has got new origins. A fair branch counts its own. */
  private readonly inRow = { rounds: 0 };

  constructor(random: () => number) {
    this.random = random;
  }

  beginEvaluation(label: number): void {
    if (label !== this.label) this.inRow.rounds = 0;
    this.label = label;
    this.fixedDepth = 0;
    this.revisions = 0;
  }

  beginAttempt(): void {
    this.counter = this.countersByLabel[this.label] ??= newCounter();
    this.depth = 0;
  }

  choose(site: number, ceiling: number, isFair = false): number {
    const { depth, counter } = this;
    this.depth = depth + 1;
    const digit = (this.digits[depth] ??= {
      counter,
      chosen: 0,
      origin: 0,
      site,
      ceiling,
      tried: 1,
      branches: undefined,
    });
    if (depth >= this.fixedDepth) {
      const { starts, origins } = counter;
      const start = (starts[depth] ??= Math.floor(this.random() * ceiling)) % ceiling;
      digit.counter = counter;
      digit.chosen = isFair ? this.takeFairStart(site, ceiling) : start;
      digit.origin = origins === undefined ? 0 : (origins[depth] ??= this.random());
      digit.site = site;
      digit.ceiling = ceiling;
      digit.tried = 1;
      digit.branches = isFair ? this.fairChoiceAt(site, ceiling).branches : undefined;
      this.fixedDepth = depth + 1;
    } else if (digit.ceiling !== ceiling || digit.site !== site) this.revise(digit, site, ceiling, isFair);
    if (digit.branches !== undefined) this.counter = (digit.branches[digit.chosen] as FairBranch).counter;
    return alternativeOf(digit);
  }

  skip(count: number): number {
    const digit = this.digits[this.depth - 1] as Digit;
    const steps = Math.min(count, digit.ceiling - digit.tried);
    digit.tried += steps;
    digit.chosen = (digit.chosen + steps) % digit.ceiling;
    return alternativeOf(digit);
  }

  wasFair(): boolean {
    return this.digits.some(({ branches }, depth) => depth < this.depth && branches !== undefined);
  }

  /** Kernel only: see `Chooser`. */
  choicesOfLastAttempt(): readonly number[] {
    return this.digits.slice(0, this.depth).map(alternativeOf);
  }

  /** Kernel only: see `Chooser`. */
  repeatChoices(): void {
    const digits = this.digits.slice(0, this.depth);
    for (const [depth, { counter, chosen, site, ceiling, branches }] of digits.entries())
      if (branches === undefined) counter.starts[depth] = chosen;
      else this.fairChoiceAt(site, ceiling).start = chosen;
  }

  /** Kernel only: see `Chooser`. */
  turnsAfterCommit(): readonly FairTurns[] {
    const taken = this.digits.slice(0, this.depth).map(({ branches, chosen }) => branches?.[chosen]);
    // Both arrays have holes, which `flatMap` skips.
    return this.fairChoices.flatMap((sites, label) =>
      sites.flatMap((choice, site) => {
        const waiting = choice.branches.filter((one) => !taken.includes(one));
        const served = choice.branches.filter((one) => taken.includes(one));
        const branches = [...waiting, ...served].map(({ branch }) => branch);
        return branches.every((branch, position) => branch === position) ? [] : [{ label, site, branches }];
      }),
    );
  }

  /** Kernel only: see `Chooser`. */
  resumeTurns(turns: readonly FairTurns[]): void {
    for (const { label, site, branches } of turns)
      (this.fairChoices[label] ??= [])[site] = newFairChoice(branches);
  }

  /**
   * Handles a choice whose site or size differs from the last attempt's. A read has given another value, as a timer
   * may, so the choice counts as a new one.
   */
  private revise(digit: Digit, site: number, ceiling: number, isFair: boolean): void {
    this.revisions += 1;
    const isAfresh = this.revisions <= mostRevisions;
    digit.tried = isAfresh ? 1 : Math.max(1, ceiling - (digit.ceiling - digit.tried));
    digit.chosen = isAfresh && isFair ? 0 : digit.chosen % ceiling;
    digit.site = site;
    digit.ceiling = ceiling;
    digit.branches = isFair ? this.fairChoiceAt(site, ceiling).branches : undefined;
    if (isAfresh) this.fixedDepth = this.depth;
  }

  private fairChoiceAt(site: number, ceiling: number): FairChoice {
    const sites = (this.fairChoices[this.label] ??= []);
    const known = sites[site];
    // Resumed turns may be those of an earlier spec, with another number of branches.
    if (known?.branches.length === ceiling) return known;
    return (sites[site] = newFairChoice(Array.from({ length: ceiling }, (_, branch) => branch)));
  }

  private takeFairStart(site: number, ceiling: number): number {
    const choice = this.fairChoiceAt(site, ceiling);
    const { start } = choice;
    choice.start = 0;
    return start;
  }

  advance(): boolean {
    for (let depth = this.depth - 1; depth >= 0; depth -= 1) {
      const digit = this.digits[depth] as Digit;
      if (digit.tried < digit.ceiling) {
        digit.tried += 1;
        digit.chosen = (digit.chosen + 1) % digit.ceiling;
        this.fixedDepth = depth + 1;
        return true;
      }
    }
    return false;
  }

  passOver(): void {
    this.committed();
  }

  /** Sets the label's counter to the combination after the one that was taken. */
  committed(): void {
    let carry = true;
    let combinations = 1;
    let innermost: FairBranch | undefined;
    for (let depth = this.depth - 1; depth >= 0; depth -= 1) {
      const { counter, chosen, ceiling, branches } = this.digits[depth] as Digit;
      const { starts } = counter;
      const start = (starts[depth] as number) % ceiling;
      // The branch that was taken goes to the end of the queue.
      branches?.push(...branches.splice(chosen, 1));
      // The digit of a fair `either` only counts commits, so that the choices before it advance too.
      const digit: number = branches === undefined ? chosen + (carry ? 1 : 0) : start + 1;
      // An inner digit also overflows if its last alternatives were blocked. Otherwise they would stop the outer ones.
      const hasWrapped = depth > 0 && branches === undefined && chosen < start;
      if (hasWrapped) starts.fill(0, depth);
      else starts[depth] = digit % ceiling;
      carry = hasWrapped || digit === ceiling;
      if (branches === undefined) combinations *= ceiling;
      else innermost ??= branches.at(-1);
    }
    if (combinations > 1) this.countCommit(innermost ?? this.inRow, combinations);
  }

  /**
   * Gives the counters of the attempt new origins once they have had their rounds. A commit is one part of a round, and a
   * smaller one in a branch with further choices.
   */
  private countCommit(count: { rounds: number }, combinations: number): void {
    const part = 1 / combinations;
    count.rounds += part;
    // Half a part allows for the rounding of the sum.
    if (count.rounds < roundsPerOrigin - part / 2) return;
    count.rounds = 0;
    for (const { counter, branches } of this.digits.slice(0, this.depth))
      if (branches === undefined) counter.origins = [];
  }
}
