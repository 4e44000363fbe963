import type { RecordedTrace, TimedProgress } from '../../../../checker/index.ts';
import { TlaParseError, parseTlaValue } from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { code, readTlcMessages, wordsOf } from './messages.ts';
import type { TlcMessage, TlcPrint } from './messages.ts';

/** The parts of TLC's tool-mode output that reports use. */
export interface TlcOutput {
  /** Undefined if TLC reached no verdict, and `incomplete` if it found no state. */
  readonly result: RecordedTrace['result'] | 'ok' | 'assumption' | 'incomplete' | undefined;
  readonly violated: string | undefined;
  readonly isLiveness: boolean;
  /** TLC's description of the violation. */
  readonly message: string | undefined;
  /** The reason that TLC or Java gave for reaching no verdict. May be empty. */
  readonly failure: string;
  readonly distinct: number;
  readonly generated: number;
  readonly depth: number;
  /** The number of distinct initial states. */
  readonly initial: number;
  /** The output of the spec's print statements. */
  readonly printed: string;
  /** The number of worker threads that joined in distributed mode. */
  readonly registered: number;
  readonly warnings: readonly string[];
  /** The states as TLC printed them, without their numbers. */
  readonly stateTexts: readonly string[];
  /** The parsed states. Undefined if there are none or one cannot be parsed. */
  readonly trace: RecordedTrace | undefined;
}

/** Errors of the machine, such as a full heap or disk. They say nothing about the spec. */
const systemErrors = [1001, 1002, 1003, 2125, 2127, 2129, 2160, 2161, 2163, 2167, 2174, 2175];

/** Parses TLC's tool-mode output and Java's standard error. */
export function readTlcOutput(text: string, errors = ''): TlcOutput {
  const print = readTlcMessages(text);
  const { messages } = print;
  const last = (...codes: readonly number[]): string =>
    messages.findLast((message) => codes.includes(message.code))?.text ?? '';
  const error = messages.find(({ kind }) => kind === 'error');
  const stateTexts = statesIn(messages, error);
  // If TLC was stopped, only its last progress report is available.
  const progress = progressIn(last(code.progress));
  const { generated, distinct } = last(code.statistics) === '' ? progress : progressIn(last(code.statistics));
  const depth = /search is ([\d,]+)/.exec(last(code.depth))?.[1];
  const initial = /([\d,]+) of them distinct|([\d,]+) distinct state/.exec(
    last(code.initialStates, code.initialStatesUnderConstraint),
  );
  const figures = {
    distinct,
    generated,
    depth: depth === undefined ? progress.depth : count(depth),
    initial: count(initial?.[1] ?? initial?.[2]),
  };
  const verdict = verdictIn(messages, error, figures);
  return {
    ...verdict,
    // TLC prints no statistics for a violation in an initial state, but it has seen at least that state.
    ...(error !== undefined && stateTexts.length === 1 && figures.generated === 0 ? oneState : figures),
    failure:
      verdict.result === undefined ? failureIn(wordsOf({ rest: `${print.rest}\n${errors}` }), error) : '',
    printed: print.printed,
    registered: messages.filter((message) => message.code === code.threadJoined).length,
    warnings: warningsIn(print),
    stateTexts,
    trace: traceOf(verdict, stateTexts, endIn(messages)),
  };
}

function warningsIn({ messages, rest }: TlcPrint): readonly string[] {
  // General warnings are about lost workers, which `check` has already reported.
  const warnings = messages.filter((message) => message.kind === 'warning' && message.code !== code.general);
  return [
    ...new Set(warnings.map(({ text }) => text.replace(/\s+/g, ' '))),
    ...(/Failed to connect from .* to the fp server/.test(rest)
      ? ['A set of fingerprints was lost. Some states were explored again, so the counts are wrong.']
      : []),
  ];
}

/** Parses a progress report, such as `Progress(7) at ...: 1,200 states generated (600 s/min), 300 distinct ...`. */
export function progressIn(text: string): TimedProgress {
  const before = (words: string): number => count(new RegExp(`(\\d[\\d,.]*)${words}`).exec(text)?.[1]);
  return {
    depth: before('\\)'),
    generated: before(' states generated'),
    distinct: before(' distinct'),
    queued: before(' states left'),
    generatedPerSecond: before(' s/min') / 60,
    elapsedMilliseconds: 0,
  };
}

const oneState = { distinct: 1, generated: 1, depth: 1, initial: 1 };

function count(digits: string | undefined): number {
  return digits === undefined ? 0 : Number(digits.replace(/\D/g, ''));
}

// --- the verdict ---

type Verdict = Pick<TlcOutput, 'result' | 'violated' | 'isLiveness' | 'message'>;

/** The first error decides the verdict; later ones only describe it. */
function verdictIn(
  messages: readonly TlcMessage[],
  error: TlcMessage | undefined,
  { distinct }: Pick<TlcOutput, 'distinct'>,
): Verdict {
  const none: Verdict = { result: undefined, violated: undefined, isLiveness: false, message: undefined };
  if (error !== undefined) {
    const isAboutChecking =
      [code.assumption, code.assumptionFailed].some((each) => each === error.code) ||
      messages.some((message) => message.code === code.computingInitialStates);
    return isAboutChecking ? { ...none, ...verdictOf(error) } : none;
  }
  if (!messages.some((message) => message.code === code.success)) return none;
  return { ...none, result: distinct > 0 ? 'ok' : 'incomplete' };
}

function verdictOf(error: TlcMessage): Partial<Verdict> {
  const message = readable(error);
  const named = (pattern: RegExp): string | undefined => pattern.exec(message)?.[1];
  if (systemErrors.includes(error.code)) return {};
  switch (error.code) {
    case code.assumption:
      return { result: 'assumption', message };
    case code.postcondition:
      return { result: 'assumption', message, violated: named(/^Postcondition (\S+)/) };
    case code.noInitialState:
      return { result: 'incomplete' };
    case code.invariant:
    case code.invariantInitial:
      return { result: 'invariant', message, violated: named(/^Invariant (.+?) is violated/) };
    case code.actionProperty:
    case code.propertyInitial:
      return { result: 'property', message, violated: named(/property (\S+) is violated/i) };
    case code.temporal:
      return {
        result: 'property',
        message,
        isLiveness: true,
        violated: named(/^Temporal property (\S+) was violated/),
      };
    case code.deadlock:
      return { result: 'deadlock', message };
    case code.assertion:
      return { result: 'assert', message };
    case code.general:
    case code.firstState:
      return generalVerdict(message);
    default:
      return { result: 'error', message };
  }
}

/** Classifies an exception. Distributed workers report violations as exceptions. */
function generalVerdict(message: string): Partial<Verdict> {
  if (/OutOfMemoryError|No space left on device/.test(message)) return {};
  if (/first argument of Assert evaluated to FALSE/.test(message)) return { result: 'assert', message };
  const [, kind, violated] = /^Error: (Invariant|Implied-init) (.+?) is violated/.exec(message) ?? [];
  if (kind !== undefined)
    return { result: kind === 'Invariant' ? 'invariant' : 'property', message, violated };
  return { result: /^Error: deadlock reached/.test(message) ? 'deadlock' : 'error', message };
}

/** Strips TLC's exception boilerplate from an error, and also the state, which is shown separately. */
function readable({ text }: TlcMessage): string {
  return text
    .replace(/^TLC threw an unexpected exception\.[^]*?The exception was an? \S+\r?\n: /, '')
    .replace(/( initial state):\s*\n(?:\/\\ )?\w+ = [^]*$/, '$1')
    .trim();
}

/** Explains why TLC reached no verdict. */
function failureIn(words: string, error: TlcMessage | undefined): string {
  // The parser has already reported its own failure.
  const own = error === undefined || error.code === code.parsingFailed ? '' : readable(error);
  return [own, words].filter((part) => part !== '').join('\n');
}

// --- the trace ---

/** Extracts the states of a behaviour, or the single initial state that caused the error. */
function statesIn(messages: readonly TlcMessage[], error: TlcMessage | undefined): readonly string[] {
  const states = messages
    .filter((message) => message.code === code.state)
    .map(({ text }) => text.replace(/^\d+: /, ''));
  // TLC also prints the successor in which a variable has no value.
  if (error?.text.includes('Successor state is not completely specified') === true)
    return states.slice(0, -1);
  if (states.length > 0 || error === undefined) return states;
  const first = messages.find((message) => message.code === code.firstState) ?? error;
  const [, state] = / initial state:\s*\n((?:\/\\ )?\w+ = [^]*)$/.exec(first.text) ?? [];
  return state === undefined ? [] : [`<Initial predicate>\n${state.trim()}`];
}

function endIn(messages: readonly TlcMessage[]): RecordedTrace['end'] {
  if (messages.some((message) => message.code === code.stuttering)) return { kind: 'stuttering' };
  const back = messages.find((message) => message.code === code.backToState);
  const number = /^(\d+):/.exec(back?.text ?? '')?.[1];
  return number === undefined ? undefined : { kind: 'lasso', backTo: Number(number) - 1, step: undefined };
}

function traceOf(
  { result, violated }: Verdict,
  stateTexts: readonly string[],
  end: RecordedTrace['end'],
): RecordedTrace | undefined {
  if (result === undefined || result === 'ok' || result === 'assumption' || result === 'incomplete')
    return undefined;
  if (stateTexts.length === 0) return undefined;
  const states = stateTexts.map(valuesIn);
  if (!states.every((values) => values !== undefined)) return undefined;
  return {
    result,
    violated,
    // TLC's step names do not match our model's. Replaying the trace recovers the steps.
    states: states.map((values) => ({ step: undefined, values })),
    end,
  };
}

/** Parses conjuncts such as `/\ x = 1`. A value may span several lines. */
function valuesIn(text: string): ReadonlyMap<string, Value> | undefined {
  const body = text.slice(text.indexOf('\n') + 1);
  const values = new Map<string, Value>();
  for (const conjunct of body.split(/^(?:\/\\ )?(?=\w+ = )/m)) {
    const [, name, value] = /^(\w+) = ([^]*)$/.exec(conjunct.trim()) ?? [];
    if (name === undefined || value === undefined) continue;
    try {
      values.set(name, parseTlaValue(value.replace(/\s*\n\s*/g, ' ').trim()));
    } catch (error) {
      if (error instanceof TlaParseError) return undefined;
      throw error;
    }
  }
  return values.size === 0 ? undefined : values;
}
