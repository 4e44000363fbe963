/**
 * A process's way between standing by and being active. succession.ts has the rules, and this file holds the trials. It
 * outlives the process's members, so that a lost connection does not erase a verdict.
 */
import { errorOf } from '../../kernel/errors.ts';
import type { InstanceHost } from '../../node/instances/table.ts';
import { ResourceError } from '../../resources/errors.ts';
import type { VersionHistory } from './version-history.ts';
import { specKeyOf } from './roster.ts';
import type { Peer, Standing } from './roster.ts';
import { admissionOf, haveSameProgram, ownersAmong } from './succession.ts';
import type { TrialTerms, Verdict } from './trial.ts';

export interface CandidacyServices {
  readonly name: string;
  readonly host: InstanceHost;
  holdTrial(terms: TrialTerms, failure: Verdict | undefined): Promise<Verdict>;
  /** A trial has ended. */
  lookAgain(): void;
}

/** The view of one member. */
export interface Situation {
  readonly self: Peer;
  readonly peers: readonly Peer[];
  readonly versions: VersionHistory;
  /** The time for which it awaits owners that have vanished. */
  readonly silenceMilliseconds: number;
  /** The same after a failed trial, when taking over would park instances. */
  readonly timeoutMilliseconds: number;
}

/** A verdict, and the situation for which it holds. */
interface TrialResult extends Verdict {
  /** The member, the owners and the terms to which it applies. */
  readonly occasion: string;
  /** A failed trial is repeated from then on, since the owners set instances aside one by one. */
  readonly repeatAt: number;
}

/** Between two trials lie at least this time, and ten times the length of the first. */
const pauseMilliseconds = 1000;

export class Candidacy {
  private readonly services: CandidacyServices;
  private isOnTrial = false;
  private lastTrial: TrialResult | undefined = undefined;
  /** The instance that keeps this process from taking over. */
  private failure: Verdict | undefined = undefined;
  /** The last instance that a member of this process has owned, and could not run. */
  private unfit: { readonly member: number; readonly verdict: Verdict } | undefined = undefined;
  /** The owners that this process has stood by for, unless they have said goodbye. */
  private awaited = new Set<number>();
  /** The time since which a member has found none of them. */
  private absence: { readonly member: number; readonly since: number } | undefined = undefined;
  private readonly reported = new Set<'other spec' | 'obstacle'>();

  constructor(services: CandidacyServices) {
    this.services = services;
  }

  /** True from the start of a trial until the process is active, unless a trial has failed. */
  get isUndecided(): boolean {
    return this.lastTrial?.hasPassed ?? this.isOnTrial;
  }

  /** The reason why the last trial has failed, if this process stands by for it. */
  get obstacle(): Error | undefined {
    return this.lastTrial?.obstacle;
  }

  noteUnfit(member: number, id: string, obstacle: Error): void {
    this.unfit = { member, verdict: { hasPassed: false, obstacle, id } };
  }

  noteGoodbye(member: number): void {
    this.awaited.delete(member);
  }

  /** A process without a share warns too, since another spec would serve its requests. */
  warnOfOtherSpec(peers: readonly Peer[]): void {
    const { name, host } = this.services;
    const hasOtherSpec = ({ version, spec }: Peer): boolean =>
      version === host.version && spec !== undefined && spec !== specKeyOf(host.spec);
    if (!peers.some(hasOtherSpec)) return;
    this.warnOnce(
      'other spec',
      `another process runs the instances of ${name} with another spec, under the same version ${host.version}. Only one spec gets a share, and it serves the requests of both. Before the older one leaves, raise version in the newer program, and give it a migrate.`,
    );
  }

  /** Returns the standing that `self` should announce. It may begin a trial. */
  review(situation: Situation): Standing {
    const { self, peers, versions } = situation;
    const owners = ownersAmong(peers, versions);
    if (self.isActive) return this.reviewActive(self, owners);
    if (owners.length > 0) this.standByFor(owners, self);
    const admission = admissionOf(self, peers, versions);
    if (admission === 'granted' || admission === 'refused') {
      this.lastTrial = undefined;
      const isActive = admission === 'granted' && !this.mayOwnersReturn(situation);
      return { isActive, isTroubled: self.isTroubled };
    }
    const programs = new Set(owners.map(({ version, spec }) => `${version} ${spec}`));
    const occasion = JSON.stringify([self.number, admission, ...[...programs].sort()]);
    const isAmongItsLike = owners.length > 0 && owners.every((owner) => haveSameProgram(owner, self));
    const verdict = this.verdictOn(occasion, admission, isAmongItsLike ? undefined : this.failure);
    if (verdict === undefined) return { isActive: false, isTroubled: self.isTroubled };
    if (verdict.id !== undefined) this.failure = verdict;
    if (verdict.obstacle !== undefined) this.warnOfObstacle(verdict.obstacle);
    if (verdict.hasPassed) this.unfit = undefined;
    return { isActive: verdict.hasPassed, isTroubled: !verdict.hasPassed };
  }

  private reviewActive(self: Peer, owners: readonly Peer[]): Standing {
    const unfit = this.unfit?.member === self.number ? this.unfit.verdict : undefined;
    const isActive = owners.includes(self);
    const isRescued = !isActive && !owners.some(({ version }) => Number(version) > Number(self.version));
    // Otherwise a fault that no trial finds would pass the shards back and forth for ever.
    this.failure = isRescued ? unfit : undefined;
    this.lastTrial = undefined;
    this.awaited.clear();
    return { isActive, isTroubled: self.isTroubled || unfit !== undefined };
  }

  /** Nobody awaits a higher version, which can take its instances back, or an equal program without a reason. */
  private standByFor(owners: readonly Peer[], self: Peer): void {
    const isAwaited = (owner: Peer): boolean =>
      haveSameProgram(owner, self) ? self.isTroubled : !(Number(owner.version) > Number(self.version));
    this.awaited = new Set(owners.filter(isAwaited).map(({ number }) => number));
    this.absence = undefined;
  }

  /** Owners that vanish without a goodbye may only have lost their connection, as all do when the server restarts. */
  private mayOwnersReturn({ self, silenceMilliseconds, timeoutMilliseconds }: Situation): boolean {
    if (this.awaited.size === 0) return false;
    if (this.absence?.member !== self.number)
      this.absence = { member: self.number, since: performance.now() };
    const patience = Math.max(silenceMilliseconds, this.failure === undefined ? 0 : timeoutMilliseconds);
    return performance.now() < this.absence.since + patience;
  }

  /** Undefined until a trial has ended. */
  private verdictOn(occasion: string, terms: TrialTerms, failure: Verdict | undefined): Verdict | undefined {
    const lastTrial = this.lastTrial?.occasion === occasion ? this.lastTrial : undefined;
    this.lastTrial = lastTrial;
    const isDue =
      lastTrial === undefined || (!lastTrial.hasPassed && performance.now() >= lastTrial.repeatAt);
    if (isDue && !this.isOnTrial) void this.hold(occasion, terms, failure);
    return lastTrial;
  }

  private async hold(occasion: string, terms: TrialTerms, failure: Verdict | undefined): Promise<void> {
    const startedAt = performance.now();
    this.isOnTrial = true;
    const verdict = await this.services
      .holdTrial(terms, failure)
      .catch((error: unknown) => ({ hasPassed: false, obstacle: errorOf(error) }));
    const now = performance.now();
    const repeatAt = now + Math.max(pauseMilliseconds, 10 * (now - startedAt));
    this.lastTrial = { ...verdict, occasion, repeatAt };
    this.isOnTrial = false;
    this.services.lookAgain();
  }

  private warnOfObstacle(cause: Error): void {
    this.warnOnce(
      'obstacle',
      `this process leaves the instances of ${this.services.name} to the other processes, for as long as those run. Mend its program or its migrate, or stop the instance if no process can run it. If it has finished or is deleted, restart this process: ${cause.message}`,
      { cause },
    );
  }

  private warnOnce(problem: 'other spec' | 'obstacle', message: string, options?: ErrorOptions): void {
    if (this.reported.has(problem)) return;
    this.reported.add(problem);
    this.services.host.scheduler.environment.warn?.(new ResourceError('INSTANCE_VERSION', message, options));
  }
}
