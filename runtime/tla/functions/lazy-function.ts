import { noteEnumeration } from '../enumeration-meter.ts';
import { fail } from '../errors.ts';
import { TlaFunction, canonicalFunction } from './function.ts';
import { TlaFunctionLike } from './function-like.ts';
import { atSwitchDepth, switchDepth } from '../state-switches.ts';
import { TlaRecord } from './record.ts';
import type { TlaSet } from '../sets/set.ts';
import type { Site } from '../site.ts';
import type { Tree } from '../sorted-tree.ts';
import { insertKey, lookUp, replaceValue } from '../sorted-tree.ts';
import { TlaTuple } from './tuple.ts';
import type { Lane, Value } from '../value.ts';
import { Kind } from '../value.ts';

let created = 0;

/**
 * A function whose values are computed on demand, each at most once: recursive functions, and functions on
 * infinite or very large sets. With a finite domain it equals, prints and hashes as the function it stands for.
 */
export class LazyFunction extends TlaFunctionLike {
  readonly domainSet: TlaSet;
  readonly #serial: number;
  readonly #switchDepth: number;
  readonly #body: (x: Value) => Value;
  #known: Map<Value, Value | undefined> | null;
  #knownAtObjects: Tree;
  #evaluated: TlaFunctionLike | null;
  readonly #site: Site | undefined;
  /** Set if EXCEPT has built it from an infinite function. One table has all changes, so that a loop builds no chain. */
  #update: { readonly original: LazyFunction; readonly changes: Tree } | undefined;

  constructor(domainSet: TlaSet, body: (self: LazyFunction) => (x: Value) => Value, at?: Site) {
    super(Kind.LazyFunction);
    this.domainSet = domainSet;
    this.#serial = ++created;
    this.#switchDepth = switchDepth();
    this.#known = null;
    this.#knownAtObjects = null;
    this.#evaluated = null;
    this.#site = at;
    this.#body = body(this);
  }

  static {
    // Test frameworks call iterables of different classes unequal.
    Object.defineProperty(this.prototype, 'constructor', {
      get(this: LazyFunction): unknown {
        return #body in this && this.size !== Infinity ? this.evaluated().constructor : LazyFunction;
      },
    });
  }

  override get size(): number {
    return this.domainSet.size;
  }

  override get serial(): number {
    return this.#serial;
  }

  override get(key: Value): Value | undefined {
    return this.domainSet.has(key, undefined) ? this.compute(key) : undefined;
  }

  /** Returns the body instead of calling it, so that a recursion needs no further stack. */
  #bodyInOwnState(): (x: Value) => Value {
    return switchDepth() > this.#switchDepth
      ? (x) => atSwitchDepth(this.#switchDepth, this.#body, x)
      : this.#body;
  }

  /** The value at an argument known to be in the domain. */
  compute(key: Value): Value {
    noteEnumeration(1);
    if (typeof key === 'object') {
      const known = lookUp(this.#knownAtObjects, key);
      if (known !== undefined) return known;
      const value = this.#bodyInOwnState()(key);
      this.#knownAtObjects = insertKey(this.#knownAtObjects, key, value);
      return value;
    }
    this.#known ??= new Map();
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    if (this.#known.has(key)) {
      return fail(
        'recursive-function',
        'The value of a recursive function at {0} depends on itself',
        [key],
        this.#site,
      );
    }
    this.#known.set(key, undefined);
    let value: Value | undefined;
    try {
      value = this.#bodyInOwnState()(key);
      return value;
    } finally {
      if (value === undefined) this.#known.delete(key);
      else this.#known.set(key, value);
    }
  }

  /** Returns a copy with a new value at an existing key. */
  with(key: Value, value: Value, at?: Site): TlaFunctionLike {
    const evaluated = this.evaluated();
    if (evaluated instanceof TlaTuple) return evaluated.with((key as number) - 1, value);
    if (evaluated instanceof TlaRecord) return evaluated.with(evaluated.shape.indexOf(key as string), value);
    if (evaluated instanceof TlaFunction) return evaluated.with(key, value);
    const { original, changes } = this.#update ?? { original: this, changes: null };
    const all = (changes && replaceValue(changes, key, value)) ?? insertKey(changes, key, value);
    const updated = new LazyFunction(this.domainSet, () => (x) => lookUp(all, x) ?? original.compute(x), at);
    updated.#update = { original, changes: all };
    return updated;
  }

  override evaluated(): TlaFunctionLike {
    if (this.#evaluated === null) {
      if (this.size === Infinity) return this;
      const keys = this.domainSet.toArray(this.#site);
      this.#evaluated = canonicalFunction(
        keys,
        keys.map((key) => this.compute(key)),
      );
    }
    return this.#evaluated;
  }

  override keyAt(position: number): Value {
    return this.domainSet.elementAt(position);
  }

  override valueAt(position: number): Value {
    return this.compute(this.keyAt(position));
  }

  /** Throws if the domain is infinite. TLC does not allow such a function in a state either. */
  override hash(lane: Lane): number {
    const evaluated = this.evaluated();
    if (evaluated !== this) return evaluated.hash(lane);
    return fail(
      'not-enumerable',
      'Attempted to compare the function {0}, whose domain is infinite',
      [this],
      this.#site,
    );
  }

  override toString(): string {
    const evaluated = this.evaluated();
    return evaluated === this ? `[x \\in ${this.domainSet.toString()} |-> ...]` : evaluated.toString();
  }
}
