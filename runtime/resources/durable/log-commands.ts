import { guarded } from '../../option-faults.ts';
import {
  add,
  asTuple,
  concat,
  emptyTuple,
  isRecord,
  requireValue,
  sameValue,
  subSeq,
  subtract,
  toTlaString,
} from '../../tla/index.ts';
import type { TlaRecord, TlaTuple, Value } from '../../tla/index.ts';
import { ResourceError } from '../errors.ts';
import { checkResourceOptions } from '../options.ts';
import { abbreviated } from '../variables/function-value.ts';

/** The spec's constants for the log commands. */
export interface LogCommands {
  /** `cmd` of `[cmd |-> LogConcat, entries |-> <<...>>]`: the entries are appended. */
  readonly concat: Value;
  /** `cmd` of `[cmd |-> LogPop, cnt |-> n]`: the last n entries are removed. */
  readonly pop: Value;
  /** `cmd` of `[cmd |-> LogDrop, cnt |-> n]`: the first n entries are removed, and counted as dropped. */
  readonly drop?: Value;
  /** `cmd` of `[cmd |-> LogReset, dropped |-> n]`: all entries are removed, and the log continues as if it had dropped n. */
  readonly reset?: Value;
}

/** The values that `PersistentLogConstantDefs` of `mpcal-ts/raftkvs` gives to LogConcat and LogPop. */
export const defaultCommands: LogCommands = { concat: 'log_concat', pop: 'log_pop' };

/** A log as a section sees it. Positions count from 1, dropped entries included. */
export interface LogState {
  readonly entries: TlaTuple;
  /** Number of entries that were dropped from the beginning. */
  readonly dropped: number;
  /** Entries up to this position are as they were when the section began. */
  readonly unchanged: number;
}

/** Throws RESOURCE_BAD_OPTION if two commands have the same value. */
export function checkCommands(commands: LogCommands): void {
  checkResourceOptions(
    'a persistent log',
    commands,
    { concat: true, pop: true, drop: true, reset: true },
    guarded,
  );
  const tags = [commands.concat, commands.pop, commands.drop, commands.reset].filter(
    (tag) => tag !== undefined,
  );
  for (const tag of tags) requireValue(tag, 'a command of a persistent log');
  if (tags.some((tag, position) => tags.slice(0, position).some((other) => sameValue(tag, other))))
    throw new ResourceError('RESOURCE_BAD_OPTION', 'the commands of a persistent log have to differ');
}

/** Applies a command. Returns the same object if nothing changes, which avoids a sync. */
export function obey(commands: LogCommands, command: Value, log: LogState): LogState {
  const tag = isRecord(command) ? command.get('cmd') : undefined;
  const next = isRecord(command) && tag !== undefined ? changed(commands, tag, command, log) : undefined;
  if (next === undefined) throw unknownCommand(commands, command);
  return next;
}

function changed(commands: LogCommands, tag: Value, command: TlaRecord, log: LogState): LogState | undefined {
  if (sameValue(tag, commands.concat)) {
    const entries = command.get('entries');
    return entries === undefined ? undefined : appended(log, entries);
  }
  if (sameValue(tag, commands.pop)) {
    const count = command.get('cnt');
    return count === undefined ? undefined : popped(log, count);
  }
  if (commands.drop !== undefined && sameValue(tag, commands.drop)) {
    const count = command.get('cnt');
    return count === undefined ? undefined : withoutFirst(log, count);
  }
  if (commands.reset !== undefined && sameValue(tag, commands.reset)) {
    const dropped = command.get('dropped');
    return isNatural(dropped) ? startedAfter(log, dropped) : undefined;
  }
  return undefined;
}

function appended(log: LogState, entries: Value): LogState {
  // Leaders send empty entries all the time.
  return asTuple(entries).length === 0
    ? log
    : { entries: asTuple(concat(log.entries, entries)), dropped: log.dropped, unchanged: log.unchanged };
}

function popped(log: LogState, count: Value): LogState {
  if (count === 0) return log;
  const entries = asTuple(subSeq(log.entries, 1, subtract(log.entries.length, count)));
  if (entries.length === log.entries.length) return log;
  return { ...log, entries, unchanged: Math.min(log.unchanged, log.dropped + entries.length) };
}

function withoutFirst(log: LogState, count: Value): LogState {
  if (count === 0) return log;
  const { length } = log.entries;
  const entries = asTuple(subSeq(log.entries, add(count, 1), length));
  return entries.length === length
    ? log
    : { ...log, entries, dropped: log.dropped + length - entries.length };
}

function startedAfter(log: LogState, dropped: number): LogState {
  if (log.entries.length === 0 && log.dropped === dropped) return log;
  return { entries: emptyTuple, dropped, unchanged: Math.min(log.unchanged, dropped) };
}

function isNatural(value: Value | undefined): value is number {
  return typeof value === 'number' && value >= 0;
}

function unknownCommand(commands: LogCommands, command: Value): ResourceError {
  const forms = [
    `[cmd |-> ${toTlaString(commands.concat)}, entries |-> <<...>>]`,
    `[cmd |-> ${toTlaString(commands.pop)}, cnt |-> n]`,
  ];
  if (commands.drop !== undefined) forms.push(`[cmd |-> ${toTlaString(commands.drop)}, cnt |-> n]`);
  if (commands.reset !== undefined) forms.push(`[cmd |-> ${toTlaString(commands.reset)}, dropped |-> n]`);
  return new ResourceError(
    'RESOURCE_BAD_VALUE',
    `a persistent log takes ${forms.join(' or ')}, but ${abbreviated(command)} is written to it`,
  );
}
