import type { Site } from './site.ts';
import type { Value } from './value.ts';
import { toTlaString } from './value.ts';

/**
 * What evaluation asks of its surroundings: a place for warnings and printed lines, random numbers, statistics. The host
 * sets them, for the whole process; without a host warnings and lines are dropped, and there are no statistics.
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
  /** Since 1970. */
  milliseconds(): number;
}

/** `isWanted` is asked first: a message with large values in it takes a while to make. */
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

/** What TLCGet answers for names such as "distinct"; undefined for those it does not know. */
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

/** Evaluates with `source` answering TLCGet first. Names that it does not know go to the source that was set before. */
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

/** The message is made only if somebody listens. */
export function warn(message: () => string, at?: Site): void {
  if (warningHook !== undefined && isWarningWanted?.(at) !== false) warningHook(message(), at);
}

export function printLine(line: string): void {
  outputHook?.(line);
}

/** What the PlusCal statement `print` does. */
export function printValue(v: Value): void {
  printLine(toTlaString(v));
}

export function random(): number {
  return randomSource === undefined ? Math.random() : randomSource();
}
