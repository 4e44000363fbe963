import type { Span } from '../../../compiler/internals.ts';
import type { Profiler, SlowReason } from '../profiler.ts';

/** Inlining and branching made a function too large to be worth compiling. */
export class TooLarge extends Error {}

/** The limit on the lines written and the expressions visited for one function. */
const BUDGET = 30_000;

const FEWEST_OUTLINED_LINES = 20;
const LOCAL_NAME = /\b(?:[va]\d+|row|after)\b/g;

interface Block {
  /** Results that the block has computed. They are valid in the rest of it, and in nested blocks. */
  readonly known: Map<unknown, unknown>;
  readonly varying: readonly string[];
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
  private readonly blocks: Block[];
  private names = 0;
  private budget = BUDGET;

  /** The construct that is being compiled. */
  span: Span | undefined;
  private readonly profiler: Profiler | undefined;

  constructor(inputs: readonly string[], profiler?: Profiler) {
    this.profiler = profiler;
    this.blocks = [{ known: new Map(), varying: inputs }];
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
  give(): void {
    this.add('out.give(); heap.resetCeiling();');
  }

  isPersistent(name: string): boolean {
    return /^c\d+$/.test(name);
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
    return this.blocks.findLast(({ known }) => known.has(key))?.known.get(key);
  }

  once<T>(key: unknown, write: () => T): T {
    const result = (this.lookUp(key) as T | undefined) ?? write();
    this.innermost.known.set(key, result);
    return result;
  }

  /** Writes `head { ... }`. */
  block<T>(head: string, write: () => T, varying = this.varying): T {
    this.add(`${head} {`);
    this.blocks.push({ known: new Map(), varying });
    const result = write();
    this.blocks.pop();
    this.add('}');
    return result;
  }

  /**
   * Moves the code of a long expression into a function of its own, and returns the variable that holds its value. V8
   * takes seconds to optimise a large function, starts again at each branch that it has not seen, and inlines few calls.
   */
  outlined(write: () => string): string {
    const result = this.declare('0');
    const [start, outerNames] = [this.lines.length, this.names];
    this.block('', () => this.add(`${result} = ${write()};`));
    const lines = this.lines.slice(start + 1, -1);
    const text = [...lines.slice(0, -1), lines.at(-1)?.replace(`${result} =`, 'return')].join('\n');
    const names = [...new Set(text.match(LOCAL_NAME))];
    const free = names.filter((name) => !name.startsWith('v') || Number(name.slice(1)) <= outerNames);
    // Forcing a postponed argument assigns to a variable outside.
    if (lines.length < FEWEST_OUTLINED_LINES || free.some((name) => text.includes(`\n${name} = `)))
      return result;
    const source = `(${free.join(', ')}) {\n${text}\n}`.replace(
      LOCAL_NAME,
      (name) => `v${names.indexOf(name)}`,
    );
    if (!this.outlines.has(source)) {
      this.outlines.set(source, `f${this.outlines.size}`);
      this.prelude.push(`const ${this.outlines.get(source)} = function ${source};`);
    }
    this.lines.length = start;
    this.add(`${result} = ${this.outlines.get(source)}(${free.join(', ')});`);
    return result;
  }

  /** Writes a block that `write` may leave with the statement that it is given. */
  labelled(write: (exit: string) => void): void {
    const label = this.name();
    this.block(`${label}:`, () => write(`break ${label};`));
  }
}
