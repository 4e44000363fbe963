/**
 * Decides in which states a label may waste every turn of its fair branches. See wasted-turns.ts for an example.
 *
 * This rests on two guarantees of the chooser (runtime/kernel/evaluation/chooser.ts). A fair branch that can run again and
 * again gets turns, but at moments that nobody promises. And the other choices now and then start at random, so they find a
 * change if there is one.
 */

/** The numbers of the fair branches that a run of a step takes, in their order. */
export type FairWay = readonly number[];

/** The runs of one step in one state. */
export interface Turns {
  /** The ways of the runs that change nothing. */
  readonly idle: readonly FairWay[];
  /** Those of the others. */
  readonly changing: readonly FairWay[];
}

/**
 * Returns the states in which a program may run the step again and again without a change.
 * @param states Those that the other processes go round. In each, the step could change something.
 * @param tied Fair branches that follow another choice, which locks may decide. Chance is then no help: each turn of such a
 * branch may come while the choice that it needs is locked.
 */
export function wastefulAmong(states: readonly Turns[], tied: ReadonlySet<number>): readonly Turns[] {
  const rest = states.filter(
    ({ idle, changing }) => idle.length > 0 && changing.every((way) => mayBeMissed(way, states, tied)),
  );
  // If the program keeps running in a state that has dropped out, it makes a change. So it cannot use up turns there either.
  // With tied branches it can: it may see that state only after a wait for one of them, and so never try another choice there.
  return rest.length === states.length || tied.size > 0 ? rest : wastefulAmong(rest, tied);
}

/** True if runs that change nothing can take each turn that the way needs. */
function mayBeMissed(way: FairWay, states: readonly Turns[], tied: ReadonlySet<number>): boolean {
  const [outermost] = way;
  if (outermost === undefined) return false;
  const wasting = states.filter(({ idle }) => idle.some((other) => other.includes(outermost)));
  if (wasting.length === 0) return false;
  if (wasting.some(({ changing }) => !changing.some((other) => other.join() === way.join()))) return true;
  // In `either { a } or { b }; either { c } or { d }`, the way b, d may take each turn of d that the way a, d needs.
  const isRival = (other: FairWay, branch: number): boolean =>
    other.includes(branch) && (tied.has(branch) || before(branch, other) !== before(branch, way));
  return states.some(({ idle }) => idle.some((other) => way.some((branch) => isRival(other, branch))));
}

function before(branch: number, way: FairWay): string {
  return way.slice(0, way.indexOf(branch)).join();
}
