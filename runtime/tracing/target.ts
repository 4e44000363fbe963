import { randomBytes } from 'node:crypto';
import { nowMicroseconds } from './clock.ts';
import type { TracingOptions } from './options.ts';
import { TraceFiles } from './trace-files.ts';
import type { TraceHost } from './trace-files.ts';

/** Takes the lines of one context. */
export type TraceSink = Pick<TraceFiles, keyof TraceFiles>;

/** Everything that a recorder takes from the outside. A simulation supplies its own, so that its logs are repeatable. */
export interface RecordingTarget {
  /** The Unix time from which `nowMicroseconds` counts. */
  readonly originMilliseconds: number;
  /** Strictly increasing. */
  nowMicroseconds(): number;
  newLifeId(): string;
  newSink(name: string, header: string): TraceSink;
}

export function fileTarget(options: TracingOptions, host: TraceHost): RecordingTarget {
  return {
    originMilliseconds: performance.timeOrigin,
    nowMicroseconds,
    newLifeId: () => randomBytes(5).toString('hex'),
    newSink: (name, header) => new TraceFiles(options, name, header, host),
  };
}
