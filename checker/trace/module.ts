import { TlaParseError, parseTlaValue, toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { stepName } from './text.ts';
import type { WritableTrace, TraceStep } from './trace.ts';

/** A trace as a TLA+ module, with a configuration that assigns its constants. */
export interface TraceModule {
  readonly module: string;
  readonly config: string;
}

/** The names of the module's definitions. */
type Names = Readonly<Record<'trace' | 'loop' | 'position' | 'init' | 'next' | 'spec', string>>;

/** The variables of a state, with their values in TLA+ notation. */
type StateTexts = readonly (readonly [variable: string, text: string])[];

/**
 * Writes a trace as a module. `Trace` is a sequence of records, one per state. For an infinite trace, `Loop` is the
 * one-based index at which the loop starts. `Spec` steps through the states, so that TLC can evaluate invariants and
 * expressions on them. A name that clashes with one in the spec gets a trailing underscore.
 *
 * Model values become constants. Values without a TLA+ literal, such as functions on infinite sets, become descriptive
 * strings.
 */
export function traceToModule(trace: WritableTrace, name: string): TraceModule {
  const states = trace.states.map(({ values }): StateTexts =>
    [...values].map(([variable, value]) => [variable, textOf(value)]),
  );
  const texts = states.flatMap((fields) => fields.map(([, text]) => withoutStrings(text)));
  const modelValues = [...new Set(texts.flatMap(modelValuesIn))].toSorted();
  const names = namesBeside([...trace.variables, ...modelValues]);
  const loop = loopOf(trace);
  const shown = states.map((fields, index) => stateText(trace.states[index]?.step, index, fields));
  const module = [
    `---- MODULE ${name} ----`,
    `\\* ${writtenBy}: ${oneLine(titleOf(trace))}`,
    `EXTENDS ${modulesFor(texts).join(', ')}`,
    ...(modelValues.length === 0 ? [] : [`CONSTANTS ${modelValues.join(', ')}`]),
    '',
    `${names.trace} == <<\n${shown.join(',\n')}\n>>`,
    ...(loop === undefined ? [] : ['', `${names.loop} == ${loop}`]),
    '',
    ...walk(trace, names),
    '====',
    '',
  ];
  const config = [
    `\\* ${writtenBy}`,
    `SPECIFICATION ${names.spec}`,
    'CHECK_DEADLOCK FALSE',
    ...(modelValues.length === 0 ? [] : ['CONSTANTS', ...modelValues.map((each) => `  ${each} = ${each}`)]),
    '',
  ];
  return { module: module.join('\n'), config: config.join('\n') };
}

/** A specification whose only behaviour is the trace. */
function walk({ states, variables, ...trace }: WritableTrace, names: Names): readonly string[] {
  const { position } = names;
  const all = [...variables, position].join(', ');
  const isLast = `${position} = ${states.length}`;
  const step =
    loopOf({ states, variables, ...trace }) === undefined
      ? [`  /\\ ~(${isLast})`, `  /\\ ${position}' = ${position} + 1`]
      : [`  /\\ ${position}' = IF ${isLast} THEN ${names.loop} ELSE ${position} + 1`];
  return [
    `VARIABLES ${all}`,
    '',
    `${names.init} ==`,
    `  /\\ ${position} = 1`,
    ...variables.map((each) => `  /\\ ${each} = ${names.trace}[1].${each}`),
    '',
    `${names.next} ==`,
    ...step,
    ...variables.map((each) => `  /\\ ${each}' = ${names.trace}[${position}'].${each}`),
    '',
    `${names.spec} == ${names.init} /\\ [][${names.next}]_<<${all}>>`,
  ];
}

/** The standard modules that the values need. */
function modulesFor(texts: readonly string[]): readonly string[] {
  const uses = (pattern: RegExp): boolean => texts.some((text) => pattern.test(text));
  return [
    'Integers',
    ...(uses(/\bReal\b/) ? ['Reals'] : []),
    ...(uses(/\bSeq\(/) ? ['Sequences'] : []),
    ...(uses(/:>/) ? ['TLC'] : []),
  ];
}

/** A marker at the top of both files. It identifies files that may be overwritten. */
export const writtenBy = 'A trace that mpcal-ts wrote';

function titleOf({ spec, result, violated }: WritableTrace): string {
  return `${result}${violated === undefined ? '' : ` ${violated}`} of ${spec}`;
}

function loopOf({ end, states }: WritableTrace): number | undefined {
  if (end?.kind === 'lasso') return end.backTo + 1;
  return end?.kind === 'stuttering' ? states.length : undefined;
}

function stateText(step: TraceStep | undefined, index: number, fields: StateTexts): string {
  const what = step === undefined ? 'initial' : `${stepName(step)} at ${step.label}`;
  const shown = fields.map(([variable, text]) => `${variable} |-> ${text}`).join(',\n    ');
  return `  \\* ${index + 1}: ${oneLine(what)}\n  [ ${shown} ]`;
}

/** Makes a text safe for a line comment. */
function oneLine(text: string): string {
  return text.replace(/\s+/g, ' ');
}

function textOf(value: Value): string {
  const text = toTlaString(value);
  try {
    parseTlaValue(text);
    return text;
  } catch (error) {
    if (!(error instanceof TlaParseError)) throw error;
    return toTlaString(text);
  }
}

function withoutStrings(text: string): string {
  return text.replace(/"(?:[^"\\]|\\.)*"/g, '""');
}

const words: ReadonlySet<string> = new Set([
  'TRUE', 'FALSE', 'SUBSET', 'UNION', 'BOOLEAN', 'STRING', 'Nat', 'Int', 'Real', 'Seq',
]); // prettier-ignore

/** Finds the model values in the text of a value, skipping field names. Strings must already have been removed. */
function modelValuesIn(text: string): readonly string[] {
  const names = text.matchAll(/(?<![\\\w])(\w*[A-Za-z_]\w*)(?!\w|\s*\|->|\s*:(?!>))/g);
  return [...names].map((match) => match[1] ?? '').filter((name) => !words.has(name));
}

/** The default names, with underscores appended to avoid clashes. */
function namesBeside(taken: readonly string[]): Names {
  const all = new Set(taken);
  const free = (wanted: string): string => {
    let name = wanted;
    while (all.has(name)) name += '_';
    return name;
  };
  return {
    trace: free('Trace'),
    loop: free('Loop'),
    position: free('Position'),
    init: free('Init'),
    next: free('Next'),
    spec: free('Spec'),
  };
}
