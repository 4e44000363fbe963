import { TlaEvaluationError } from '../errors.ts';
import { EnumeratedSet } from './enumerated-set.ts';
import { TlaSet, hideClass } from './set.ts';
import type { Site } from '../site.ts';
import type { Lane, TlaObject, Value } from '../value.ts';
import { Kind } from '../value.ts';

/** Combining or filtering a larger set is deferred until something needs more than a membership test. */
const DEFERRED_ABOVE = 1 << 16;

/** A loop that filters a large set again and again defers one set on top of another. A much longer chain would overflow the stack. */
const MOST_LEVELS = 256;
/** Such a chain is listed, unless that would take too much time and memory. */
const MOST_LISTED_IN_CHAIN = 1 << 20;

/** The operations behind a deferred set. */
export interface Deferred {
  has(x: Value, at: Site | undefined): boolean;
  /** Enumerates the elements. Throws if there are too many. */
  list(): EnumeratedSet;
  describe(): string;
  /** For a set that may be infinite. If it is undefined, the elements are listed and counted. */
  size?(): number | undefined;
  /** If it is absent, the elements are listed. */
  elementAt?(position: number): Value;
  /** Absent for a set that is not a combination of others. */
  readonly combines?: readonly [operator: 'UNION' | '\\cup' | '\\cap' | '\\', ...sets: TlaSet[]];
  /** The set of which this one is a filter. */
  readonly filters?: TlaSet;
}

function operandsOf({ combines, filters }: Deferred): readonly TlaSet[] {
  if (combines !== undefined) return combines.slice(1) as TlaSet[];
  return filters === undefined ? [] : [filters];
}

/** The most elements that a deferred set can have, given the most that each of its operands can have. */
function boundOfOperation({ combines }: Deferred, bounds: readonly number[]): number {
  const isUnion = combines?.[0] === 'UNION' || combines?.[0] === '\\cup';
  return isUnion ? bounds.reduce((sum, bound) => sum + bound, 0) : (bounds[0] ?? Infinity);
}

/** A finite set that tests membership without enumerating. Any other operation enumerates it, once. */
export class DeferredSet extends TlaSet {
  static {
    hideClass(this);
  }

  /** The operations are dropped once the set is listed, because they hold on to all its operands. */
  #contents: Deferred | EnumeratedSet;
  /** The length of the longest chain of deferred sets that ends in this one. */
  readonly #level: number;
  #knownBound: number | undefined;

  constructor(deferred: Deferred) {
    super(Kind.LazySet);
    this.#contents = deferred;
    this.#knownBound = undefined;
    let below = 0;
    for (const set of operandsOf(deferred))
      if (set instanceof DeferredSet && set.isDeferred) below = Math.max(below, set.#level);
    this.#level = below + 1;
    if (this.#level === MOST_LEVELS) this.listIfAtMost(MOST_LISTED_IN_CHAIN);
  }

  /** Lists the set, unless that fails, or its operands have more than `count` elements. */
  listIfAtMost(count: number): void {
    try {
      if (DeferredSet.#boundOf(this) <= count) this.evaluated();
    } catch (error) {
      if (!(error instanceof TlaEvaluationError)) throw error;
    }
  }

  /** An upper bound on the size of a set, which lists nothing. */
  static #boundOf(set: TlaSet): number {
    if (!set.isDeferred) return set.size;
    if (!(set instanceof DeferredSet)) return Infinity;
    const deferred = set.#contents as Deferred;
    if (set.#knownBound === undefined) {
      const bounds = operandsOf(deferred).map((operand) => DeferredSet.#boundOf(operand));
      set.#knownBound = boundOfOperation(deferred, bounds);
    }
    return set.#knownBound;
  }

  get #deferred(): Deferred | undefined {
    return this.#contents instanceof EnumeratedSet ? undefined : this.#contents;
  }

  evaluated(): EnumeratedSet {
    if (!(this.#contents instanceof EnumeratedSet)) this.#contents = this.#contents.list();
    return this.#contents;
  }

  /** The operator and the operands of a set that has not been listed. */
  get combines(): Deferred['combines'] {
    return this.#deferred?.combines;
  }

  override get isDeferred(): boolean {
    return this.#deferred !== undefined;
  }

  override get size(): number {
    return this.#deferred?.size?.() ?? this.evaluated().size;
  }

  override get listed(): readonly Value[] | null {
    return this.isDeferred ? null : this.evaluated().listed;
  }

  override has(x: Value, at?: Site): boolean {
    return this.#contents.has(x, at);
  }

  override elementAt(position: number): Value {
    return this.#deferred?.elementAt?.(position) ?? this.evaluated().elementAt(position);
  }

  override some(visit: (x: Value) => boolean): boolean {
    return this.evaluated().some(visit);
  }

  override toArray(): readonly Value[] {
    return this.evaluated().toArray();
  }

  override compareTo(other: TlaObject): number {
    return other === this ? 0 : this.evaluated().compareTo(other);
  }

  override equalTo(other: TlaObject, at: Site | undefined): boolean {
    return other === this || this.evaluated().equalTo(other, at);
  }

  override hash(lane: Lane): number {
    return this.evaluated().hash(lane);
  }

  override toString(): string {
    return this.describe();
  }

  protected override describe(): string {
    return this.#deferred?.describe() ?? this.evaluated().toString();
  }
}

/** A set whose elements are composed of those of others, such as `[a : S, b : T]`. It is deferred if one of those is. */
export abstract class ComposedSet extends TlaSet {
  readonly #hasDeferredPart: boolean;
  #size: number | undefined;

  constructor(parts: readonly TlaSet[]) {
    super(Kind.LazySet);
    this.#hasDeferredPart = parts.some((part) => part.isDeferred);
  }

  protected abstract count(): number;

  override get size(): number {
    return (this.#size ??= this.count());
  }

  override get isDeferred(): boolean {
    return this.#hasDeferredPart && this.#size === undefined;
  }
}

/** True if the set should not be enumerated just to test membership. */
export function isCostly(set: TlaSet): boolean {
  if (set.isDeferred) return true;
  return !(set instanceof EnumeratedSet) && set.size !== Infinity && set.size > DEFERRED_ABOVE;
}

/** True if the sets should not all be enumerated just to test membership. */
export function areCostly(sets: readonly TlaSet[]): boolean {
  if (sets.some(isCostly)) return true;
  return sets.reduce((sum, set) => sum + (set.kind === Kind.LazySet ? set.size : 0), 0) > DEFERRED_ABOVE;
}

/** True if the set is known to be empty. False for a deferred set, which would have to be enumerated. */
export function isKnownEmpty(set: TlaSet): boolean {
  return !set.isDeferred && set.size === 0;
}
