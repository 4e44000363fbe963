import type { Span } from '../../../compiler/internals.ts';
import type { Profiler, SlowReason } from '../profiler.ts';

/** Inlining and branching made a function too large to be worth compiling. */
export class TooLarge extends Error {}

/** The limit on the lines written and the expressions visited for one function. */
const BUDGET = 30_000;

const LOCAL_NAME = /\b(?:[va]\d+|row|after|out)\b/g;

interface Block {
  /** Results that the block has computed. They are valid in the rest of it, and in nested blocks. */
  readonly known: Map<unknown, unknown>;
  readonly varying: readonly string[];
  /** True if the results of enclosing blocks are out of reach, except those in `Code.caches`. */
  readonly isSealed: boolean;
  /** The variable of the loop whose body this is. */
  readonly element?: string;
}

/** A position in the code. */
export interface Mark {
  readonly line: number;
  readonly names: number;
  readonly known: number;
}

/** Lines that have become a function of their own. */
export interface Outline {
  readonly name: string;
  /** The variables that the lines use but do not declare. They are its arguments. */
  readonly free: readonly string[];
  /** The caches among them that it fills. It leaves their values in `filled`. */
  readonly fills: readonly string[];
}

/** The variables that occur in a text, each once. */
export function namesIn(text: string): readonly string[] {
  return [...new Set(text.match(LOCAL_NAME))];
}

/** Variables are numbered in the order of their declarations. Parameters come first. */
function numberIn(name: string): number {
  return name.startsWith('v') ? Number(name.slice(1)) : 0;
}

/** Replaces the variables in a text by their positions among `names`, so that texts that differ only in these are equal. */
export function normalised(text: string, names: readonly string[]): string {
  const positions = new Map(names.map((name, position) => [name, `v${position}`]));
  return text.replace(LOCAL_NAME, (name) => positions.get(name) ?? name);
}

/** Writes the statements of one JavaScript function, and reuses the results of expressions that occur again. */
export class Code {
  readonly lines: string[] = [];
  /** Declarations that outlive a call. */
  readonly prelude: string[] = [];
  /** The objects that the prelude takes from `externals`. */
  readonly externals: unknown[] = [];
  /** The names of the outlined functions, by their text. */
  private readonly outlines = new Map<string, string>();
  /** The variables that hold postponed arguments, by the key under which `once` evaluates them. */
  private readonly caches = new Map<unknown, string>();
  private readonly blocks: Block[];
  private names = 0;
  private budget = BUDGET;

  /** The construct that is being compiled. */
  span: Span | undefined;
  private readonly profiler: Profiler | undefined;

  constructor(inputs: readonly string[], profiler?: Profiler) {
    this.profiler = profiler;
    this.blocks = [{ known: new Map(), varying: inputs, isSealed: false }];
  }

  /** The variables that tell one execution of the current block from another. */
  get varying(): readonly string[] {
    return this.innermost.varying;
  }

  private get innermost(): Block {
    return this.blocks[this.blocks.length - 1] as Block;
  }

  spend(): void {
    if ((this.budget -= 1) < 0) throw new TooLarge();
  }

  name(): string {
    return `v${(this.names += 1)}`;
  }

  /** Returns the index of the line. */
  add(line: string): number {
    this.spend();
    // A function that takes the heap bails out if it meets a value that is too large for it.
    const calls = this.profiler !== undefined && line.includes('(heap,');
    return (
      this.lines.push(calls ? line.replaceAll('(heap,', `(${this.noting('large-value', 'heap')},`) : line) - 1
    );
  }

  /** An expression with the value of `name`, which tells the profiler where the code is. */
  private noting(reason: SlowReason, name: string): string {
    const { profiler } = this;
    if (profiler === undefined) return name;
    return `(${this.external(profiler)}.site = ${profiler.siteOf(reason, this.span)}, ${name})`;
  }

  /** The statement that bails out. */
  bailout(reason: SlowReason): string {
    return `throw ${this.noting(reason, 'BAILOUT')};`;
  }

  /** Evaluates an expression into a new variable. */
  declare(expression: string): string {
    const name = this.name();
    this.add(`let ${name} = ${expression};`);
    return name;
  }

  /** Notes that `once` evaluates `key` into the variable `name`, which is declared already. */
  noteCache(key: unknown, name: string): void {
    this.caches.set(key, name);
  }

  /** Evaluates an expression without side effects, unless an enclosing block has done so. */
  compute(expression: string): string {
    return this.once(expression, () => this.declare(expression));
  }

  bailIf(condition: string, reason: SlowReason = 'value'): void {
    this.once(`if (${condition})`, () => this.add(`if (${condition}) ${this.bailout(reason)}`));
  }

  /** Bails out if the run has made too much garbage. JavaScript can collect that of the generated code at any time. */
  checkCeiling(): void {
    this.add(`if (heap.allocated > heap.ceiling) ${this.bailout('garbage')}`);
  }

  /** Passes the finished successor to the sink. */
  /** `branches` is the code of a set of them. */
  give(branches = ''): void {
    this.add(`out.give(${branches}); heap.resetCeiling();`);
  }

  isPersistent(name: string): boolean {
    return /^c\d+$/.test(name);
  }

  usesPrelude(text: string): boolean {
    return /\b[cef]\d+\b/.test(text);
  }

  /** Declares a variable for a constant, which keeps its value between calls. */
  persistent(initial: string): string {
    const name = `c${this.prelude.length}`;
    this.prelude.push(`var ${name} = ${initial};`);
    return name;
  }

  /** A name for an object of the checker. */
  external(object: unknown): string {
    let index = this.externals.indexOf(object);
    if (index < 0) {
      index = this.externals.push(object) - 1;
      this.prelude.push(`const e${index} = externals[${index}];`);
    }
    return `e${index}`;
  }

  /** The result that `once` has stored for a key in an enclosing block. */
  lookUp(key: unknown): unknown {
    for (let depth = this.blocks.length - 1; depth >= 0; depth -= 1) {
      const { known, isSealed } = this.blocks[depth] as Block;
      const result = known.get(key);
      if (result !== undefined || (isSealed && !this.caches.has(key))) return result;
    }
    return undefined;
  }

  once<T>(key: unknown, write: () => T): T {
    const known = this.lookUp(key) as T | undefined;
    if (known !== undefined) return known;
    const result = write();
    this.innermost.known.set(key, result);
    return result;
  }

  /** Writes `head { ... }`. */
  block<T>(head: string, write: () => T, varying = this.varying): T {
    return this.nested(head, write, { known: new Map(), varying, isSealed: false });
  }

  /** Writes a loop that has a new value in the variable `element` each time. */
  loop(head: string, element: string, write: () => void): void {
    this.nested(head, write, {
      known: new Map(),
      varying: [...this.varying, element],
      isSealed: false,
      element,
    });
  }

  /** True if one of these texts may change while the innermost loop runs. */
  changesInLoop(texts: readonly string[]): boolean {
    const element = this.blocks.findLast((block) => block.element !== undefined)?.element;
    return element !== undefined && namesIn(texts.join()).some((name) => numberIn(name) >= numberIn(element));
  }

  private nested<T>(head: string, write: () => T, block: Block): T {
    this.add(`${head} {`);
    this.blocks.push(block);
    const result = write();
    this.blocks.pop();
    this.add('}');
    return result;
  }

  /** Writes code that reuses no earlier results, so that it needs only the variables that it is given. */
  sealed<T>(write: () => T): T {
    this.blocks.push({ known: new Map(), varying: this.varying, isSealed: true });
    const result = write();
    this.blocks.pop();
    return result;
  }

  mark(): Mark {
    return { line: this.lines.length, names: this.names, known: this.innermost.known.size };
  }

  /**
   * Moves the lines since a mark in the current block into a function that returns `result`. V8 takes seconds to optimise
   * a large function, starts again at each branch that it has not seen, and inlines few calls.
   */
  outline(mark: Mark, result = ''): Outline {
    const lines = this.lines.splice(mark.line).join('\n');
    const names = namesIn(`${lines} ${result}`);
    const free = names.filter((name) => numberIn(name) <= mark.names);
    const fills = free.filter((name) => lines.includes(`\n${name} = `));
    const ending = fills.map((name, position) => `filled[${position}] = ${name};`).join(' ');
    const source = normalised(`(${free.join(', ')}) {\n${lines}\n${ending} return ${result};\n}`, names);
    let name = this.outlines.get(source);
    if (name === undefined) {
      this.outlines.set(source, (name = `f${this.outlines.size}`));
      this.prelude.push(`const ${name} = function ${source};`);
    }
    const { known } = this.innermost;
    for (const key of [...known.keys()].slice(mark.known))
      if (!fills.includes(this.caches.get(key) ?? '')) known.delete(key);
    return { name, free, fills };
  }

  /** Calls an outlined function, and returns the variable that holds its result. */
  call({ name, free, fills }: Outline): string {
    const result = this.declare(`${name}(${free.join(', ')})`);
    fills.forEach((cache, position) => this.add(`${cache} = filled[${position}];`));
    return result;
  }

  /** Writes a block that `write` may leave with the statement that it is given. */
  labelled(write: (exit: string) => void): void {
    const label = this.name();
    this.block(`${label}:`, () => write(`break ${label};`));
  }
}
