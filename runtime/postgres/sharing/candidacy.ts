/** One member's way between standing by and being active. succession.ts has the rules, and this file holds the trials. */
import { errorOf } from '../../kernel/errors.ts';
import type { InstanceHost } from '../../node/instances/table.ts';
import { ResourceError } from '../../resources/errors.ts';
import type { Lineage } from './lineage.ts';
import { isElder } from './roster.ts';
import type { Peer, Standing } from './roster.ts';
import { admissionOf, isOfEarlierRelease, ownersAmong } from './succession.ts';
import type { TrialTerms, Verdict } from './trial.ts';

export interface CandidacyHome {
  readonly name: string;
  readonly host: InstanceHost;
  holdTrial(terms: TrialTerms, last: Verdict | undefined): Promise<Verdict>;
}

interface Outcome extends Verdict {
  /** The owners and the terms to which it applies. */
  readonly occasion: string;
  /** A failed trial is repeated from then on, since the owners set instances aside one by one. */
  readonly repeatAt: number;
}

/** Between two trials lie at least this time, and ten times the length of the first. */
const pauseMilliseconds = 1000;

/** Ends a membership, so that the process joins again with this standing. It is no fault, and reaches no host. */
export class Misjudged extends Error {
  readonly standing: Standing;

  constructor(standing: Standing) {
    super('this process has joined again, because a process of an earlier release runs beside it');
    this.standing = standing;
  }
}

export class Candidacy {
  /** Set during a trial. It resolves once `review` can use the verdict, and never rejects. */
  trial: Promise<void> | undefined = undefined;
  private readonly home: CandidacyHome;
  private readonly lineage: Lineage;
  private outcome: Outcome | undefined = undefined;
  private hasMetUnfit = false;
  /** The members of earlier releases that may have seen this one before it last became active or stood by. */
  private readonly misled = new Set<number>();
  private readonly reported = new Set<'other spec' | 'obstacle'>();

  constructor(home: CandidacyHome, lineage: Lineage) {
    this.home = home;
    this.lineage = lineage;
  }

  /** This member has an instance that it cannot run. */
  noteUnfit(): void {
    this.hasMetUnfit = true;
  }

  /** Returns the standing that `self` should announce. It may begin a trial. */
  review(self: Peer, peers: readonly Peer[]): Standing {
    this.warnOfOtherSpec(self, peers);
    const owners = ownersAmong(peers, this.lineage);
    const isTroubled = self.isTroubled || this.hasMetUnfit;
    this.hasMetUnfit = false;
    if (self.isActive) return { isActive: owners.includes(self), isTroubled };
    const admission = admissionOf(self, peers, this.lineage);
    if (admission === 'granted' || admission === 'refused') {
      this.outcome = undefined;
      return { isActive: admission === 'granted', isTroubled };
    }
    const programs = new Set(owners.map(({ version, spec }) => `${version} ${spec}`));
    const verdict = this.verdictOn(JSON.stringify([admission, ...[...programs].sort()]), admission);
    if (verdict === undefined) return { isActive: false, isTroubled };
    if (verdict.obstacle !== undefined && !admission.mustRescue) this.warnOfObstacle(verdict.obstacle);
    return { isActive: verdict.hasPassed, isTroubled: !verdict.hasPassed };
  }

  /** This member has just become active or stood by, and has since found these peers. */
  noteChange(peers: readonly Peer[]): void {
    for (const { number } of peers.filter(isOfEarlierRelease)) this.misled.add(number);
  }

  /**
   * An earlier release decides only once whether a member takes a share. True if one would therefore keep this member's
   * shards, or leave shards to it that it will not take.
   */
  isMisjudged(self: Peer, peers: readonly Peer[]): boolean {
    const misled = peers.filter(({ number }) => this.misled.has(number));
    if (self.isActive) return misled.length > 0;
    // An elder takes a goodbye at any time, and release 0.3.0 leaves nothing to a lower version.
    const isOutranked = peers.some(
      ({ isActive, version }) => isActive && Number(version) > Number(self.version),
    );
    return !misled.every(isElder) && !isOutranked && self.shards.length === 0;
  }

  /** Undefined until a trial has ended. One that was passed counts only once, since the instances go on changing. */
  private verdictOn(occasion: string, terms: TrialTerms): Verdict | undefined {
    const outcome = this.outcome?.occasion === occasion ? this.outcome : undefined;
    if (outcome?.hasPassed === true) this.outcome = undefined;
    else if (performance.now() >= (outcome?.repeatAt ?? 0))
      this.trial ??= this.hold(occasion, terms, outcome);
    return outcome;
  }

  private async hold(occasion: string, terms: TrialTerms, last: Verdict | undefined): Promise<void> {
    const startedAt = performance.now();
    const verdict = await this.home
      .holdTrial(terms, last)
      .catch((error: unknown) => ({ hasPassed: false, obstacle: errorOf(error) }));
    const now = performance.now();
    const repeatAt = now + Math.max(pauseMilliseconds, 10 * (now - startedAt));
    this.outcome = { ...verdict, occasion, repeatAt };
    this.trial = undefined;
  }

  private warnOfOtherSpec(self: Peer, peers: readonly Peer[]): void {
    const hasOtherSpec = (peer: Peer): boolean =>
      peer.takesShare &&
      !isOfEarlierRelease(peer) &&
      peer.version === self.version &&
      peer.spec !== self.spec;
    if (!peers.some(hasOtherSpec)) return;
    this.warnOnce(
      'other spec',
      `another process runs the instances of ${this.home.name} with another spec, under the same version ${self.version}. Only one spec gets a share, and it serves the requests of both. Raise version in the newer program, and give it a migrate.`,
    );
  }

  private warnOfObstacle(cause: Error): void {
    this.warnOnce(
      'obstacle',
      `this process leaves the instances of ${this.home.name} to the other processes, for as long as those run. Mend its program, or its migrate: ${cause.message}`,
      { cause },
    );
  }

  private warnOnce(problem: 'other spec' | 'obstacle', message: string, options?: ErrorOptions): void {
    if (this.reported.has(problem)) return;
    this.reported.add(problem);
    this.home.host.scheduler.environment.warn?.(new ResourceError('INSTANCE_VERSION', message, options));
  }
}
