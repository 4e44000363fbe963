/**
 * The scope of generated code. A `Block` stands for one pair of braces in the output. It keeps JavaScript names apart,
 * and knows which of them holds each name of the spec.
 *
 * It also collects statements, because a TLA+ expression may need some. For `x := LET y == Len(q) IN y + y`, the
 * emitter of the LET adds `const y = len(q);` to the block, and the assignment follows it.
 *
 * Bindings count their uses. An emitter can thus emit a body first, and then leave out the declarations that it did not
 * need.
 */
import type { Temporary } from '../../lower/index.ts';
import type { Doc } from '../../layout/index.ts';
import { identifierFor, uniqueName } from '../text/names.ts';
import type { StaticType } from './static-types.ts';

/** The keys under which `$variable` and `$value` are bound. */
export const specialNames = { variable: { name: '$variable' }, value: { name: '$value' } } as const;

/** A name of the spec that has a value in the generated code. */
export interface ValueBinding {
  readonly kind: 'value';
  /** The JavaScript that denotes it, such as `n` or `frame.n`. */
  readonly text: string;
  /** True if the value is a thunk, evaluated on first use. */
  readonly lazy: boolean;
  readonly type: StaticType;
  /** The number of uses emitted so far. Code that emits `text` must increase it. */
  uses: number;
}
/** An operator defined in a LET, or an operator parameter: a function without `iface`. */
export interface FunctionBinding {
  readonly kind: 'function';
  readonly text: string;
  /** The name of the variant that takes thunks for the parameters that it may not evaluate. See calls.ts. */
  readonly lazyText: string;
  uses: number;
  lazyUses: number;
}
export type Binding = ValueBinding | FunctionBinding;

/** The object through which lazy values read `ref` parameters. It is declared only if something uses it. */
export interface LateReadsBinding {
  isUsed: boolean;
}

/** The keys of bindings: symbols and temporaries, compared by identity. */
export type Bindable = object | Temporary;

/** A block of generated code, with its statements, declared names and bindings. */
export class Block {
  readonly parent: Block | undefined;
  statements: Doc[] = [];
  /** The binding of `@`, inside the new value of an EXCEPT. */
  atSign: ValueBinding | undefined;
  /** The `LateReads` of the enclosing section or initial values. See late-reads.ts. */
  lateReads: LateReadsBinding | undefined;
  /** Inside a value that may be lazy, the name of the `ParameterAsBuilt` for each `ref` parameter that it reads. */
  parametersAsBuilt: ReadonlyMap<object, string> | undefined;
  /** Most blocks declare and bind nothing, so these tables are created at first use. */
  private names: Set<string> | undefined;
  private nextNumbers: Map<string, number> | undefined;
  private bindings: Map<Bindable, Binding> | undefined;
  /** The parameters that the enclosing function uses. All blocks of that function share this set. */
  private readonly used: Set<string>;
  private readonly isTaken: (name: string) => boolean;

  /** `isTaken` identifies module-level names that must not be shadowed. */
  constructor(parent: Block | undefined, isTaken?: (name: string) => boolean) {
    this.parent = parent;
    this.isTaken = isTaken ?? parent?.isTaken ?? (() => false);
    this.atSign = parent?.atSign;
    this.lateReads = parent?.lateReads;
    this.parametersAsBuilt = parent?.parametersAsBuilt;
    this.used = parent?.used ?? new Set();
  }

  /** Declares a fresh name based on `hint`. */
  declare(hint: string): string {
    let name = identifierFor(hint);
    if (this.isUsed(name))
      name = uniqueName(name, (candidate) => this.isUsed(candidate), (this.nextNumbers ??= new Map()));
    (this.names ??= new Set()).add(name);
    return name;
  }

  private isUsed(name: string): boolean {
    if (this.isTaken(name)) return true;
    for (let block: Block | undefined = this; block !== undefined; block = block.parent)
      if (block.names?.has(name) === true) return true;
    return false;
  }

  /** Makes `text` the code for a symbol, in this block and in those inside it. */
  bind(symbol: Bindable, text: string, type: StaticType = 'value', lazy = false): ValueBinding {
    const binding: ValueBinding = { kind: 'value', text, lazy, type, uses: 0 };
    this.alias(symbol, binding);
    return binding;
  }

  bindFunction(symbol: Bindable, text: string, lazyText: string): FunctionBinding {
    const binding: FunctionBinding = { kind: 'function', text, lazyText, uses: 0, lazyUses: 0 };
    this.alias(symbol, binding);
    return binding;
  }

  /** Gives a symbol an existing binding. */
  alias(symbol: Bindable, binding: Binding): void {
    (this.bindings ??= new Map()).set(symbol, binding);
  }

  lookup(symbol: Bindable): Binding | undefined {
    for (let block: Block | undefined = this; block !== undefined; block = block.parent) {
      const binding = block.bindings?.get(symbol);
      if (binding !== undefined) return binding;
    }
    return undefined;
  }

  /** Records that the enclosing function uses its parameter `iface` or `frame`. */
  use(parameter: 'iface' | 'frame'): string {
    this.used.add(parameter);
    return parameter;
  }

  /** `iface`, or `_iface` if the enclosing function does not use it. Call this after emitting the body. */
  parameterName(parameter: 'iface' | 'frame'): string {
    return this.used.has(parameter) ? parameter : `_${parameter}`;
  }

  add(statement: Doc): void {
    this.statements.push(statement);
  }

  /** Collects what `emit` adds to the block, instead of adding it. */
  capture<T>(emit: () => T): { readonly result: T; readonly statements: Doc[] } {
    const before = this.statements;
    this.statements = [];
    const result = emit();
    const statements = this.statements;
    this.statements = before;
    return { result, statements };
  }
}
