import {
  TlaFunctionLike,
  TlaRecord,
  TlaSet,
  TlaTuple,
  compare,
  sameValue,
  toTlaString,
} from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';

/**
 * A part of a variable that a step changed. `path` names it in TLA+ notation (`log[1].term`). `before` is undefined if
 * the step added it to the domain, and `after` if the step removed it.
 */
export interface Change {
  readonly path: string;
  readonly before: Value | undefined;
  readonly after: Value | undefined;
}

/** Lists the differences between two states. It descends into functions, records and sequences that are similar enough. */
export function differences(
  before: ReadonlyMap<string, Value>,
  after: ReadonlyMap<string, Value>,
): readonly Change[] {
  const changes: Change[] = [];
  for (const [variable, value] of after) collect(variable, before.get(variable), value, changes);
  return changes;
}

function collect(path: string, before: Value | undefined, after: Value | undefined, changes: Change[]): void {
  if (before === undefined || after === undefined) {
    changes.push({ path, before, after });
    return;
  }
  if (sameValue(before, after)) return;
  if (before instanceof TlaFunctionLike && after instanceof TlaFunctionLike) {
    const f = before.evaluated();
    const g = after.evaluated();
    if (comparable(f, g)) {
      collectArguments(path, f, g, changes);
      return;
    }
  }
  changes.push({ path, before, after });
}

/** True if two functions should be compared key by key. */
function comparable(f: TlaFunctionLike, g: TlaFunctionLike): boolean {
  if (!Number.isFinite(f.size) || !Number.isFinite(g.size)) return false;
  // Elements may have shifted in a sequence that changed length, so it is shown whole.
  if (f instanceof TlaTuple || g instanceof TlaTuple) {
    return f instanceof TlaTuple && g instanceof TlaTuple && f.length === g.length && !hasShifted(f, g);
  }
  for (let i = 0; i < f.size; i++) if (g.get(f.keyAt(i)) !== undefined) return true;
  return false;
}

/** True if a few elements were removed and added, and that moved many others, as in `Append(Tail(f), e)`. */
function hasShifted(f: TlaTuple, g: TlaTuple): boolean {
  const old = f.toArray();
  const now = g.toArray();
  const changed = old.filter((one, at) => !sameValue(one, now[at] as Value)).length;
  return changed > 3 && edited(old, now, Math.min(changed / 2, mostEdits)) !== undefined;
}

function collectArguments(path: string, f: TlaFunctionLike, g: TlaFunctionLike, changes: Change[]): void {
  const isRecord = f instanceof TlaRecord && g instanceof TlaRecord;
  for (let i = 0; i < f.size; i++) {
    const key = f.keyAt(i);
    collect(path + argument(key, isRecord), f.valueAt(i), g.get(key), changes);
  }
  for (let i = 0; i < g.size; i++) {
    const key = g.keyAt(i);
    if (f.get(key) === undefined) {
      changes.push({ path: path + argument(key, isRecord), before: undefined, after: g.valueAt(i) });
    }
  }
}

const fieldName = /^(?=.*[A-Za-z])[A-Za-z0-9_]+$/;

/** One step of a path: `.term` or `[1]`. */
export function argument(key: Value, isRecord: boolean): string {
  return isRecord && typeof key === 'string' && fieldName.test(key) ? `.${key}` : `[${argumentText(key)}]`;
}

/** Writes a tuple key as several arguments: `f[a, b]`. */
function argumentText(key: Value): string {
  if (key instanceof TlaTuple && key.length >= 2) return key.toArray().map(toTlaString).join(', ');
  return toTlaString(key);
}

/** True for a set that is small enough to list. `Nat` and `SUBSET (1..40)` are not. */
export function isListable(value: Value | undefined): value is TlaSet {
  return value instanceof TlaSet && value.size <= 100_000;
}

interface Elements {
  readonly removed: readonly Value[];
  readonly added: readonly Value[];
  /** Set for a sequence: the index of each removed element in the old one, and of each added element in the new one. */
  readonly indices?: readonly [removed: readonly number[], added: readonly number[]];
  /** True if a sequence lost elements only at its front, and gained some only at its end. */
  readonly isQueue?: boolean;
}

/** The search for the edits of a sequence takes time in proportion to their number and its length. */
const mostEdits = 200;

/**
 * The elements that a set or a sequence lost and gained. Undefined for other values, if a set keeps none, and if a
 * sequence changed too much. It does not use TLA+'s `\`, which fails if the old and new elements are not comparable.
 */
export function elementChange({ before, after }: Change): Elements | undefined {
  if (before instanceof TlaTuple && after instanceof TlaTuple)
    return edited(before.toArray(), after.toArray(), mostEdits);
  if (!isListable(before) || !isListable(after)) return undefined;
  const removed = missingFrom(after.toArray(), before.toArray());
  if (removed.length === before.size) return undefined;
  return { removed, added: missingFrom(before.toArray(), after.toArray()) };
}

/** The fewest removals and additions that turn one sequence into another, by Myers' algorithm. */
function edited(old: readonly Value[], now: readonly Value[], most: number): Elements | undefined {
  /** It has turned the first `x` old elements into the first `y` new ones. */
  type Script = {
    x: number;
    y: number;
    readonly lost: readonly number[];
    readonly gained: readonly number[];
  };
  const isKept = (x: number, y: number): boolean =>
    x < old.length && y < now.length && sameValue(old[x] as Value, now[y] as Value);
  // The furthest script for each number of removals.
  let scripts: Script[] = [{ x: 0, y: 0, lost: [], gained: [] }];
  for (let edits = 0; edits <= most; edits++) {
    for (const script of scripts) for (; isKept(script.x, script.y); script.y++) script.x++;
    const done = scripts.find(({ x, y }) => x === old.length && y === now.length);
    if (done !== undefined) {
      const { length } = done.lost;
      // Equal elements make several answers right. Prefer that of a queue.
      const isReplaced = length > 0 && length === old.length && now.length > 0;
      const isQueue = !isReplaced && old.every((_, x) => x < length || isKept(x, x - length));
      const lost = isQueue ? [...done.lost.keys()] : done.lost;
      const gained = isQueue ? done.gained.map((_, at) => old.length - length + at) : done.gained;
      const removed = lost.map((x) => old[x] as Value);
      const added = gained.map((y) => now[y] as Value);
      return { removed, added, indices: [lost, gained], isQueue };
    }
    scripts = [...scripts, undefined].map((adding, at, all) => {
      const removing = all[at - 1] as Script;
      return adding !== undefined && (at === 0 || adding.x > removing.x)
        ? { ...adding, y: adding.y + 1, gained: [...adding.gained, adding.y] }
        : { ...removing, x: removing.x + 1, lost: [...removing.lost, removing.x] };
    });
  }
  return undefined;
}

/** The `elements` that are not among `others`. Both are sorted. */
function missingFrom(others: readonly Value[], elements: readonly Value[]): readonly Value[] {
  let next = 0;
  return elements.filter((element) => {
    while (next < others.length && compare(others[next] as Value, element) < 0) next++;
    return next === others.length || !sameValue(others[next] as Value, element);
  });
}
