/** The contract between the harness and a subject, which is a file in `subjects/` that exports `start`. */
import type { Measure } from './rule.ts';

/** The harness gives this to each subject. */
export interface Site {
  /** An empty directory for all data. Its size is measured. */
  readonly directory: string;
  /** A program that Node starts with these arguments is measured too, with the processes that it forks. */
  readonly nodeArguments: readonly string[];
  /** The seed's choice. Consecutive seeds give all combinations, and the first choice changes fastest. */
  choose<const Option>(name: string, options: readonly Option[]): Option;
  /** Random text of this length, which LevelDB and PostgreSQL cannot compress. */
  noise(length: number): string;
  /** Registers a step of the cleanup. The steps run in reverse order, also after a failure. */
  atEnd(step: () => unknown): void;
}

/** Growth that the manual announces. The harness subtracts it, so any further growth still fails. */
export interface DesignedGrowth {
  readonly measure: Measure;
  /** The beginning of a series' place, such as `server.js`. */
  readonly place: string;
  readonly perTurnover: number;
  /** Names the part that grows, and the page that says so. */
  readonly cause: string;
}

/** A subject that has reached its steady size. */
export interface Workload {
  /** Replaces all data once, and resolves when that work is done. It counts operations, never time. */
  turnOver(): Promise<void>;
  /** The URL of a PostgreSQL database, which is then measured. */
  readonly database?: string;
  /** A node's directory whose entries count as rows. That is slow for a large one, whose size says enough. */
  readonly dataDirectory?: string;
  readonly growsByDesign?: readonly DesignedGrowth[];
}

export type Subject = (site: Site) => Promise<Workload>;
