/** The messages of peers that the spec does not act on. They are no reason for the host to stop or to warn. */
import type { TlaFunctionLike } from 'mpcal-ts/runtime';
import type { ServerStorage } from './storage.ts';

/** `IsForeign` of the specification. */
export function isForeign(message: TlaFunctionLike, { cluster }: ServerStorage): boolean {
  const theirs = message.get('mcluster') ?? '';
  return theirs !== '' && cluster.value !== '' && theirs !== cluster.value;
}

/** The spec takes no entries from another cluster or from a deposed leader, and gives them no vote. */
export function isIgnoredRequest(message: TlaFunctionLike, storage: ServerStorage): boolean {
  return (
    isForeign(message, storage) || (message.get('mterm') as number) < (storage.currentTerm.value as number)
  );
}
