import type { Storage } from '../kernel/seams.ts';

/** A storage that knows which data it holds, so that others can notice when a process comes back without them. */
export interface IdentifiedStorage extends Storage {
  /** A random name of the data. Data that were begun anew have another one, and so has a copy, which may be outdated. */
  readonly incarnation: string;
  /** The incarnation began with no data, with a copy, or with data of a version that had no incarnations. */
  readonly origin: 'empty' | 'copy' | 'upgrade';
}
