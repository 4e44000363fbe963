/**
 * Reads the logs of programs that PGo has compiled.
 *
 * They have no header, no lives and no choices. Each line is one attempt with all its accesses, also those to local
 * variables. The label is a read of the variable `.pc`, and the next label is a write to it.
 */
import type { Value } from '../../../../runtime/tla/index.ts';
import type { ClockEntry, LogPlace, LoggedAccess, LoggedEvent } from '../log.ts';
import { LogProblem } from '../log.ts';
import type { Fields, Interner } from './fields.ts';
import { badField, isCount, isFields, listIn, textIn } from './fields.ts';

/** Reads one line of a log that PGo recorded. Go writes an empty list as null. */
export function pgoEvent(fields: Fields, place: LogPlace, interner: Interner): LoggedEvent {
  const { archetypeName, self, csElements, clock, isAbort = false, endTime } = fields;
  if (typeof isAbort !== 'boolean') throw badField('isAbort', 'true or false', place);
  const accesses = listIn(csElements, 'csElements', place).map((element) =>
    accessOf(element, place, interner),
  );
  const labels = accesses.filter(({ variable }) => variable === '.pc');
  const label = labels.find(({ kind }) => kind === 'read')?.value;
  const next = labels.findLast(({ kind }) => kind === 'write')?.value;
  if (typeof label !== 'string' || (next !== undefined && typeof next !== 'string'))
    throw new LogProblem(
      place,
      'The event has no label. It must read .pc, with a value such as "AClient.start".',
    );
  return {
    context: interner.context(textIn(archetypeName, 'archetypeName', place), self, '', place),
    place,
    label,
    next: isAbort ? undefined : next,
    isAborted: isAbort,
    accesses: accesses.filter(({ variable }) => variable !== '.pc'),
    clock: listIn(clock === null ? [] : clock, 'clock', place).map((entry) =>
      clockEntry(entry, place, interner),
    ),
    choices: [],
    time: typeof endTime === 'string' ? millisecondsOf(endTime) : 0,
  };
}

/** Keeps the digits after the milliseconds, which `Date.parse` drops. */
function millisecondsOf(time: string): number {
  return (Date.parse(time) || 0) + Number(`0.${/\.\d{3}(\d+)/.exec(time)?.[1] ?? 0}`);
}

function accessOf(element: unknown, place: LogPlace, interner: Interner): LoggedAccess {
  if (!isFields(element)) throw badField('csElements', 'a list of objects', place);
  const { tag, name, indices, value, oldValue = null } = element;
  if (tag !== 'read' && tag !== 'write') throw badField('tag', '"read" or "write"', place);
  if (!isFields(name)) throw badField('name', 'an object with a prefix and a name', place);
  const prefix = textIn(name['prefix'] ?? '', 'prefix', place);
  const own = textIn(name['name'], 'name', place);
  const valueOf = (text: unknown, field: string): Value =>
    interner.value(withEmptyFunctions(text), field, place);
  return {
    kind: tag,
    variable: interner.name(prefix === '' ? own : `${prefix}.${own}`, 'name', place),
    indices: listIn(indices ?? [], 'indices', place).map((index) => valueOf(index, 'indices')),
    value: valueOf(value, 'value'),
    old: oldValue === null ? undefined : valueOf(oldValue, 'oldValue'),
    isMessage: undefined,
  };
}

/** PGo writes an empty function as `[x \in {} |-> x]`. The pattern passes over strings. */
function withEmptyFunctions(text: unknown): unknown {
  if (typeof text !== 'string' || !text.includes('\\in')) return text;
  return text.replace(
    /("(?:[^"\\]|\\.)*")|\[x \\in \{\} \|-> x\]/g,
    (_, string = '<<>>') => string as string,
  );
}

function clockEntry(entry: unknown, place: LogPlace, interner: Interner): ClockEntry {
  const [process, count] = Array.isArray(entry) ? (entry as unknown[]) : [];
  const [archetype, self] = Array.isArray(process) ? (process as unknown[]) : [];
  if (typeof archetype !== 'string' || !isCount(count))
    throw badField('clock', 'a list of [[archetype, self], count]', place);
  return { context: interner.context(archetype, self, '', place), count };
}
