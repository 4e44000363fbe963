/**
 * A release before 0.4.0 decides only once whether a member takes a share. So beside one, a process that becomes active or
 * stands by may have to join again as a new member.
 */
import { isElder } from './roster.ts';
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

/** One member, as the members of earlier releases see it. */
export class FirstImpressions {
  /** Those that may have seen it before it last became active or stood by. */
  private readonly misled = new Set<number>();

  /** The member has just become active or stood by, and has since found these peers. */
  noteChange(peers: readonly Peer[]): void {
    for (const { number } of peers.filter(isOfEarlierRelease)) this.misled.add(number);
  }

  /** True if one of them would keep the member's shards, or leave shards to it that it will not take. */
  areWrong(self: Peer, peers: readonly Peer[]): boolean {
    const misled = peers.filter(({ number }) => this.misled.has(number));
    if (self.isActive) return misled.length > 0;
    // An elder takes a goodbye at any time, and release 0.3.0 leaves nothing to a lower version.
    const isOutranked = peers.some(
      ({ isActive, version }) => isActive && Number(version) > Number(self.version),
    );
    return !misled.every(isElder) && !isOutranked && self.shards.length === 0;
  }
}
