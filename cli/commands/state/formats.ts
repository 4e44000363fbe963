/** The texts of `state`. Stored ids, errors and values come from outside, so none of them reaches a terminal unescaped. */
import { instanceStatuses } from '../../../runtime/node/instances/table.ts';
import type { InstanceStatus } from '../../../runtime/node/instances/table.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { toJson } from '../../../runtime/tla/modules/json.ts';
import { isStackOverflow, textOf } from '../../../runtime/tla/value.ts';
import type { Item } from './items.ts';

export type Counts = ReadonlyMap<string, Readonly<Record<InstanceStatus, number>>>;

/** The persistent variables. A value and a structure may have the same name. */
export type Variables = readonly (readonly [name: string, value: Value])[];

/** Prints a list a page at a time. */
export interface ListFormat {
  page(items: readonly Item[]): string;
  /** @param more True if `--limit` has left some out. */
  end(more: boolean, variables: Variables): string;
}

const longestDetail = 100;

/** Escapes control characters, line separators and the marks that reorder text. JSON stays JSON, if it is one line. */
export function printable(text: string): string {
  return text.replace(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu, (character) =>
    character === '\n' ? '\\n' : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** A column widens when a later page needs it to. */
export class Columns {
  private readonly widths: number[] = [];

  lines(rows: readonly (readonly string[])[]): string {
    const { widths } = this;
    const escaped = rows.map((row) => row.map(printable));
    for (const row of escaped)
      for (const [column, cell] of row.entries()) widths[column] = Math.max(widths[column] ?? 0, cell.length);
    const lineOf = (row: string[]): string => row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join('  ');
    return escaped.map((row) => `${lineOf(row).trimEnd()}\n`).join('');
  }
}

/** A spec may wait for a time that no Date can hold. */
function timeOf(unixMilliseconds: number | undefined): string | undefined {
  if (unixMilliseconds === undefined) return undefined;
  const date = new Date(unixMilliseconds);
  return Number.isNaN(date.getTime()) ? String(unixMilliseconds) : date.toISOString();
}

function assignments(variables: Readonly<Record<string, Value>>): string[] {
  return Object.entries(variables).map(([name, value]) => `${name} = ${textOf(value)}`);
}

/** The first line of an error. For a state that does not fit, that only introduces the differences. */
function summaryOf(error: string): string {
  const [first = '', ...rest] = error.split('\n');
  const listed = first.includes(' cannot resume from ')
    ? rest.flatMap((line) => /^ +- (.*)/.exec(line)?.[1] ?? [])
    : [];
  return listed.length === 0 ? first : `cannot resume: ${listed.join('; ')}`;
}

export function tableFormat(): ListFormat {
  const columns = new Columns();
  const heads = [['NAME', 'ID', 'STATUS', 'LABEL', 'LINE', 'DEADLINE', 'ERROR OR VARIABLES']];
  const rowOf = ({ name, id, status, label, state, place, deadline, error }: Item): string[] => {
    const detail = (error && summaryOf(error)) ?? assignments(state.variables).join(', ');
    return [name, id, status, label, place ?? '-', timeOf(deadline) ?? '-', cut(detail)];
  };
  return {
    page: (items) => (items.length === 0 ? '' : columns.lines([...heads.splice(0), ...items.map(rowOf)])),
    end: (_, variables) => variablesText(variables, heads.length === 0 ? '\n' : '', cut),
  };
}

function cut(detail: string): string {
  return detail.length > longestDetail ? `${detail.slice(0, longestDetail - 3)}...` : detail;
}

function variablesText(
  variables: Variables,
  separator: string,
  shown = (text: string): string => text,
): string {
  const rows = variables.map(([name, value]) => [name, shown(textOf(value))]);
  return rows.length === 0 ? '' : separator + new Columns().lines([['VARIABLE', 'VALUE'], ...rows]);
}

export function detailFormat(): ListFormat {
  let separator = '';
  const detailsOf = ({ name, id, status, label, state, place, deadline, error, ...times }: Item): string => {
    const fields = Object.entries({
      name: [name],
      id: [id],
      archetype: state.archetype === '' ? [] : [`${state.archetype}, version ${state.version}`],
      status: [status],
      label: [label],
      line: [place],
      started: [timeOf(times.startedAt)],
      changed: [timeOf(times.changedAt)],
      deadline: [timeOf(deadline)],
      error: error?.split('\n') ?? [],
      tasks: state.tasks,
      variables: assignments(state.variables),
      calls: state.calls.flatMap((call) => [
        `${call.procedure} at ${call.label}`,
        ...assignments(call.variables).map((line) => `  ${line}`),
      ]),
    });
    const rows = fields.flatMap(([field, lines]) =>
      lines.flatMap((line, index) => (line === undefined ? [] : [[index === 0 ? field : '', line]])),
    );
    const text = separator + new Columns().lines(rows);
    separator = '\n';
    return text;
  };
  return {
    page: (items) => items.map(detailsOf).join(''),
    end: (_, variables) => variablesText(variables, separator),
  };
}

/** One document, with a line for each item. A failure leaves it unfinished, so that no script takes it for the whole. */
export function jsonFormat(): ListFormat {
  const head = '{"schema":1,"instances":[';
  let isFirst = true;
  const lineOf = ({
    kind,
    name,
    id,
    status,
    label,
    state,
    place,
    deadline,
    error,
    ...times
  }: Item): string => {
    const { startedAt = null, changedAt = null } = times;
    const { archetype, version, tasks } = state;
    const calls = state.calls.map((call) =>
      withMembers({ procedure: call.procedure, label: call.label }, variablesJson(call.variables)),
    );
    const plain = { kind, name, id, archetype, version, status, label };
    const text = withMembers(
      {
        ...plain,
        place: place ?? null,
        deadline: deadline ?? null,
        error: error ?? null,
        startedAt,
        changedAt,
        tasks,
      },
      `${variablesJson(state.variables)},"calls":[${calls.join(',')}]`,
    );
    const before = isFirst ? head : ',';
    isFirst = false;
    return `${before}\n${printable(text)}`;
  };
  return {
    page: (items) => items.map(lineOf).join(''),
    end(more, variables) {
      const lines = variables.map(([name, value]) =>
        printable(withMembers({ name }, `"value":${jsonOf(name, value)}`)),
      );
      const stored = lines.length === 0 ? '' : `"variables":[\n${lines.join(',\n')}\n],`;
      return `${isFirst ? head : '\n'}],${stored}"more":${more}}\n`;
    },
  };
}

function jsonOf(name: string, value: Value): string {
  try {
    return toJson(value);
  } catch (cause) {
    if (!isStackOverflow(cause)) throw cause;
    throw new Error(`${name} is nested too deeply for JSON. Leave out --json to see the rest.`, { cause });
  }
}

function withMembers(object: object, members: string): string {
  return `${JSON.stringify(object).slice(0, -1)},${members}}`;
}

function variablesJson(variables: Readonly<Record<string, Value>>): string {
  const members = Object.entries(variables).map(
    ([name, value]) => `${JSON.stringify(name)}:${jsonOf(name, value)}`,
  );
  return `"variables":{${members.join(',')}}`;
}

export function countsText(counts: Counts, only: InstanceStatus | undefined, json: boolean): string {
  const statuses = only === undefined ? instanceStatuses : [only];
  if (json) {
    const rows = [...counts].map(([name, count]) => ({
      name,
      ...Object.fromEntries(statuses.map((status) => [status, count[status]])),
    }));
    return `${printable(JSON.stringify({ schema: 1, counts: rows }))}\n`;
  }
  return new Columns().lines([
    ['NAME', ...statuses.map((status) => status.toUpperCase())],
    ...[...counts].map(([name, count]) => [name, ...statuses.map((status) => String(count[status]))]),
  ]);
}
