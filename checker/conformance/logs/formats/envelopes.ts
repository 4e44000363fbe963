/** Docker and the journal wrap each line that a program prints in JSON of their own. This takes the line out again. */
import type { LogPlace } from '../log.ts';
import { LogProblem } from '../log.ts';
import type { Fields } from './fields.ts';
import { isCount } from './fields.ts';

/** The line that a program printed, if Docker's log file or `journalctl -o json` has wrapped it. Throws LogProblem. */
export function printedLine(fields: Fields, place: LogPlace): string | undefined {
  const { log, stream, MESSAGE: message } = fields;
  if ('action' in fields || 'label' in fields || 'vars' in fields) return undefined;
  if (typeof log === 'string' && typeof stream === 'string') return log;
  if (typeof message === 'string') return message;
  if (!('__CURSOR' in fields)) return undefined;
  // The journal gives the bytes of a message that has control characters, such as colours.
  if (Array.isArray(message) && message.every(isCount))
    return new TextDecoder().decode(Uint8Array.from(message));
  if (message !== null) return undefined;
  throw new LogProblem(place, 'journalctl has left out this long message. Export the log again with --all.');
}
