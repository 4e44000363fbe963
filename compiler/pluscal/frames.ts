/**
 * Says where each variable of a body lives in the PlusCal form. A local `n` may be the variable `n`, the element
 * `n[self]` of a global function, or the field `activations[self][1].n`. The translation of statements sees only the
 * `Location`.
 */
import type { Symbol } from '../resolve/index.ts';
import type { Expression, MappingMacroDefinition } from '../syntax/index.ts';
import type { Reference } from './accesses.ts';
import { applied, fieldStep, indexStep, infix, numeral, valueAt } from './trees.ts';
import type { Location } from './trees.ts';

/**
 * The storage of a variable in the PlusCal form:
 * - `variable`: a variable of its own.
 * - `function`: a global function of processes, like the one pcal.trans makes from a local.
 * - `activation`: a field in the process's stack of activation records, which has the newest first.
 */
export type Storage =
  | { readonly kind: 'variable'; readonly name: string }
  | { readonly kind: 'function'; readonly name: string }
  | {
      readonly kind: 'activation';
      /** The global variable that holds the records. */
      readonly name: string;
      readonly field: string;
      /**
       * The field of the current record that counts the records older than the target. Undefined if the target is the
       * current record.
       */
      readonly level: string | undefined;
    };

/** The target of a `ref` parameter. */
export interface StoredReference {
  readonly storage: Storage;
  readonly arity: number;
  readonly mapping: MappingMacroDefinition | undefined;
}

/** The meaning of the names in one body. */
export interface Frame {
  /** The process or procedure. */
  readonly owner: string;
  readonly variables: Map<Symbol, Storage>;
  readonly references: Map<Symbol, StoredReference>;
  readonly labels: ReadonlyMap<string, string>;
  readonly self: Expression;
}

export function locationIn(frame: Frame, symbol: Symbol): Location | undefined {
  const storage = frame.variables.get(symbol) ?? frame.references.get(symbol)?.storage;
  return storage && locationOf(storage, frame.self);
}

export function referenceIn(frame: Frame, symbol: Symbol): Reference | undefined {
  const reference = frame.references.get(symbol);
  if (reference === undefined) return undefined;
  const { storage, arity, mapping } = reference;
  return { ...locationOf(storage, frame.self), arity, mapping };
}

function locationOf(storage: Storage, self: Expression): Location {
  const { kind, name } = storage;
  switch (kind) {
    case 'variable':
      return { variable: name, path: [] };
    case 'function':
      return { variable: name, path: [indexStep(self)] };
    case 'activation': {
      const all = activationsOf(name, self);
      const position =
        storage.level === undefined
          ? numeral(1)
          : infix('-', applied('Len', valueAt(all)), fieldOfRunning(name, self, storage.level));
      return { ...all, path: [...all.path, indexStep(position), fieldStep(storage.field)] };
    }
  }
}

/** A process's stack of activation records. */
export function activationsOf(name: string, self: Expression): Location {
  return { variable: name, path: [indexStep(self)] };
}

/** Reads a field of the current activation record. */
export function fieldOfRunning(name: string, self: Expression, field: string): Expression {
  const all = activationsOf(name, self);
  return valueAt({ ...all, path: [...all.path, indexStep(numeral(1)), fieldStep(field)] });
}

/** Storage in an ordinary PlusCal variable. */
export function plainly(name: string): Storage {
  return { kind: 'variable', name };
}
