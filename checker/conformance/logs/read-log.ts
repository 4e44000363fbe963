import { traceFormat } from '../../../runtime/tracing/index.ts';
import type { Fields } from './formats/fields.ts';
import { Interner, isFields } from './formats/fields.ts';
import { pgoEvent } from './formats/pgo.ts';
import { RecordedLines } from './formats/recorded.ts';
import { loggedStep } from './formats/steps.ts';
import type { Log, LogPlace } from './log.ts';
import { LogProblem } from './log.ts';

/** Reads the logs of one run: ours, PGo's, or step logs. Use one reader for all files of the run. Pure. */
export class LogReader {
  private readonly interner = new Interner();

  /** Throws LogProblem. */
  read(file: string, text: string): Log {
    const parser = this.open(file);
    for (const line of text.split('\n')) parser.add(line);
    return parser.log;
  }

  open(file: string): LineParser {
    return new LineParser(file, this.interner);
  }
}

/** Builds the log of one file line by line. */
export class LineParser {
  readonly log: Log;
  lines = 0;
  private readonly interner: Interner;
  private recorded: RecordedLines | undefined = undefined;

  constructor(file: string, interner: Interner) {
    this.log = { file, events: [], steps: [], starts: [], stops: [], torn: undefined, unread: undefined };
    this.interner = interner;
  }

  /** Throws LogProblem. */
  add(line: string): void {
    const { log } = this;
    this.lines += 1;
    const text = line.trim();
    if (text === '') return;
    if (log.torn !== undefined) throw notJson(log.torn);
    const place = { file: log.file, line: this.lines };
    const fields = parsed(text);
    if (isFields(fields)) this.addFields(fields, place);
    else if (isCutOff(text)) log.torn = place;
    else throw notJson(place);
  }

  private addFields(fields: Fields, place: LogPlace): void {
    const { log, interner, recorded } = this;
    if (fields['format'] === traceFormat.format) {
      this.recorded = new RecordedLines(fields, place, interner);
      log.starts.push(this.recorded.start);
    } else if (recorded !== undefined) {
      if ('stopped' in fields) log.stops.push(recorded.stop(fields, place));
      else log.events.push(recorded.event(fields, place));
    } else if ('csElements' in fields || 'archetypeName' in fields) {
      log.events.push(pgoEvent(fields, place, interner));
    } else if ('accesses' in fields || 'stopped' in fields) {
      throw new LogProblem(
        place,
        'The header of the recording is missing. Use the whole file, in its original order.',
      );
    } else {
      log.steps.push(loggedStep(fields, place));
    }
  }
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** A crash leaves an unclosed object, or zero bytes. A complete line with a syntax error is a mistake. */
function isCutOff(text: string): boolean {
  if (!text.startsWith('{')) return text.startsWith('\0');
  const structure = text.replace(/\\./g, '').replace(/"[^"]*(?:"|$)/g, '');
  return structure.split('{').length > structure.split('}').length;
}

function notJson(place: LogPlace): LogProblem {
  return new LogProblem(
    place,
    'The line is not a JSON object. A log needs one complete object on each line. For a JSON array, use jq -c ".[]".',
  );
}

/** True for step logs, false for recorded ones. Throws LogProblem for a mixture. */
export function isStepRun(logs: readonly Log[]): boolean {
  const step = logs.find(({ steps }) => steps.length > 0)?.steps[0];
  const recorded = logs.find(({ events }) => events.length > 0);
  if (step !== undefined && recorded !== undefined)
    throw new LogProblem(
      step.place,
      `This is a step log, but ${recorded.file} is a recording. Pass only one kind of log.`,
    );
  return step !== undefined;
}
