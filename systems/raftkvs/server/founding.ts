import type { TlaFunctionLike } from 'mpcal-ts/runtime';
import { Gauge } from '../../shared/gauge.ts';
import type { RaftkvsConfig } from '../config/config.ts';

/** A learner's knowledge of its situation at start-up. */
export interface Circumstances {
  /** It knows of no other server. */
  readonly isAlone: boolean;
  /** It had another data directory before, so there was a cluster. */
  readonly hadDirectory: boolean;
  /** Nothing on its disk says who belonged to that cluster. */
  readonly hasLostMembers: boolean;
  /** An operator has chosen to trust its data directory. */
  readonly isVouchedFor: boolean;
}

/** The spec's `hadCluster`. One founder that remembers an earlier directory is enough, whichever of them leads. */
export class FormerCluster extends Gauge {
  constructor({ hadDirectory, isVouchedFor }: Circumstances) {
    super();
    this.show(hadDirectory || isVouchedFor);
  }

  /** A learner's messages have its incarnation, which ends in the number of its earlier directories. */
  observe(message: TlaFunctionLike): void {
    const incarnation = message.get('mlearner');
    if (typeof incarnation === 'string' && /^\w+-\d+$/u.test(incarnation)) this.show(true);
  }
}

/** The number of election timeouts that a majority of new servers waits for the rest. */
const foundingTimeouts = 10;
/** Leaves an operator time to start other survivors, or to stop this one. */
const shortestTakeOverMilliseconds = 10_000;
/** Running servers dial a missing peer at least this often. */
const redialMilliseconds = 1_500;

/** The spec's `foundingTimeout`: the time that a learner waits for silent servers before it proceeds without them. */
export function foundingMilliseconds(
  { timeout, timeoutOffset }: RaftkvsConfig['leaderElection'],
  { isAlone, hadDirectory, hasLostMembers, isVouchedFor }: Circumstances,
): number {
  if (isVouchedFor) return Math.max(shortestTakeOverMilliseconds, foundingTimeouts * timeout);
  if (!isAlone) return hadDirectory ? Infinity : foundingTimeouts * timeout;
  return hasLostMembers ? Infinity : redialMilliseconds + timeout + timeoutOffset;
}
