import { printed } from './printed.ts';
import type { Site } from './site.ts';
import type { Value } from './value.ts';

/** The host's files, environment and clock, for the modules Json, IOUtils, CSV and TLC. The message of an error that a method throws is shown to the user. */
export interface Surroundings {
  /** Undefined if the file does not exist. */
  readText(path: string): string | undefined;
  writeText(path: string, text: string, mode: 'replace' | 'append'): void;
  /** Creates the missing folders above a file. A host without folders omits it. */
  createFoldersFor?(path: string): void;
  /** `name` is given if only that variable will be read. */
  environment(name?: string): Readonly<Record<string, string | undefined>>;
  /** Milliseconds since the Unix epoch. */
  milliseconds(): number;
}

/** The host's side of an evaluation. A hook that is undefined falls back to that of the process. */
export interface Hooks {
  output?: ((line: string) => void) | undefined;
  random?: (() => number) | undefined;
  statistics?: ((name: string) => Value | undefined) | undefined;
  surroundings?: Surroundings | undefined;
}

/**
 * Everything that impure operators read and change. A model has a context of its own, so that checks in one process
 * share nothing. All other evaluations use the context of the process, which the setters below change.
 */
export class EvaluationContext {
  readonly registers = new Map<number | string, Value>();
  hooks: Hooks;

  constructor(hooks: Hooks = {}) {
    this.hooks = hooks;
  }

  /** Returns an operator that runs in this context. */
  bind<Args extends unknown[], T>(operator: (...args: Args) => T): (...args: Args) => T {
    return (...args) => within(this, () => operator(...args));
  }

  /** Evaluates with some hooks replaced. Statistics that the new source lacks come from the previous one. */
  with<T>(changes: Hooks, evaluate: () => T): T {
    const outer = this.hooks;
    const { statistics } = changes;
    this.hooks = { ...outer, ...changes };
    if (statistics !== undefined)
      this.hooks.statistics = (name) => statistics(name) ?? outer.statistics?.(name);
    try {
      return evaluate();
    } finally {
      this.hooks = outer;
    }
  }
}

const ofProcess = new EvaluationContext();
let current = ofProcess;
let warningHook: ((message: string, at?: Site) => void) | undefined;
let isWarningWanted: ((at?: Site) => boolean) | undefined;
let programListener: WarningListener | undefined;
let findSimulatedRandom: (() => (() => number) | undefined) | undefined;

/** Hears the warnings of a running program, unless the host has set a hook. Building a message may be slow. */
export interface WarningListener {
  hear(message: () => string, at: Site | undefined): void;
}

function within<T>(context: EvaluationContext, evaluate: () => T): T {
  const outer = current;
  current = context;
  try {
    return evaluate();
  } finally {
    current = outer;
  }
}

function hook<Name extends keyof Hooks>(name: Name): Hooks[Name] {
  return current.hooks[name] ?? ofProcess.hooks[name];
}

/**
 * Receives every warning about a likely mistake in a spec, in the whole process. Without a hook, those of a running
 * archetype go to its environment, and others are discarded. `isWanted` is called first, because formatting a message
 * with large values is slow.
 */
export function setWarningHook(
  hook: ((message: string, at?: Site) => void) | undefined,
  isWanted?: (at?: Site) => boolean,
): void {
  warningHook = hook;
  isWarningWanted = isWanted;
}

/**
 * Receives each line that `Print` and `PrintT` write, in the whole process. By default, these lines are discarded. The
 * `print` statement of a running archetype goes to its environment instead, which by default writes to standard output.
 */
export function setOutputHook(hook: ((line: string) => void) | undefined): void {
  ofProcess.hooks.output = hook;
}

/** Supplies the numbers in [0, 1) for `RandomElement`, in the whole process. Default: `Math.random`. */
export function setRandomSource(source: (() => number) | undefined): void {
  ofProcess.hooks.random = source;
}

/** While a simulation runs, `find` gives the random source of the simulated process whose code is running, if any. */
export function setSimulatedRandom(find: typeof findSimulatedRandom): void {
  findSimulatedRandom = find;
}

/** Supplies TLCGet's values for names such as "distinct". The source returns undefined for unknown names. */
export function setStatisticsSource(source: ((name: string) => Value | undefined) | undefined): void {
  ofProcess.hooks.statistics = source;
}

/**
 * Supplies files, environment variables and a clock to the modules Json, CSV and IOUtils, in the whole process. By
 * default they have none.
 */
export function setSurroundings(given: Surroundings | undefined): void {
  ofProcess.hooks.surroundings = given;
}

export function currentSurroundings(): Surroundings | undefined {
  return hook('surroundings');
}

export function currentRegisters(): Map<number | string, Value> {
  return current.registers;
}

/** Evaluates with `source` as TLCGet's first source. Unknown names fall through to the previous one. */
export function withStatistics<T>(source: (name: string) => Value | undefined, evaluate: () => T): T {
  return ofProcess.with({ statistics: source }, evaluate);
}

/** Evaluates something a second time, without printing again. */
export function withoutOutput<T>(evaluate: () => T): T {
  return ofProcess.with({ output: undefined }, evaluate);
}

/** Evaluates something in advance, without writing a file. Undefined if it tries to, since its result may depend on that. */
export function unlessItWritesFiles<T>(evaluate: () => T): T | undefined {
  const given = ofProcess.hooks.surroundings;
  if (given === undefined) return evaluate();
  const written: string[] = [];
  const surroundings: Surroundings = {
    readText: (path) => given.readText(path),
    writeText: (path) => void written.push(path),
    environment: (name) => given.environment(name),
    milliseconds: () => given.milliseconds(),
  };
  const result = ofProcess.with({ surroundings }, evaluate);
  return written.length === 0 ? result : undefined;
}

export function withoutWarnings<T>(evaluate: () => T): T {
  const outer = warningHook;
  warningHook = undefined;
  try {
    return withWarningListener(undefined, evaluate);
  } finally {
    warningHook = outer;
  }
}

export function withWarningListener<T>(listener: WarningListener | undefined, evaluate: () => T): T {
  const outer = programListener;
  programListener = listener;
  try {
    return evaluate();
  } finally {
    programListener = outer;
  }
}

export function statistic(name: string): Value | undefined {
  return hook('statistics')?.(name);
}

/** Builds the message only if somebody wants it. */
export function warn(message: () => string, at?: Site): void {
  if (warningHook === undefined) programListener?.hear(message, at);
  else if (isWarningWanted?.(at) !== false) warningHook(message(), at);
}

export function printLine(line: string): void {
  hook('output')?.(line);
}

/** The PlusCal `print` statement. */
export function printValue(v: Value): void {
  printLine(printed(v));
}

export function random(): number {
  return (hook('random') ?? findSimulatedRandom?.() ?? Math.random)();
}
