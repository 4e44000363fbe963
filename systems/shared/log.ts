import { pino } from 'pino';
import type { Logger } from 'pino';
import { prettyFactory } from 'pino-pretty';
import { LogOutput } from './log-output.ts';
import type { WriteBytes } from './log-output.ts';
import { codeOf, messageOf } from './text.ts';

export type { Logger } from 'pino';

export interface LogOptions {
  /** Also log every request. */
  readonly debug: boolean;
  /** Write readable text instead of JSON. */
  readonly forPeople: boolean;
}

/**
 * Logs to standard output, as JSON lines or coloured text. Each entry names its kind in the field `event`. Entries that
 * cannot be written are dropped, and their number is logged once the output works again.
 */
export function makeLogger({ debug, forPeople }: LogOptions, writeBytes?: WriteBytes): Logger {
  const onRecovery = (count: number): void =>
    logger.warn({ event: 'logLost', count }, `could not write ${count} of the earlier log entries`);
  const output = new LogOutput({ onLoss: reportLoss, onRecovery }, writeBytes);
  const format = forPeople ? readableFormat() : (json: string): string => json;
  const logger: Logger = pino(
    { level: debug ? 'debug' : 'info', base: null, timestamp: pino.stdTimeFunctions.isoTime },
    { write: (json) => output.write(format(json)) },
  );
  return logger;
}

function readableFormat(): (json: string) => string {
  const colorize = process.stdout.hasColors?.() ?? false;
  return prettyFactory({ colorize, translateTime: 'SYS:HH:MM:ss.l', hideObject: true });
}

function reportLoss(error: unknown): void {
  // A reader that has left, as after `| head`, wants no more.
  if (codeOf(error) === 'EPIPE') return;
  process.stderr.write(
    `cannot write the log to standard output, and continues without it: ${messageOf(error)}\n`,
  );
}
