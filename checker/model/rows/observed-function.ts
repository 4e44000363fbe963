import type { Value } from '../../../runtime/tla/index.ts';
import { LazyFunction, TlaFunctionLike, TlaSet } from '../../../runtime/tla/index.ts';
import { withParts } from '../machine/parts-of-values.ts';
import type { RowLayout } from './row-layout.ts';

/** A split function as observed code sees it. It reads an element from the row only when asked for it. */
export class ObservedFunction extends LazyFunction {
  readonly slot: number;
  /** The elements that differ from the row, by part. */
  readonly written: ReadonlyMap<number, Value>;
  private readonly rows: RowLayout;
  private readonly look: (part: number) => Value;

  /** `look` reads a part of the row. */
  constructor(
    rows: RowLayout,
    slot: number,
    written: ReadonlyMap<number, Value>,
    look: (part: number) => Value,
  ) {
    super(rows.domainOf(slot), (self) => (key) => self.get(key) as Value);
    this.rows = rows;
    this.slot = slot;
    this.written = written;
    this.look = look;
  }

  override get(key: Value): Value | undefined {
    const part = this.rows.partAt(this.slot, key);
    if (part >= 0) return this.written.get(part) ?? this.look(part);
    // Throws if the key is not comparable.
    this.domainSet.has(key, undefined);
    return undefined;
  }

  override with(key: Value, value: Value): ObservedFunction {
    const { rows, slot, look } = this;
    return new ObservedFunction(
      rows,
      slot,
      new Map([...this.written, [rows.partAt(slot, key), value]]),
      look,
    );
  }
}

/** Replaces observed functions by ordinary values. */
export class Settler {
  /** Objects that are known to contain no observed function. */
  private readonly settled = new WeakSet<object>();
  private hasUnknown = false;

  /** Returns undefined if part of the value is infinite, and so stays lazy. */
  settle(value: Value): Value | undefined {
    this.hasUnknown = false;
    const made = this.one(value);
    return this.hasUnknown ? undefined : made;
  }

  private one(value: Value): Value {
    if (typeof value !== 'object' || this.settled.has(value)) return value;
    const made = this.made(value);
    if (made === value && !this.hasUnknown) this.settled.add(value);
    return made;
  }

  private made(value: Exclude<Value, boolean | number | string>): Value {
    if (value instanceof ObservedFunction) return this.one(value.evaluated());
    if (isInfinite(value)) {
      this.hasUnknown = true;
      return value;
    }
    return withParts(value, (part) => this.one(part));
  }
}

function isInfinite(value: Value): boolean {
  return (value instanceof TlaFunctionLike || value instanceof TlaSet) && value.size === Infinity;
}
