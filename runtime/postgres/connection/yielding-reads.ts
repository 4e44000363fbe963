/**
 * Maintenance such as `vacuum full` locks the table of one name. A read that waited for that lock would hold up the reads
 * of all other names. So it gives way at once, and is tried again after a pause.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { FlightMerger } from './flight-merger.ts';
import type { Row } from './flight.ts';
import { sqlStateOf } from './session.ts';
import { lockLimit, lockNotAvailable } from './settings.ts';

const lockMilliseconds = 5;
const pauseMilliseconds = 100;

export class YieldingReads extends FlightMerger {
  /** Rejects with the server's error if the table stays locked for `timeoutMilliseconds`. */
  override async rows(text: string, values: readonly unknown[]): Promise<Row[]> {
    const { database } = this.session;
    const statements = [lockLimit(lockMilliseconds), { text, values: database.parametersOf(values) }];
    const end = performance.now() + database.timeoutMilliseconds;
    for (;;) {
      const { answers, error } = await this.fly(() => statements);
      if (error === undefined) return answers[1]?.rows ?? [];
      if (sqlStateOf(error) !== lockNotAvailable || performance.now() > end) throw error;
      await sleep(pauseMilliseconds);
    }
  }
}
