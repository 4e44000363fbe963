/** All processes and all stored rows must agree on this number, and on `shardOf`. */
export const shardCount = 64;

/** FNV-1a over the code units, with a last round that spreads them over the top bits. */
export function shardOf(id: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < id.length; index += 1)
    hash = Math.imul(hash ^ id.charCodeAt(index), 0x01000193);
  return Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d) >>> 26;
}

/** The time for which one session holds one shard's lock. */
export interface Tenure {
  readonly shard: number;
  /** A `waiting` shard may still be used by its last owner. A `leaving` one takes only the last writes of its stays. */
  phase: 'waiting' | 'owned' | 'leaving';
  /** The error for writes that come too late. */
  end: Error | undefined;
}

/** The number of shards that a member should hold. The quotas of all members add up to `shardCount`. */
export function quotaOf(member: number, members: readonly number[]): number {
  const rank = members.filter((other) => other < member).length;
  return Math.floor(shardCount / members.length) + (rank < shardCount % members.length ? 1 : 0);
}
