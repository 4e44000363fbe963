/**
 * Puts the stays of one instance into a chain, and finds the steps that were lost.
 *
 * An instance may move between machines, whose clocks disagree. An owner that was replaced may also go on for a while,
 * although nothing that it stores reaches the disk. So times cannot order the stays. Instead, each stay names the event
 * that stored its first state, which makes a tree:
 *
 *   stay 1   start - 1 - 2 - 3 - 4      its owner is replaced after storing event 2
 *                        |
 *   stay 2               1 - 2 - 3      resumes after event 2, so events 3 and 4 of stay 1 are lost
 *
 * One path of the tree must have all *confirmed* steps: those known to be on disk, because something that depends on
 * them has left the node or a later stay has read them. If event 3 of stay 1 was confirmed too, the chain has a *fork*,
 * and the run is rejected.
 *
 * An instance that is deleted and started again has several trees, one after another.
 */
import { bootOf } from '../../../runtime/tracing/index.ts';
import type { History } from '../logs/history.ts';
import { ownCount } from '../logs/history.ts';
import type { Entry, LoggedContext, LoggedEvent, LoggedStart } from '../logs/log.ts';

/** Orders two stays whose clocks disagree. */
const tickMilliseconds = 1e-3;

export interface Stay {
  readonly history: History;
  /** Undefined if no logged stay has stored its first state. */
  parent: Stay | undefined;
  /** The number of the parent's event that stored that state. */
  readonly after: number;
  /** The time of its start, moved after that of its parent if the clocks disagree. */
  time: number;
  /** The number of its events that took effect. -1 if even its start was lost, and Infinity if nothing was. */
  kept: number;
  entry: Entry | undefined;
  /** The commits that changed the stored state. */
  readonly storing: readonly LoggedEvent[];
  /** The number of the last of those that is known to be on disk. 0 is the start, and -1 none. */
  confirmed: number;
}

/** The stays that go back to one state, sorted by time. */
type Tree = readonly [root: Stay, ...others: Stay[]];

export interface StayChain {
  /** Oldest first. */
  readonly stays: readonly Stay[];
  /** A stay that has lost a confirmed step, and the one that goes on without it. */
  readonly fork: readonly [lost: Stay, next: Stay] | undefined;
  /** The stays that follow one whose log is missing. */
  readonly orphans: readonly Stay[];
  /** A stay that started the instance although it was stored, and no log deletes it. */
  readonly repeated: Stay | undefined;
}

/** The facts about the whole run that a chain depends on. */
export interface RunFacts {
  /** For each context, the number of its events that other nodes know of. */
  readonly seen: ReadonlyMap<LoggedContext, number>;
  readonly boots: ReadonlySet<string>;
  /** The logs that delete an instance, by its name. */
  readonly deletions: ReadonlyMap<string, readonly LoggedStart[]>;
  /** The assumptions allow the loss of confirmed steps. */
  readonly mayRollBack: boolean;
}

/** Orders the stays of one instance, and sets their `entry` and `kept`. `histories` must be sorted by time. */
export function chainOf(histories: readonly History[], facts: RunFacts): StayChain {
  const { seen, boots, deletions, mayRollBack } = facts;
  const all = histories.map((history) => stayOf(history, seen.get(history.context) ?? 0));
  const byLife = new Map(all.map((stay) => [stay.history.context.life, stay]));
  // A state that was read, for a later stay or a deletion, has been on disk.
  for (const stay of all) {
    const parent = byLife.get(stay.history.start?.stay?.after?.life ?? '');
    if (parent === undefined || stay.after > countOf(parent.history.events.at(-1))) continue;
    stay.parent = parent;
    parent.confirmed = Math.max(parent.confirmed, stay.after);
  }
  const deleted = (deletions.get(histories[0]?.context.name ?? '') ?? []).map(({ stay }) => stay?.after);
  for (const { life, count } of deleted.filter((after) => after !== undefined)) {
    const stay = byLife.get(life);
    if (stay !== undefined) stay.confirmed = Math.max(stay.confirmed, count);
  }
  const isConfirmed = (tree: Tree): boolean => !isFresh(tree[0]) || tree[0].confirmed >= 0;
  // A program that does not record leaves no stamp, so the state that was deleted may follow any stay.
  const isDeleted = (tree: Tree): boolean =>
    deleted.some((after) => {
      const life = after?.life;
      const origin = tree[0].history.start?.stay?.after?.life;
      return life === undefined || life === origin || tree.includes(byLife.get(life) as Stay);
    });
  const trees = treesOf(all);
  all.sort((a, b) => a.time - b.time);
  const real = trees.filter(isConfirmed);
  const stored = real.at(-1);
  // A start that is not confirmed may come from a replaced owner. It counts only if nothing contradicts it.
  const last = trees.find((tree) => !isConfirmed(tree) && tree[0] === all.at(-1));
  if (last !== undefined && (stored === undefined || isDeleted(stored))) real.push(last);
  for (const tree of trees) {
    for (const stay of tree) stay.entry = entryOf(stay.history, stay.parent !== undefined);
    if (!real.includes(tree)) tree[0].kept = -1;
  }
  const orphans: Stay[] = [];
  let fork: StayChain['fork'];
  let repeated: Stay | undefined;
  for (const [number, tree] of real.entries()) {
    const [root] = tree;
    const earlier = real[number - 1];
    const after = root.history.start?.stay?.after;
    if (after !== undefined && (earlier !== undefined || boots.has(bootOf(after.life)))) orphans.push(root);
    if (earlier !== undefined && isFresh(root) && !isDeleted(earlier) && !mayRollBack) repeated ??= root;
    // A program that does not record may have run in between, but the logs cannot show that.
    if (earlier !== undefined && after === undefined)
      for (const stay of tree) stay.entry = entryOf(stay.history, true);
    if (mayRollBack) for (const stay of tree) stay.confirmed = -1;
    const found = cutLost(tree, real[number + 1]?.[0]);
    fork ??= found;
  }
  return { stays: all, fork, orphans, repeated };
}

/** Groups the stays that go back to the same state, and moves each behind its parent in time. */
function treesOf(stays: readonly Stay[]): readonly Tree[] {
  const children = new Map<Stay | undefined, Stay[]>();
  for (const stay of stays)
    if (children.get(stay.parent)?.push(stay) === undefined) children.set(stay.parent, [stay]);
  const trees = new Map<string, Stay[]>();
  for (const root of children.get(undefined) ?? []) {
    const descendants = [root];
    for (const stay of descendants)
      for (const child of children.get(stay) ?? []) {
        child.time = Math.max(child.time, stay.time + tickMilliseconds);
        descendants.push(child);
      }
    trees.set(originOf(root), [...(trees.get(originOf(root)) ?? []), ...descendants]);
  }
  return [...trees.values()].map((tree) => tree.sort((a, b) => a.time - b.time) as [Stay]);
}

function isFresh({ history }: Stay): boolean {
  return history.start?.isFresh === true;
}

/** The entry of a durable archetype. `follows` is true if logged events should have led to its state. */
export function entryOf({ start, starts }: History, follows: boolean): Entry | undefined {
  if (starts.some(({ isAnew }) => isAnew === true)) return { kind: 'started' };
  const { state, isMigrated } = starts.find(({ resumed }) => resumed !== undefined)?.resumed ?? {};
  if (state !== undefined && (!follows || isMigrated === true))
    return { kind: follows ? 'migrated' : 'assumed', state };
  if (start?.stay === undefined) return undefined;
  return { kind: start.isFresh === true ? 'started' : 'continued' };
}

/** The number of an event in its context, or 0 for none. */
export function countOf(event: LoggedEvent | undefined): number {
  return (event && ownCount(event)) ?? 0;
}

function stayOf(history: History, seen: number): Stay {
  const { start, starts, events, stop, released, time } = history;
  const unchanged = new Set(starts.flatMap((each) => each.unchanged ?? []));
  const storing = events.filter((event) => !event.isAborted && !unchanged.has(countOf(event)));
  const safe = stop?.reason === 'end' ? Infinity : Math.max(released, seen);
  const last = storing.findLast((event) => countOf(event) <= safe);
  const confirmed = last !== undefined ? countOf(last) : safe > 0 && storesAtStart(history) ? 0 : -1;
  const after = start?.stay?.after?.count ?? 0;
  return { history, parent: undefined, after, time, kept: Infinity, entry: undefined, storing, confirmed };
}

/** True if the stay writes to the disk before its first step, as a new or migrated instance does. */
function storesAtStart({ start, starts }: History): boolean {
  return start?.isFresh === true || starts.some(({ resumed }) => resumed?.isMigrated === true);
}

/** Equal for stays that resume from the same stored state, as far as their logs show. */
function originOf({ history: { start, context }, after }: Stay): string {
  if (start?.isFresh === true) return context.life;
  return `${start?.stay?.after?.life ?? ''}:${after}`;
}

/**
 * Chooses the path of a tree that took effect, and sets `kept` in all its stays. If that would cut a confirmed step, it
 * cuts nothing and returns the fork.
 * @param next The root of the following tree.
 */
function cutLost(tree: Tree, next: Stay | undefined): StayChain['fork'] {
  // The path must contain the latest confirmed step. Its tip is the latest stay that builds on that step.
  const safest = tree.findLast(({ confirmed }) => confirmed >= 0);
  const extendsSafest = (tip: Stay): boolean => {
    let stay: Stay | undefined = tip;
    while (stay !== undefined && stay.parent !== safest) stay = stay.parent;
    return tip === safest || (stay !== undefined && stay.after >= (safest?.confirmed ?? 0));
  };
  const tip =
    tree.findLast((stay) => stay.time < (next?.time ?? Infinity) && extendsSafest(stay)) ?? safest ?? tree[0];
  /** The stays on the path to the tip, by their parents. */
  const nextOnPath = new Map<Stay | undefined, Stay>();
  for (let stay: Stay | undefined = tip; stay !== undefined; stay = stay.parent)
    nextOnPath.set(stay.parent, stay);
  const lost = tree.find((stay) => stay !== tip && stay.confirmed > (nextOnPath.get(stay)?.after ?? -1));
  if (lost !== undefined) {
    let ancestor: Stay | undefined = lost;
    while (!nextOnPath.has(ancestor)) ancestor = ancestor?.parent;
    return [lost, nextOnPath.get(ancestor) as Stay];
  }
  for (const stay of tree) {
    const successor = nextOnPath.get(stay);
    const sibling = nextOnPath.get(stay.parent);
    if (stay === tip)
      stay.kept = next === undefined ? Infinity : keptBefore(stay, Math.max(stay.confirmed, 0), next);
    else if (successor !== undefined) stay.kept = keptBefore(stay, successor.after, successor);
    // A stay that only answers calls leaves the state to the next one.
    else if (sibling?.after === stay.after && stay.time < sibling.time && !storesAtStart(stay.history))
      stay.kept = keptBefore(stay, 0, sibling);
    else stay.kept = -1;
  }
  return undefined;
}

/** The first `stored` events of a stay count, and those after them that stored nothing and came before the next stay. */
function keptBefore({ history, storing }: Stay, stored: number, next: Stay): number {
  const isElsewhere = next.history.context.boot !== history.context.boot;
  const firstLost = [
    storing.find((event) => countOf(event) > stored),
    history.events.find((event) => isElsewhere && countOf(event) > stored && event.time > next.time),
  ].flatMap((event) => (event === undefined ? [] : countOf(event)));
  return Math.min(...firstLost) - 1;
}
