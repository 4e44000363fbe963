import type { Core, CoreArgument, CoreDefinition } from '../../../compiler/internals.ts';
import type { Code } from './code.ts';
import type { Storage } from './storage.ts';
import type { Subject } from './subject.ts';

/** A JavaScript variable or literal. An `int` is a word that is known to be an integer. A `lazy` word may be LAZY. */
export interface Scalar {
  readonly type: 'int' | 'bool' | 'word' | 'lazy';
  readonly text: string;
}

/** `low..high`, not yet built. */
export interface Interval {
  readonly type: 'interval';
  readonly low: string;
  readonly high: string;
}

/** A function whose elements are parts of a row, with pending updates: `[f EXCEPT ![i] = e]` builds nothing. */
export interface Spread {
  readonly type: 'spread';
  readonly storage: Storage;
  readonly row: string;
  readonly updates: readonly { readonly index: string; readonly word: string }[];
}

/** The compile-time form of a value. */
export type Operand = Scalar | Interval | Spread;

/** An argument or a LET definition. It is evaluated on first use, into the variable `cache`. */
export interface Thunk {
  readonly type: 'thunk';
  readonly core: Core;
  readonly scope: Scope;
  readonly cache: string;
}

/** A costly argument that is new at each level of a recursion. The JavaScript function `text` evaluates it, at most once. */
export interface Postponed {
  readonly type: 'postponed';
  readonly text: string;
}

/** An operator or a recursive function, with the names that were in scope at its definition. */
export interface Closure {
  readonly type: 'closure';
  readonly definition: CoreDefinition | Exclude<CoreArgument, Core>;
  readonly names: Names;
}

export type Binding = Operand | Thunk | Postponed | Closure;
export type Names = ReadonlyMap<object, Binding>;

/** The values that an action has determined so far, by variable. Under ENABLED, also by variable of an instance. */
export type Determined = ReadonlyMap<object | string, Operand>;

/** A state: the name of its row, or its values so far. */
export type StateView = string | Determined;

/** A recursive definition whose JavaScript function is being written. */
export interface Recursion {
  /** The definition, its closure's names, its fixed arguments and the states. A call must agree on all of them. */
  readonly identity: readonly unknown[];
  readonly name: string;
}

/** The context in which an expression is compiled. */
export interface Scope {
  readonly subject: Subject;
  readonly code: Code;
  /** Compiles a subexpression. It is passed along so that the files of this folder do not import each other in a cycle. */
  readonly compile: (core: Core, scope: Scope) => Operand;
  readonly names: Names;
  readonly state: StateView;
  readonly next: StateView;
  /** True within ENABLED. */
  readonly isEnabling: boolean;
  readonly recursions: readonly Recursion[];
}

/** The keys of `@` and `self` in `Scope.names`. */
export const AT_SIGN = {};
export const SELF = {};

export const noNames: Names = new Map();
export const undetermined: Determined = new Map();

export function withName(scope: Scope, symbol: object, binding: Binding): Scope {
  return { ...scope, names: new Map(scope.names).set(symbol, binding) };
}
