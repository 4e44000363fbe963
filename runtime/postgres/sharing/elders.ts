import type { Post } from './post.ts';
import type { Requests } from './requests.ts';
import { isElder } from './roster.ts';
import type { Peer } from './roster.ts';
import { shardCount } from '../shards.ts';

/** An elder reads this as a goodbye, and any other member ignores it. */
export const abstention = 'goodbye but staying';

const unownedMilliseconds = 2000;

/**
 * An elder leaves a quota to every member, except to one that has said goodbye. It still serves such a member. So a
 * member without a share says goodbye to the elders, and stays.
 */
export class Elders {
  private readonly post: Post;
  private readonly requests: Requests;
  private readonly doubt: (id: string) => Error;
  private readonly told = new Set<number>();
  private allHeldAt = performance.now();

  constructor(post: Post, requests: Requests, doubt: (id: string) => Error) {
    this.post = post;
    this.requests = requests;
    this.doubt = doubt;
  }

  /** That cannot be taken back. */
  wasTold({ number }: Peer): boolean {
    return this.told.has(number);
  }

  /** This member holds no shard, and wants none. */
  abstain(peers: readonly Peer[]): void {
    const now = performance.now();
    // An elder forgets a goodbye that overtakes its first sight of our lock, and then leaves our quota unowned.
    if (now > this.allHeldAt + unownedMilliseconds && !areAllHeld(peers)) this.told.clear();
    if (this.told.size === 0 || areAllHeld(peers)) this.allHeldAt = now;
    for (const { number } of peers.filter(isElder)) {
      // At a goodbye, it repeats its own open requests, and drops ours.
      if (this.told.has(number) || this.requests.isServing(number)) continue;
      this.requests.forget(number, this.doubt);
      this.post.send(number, abstention);
      this.told.add(number);
    }
  }
}

function areAllHeld(peers: readonly Peer[]): boolean {
  return peers.flatMap(({ shards }) => shards).length === shardCount;
}
