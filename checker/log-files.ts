import { readdirSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import { Agenda } from '../runtime/agenda.ts';
import { guarded, rule } from '../runtime/option-faults.ts';
import { LogProblem, LogReader, isLogName } from './conformance/index.ts';
import type { Log } from './conformance/index.ts';
import { checkOptions } from './errors.ts';
import type { LogSource } from './log-lines.ts';
import { fileSource, linesOf } from './log-lines.ts';
import { readerRules } from './options.ts';
import { warnOfSiblingOptions } from './sibling-options.ts';
import type { ReadLogsOptions } from './validate-options.ts';

/** A short line still costs the memory of an event. */
const leastLineCost = 300;
/** Validation reads the rest of a step log on demand, so it keeps only enough for a page. */
export const megabytesOfKeptSteps = 32;
const probedDepth = 3;
/** The specs, pages and program output that belong in the folder of a run. */
const neverLogs = /\.(?:tla|cfg|html|md|[cm]?[jt]s)$|^output\.txt$/i;

/** Reads log files and folders. Throws LogProblem or a file system error. */
export function readLogs(paths: readonly string[], options: ReadLogsOptions = {}): readonly Log[] {
  checkOptions('readLogs', options, { ...readerRules, nameOf: rule.callback }, guarded);
  warnOfSiblingOptions('readLogs', options);
  checkOptions('readLogs', { paths }, { paths: rule.required(rule.texts('logs')) });
  return readSources(logSourcesIn(paths, options), options);
}

/** Expands paths to distinct files. Throws LogProblem if a folder holds a log that its name would leave out. */
export function logSourcesIn(paths: readonly string[], options: ReadLogsOptions): readonly LogSource[] {
  const { nameOf = (path) => path } = options;
  const named = new Set(paths.map((path) => resolve(path)));
  const files = paths.flatMap((path) => {
    if (!statSync(path).isDirectory()) return [path];
    const entries = entriesOf(path);
    const logs = entries.filter(isLogFile);
    const known = new Set(logs);
    for (const entry of logs.length === 0 ? [] : entries) {
      const other = known.has(entry) ? undefined : logAt(entry, named, options);
      if (other !== undefined)
        throw new LogProblem(
          nameOf(other),
          `This looks like a log too, but only the .log, .jsonl and .ndjson files directly in ${nameOf(path)} are read. Name it as well, or move it away.`,
        );
    }
    return logs;
  });
  const distinct = new Map(files.map((file) => [resolve(file), file]));
  return [...distinct.values()].map((path) => fileSource(path, nameOf(path)));
}

function entriesOf(folder: string): readonly string[] {
  return readdirSync(folder)
    .sort()
    .map((name) => join(folder, name));
}

function isLogFile(path: string): boolean {
  return isLogName(basename(path)) && !statSync(path).isDirectory();
}

/** The first file with events at or below a path. The paths in `named` are read anyway. */
function logAt(
  path: string,
  named: ReadonlySet<string>,
  options: ReadLogsOptions,
  depth = 0,
): string | undefined {
  const status = statSync(path, { throwIfNoEntry: false });
  const name = basename(path);
  if (status === undefined || named.has(resolve(path))) return undefined;
  if (status.isDirectory()) {
    const isSearched = depth < probedDepth && name !== 'node_modules' && !name.startsWith('.');
    for (const entry of isSearched ? entriesOf(path) : []) {
      const found = logAt(entry, named, options, depth + 1);
      if (found !== undefined) return found;
    }
    return undefined;
  }
  if (!status.isFile() || neverLogs.test(name) || (depth > 0 && !isLogName(name))) return undefined;
  if (/\.(?:log|jsonl|ndjson)\b.*\.(?:zst|bz2|xz|zip|lz4)$/i.test(name)) return path;
  return hasEvents(path, options) ? path : undefined;
}

/** True if any line of a text file is an event, also after damaged ones. */
function hasEvents(path: string, options: ReadLogsOptions): boolean {
  const reader = readerFor(options);
  let parser = reader.open(path);
  const add = (line: string): void => {
    const { torn } = parser.log;
    if (succeeds(() => parser.add(line))) return;
    parser = reader.open(path);
    // The parser has refused the previous line.
    if (torn !== undefined) add(line);
  };
  let isFound = false;
  succeeds(() => {
    for (const line of linesOf(fileSource(path, path))()) {
      // A JSON document, such as a file of assumptions, may have a line that looks like a step.
      if (parser.lines === 0 && path.endsWith('.json') && !line.trimEnd().endsWith('}')) return;
      add(line);
      const { events, steps, starts } = parser.log;
      isFound = events.length + steps.length + starts.length > 0;
      if (isFound || line.includes('\0')) return;
    }
  });
  return isFound;
}

function succeeds(read: () => void): boolean {
  try {
    read();
    return true;
  } catch (error) {
    if (error instanceof LogProblem) return false;
    throw error;
  }
}

/** `keptMegabytes` limits the steps that stay in memory. Throws LogProblem or a file system error. */
export function readSources(
  sources: readonly LogSource[],
  options: ReadLogsOptions,
  keptMegabytes = Infinity,
): readonly Log[] {
  const { maxMegabytes } = options;
  const reader = readerFor(options);
  const files = sources.map((source) => {
    const read = linesOf(source);
    return { parser: reader.open(source.name), read, lines: read() };
  });
  let budget = maxMegabytes === undefined ? getHeapStatistics().heap_size_limit / 20 : maxMegabytes * 2 ** 20;
  let hasSteps = false;
  // Read in time order, so that all logs are cut at the same moment if the budget runs out.
  const open = new Agenda();
  const readLine = (file: (typeof files)[number]): void => {
    const { parser } = file;
    const { log } = parser;
    const line = file.lines.next();
    if (line.done === true || budget <= 0) {
      if (line.done !== true && hasSteps && maxMegabytes === undefined) parser.defer(file.read);
      else if (line.done !== true) {
        log.unread = { file: log.file, line: parser.lines + 1 };
        log.isLimited = maxMegabytes !== undefined;
      }
      return;
    }
    const { skipped } = log;
    parser.add(line.value);
    if (log.skipped === skipped) budget -= Math.max(line.value.length, leastLineCost);
    if (!hasSteps && log.steps.length > 0 && maxMegabytes === undefined)
      budget = Math.min(budget, keptMegabytes * 2 ** 20);
    hasSteps ||= log.steps.length > 0;
    const time = log.events.at(-1)?.time ?? Number(log.steps.at(-1)?.sequence ?? parser.lines);
    open.add(time < Infinity ? time : Number.MAX_VALUE, () => readLine(file));
  };
  for (const file of files) open.add(-Infinity, () => readLine(file));
  for (let next = open.first; next !== undefined; next = open.first) {
    next.cancel();
    next.action();
  }
  return files.map(({ parser }) => parser.log);
}

/** A reader warns of the options that are not its own. */
function readerFor({ toSteps, ignoredKeys, stepKey }: ReadLogsOptions): LogReader {
  return new LogReader({ toSteps, ignoredKeys, stepKey });
}
