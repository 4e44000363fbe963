/**
 * A release before 0.4.0 decides only once, at first sight, whether a member takes a share. If that member later
 * becomes active or stands by, the earlier release's view of it is stale, and they disagree about the quotas. No
 * message corrects that view, so the process leaves and joins again as a new member.
 */
import { isLegacy } from './roster.ts';
import type { Peer, Standing } from './roster.ts';
import { isOfEarlierRelease } from './succession.ts';

/** Ends a membership, so that the process joins again with this standing. It is no fault. */
export class Misjudged extends Error {
  readonly standing: Standing;

  constructor(standing: Standing) {
    super('this process has joined again, because a process of an earlier release runs beside it');
    this.standing = standing;
  }
}

/** Tracks the members of earlier releases that may have a stale view of this member. */
export class StaleViews {
  /** The members that may have seen this one before it last became active or stood by. */
  private readonly misled = new Set<number>();

  /** The member has just become active or stood by, and has since found these peers. */
  noteChange(peers: readonly Peer[]): void {
    for (const { number } of peers.filter(isOfEarlierRelease)) this.misled.add(number);
  }

  /** True if one of them would keep the member's shards, or leave shards to it that it will not take. */
  areWrong(self: Peer, peers: readonly Peer[]): boolean {
    const misled = peers.filter(({ number }) => this.misled.has(number));
    if (self.isActive) return misled.length > 0;
    // A stale view does no harm in two cases: a legacy member accepts a goodbye at any time, and release 0.3.0 leaves
    // no quota to a lower version.
    const isOutranked = peers.some(
      ({ isActive, version }) => isActive && Number(version) > Number(self.version),
    );
    return !misled.every(isLegacy) && !isOutranked && self.shards.length === 0;
  }
}
