import type { Announcements } from './relaxed/announcements.ts';
import type { Directory } from './directory.ts';
import type { Duplex } from './wire/duplex.ts';
import type { Introduction } from './wire/introduction.ts';
import type { KnownLives } from './lives/known-lives.ts';
import type { LatestLives } from './lives/latest-lives.ts';
import type { Peers } from './peers.ts';
import type { ReplyConnections } from './relaxed/reply-connections.ts';
import type { Routes } from './relaxed/routes.ts';
import type { Successions } from './relaxed/succession.ts';
import type { Warnings } from './warnings.ts';
import type { NetContext } from './wire/wire.ts';

/** State shared by all connections of a hub. */
export interface HubContext extends NetContext {
  readonly backoffMilliseconds: number | undefined;
  readonly directory: Directory;
  readonly warnings: Warnings;
  readonly peers: Peers;
  readonly lives: KnownLives;
  readonly latestLives: LatestLives;
  readonly announcements: Announcements;
  /** Routes to the mailboxes that peers have announced on relaxed connections. */
  readonly routes: Routes;
  readonly replyConnections: ReplyConnections;
  readonly successions: Successions;
  /** Starts receiving on a connection, after the preambles have been exchanged. */
  receive(duplex: Duplex): void;
  /** Records a peer's introduction. Undefined means an older version that sends none. */
  introduced(duplex: Duplex, introduction: Introduction | undefined): void;
}
