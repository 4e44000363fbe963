import type { Storage } from '../../kernel/environment.ts';

/** A storage whose data has an identity, so that peers can detect a process that restarts without its data. */
export interface IdentifiedStorage extends Storage {
  /** A random id for the data. A fresh database gets a new one, and so does a copy, which may be outdated. */
  readonly incarnation: string;
  /** The incarnation started from an empty database, a copy, or data written before incarnations existed. */
  readonly origin: 'empty' | 'copy' | 'upgrade';
}

/** Undefined for a storage that cannot tell a copy from the original. */
export function incarnationOf(storage: Storage): string | undefined {
  return (storage as Partial<IdentifiedStorage>).incarnation;
}
