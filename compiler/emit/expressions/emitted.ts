/**
 * The types that the emitters of expressions share.
 *
 * An emitted expression carries its JavaScript precedence, so that it gets brackets only where they are needed. The
 * parts of the emitter call each other recursively. They do so through `ExpressionEmitting`, which keeps their imports
 * free of cycles.
 */
import type { Core, CorePattern } from '../../lower/index.ts';
import type { Block } from './block.ts';
import type { Doc } from '../../layout/index.ts';
import type { ModuleContext } from '../program/module-context.ts';
import type { StaticType } from './static-types.ts';

/** JavaScript precedence levels. An expression needs brackets where a higher level is required. */
export const level = { arrow: 1, conditional: 2, or: 3, and: 4, unary: 8, atom: 9 } as const;
export type Level = (typeof level)[keyof typeof level];

/** A JavaScript expression. */
export interface Emitted {
  readonly doc: Doc;
  readonly type: StaticType;
  readonly level: Level;
}

/** An expression that never needs brackets, such as a name or a call. */
export function atom(doc: Doc, type: StaticType = 'value'): Emitted {
  return { doc, type, level: level.atom };
}

/** The expression, in brackets if it binds less tightly than `least`. */
export function atLeast(emitted: Emitted, least: Level): Doc {
  return emitted.level >= least ? emitted.doc : ['(', emitted.doc, ')'];
}

/** The interface through which the parts of the expression emitter call each other. */
export interface ExpressionEmitting {
  readonly module: ModuleContext;
  /** Emits an expression that is always evaluated here. Any statements it needs go to `block`. */
  emit(core: Core, block: Block): Emitted;
  /**
   * Emits an expression that may not be evaluated, such as the right side of `/\`. Its statements must not run in
   * advance, so the result wraps them in a function that it calls at once.
   */
  emitSelfContained(core: Core, block: Block): Emitted;
  /** Emits an expression as the argument of a call. */
  value(core: Core, block: Block): Doc;
  /** Emits an expression that is always evaluated here, as a JavaScript boolean. */
  condition(core: Core, block: Block): Emitted;
  /** A function of `params` that returns `body`. `result` controls the annotation of its result type. */
  closure(params: readonly ClosureParameter[], body: Core, block: Block, result?: Doc): Doc;
  /** A function of one key that matches the patterns, with the value of `body`. */
  keyClosure(patterns: readonly CorePattern[], body: Core, block: Block): Doc;
  /**
   * Emits `core` in statement position. Its LETs become statements, and so do the IFs and CASEs that the options
   * select. `leaf` is called for each expression that may supply the value, and emits the statement that consumes it,
   * such as a `return`.
   */
  emitTo(core: Core, block: Block, leaf: (core: Core, block: Block) => void, options?: EmitToOptions): void;
  /** True if evaluating the expression is cheap and cannot fail. It may then be evaluated even if nothing needs it. */
  isSafe(core: Core, block: Block): boolean;
}

export interface EmitToOptions {
  /** Selects the IFs and CASEs that become statements. The default selects those with a definition in a branch. */
  readonly structured?: (core: Core) => boolean;
  /** True if every leaf returns, so that the code after an IF needs no else. */
  readonly leafReturns?: boolean;
}

/** True if a branch of the expression has a definition, so that it reads better as statements. */
export function definesInside(core: Core): boolean {
  switch (core.kind) {
    case 'let':
      return true;
    case 'if':
      return definesInside(core.then) || definesInside(core.else);
    case 'case':
      return (
        core.arms.some((arm) => definesInside(arm.value)) ||
        (core.other !== undefined && definesInside(core.other))
      );
    default:
      return false;
  }
}

/** A parameter of a closure: its symbol, its name and, if needed, its type. */
export interface ClosureParameter {
  readonly symbol: object;
  /** The name to use, unless it is taken. */
  readonly hint: string;
  readonly type?: Doc;
  /** True if the argument is a thunk. */
  readonly lazy?: boolean;
}
