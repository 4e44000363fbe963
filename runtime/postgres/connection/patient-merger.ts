/**
 * All clients of a server share its lock table, and one transaction can fill it for a moment. The server then refuses to
 * read the members' locks or to send a notification, although the locks that we hold are as good as before. A member
 * that gave up then would leave all of its open requests in doubt.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { FlightMerger } from './flight-merger.ts';
import type { FlightResult, Statement } from './flight.ts';
import { outOfMemoryState, sqlStateOf } from './session.ts';

const pauseMilliseconds = 50;

/** Repeats a flight for which the server has no room, for up to `timeoutMilliseconds`. Later flights wait behind it. */
export class PatientMerger extends FlightMerger {
  /** The time of the first refusal since the last flight that the server had room for. */
  private refusedSince: number | undefined = undefined;

  protected override async flyNow(statements: readonly Statement[]): Promise<FlightResult> {
    for (;;) {
      const result = await super.flyNow(statements);
      if (sqlStateOf(result.error) !== outOfMemoryState) {
        this.refusedSince = undefined;
        return result;
      }
      this.refusedSince ??= performance.now();
      if (performance.now() > this.refusedSince + this.session.database.timeoutMilliseconds) return result;
      await sleep(pauseMilliseconds);
    }
  }
}
