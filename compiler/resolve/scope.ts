/**
 * The symbol table. A `Scope` maps names to slots, and falls back on its parent.
 *
 * An `Entry` says what a name denotes. Its `Slot` adds the facts that depend on the scope, such as whether the name may
 * be shadowed there.
 *
 * "x is not defined" would puzzle a user who can see `x` a few lines above. So a name that exists but is out of reach
 * gets a *hidden* entry, which carries the explanation. For example, an archetype's scope hides each global variable.
 *
 * A scope checks nothing itself. names.ts has the rules for declaring and using names.
 */
import type { Span } from '../source/index.ts';
import type { Symbol } from './symbols.ts';

/** A named instance. `I!Op` is looked up in `members`, and `params` has the arities of the instance's parameters. */
export interface InstanceEntry {
  readonly kind: 'instance';
  readonly name: string;
  readonly span: Span | undefined;
  readonly params: readonly number[];
  readonly members: ReadonlyMap<string, Slot>;
}
/** A name that exists but must not be used here; `message` and `hint` say why. */
export interface HiddenEntry {
  readonly kind: 'hidden';
  readonly name: string;
  readonly span: Span | undefined;
  readonly message: string;
  readonly hint: string | undefined;
}
/** A word that is allowed in this scope and denotes no symbol: `$variable`, `$value`. */
export interface SpecialEntry {
  readonly kind: 'special';
  readonly name: string;
  readonly span: Span | undefined;
}
export type Entry = Symbol | InstanceEntry | HiddenEntry | SpecialEntry;

export function isSymbol(entry: Entry): entry is Symbol {
  return entry.kind !== 'instance' && entry.kind !== 'hidden' && entry.kind !== 'special';
}

/** The entry of a name in one scope. */
export interface Slot {
  readonly entry: Entry;
  /** True if an inner binding may reuse the name. Otherwise that is an error, as in SANY. */
  readonly shadowable: boolean;
  /**
   * `library` if a built-in community module defines the name, and `passedOn` if that module only inherits it. These
   * modules exist in many versions, so a spec may use their names for something else.
   */
  readonly origin?: 'library' | 'passedOn' | undefined;
  /** The number of leading arguments that belong to the enclosing parameterised instance, or 0 outside one. */
  readonly instanceParams: number;
  /** The process, label or procedure for which plain PlusCal defines this name. SANY rejects an inner binding of it. */
  readonly translates?: Span | undefined;
  /** The declaration of the name, if that is not the entry's: a substituted constant, or the label of an action. */
  readonly declared?: Span | undefined;
}

/** The names visible at a point in the source: a chain of tables, innermost first. */
export class Scope {
  readonly parent: Scope | undefined;
  /** True inside a macro's expansion or a derived operator. Names that are declared there may shadow anything. */
  readonly fresh: boolean;
  /** True if a module is missing or faulty. Unknown names may come from it, so they are not reported. */
  incomplete = false;
  private readonly slots: Map<string, Slot>;
  /** The index of each name in definition order. */
  private readonly places: Map<string, number>;
  /** A snapshot shares the tables of its original, and sees only the names with a lower index. Otherwise Infinity. */
  private readonly end: number;

  /** `seen` is the scope that this one is a snapshot of. */
  constructor(parent: Scope | undefined, options: { readonly fresh?: boolean; readonly seen?: Scope } = {}) {
    const { seen } = options;
    this.parent = parent;
    this.fresh = options.fresh ?? parent?.fresh ?? false;
    this.slots = seen?.slots ?? new Map<string, Slot>();
    this.places = seen?.places ?? new Map<string, number>();
    this.end = seen === undefined ? Infinity : Math.min(seen.end, seen.places.size);
    if (seen !== undefined) this.incomplete = seen.incomplete;
  }

  /** Adds a name in a new slot, or replaces it. */
  define(name: string, entry: Entry, options: Partial<Omit<Slot, 'entry'>> = {}): void {
    this.import(name, { entry, shadowable: false, instanceParams: 0, ...options });
  }

  /** Adds a name with a slot that may come from another scope, or replaces it. */
  import(name: string, slot: Slot): void {
    if (this.end < Infinity) throw new Error(`${name} is defined in a snapshot of a scope`);
    if (!this.places.has(name)) this.places.set(name, this.places.size);
    this.slots.set(name, slot);
  }

  /** Looks up a name in this scope alone. */
  own(name: string): Slot | undefined {
    const slot = this.slots.get(name);
    return slot !== undefined && this.sees(name) ? slot : undefined;
  }

  private sees(name: string): boolean {
    return this.end === Infinity || (this.places.get(name) ?? 0) < this.end;
  }

  find(name: string): Slot | undefined {
    for (let scope: Scope | undefined = this; scope !== undefined; scope = scope.parent) {
      const slot = scope.own(name);
      if (slot !== undefined) return slot;
    }
    return undefined;
  }

  /** Like `find`, but ignores a name that a community module only passes on. An algorithm may take such a name. */
  claimed(name: string): Slot | undefined {
    const slot = this.find(name);
    return slot?.origin === 'passedOn' ? undefined : slot;
  }

  /** A read-only view of this scope that ignores later definitions. */
  snapshot(): Scope {
    return new Scope(this.parent, { fresh: this.fresh, seen: this });
  }

  *ownNames(): Generator<string> {
    for (const name of this.slots.keys()) if (this.sees(name)) yield name;
  }

  isIncomplete(): boolean {
    for (let scope: Scope | undefined = this; scope !== undefined; scope = scope.parent) {
      if (scope.incomplete) return true;
    }
    return false;
  }

  /** Every visible name that may be used here, innermost first. */
  *names(): Generator<string> {
    for (const [name] of this.usable()) yield name;
  }

  /** The same names as `names`, with their slots. */
  *usable(): Generator<readonly [string, Slot]> {
    for (let scope: Scope | undefined = this; scope !== undefined; scope = scope.parent) {
      for (const [name, slot] of scope.slots) {
        if (scope.sees(name) && slot.entry.kind !== 'hidden' && slot.entry.kind !== 'special')
          yield [name, slot];
      }
    }
  }
}
