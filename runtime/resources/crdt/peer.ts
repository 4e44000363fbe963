import type { NetTimer } from '../../net/index.ts';
import type { Value } from '../../tla/index.ts';
import { Assembly } from './pieces.ts';
import type { Transfer } from './pieces.ts';

export const firstTimeoutMilliseconds = 100;

/** A wait for all changes that a peer has now. */
export interface CatchUp {
  /** The first push that was sent after the wait began. */
  readonly firstRound: number;
  /** The peer's latest version when it answered that push. */
  target: number | undefined;
  readonly end: (failure?: Error) => void;
}

/** The gossip state for one peer. */
export class Peer {
  readonly id: Value;
  life = '';
  /** The number of our changes that this life has. Undefined until it has said so. */
  known: number | undefined = undefined;
  /** The value of `known` at the last push of changes. */
  pushedAfter: number | undefined = undefined;
  hasLeft = false;
  /** The number of the last push. Acknowledgements of rounds before `firstValidRound` are out of date. */
  round = 0;
  firstValidRound = 0;
  timeoutMilliseconds = firstTimeoutMilliseconds;
  /** Set while a push awaits its acknowledgement. */
  timer: NetTimer | undefined = undefined;
  outgoing: Transfer | undefined = undefined;
  readonly incoming = new Assembly();
  readonly catchUps = new Set<CatchUp>();
  /** A wait may have ended since we last asked, mostly because we have acknowledged a push. */
  mayHaveDelivered = false;

  constructor(id: Value) {
    this.id = id;
  }

  /** The number of our changes that it has, and the part of the next ones that it has in pieces. */
  get progress(): number {
    const { known = 0, outgoing } = this;
    return known + (outgoing === undefined ? 0 : outgoing.offset / (outgoing.bytes.length + 1));
  }

  /** A wait needs another acknowledgement. */
  get isAskDue(): boolean {
    for (const { target } of this.catchUps) if (this.mayHaveDelivered || target === undefined) return true;
    return false;
  }

  /** Forgets what belonged to the last life. */
  beginLife(life: string): void {
    this.life = life;
    this.hasLeft = false;
    this.known = this.pushedAfter = this.outgoing = undefined;
    this.incoming.clear();
    for (const catchUp of this.catchUps) catchUp.target = undefined;
  }

  /** Takes the peer's latest version, and the number of its changes that it knows us to have. */
  reports(round: number, latest: number, delivered: number): void {
    for (const catchUp of this.catchUps) {
      if (round < catchUp.firstRound) continue;
      catchUp.target ??= latest;
      if (delivered >= catchUp.target) catchUp.end();
    }
  }
}
