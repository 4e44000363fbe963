/**
 * Reads log files line by line, and recognises their format.
 *
 * Users do not say which format a file has, so each line's keys decide: a header of our recorder, an event of PGo, or a
 * step. A step log may share its file with other output, which is skipped and counted. But skipping a damaged step
 * would weaken the check in silence, so a line that only resembles one is an error.
 *
 * The one exception is the last line, which a crash may have cut off. It is kept as `torn`, and becomes an error only
 * if another line follows.
 */
import { guarded } from '../../../runtime/option-faults.ts';
import type { Policy } from '../../../runtime/option-faults.ts';
import { traceFormat } from '../../../runtime/tracing/index.ts';
import { checkOptions } from '../../errors.ts';
import { decimalOf } from './decimals.ts';
import type { Fields } from './formats/fields.ts';
import { Interner, isFields } from './formats/fields.ts';
import { printedLine } from './formats/envelopes.ts';
import { pgoEvent } from './formats/pgo.ts';
import { RecordedLines } from './formats/recorded.ts';
import type { StepLine } from './formats/steps.ts';
import { StepLines, isStepKey, refuseRepeatedKeys } from './formats/steps.ts';
import type { JsonObject } from './line-text.ts';
import { exactFields, isCutOff, objectIn, resemblesEvent } from './line-text.ts';
import type { Log, LogPlace, LoggedStep } from './log.ts';
import { LogProblem } from './log.ts';

export interface LogReaderOptions {
  /**
   * Turns a line of any format into steps. It returns nothing for a line that is not a step. Long logs are read more
   * than once, so it must give the same steps for a line each time.
   */
  readonly toSteps?:
    ((line: string, place: LogPlace) => StepLine | readonly StepLine[] | undefined) | undefined;
  /** For step logs: keys of the logger that are never read, even if they look like keys of a step or name a variable. */
  readonly ignoredKeys?: readonly string[] | undefined;
  /** For step logs: the key under which the logger puts each step, as an object or in a string. Dots lead inside. */
  readonly stepKey?: string | undefined;
}

const readerPolicy: Policy = {
  ...guarded,
  others: 'warn',
  strays: { maxMegabytes: 'Pass it to readLogs or validateTrace. A LogReader reads all that it is given.' },
};

/** Reads the logs of one run: ours, PGo's, or step logs. Use one reader for all files of the run. Pure. */
export class LogReader {
  private readonly interner = new Interner();
  private readonly options: LogReaderOptions;

  constructor(options: LogReaderOptions = {}) {
    checkOptions('LogReader', options, { toSteps: true, ignoredKeys: true, stepKey: true }, readerPolicy);
    this.options = options;
  }

  /** Throws LogProblem. */
  read(file: string, text: string): Log {
    const parser = this.open(file);
    for (const line of text.split('\n')) parser.add(line);
    return parser.log;
  }

  /** Begins a file whose lines the caller adds one by one. */
  open(file: string): LineParser {
    return new LineParser(file, this.interner, this.options);
  }
}

/** Builds the log of one file line by line. */
export class LineParser {
  readonly log: Log;
  /** The number of lines so far, including empty ones. */
  lines = 0;
  private readonly interner: Interner;
  private readonly options: LogReaderOptions;
  private readonly stepLines: StepLines;
  /** The reader for the lines after the latest header of our recorder, if there was one. */
  private recorded: RecordedLines | undefined = undefined;
  /** The last line was cut off, and may have been an event. */
  private isEventTorn = false;

  constructor(file: string, interner: Interner, options: LogReaderOptions, stepLines = new StepLines()) {
    const { otherKeys } = stepLines;
    this.log = {
      file,
      events: [],
      steps: [],
      starts: [],
      stops: [],
      torn: undefined,
      unread: undefined,
      otherKeys,
    };
    this.interner = interner;
    this.options = options;
    this.stepLines = stepLines;
  }

  /** Throws LogProblem. */
  add(line: string): void {
    const { log } = this;
    this.lines += 1;
    const text = line.trim();
    if (text === '') return;
    if (log.torn !== undefined) {
      if (this.isEventTorn) throw notJson(log.torn);
      this.skip(log.torn);
      log.torn = undefined;
    }
    const place = { file: log.file, line: this.lines };
    if (this.options.toSteps === undefined) this.addText(text, place);
    else this.addConverted(line.replace(/\r$/, ''), place);
    // A recorder writes nothing else into its files, so a skipped line in a recording is damage.
    if (log.skipped !== undefined && log.events.length + log.starts.length > 0)
      throw notJson(log.skipped.first);
  }

  /** Gives the log the remaining lines of a step log, to be parsed on demand. `read` returns all lines of the file. */
  defer(read: () => Iterable<string>): void {
    const { log, lines: first, isEventTorn, interner, options, stepLines } = this;
    const { torn, skipped } = log;
    log.laterSteps = function* () {
      const parser = new LineParser(log.file, interner, options, stepLines);
      const later = Object.assign(parser.log, { torn, skipped });
      parser.isEventTorn = isEventTorn;
      for (const line of read()) {
        if (parser.lines < first) parser.lines += 1;
        else parser.add(line);
        const event = later.events[0] ?? later.starts[0];
        if (event !== undefined) throw mixture(log.steps[0]?.place ?? event.place, later);
        if (later.steps.length > 0) yield* later.steps.splice(0);
      }
      Object.assign(log, { torn: later.torn, skipped: later.skipped });
    };
  }

  /** Unwraps a line down to its JSON object, or decides what to do without one. */
  private addText(text: string, place: LogPlace, { stepKey } = this.options): void {
    const object = objectIn(text);
    const printed = object && printedLine(object.fields, place);
    if (printed !== undefined) this.addText(printed.trim(), place, { stepKey });
    else if (object !== undefined && stepKey !== undefined) this.addWrapped(object, stepKey, place);
    else if (object !== undefined) this.addObject(object, place);
    else if (isCutOff(text)) {
      this.log.torn = place;
      this.isEventTorn = resemblesEvent(text);
    } else if (resemblesEvent(text)) throw notJson(place);
    else this.skip(place);
  }

  /** Reads the step that a logger has put under `stepKey`. */
  private addWrapped(object: JsonObject, stepKey: string, place: LogPlace): void {
    const fields = exactFields(object);
    const path = Object.hasOwn(fields, stepKey) ? [stepKey] : stepKey.split('.');
    const inner = path.reduce<unknown>((json, key) => (isFields(json) ? json[key] : undefined), fields);
    const count = this.log.steps.length;
    if (typeof inner === 'string') this.addText(inner.trim(), place, {});
    else if (isFields(inner)) this.addStep(inner, place);
    else this.addObject(object, place);
    if (this.log.steps.length > count) refuseRepeatedKeys(object, (key) => key === path[0], place);
  }

  /** Passes an object to the reader of its format. */
  private addObject(object: JsonObject, place: LogPlace): void {
    const { fields } = object;
    const { log, interner, recorded } = this;
    if (fields['format'] === traceFormat.format) {
      this.recorded = new RecordedLines(fields, place, interner);
      if (fields['deleted'] === true) log.deletions = [...(log.deletions ?? []), this.recorded.start];
      else log.starts.push(this.recorded.start);
    } else if (recorded !== undefined) {
      if (log.deletions?.at(-1) === recorded.start) return;
      if ('stopped' in fields) log.stops.push(recorded.stop(fields, place));
      else if ('locals' in fields) recorded.readLocals(fields, place);
      else if ('resumes' in fields) recorded.readResumedState(fields, place);
      else if ('found' in fields) recorded.readFoundValue(fields, place);
      else if ('resources' in fields) recorded.readResources(fields, place);
      else if ('lost' in fields) recorded.readLoss(fields, place);
      else if ('skipped' in fields) recorded.readSkippedLine(fields, place);
      else if ('unchanged' in fields) recorded.readUnchanged(fields, place);
      else if ('queued' in fields) recorded.readQueued('queued', fields, place);
      else if ('taken' in fields) recorded.readQueued('taken', fields, place);
      else if ('released' in fields) recorded.readRelease(fields, place);
      else log.events.push(recorded.event(fields, place));
    } else if ('csElements' in fields || 'archetypeName' in fields) {
      log.events.push(pgoEvent(fields, place, interner));
    } else if (
      Array.isArray(fields['accesses']) ||
      (typeof fields['stopped'] === 'string' && this.lines === 1)
    ) {
      throw new LogProblem(
        place,
        'The header of the recording is missing. Use the whole file, in its original order.',
      );
    } else if (this.addStep(exactFields(object), place))
      refuseRepeatedKeys(
        object,
        (key) => isStepKey(key) && this.options.ignoredKeys?.includes(key) !== true,
        place,
      );
  }

  /** Returns false if the fields are no step. */
  private addStep(fields: Fields, place: LogPlace): boolean {
    const { ignoredKeys = [] } = this.options;
    const read =
      ignoredKeys.length === 0
        ? fields
        : Object.fromEntries(Object.entries(fields).filter(([key]) => !ignoredKeys.includes(key)));
    const step = this.stepLines.step(read, place);
    if (step === undefined) this.skip(place);
    else this.log.steps.push(step);
    return step !== undefined;
  }

  /**
   * Reads a line through the user's `toSteps`. The results pass through JSON, so that they behave like parsed lines.
   */
  private addConverted(line: string, place: LogPlace): void {
    let given: readonly unknown[];
    try {
      given = JSON.parse(
        JSON.stringify([this.options.toSteps?.(line, place) ?? []].flat(), asJson),
      ) as unknown[];
    } catch (error) {
      throw Object.assign(new LogProblem(place, `toSteps failed: ${String(error)}`), { cause: error });
    }
    if (given.length === 0) this.skip(place);
    for (const fields of given) {
      const step: LoggedStep | undefined = isFields(fields) ? this.stepLines.step(fields, place) : undefined;
      if (step === undefined)
        throw new LogProblem(
          place,
          'toSteps must return steps with "label", "action" or "vars", or undefined.',
        );
      if (typeof step.sequence === 'number' && Math.abs(step.sequence) > Number.MAX_SAFE_INTEGER)
        throw new LogProblem(
          place,
          'toSteps gave a "seq" beyond 2^53, which has lost digits. Give a BigInt.',
        );
      this.log.steps.push(step);
    }
  }

  private skip(place: LogPlace): void {
    const { count = 0, first = place } = this.log.skipped ?? {};
    this.log.skipped = { count: count + 1, first };
  }
}

function asJson(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return decimalOf(String(value));
  if (value instanceof Map) return Object.fromEntries(value);
  return value instanceof Set ? [...value] : value;
}

function notJson(place: LogPlace): LogProblem {
  return new LogProblem(
    place,
    'The line is not a JSON object. A log needs one complete object on each line. For a JSON array, use jq -c ".[]".',
  );
}

function mixture(step: LogPlace, recorded: Log): LogProblem {
  return new LogProblem(
    step,
    `This is a step log, but ${recorded.file} is a recording. Pass only one kind of log.`,
  );
}

/** True for step logs, false for recorded ones. Throws LogProblem for a mixture. */
export function isStepRun(logs: readonly Log[]): boolean {
  const step = logs.find(({ steps }) => steps.length > 0)?.steps[0];
  const recorded = logs.find(({ events }) => events.length > 0);
  if (step !== undefined && recorded !== undefined) throw mixture(step.place, recorded);
  return step !== undefined;
}
