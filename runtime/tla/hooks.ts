import type { Site } from './site.ts';
import type { Value } from './value.ts';
import { toTlaString } from './value.ts';

/**
 * Process-wide hooks through which the host handles warnings, output, random numbers and statistics. By default,
 * warnings and output are discarded and there are no statistics.
 */
let warningHook: ((message: string, at?: Site) => void) | undefined;
let isWarningWanted: ((at?: Site) => boolean) | undefined;
let outputHook: ((line: string) => void) | undefined;
let randomSource: (() => number) | undefined;
let statisticsSource: ((name: string) => Value | undefined) | undefined;
let surroundings: Surroundings | undefined;

/** The host's files, environment and clock, for the modules Json, IOUtils, CSV and TLC. The message of an error that a method throws is shown to the user. */
export interface Surroundings {
  /** Undefined if the file does not exist. */
  readText(path: string): string | undefined;
  writeText(path: string, text: string, mode: 'replace' | 'append'): void;
  environment(): Readonly<Record<string, string | undefined>>;
  /** Milliseconds since the Unix epoch. */
  milliseconds(): number;
}

/** `isWanted` is called first, because formatting a message with large values is slow. */
export function setWarningHook(
  hook: ((message: string, at?: Site) => void) | undefined,
  isWanted?: (at?: Site) => boolean,
): void {
  warningHook = hook;
  isWarningWanted = isWanted;
}

/** Receives each line of Print, PrintT and the print statement. */
export function setOutputHook(hook: ((line: string) => void) | undefined): void {
  outputHook = hook;
}

/** Numbers in [0, 1), for RandomElement; Math.random by default. */
export function setRandomSource(source: (() => number) | undefined): void {
  randomSource = source;
}

/** Supplies TLCGet's values for names such as "distinct". The source returns undefined for unknown names. */
export function setStatisticsSource(source: ((name: string) => Value | undefined) | undefined): void {
  statisticsSource = source;
}

/** Without surroundings there are no files, no environment and no clock. */
export function setSurroundings(given: Surroundings | undefined): void {
  surroundings = given;
}

export function currentSurroundings(): Surroundings | undefined {
  return surroundings;
}

/** Evaluates with `source` as TLCGet's first source. Unknown names fall through to the previous one. */
export function withStatistics<T>(source: (name: string) => Value | undefined, evaluate: () => T): T {
  const outer = statisticsSource;
  statisticsSource = (name) => source(name) ?? outer?.(name);
  try {
    return evaluate();
  } finally {
    statisticsSource = outer;
  }
}

/** Evaluates something a second time, without printing again. */
export function withoutOutput<T>(evaluate: () => T): T {
  const outer = outputHook;
  outputHook = undefined;
  try {
    return evaluate();
  } finally {
    outputHook = outer;
  }
}

export function statistic(name: string): Value | undefined {
  return statisticsSource?.(name);
}

/** Builds the message only if a hook wants it. */
export function warn(message: () => string, at?: Site): void {
  if (warningHook !== undefined && isWarningWanted?.(at) !== false) warningHook(message(), at);
}

export function printLine(line: string): void {
  outputHook?.(line);
}

/** The PlusCal `print` statement. */
export function printValue(v: Value): void {
  printLine(toTlaString(v));
}

export function random(): number {
  return randomSource === undefined ? Math.random() : randomSource();
}
