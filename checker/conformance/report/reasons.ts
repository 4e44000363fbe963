/**
 * Turns a `Mismatch` into a `Reason`: a sentence in the user's terms, with its place in the spec and the choices that
 * led there. For example:
 *
 *   ARelay.net[1] is 7 in the spec; the log has 8
 */
import type { Span } from '../../../compiler/internals.ts';
import { spanText } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { TlaEvaluationError, toTlaString } from '../../../runtime/tla/index.ts';
import { differences, placeOf } from '../../trace/index.ts';
import type { SourcePosition } from '../../trace/index.ts';
import type { BoundEvent } from '../binding/bound-event.ts';
import type { LoadedProgram } from '../../model/internals.ts';
import type { LoggedValue } from '../logs/log.ts';
import { Digest, accessName, loggedText } from '../logs/log.ts';
import type { Mismatch } from '../replay/mismatch.ts';
import type { SharedVariable } from '../binding/process-variables.ts';
import type { Reason } from './report.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';

/** Longer values are compared part by part. */
const longestValue = 100;
const mostDifferences = 4;
const charactersBeforeDifference = 30;

/**
 * Describes the mismatch that the replayer has just reported. The replayer must use a detailed program, and must not
 * have run anything since.
 */
export function reasonOf(
  event: BoundEvent,
  mismatch: Mismatch,
  replayer: EventReplayer,
  { choices, refusals, waits }: LoadedProgram,
  events: readonly (readonly BoundEvent[])[],
): Reason {
  const { machine, sections } = replayer;
  const { noted, refusal, wait } = machine;
  const label = event.step === undefined ? undefined : sections.steps[event.step]?.span;
  const span = refusals[refusal ?? -1] ?? label;
  const waited = wait && waits[wait.number];
  // A wrong written value comes from the section. Other mismatches of values come from the variable.
  const isOfVariable =
    mismatch.kind === 'value' && (mismatch.access.kind === 'read' || mismatch.found === undefined);
  const variable = isOfVariable
    ? replayer.variables[event.process]?.get(mismatch.access.variable)
    : undefined;
  const macro = variable?.kind === 'shared' ? variable.macro : undefined;
  const isFromOutside =
    mismatch.kind === 'value' &&
    mismatch.access.kind === 'read' &&
    variable?.kind === 'shared' &&
    !isWritten(variable, events, replayer, event.process);
  return {
    input: isFromOutside ? variable.names[0] : undefined,
    macro: macro && { name: macro.name, place: placeOf(macro.span) },
    message: mismatchMessage(event, mismatch),
    place: failurePlace(mismatch) ?? (span && placeOf(span)),
    condition: waited && {
      ...quoted(waited.expression.span),
      values: waited.reads.flatMap((read, position) => {
        const value = evaluated(wait?.values[position]);
        return value === undefined ? [] : [{ name: nameOf(read), value: shortened(toTlaString(value)) }];
      }),
    },
    choices: noted.flatMap(({ number, value }) => {
      const choice = choices[number];
      return choice === undefined ? [] : [choiceText(choice, value)];
    }),
  };
}

/** True if the run writes a variable. A mapped one may be an input although its own process writes it too. */
function isWritten(
  { slot, macro }: SharedVariable,
  events: readonly (readonly BoundEvent[])[],
  { variables }: EventReplayer,
  reader: number,
): boolean {
  return events.some(
    (own, process) =>
      (process !== reader || macro === undefined) &&
      own.some(({ shared }) =>
        shared.some(
          ({ kind, variable }) => kind === 'write' && variables[process]?.get(variable)?.slot === slot,
        ),
      ),
  );
}

export function choiceText({ kind, name, span }: LoadedProgram['choices'][number], value: Value): string {
  if (kind === 'with') return `${name ?? ''} = ${shortened(toTlaString(value))}`;
  return `branch ${Number(value) + 1} of either (line ${placeOf(span).line})`;
}

/** The number of differences between the spec's value and the logged one. */
export function distanceOf(mismatch: Mismatch): number {
  if (mismatch.kind !== 'value') return 0;
  const { access, found } = mismatch;
  if (found === undefined) return Infinity;
  if (access.value instanceof Digest) return 1;
  return differences(new Map([['', found]]), new Map([['', access.value]])).length;
}

function mismatchMessage(event: BoundEvent, mismatch: Mismatch): string {
  const { label } = event;
  switch (mismatch.kind) {
    case 'label':
      if (mismatch.when === 'after')
        return `step ${label} leads to ${mismatch.found}; the log continues at ${event.next ?? ''}`;
      if (event.step === undefined)
        return `the spec has no label ${event.logged.label}; the log may be from another version`;
      return `the process is at ${mismatch.found}; the log has a step of ${label}`;
    case 'local': {
      const { access, found, when } = mismatch;
      if (found === undefined) return `${accessName(access)} does not exist in the spec`;
      return contrast(accessName(access), when === 'before' ? 'is' : 'becomes', found, access.value);
    }
    case 'value': {
      const { access, found } = mismatch;
      const name = accessName(access);
      if (found === undefined)
        return access.kind === 'read'
          ? `${name} cannot be read now; the log read ${shortened(loggedText(access.value))}`
          : `${name} cannot be written now; the log wrote ${shortened(loggedText(access.value))}`;
      return contrast(name, access.kind === 'read' ? 'is' : 'is set to', found, access.value);
    }
    case 'unlogged': {
      const { access, value } = mismatch;
      const name = accessName(access);
      const text = value === undefined ? '' : ` ${shortened(toTlaString(value))}`;
      return access.kind === 'read'
        ? `the step reads ${name}; the log does not`
        : `the step sets ${name} to${text}; the log does not`;
    }
    case 'missing': {
      const { kind, value } = mismatch.access;
      const name = accessName(mismatch.access);
      const text = shortened(loggedText(value));
      return kind === 'read'
        ? `the log read ${text} from ${name}; the step does not read it`
        : `the log has set ${name} to ${text}; the step does not`;
    }
    case 'enabled':
      return 'the step is enabled in the spec; the program found one of its conditions false';
    case 'blocked':
      return 'the step is blocked';
    case 'failure':
      return (mismatch.error.message.split('\n')[0] ?? '').trim();
  }
}

/** Sets the spec's value against the logged one. For long values, it names only the parts that differ. */
function contrast(name: string, verb: string, found: Value, logged: LoggedValue): string {
  const texts = [found, logged].map(loggedText);
  if (texts.every(({ length }) => length <= longestValue))
    return `${name} ${verb} ${texts[0] ?? ''} in the spec; the log has ${texts[1] ?? ''}`;
  if (logged instanceof Digest)
    return `${name} ${verb} ${shortened(texts[0] ?? '')} in the spec; the log has another value`;
  const changes = differences(new Map([[name, found]]), new Map([[name, logged]]));
  const shown = changes.slice(0, mostDifferences).map(({ path, before, after }) => {
    const [inSpec, inLog] = aroundDifference(
      before === undefined ? 'absent' : toTlaString(before),
      after === undefined ? 'absent' : toTlaString(after),
    );
    return `${path} ${verb} ${inSpec} in the spec; the log has ${inLog}`;
  });
  const others = changes.length - shown.length;
  return shown.join('; ') + (others > 0 ? `; and ${others} other differences` : '');
}

/** Shortens two texts, but keeps the first place where they differ, such as the end of a log that has lost an entry. */
function aroundDifference(first: string, second: string): readonly [string, string] {
  let common = 0;
  while (common < first.length && first[common] === second[common]) common += 1;
  if (common < longestValue - 1) return [shortened(first), shortened(second)];
  const start = common - charactersBeforeDifference;
  return [shortened(`…${first.slice(start)}`), shortened(`…${second.slice(start)}`)];
}

export function shortened(text: string): string {
  return text.length <= longestValue ? text : `${text.slice(0, longestValue - 1)}…`;
}

export function quoted(span: Span): { readonly text: string; readonly place: SourcePosition } {
  return { text: spanText(span).replace(/\s+/g, ' '), place: placeOf(span) };
}

function failurePlace(mismatch: Mismatch): SourcePosition | undefined {
  if (mismatch.kind !== 'failure' || !(mismatch.error instanceof TlaEvaluationError)) return undefined;
  const { site } = mismatch.error;
  return site && { file: site.file, line: site.line, column: site.column };
}

/** The name of a variable, or of the temporary that holds a read. */
function nameOf(read: object): string {
  if ('name' in read && typeof read.name === 'string') return read.name;
  return 'hint' in read && typeof read.hint === 'string' ? read.hint : '';
}

/** Forces a lazy binding, which is stored as a function. */
function evaluated(value: unknown): Value | undefined {
  if (typeof value !== 'function') return value as Value | undefined;
  try {
    return (value as () => Value)();
  } catch (error) {
    if (error instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}
