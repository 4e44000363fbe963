import { pino } from 'pino';
import type { Logger } from 'pino';
import { build as pretty } from 'pino-pretty';

export type { Logger } from 'pino';

export interface LogOptions {
  /** Also log every request. */
  readonly debug: boolean;
  /** Write readable text instead of JSON. */
  readonly forPeople: boolean;
}

/** Logs to standard output, as JSON lines or coloured text. Each entry names its kind in the field `event`. */
export function makeLogger({ debug, forPeople }: LogOptions): Logger {
  const options = { level: debug ? 'debug' : 'info', base: null, timestamp: pino.stdTimeFunctions.isoTime };
  if (!forPeople) return pino(options, pino.destination({ fd: 1, sync: true }));
  const colorize = process.stdout.hasColors?.() ?? false;
  return pino(options, pretty({ colorize, translateTime: 'SYS:HH:MM:ss.l', hideObject: true, sync: true }));
}
