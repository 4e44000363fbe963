/**
 * A *legacy member* is a process of release 0.2.0. It divides the shards among all members that it sees, because it
 * knows nothing of members that take no share. Their quotas would stay without an owner.
 *
 * But a legacy member leaves no quota to a member that has said goodbye, and still serves its requests. So a member
 * without a share says goodbye to each legacy member, and stays.
 */
import type { Notifier } from './notifier.ts';
import type { Requests } from './requests.ts';
import { isLegacy } from './roster.ts';
import type { Peer } from './roster.ts';
import { shardCount } from '../shards.ts';

/** A legacy member reads only the first word, and so takes this as a goodbye. Any other member ignores it. */
export const abstention = 'goodbye but staying';

/** If shards have no owner for this long, the goodbyes are sent again. */
const unownedMilliseconds = 2000;

/** Tracks the legacy members to which this member has said goodbye. */
export class LegacyMembers {
  private readonly notifier: Notifier;
  private readonly requests: Requests;
  private readonly doubt: (id: string) => Error;
  private readonly told = new Set<number>();
  /** The last time at which every shard had an owner, or no goodbye had been sent. */
  private allHeldAt = performance.now();

  constructor(notifier: Notifier, requests: Requests, doubt: (id: string) => Error) {
    this.notifier = notifier;
    this.requests = requests;
    this.doubt = doubt;
  }

  /** True if this member has said goodbye to the legacy member. No message can withdraw a goodbye. */
  wasTold({ number }: Peer): boolean {
    return this.told.has(number);
  }

  /**
   * Says goodbye to the legacy members that have not been told. Call it while this member holds no shard and wants
   * none.
   */
  abstain(peers: readonly Peer[]): void {
    const now = performance.now();
    // A legacy member forgets a goodbye that arrives before it has first seen our lock, and then leaves our quota
    // unowned.
    if (now > this.allHeldAt + unownedMilliseconds && !areAllHeld(peers)) this.told.clear();
    if (this.told.size === 0 || areAllHeld(peers)) this.allHeldAt = now;
    for (const { number } of peers.filter(isLegacy)) {
      // At a goodbye, a legacy member sends its open requests again and drops ours. So we wait until we serve none of
      // its requests, and give up on our own.
      if (this.told.has(number) || this.requests.isServing(number)) continue;
      this.requests.forget(number, this.doubt);
      this.notifier.send(number, abstention);
      this.told.add(number);
    }
  }
}

function areAllHeld(peers: readonly Peer[]): boolean {
  return peers.flatMap(({ shards }) => shards).length === shardCount;
}
