/**
 * Commits an attempt on all the resources that it has touched, or on none.
 *
 * A section such as `count := count + 1; net[2] := count;` is one atomic step of the spec. Its resources know nothing
 * of each other, and some can refuse a change or need time to accept it. So they follow a two-phase commit:
 *
 *     vote            each touched resource gets preCommit; a Decider decides after all have agreed
 *      ├─ all agree   each gets commit, and registers its durable changes and its effects
 *      ├─ a veto      each gets abort, the frame is restored, and the section runs again
 *      └─ an error    each gets abort, and the context fails, unless a resource says that a read was stale
 *     leave           unlocks the resources, and releases or loses each effect
 *
 * Usually every answer is synchronous, so the whole commit is one call and needs no lock. If a resource returns a
 * promise, all touched resources are locked at once until `leave`. A commit never holds one lock while it waits for
 * another, so commits cannot deadlock. A nested archetype that has read past a lock may inherit it later, but does not
 * wait for it (evaluation/passed-locks.ts).
 *
 * A commit changes only memory. The store writes the durable changes later, and holds back the effects until then.
 *
 * A resource that has agreed must be able to commit. If it throws then, the context fails, and the commits of the other
 * resources are not taken back.
 */
import { toTlaString } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { copyOf } from './evaluation/activations.ts';
import { isHeld } from './evaluation/hold.ts';
import { PassedLocks } from './evaluation/passed-locks.ts';
import { delayAtLock } from './evaluation/starvation-guard.ts';
import type { Delay } from './evaluation/starvation-guard.ts';
import type { Frame, MPCalArchetype } from './archetype.ts';
import { bindStore } from './setup/binding.ts';
import { clear } from './clear.ts';
import type { StepObserver } from './config.ts';
import { Decider, deciderAmong } from './contract/decider.ts';
import { DurabilityError } from './durability/durable-store.ts';
import type { DurableStore } from './durability/durable-store.ts';
import { ArchetypeError, ContextConfigError } from './errors.ts';
import type { Phase } from './dry-runs/inspection.ts';
import { invariant } from './invariant.ts';
import type { InputScreen } from './dry-runs/look-ahead.ts';
import { PendingEffects } from './durability/pending-effects.ts';
import type { Outlet } from './contract/outlet.ts';
import type { DurableParticipant } from './durability/write-batch.ts';
import type { Attempt, CommitScope, Resource, Verdict } from './resource.ts';
import type { Run } from './ending/run.ts';
import { LockTurns } from './scheduling/lock-turns.ts';
import type { BlockingCommit, Precedence } from './scheduling/precedence.ts';
import type { Reservation } from './scheduling/reservations.ts';
import type { Runnable, Scheduler } from './scheduling/scheduler.ts';

/** The last mark that was given to an attempt. Contexts share resources, so marks are unique in the whole process. */
let lastTouchMark = 0;

/** After this many vetoes in a row, a section waits for a random time, so that two rivals do not collide for ever. */
const vetoesBeforeBackoff = 2;
const longestBackoffMilliseconds = 64;
/** A resource may need a few vetoes to correct a section's reads. After this many, other choices go first. */
const vetoesPerChoice = 6;

/** An action that runs once its section is committed and durable. See `CommitScope.release`. */
interface Effect {
  readonly run: () => void;
  readonly lost: ((cause: Error) => void) | undefined;
  /** Set for those of `releaseFirst`, which keep their order among each other. */
  readonly isFirst?: boolean;
}

/** The end of a commit: the next label, a failure, or undefined after a veto. */
type CommitResult = number | ArchetypeError | undefined;

/**
 * The half of a context that commits. Every path from `commitAttempt` and `failAttempt` ends in `leave`.
 *
 * It is a base class and not a member, so that a commit costs no object and no further calls.
 */
export abstract class Committer implements Attempt, CommitScope, Runnable {
  readonly identity: object = {};
  abstract readonly self: Value;
  abstract readonly archetype: MPCalArchetype;
  /** Kernel only: identifies the current evaluation. */
  abstract readonly evaluation: number;
  protected abstract readonly scheduler: Scheduler;
  protected abstract frame: Frame;
  /**
   * The launcher's test of an input line, before its read commits (dry-runs/look-ahead.ts). If it is set, any attempt
   * that touches a resource may be undone, like one that is vetoed.
   */
  protected abstract readonly screen: InputScreen | undefined;
  protected phase: Phase = 'new';
  /** True from `run` until the initial values have committed. A resource that votes late or vetoes can delay that. */
  protected isStarting = false;
  /**
   * Once set, it stays set. The context then ends after the current section, instead of parking or starting another.
   */
  protected stopRequested = false;
  /** The promise of `run()` and its state. Undefined before `run`. */
  protected underWay: Run | undefined = undefined;
  /** The store of the context's durable changes. */
  protected store: DurableStore | undefined = undefined;
  /**
   * The syncs that the context's output waits for, and its outlets, such as the host's consumer of an output. Their
   * failure fails the context.
   */
  protected readonly pending = new PendingEffects((error) => {
    if (this.isDeciding && !(error instanceof DurabilityError)) {
      this.postponedFailure ??= error;
      this.requestStop();
    } else this.failOutside(error);
  });
  /** Set if the context runs inside a resource, which follows its commits. */
  protected observer: StepObserver | undefined = undefined;
  /** The resources that the current attempt has touched, each once. Every attempt empties the list when it ends. */
  protected readonly touched: Resource[] = [];
  /** Set if the current attempt has read locked variables. They are not in `touched`. */
  protected passedLocks: PassedLocks | undefined = undefined;
  /** Set exactly during an asynchronous commit. This context is the `owner` of each of these resources. */
  private locked: readonly Resource[] | undefined = undefined;
  /** The locked variables that the commit has only read. Set from the moment at which its resources commit. */
  private onlyRead: readonly Resource[] | undefined = undefined;
  /** Set once the context has met a lock, or has blocked another with its own. */
  protected lockTurns: LockTurns | undefined = undefined;
  /** The mark of the current attempt. A resource with this mark is in `touched` already. */
  private touchMark = 0;
  /** A copy of the frame from before the current attempt. It is set if the attempt may have to be undone. */
  private savedFrame: Frame | undefined = undefined;
  /**
   * The prints and messages of the current attempt, in order. None is passed on before all resources have committed.
   */
  private readonly effects: Effect[] = [];
  /**
   * True from the call of `Decider.decide` until `leave`. A decider's approval is final, so the other resources must
   * commit with it before the context may fail.
   */
  private isDeciding = false;
  /** A failure of an outlet that arrived while `isDeciding`. `leave` fails the context with it. */
  private postponedFailure: Error | undefined = undefined;
  /** The vetoes in a row that count towards a backoff. A decider's vetoes and refused inputs reset it. */
  private vetoes = 0;
  /** All vetoes since the last commit, or since all resources but a decider have agreed. */
  private vetoesOfChoice = 0;
  /** Those of deciders since the last commit. Each may make the other resources need their few vetoes again. */
  private vetoesOfDeciders = 0;

  abstract get currentLabel(): string | undefined;
  abstract runSection(): void;
  /** Adds the archetype's own state to the durable changes of a section, after its resources have committed. */
  protected abstract saveState(next: number): void;
  /** Moves on after a commit. */
  protected abstract advanceTo(next: number): void;
  /** Gives the section's other choices their turn. */
  protected abstract passOver(): void;
  /** Ends the context, with a failure unless `error` is undefined. */
  protected abstract end(error: unknown): void;

  protected isEnded(): boolean {
    return this.phase === 'ended';
  }

  protected makeReady(): void {
    this.phase = 'ready';
    this.scheduler.makeReady(this);
  }

  protected requestStop(): void {
    this.stopRequested = true;
    if (this.phase === 'committing') for (const resource of this.touched) resource.onStopping();
  }

  /**
   * Fails the context for a store or an outlet, which may happen at any time, even after the archetype has ended.
   * @param explained Replaces the error, if the caller can name the cause better.
   */
  protected failOutside(error: Error, explained?: Error): void {
    const failure = explained ?? (error instanceof DurabilityError ? error : this.failureFrom(error));
    this.requestStop();
    if (this.isEnded()) this.underWay?.fail(failure);
    else this.end(failure);
  }

  /** Checks that the resources use the context's database. A context without a store adopts theirs. */
  protected joinStore(resources: Iterable<readonly [name: string, resource: Resource]>): void {
    this.store = bindStore(this.archetype, this.store, resources);
    if (this.store !== undefined) this.pending.dependOn(this.store.alone);
  }

  // --- attempts ---

  /** The mark of the next attempt. No resource has it yet. */
  protected get nextMark(): number {
    return lastTouchMark + 1;
  }

  /** A mark that no attempt has or will have. */
  protected takeMark(): number {
    lastTouchMark += 1;
    return lastTouchMark;
  }

  /** @param savesFrame False if the frame can wait until the attempt touches a resource that may veto. */
  protected beginAttempt(savesFrame: boolean): void {
    invariant(this.locked === undefined, 'no attempt begins while its context is committing');
    this.touchMark = this.takeMark();
    this.savedFrame = savesFrame ? copyOf(this.frame) : undefined;
    this.passedLocks = undefined;
  }

  touch(resource: Resource): void {
    if (resource.touchMark === this.touchMark) return;
    resource.touchMark = this.touchMark;
    this.touched.push(resource);
    // It is not too late for a copy. Unless `savesFrame` is set, a body stores its variables after its last access.
    if (resource.mayVeto || this.screen !== undefined) this.savedFrame ??= copyOf(this.frame);
  }

  /** Kernel only. */
  passesLock(variable: Resource, isCurrent: () => boolean): boolean {
    if (!this.mayPassLockOf(variable)) return false;
    // A later write of this attempt touches the variable anew, and is blocked.
    this.touched.splice(this.touched.indexOf(variable), 1);
    variable.touchMark = 0;
    this.savedFrame ??= copyOf(this.frame);
    (this.passedLocks ??= new PassedLocks()).add(variable, isCurrent);
    return true;
  }

  /** Kernel only. */
  get lockCount(): number {
    return this.locked?.length ?? 0;
  }

  private touchedOrPassed(): readonly Resource[] {
    return this.passedLocks === undefined ? this.touched : [...this.touched, ...this.passedLocks.variables];
  }

  private mayPassLockOf(variable: Resource): boolean {
    if (this.observer === undefined) return false;
    if (isHeld(variable)) return true;
    const { owner } = variable;
    // Only a commit that waits for some nested archetype can be waiting, through other commits, for this one.
    if (
      !(owner instanceof Committer) ||
      !owner.touched.some(({ hasNestedArchetypes }) => hasNestedArchetypes)
    )
      return false;
    const isOnlyRead = owner.onlyRead?.includes(variable) ?? variable.isOnlyRead?.();
    return isOnlyRead === true || this.observer.hasTakenRequestOf?.(owner, this) === true;
  }

  /** Counts another context's lock against these choices. That may give them precedence. */
  protected queueFor({ owner }: Resource, label: number, choices: readonly number[]): void {
    if (!(owner instanceof Committer)) return;
    const commit = { turns: owner.joinLockTurns(), evaluation: owner.evaluation };
    this.joinLockTurns().lockedOut(label, choices, commit);
  }

  /** Tells the precedence of the lock or the slow access that has blocked the attempt. */
  protected meetObstacle(precedence: Precedence, delay: Delay | undefined): void {
    const resource = precedence.lateLock() ?? this.touched.findLast(({ owner }) => owner !== undefined);
    const owner = resource?.owner;
    const obstacle = resource === undefined ? delay : delayAtLock(resource);
    if (obstacle !== undefined)
      precedence.meet(obstacle, owner instanceof Committer ? owner.asBlockingCommit() : undefined);
  }

  private asBlockingCommit(): BlockingCommit | undefined {
    if (this.phase !== 'committing') return undefined;
    const { currentLabel: label, scheduler, observer } = this;
    return { label, reservations: scheduler.reservations, isNested: observer !== undefined };
  }

  /** The reservation that holds back a finished attempt, if any. Two contexts with precedence never wait for each other. */
  protected reservationAgainstAttempt(): Reservation | undefined {
    if (this.savedFrame === undefined || this.stopRequested || this.lockTurns?.precedence?.isOver === false)
      return undefined;
    return this.scheduler.reservations.against(this.currentLabel, this.touchedOrPassed());
  }

  /** Undoes a finished attempt, and runs the section again once the reservation is lifted. */
  protected giveWayTo(reservation: Reservation): void {
    this.abortTouched();
    Object.assign(this.frame, this.savedFrame);
    this.phase = 'backoff';
    reservation.resumers.push(() => this.endBackoff());
  }

  private joinLockTurns(): LockTurns {
    this.lockTurns ??= new LockTurns(this, this.scheduler, () => this.phase === 'ready');
    return this.lockTurns;
  }

  /**
   * Undoes a blocked attempt. A locked resource has refused the access, and its buffer belongs to its owner. The only
   * effects so far are prints.
   */
  protected abortTouched(): void {
    for (let i = 0; i < this.touched.length; i++) {
      const resource = this.touched[i] as Resource;
      if (resource.owner === undefined) resource.abort();
    }
    clear(this.touched);
    clear(this.effects);
  }

  // --- commit ---

  /**
   * Takes the deciders out of the attempt that computes the initial values, so that a start needs no majority. That
   * attempt has only read them, and accepts that its reads may be stale.
   */
  protected excuseDeciders(): void {
    for (const resource of this.touched.splice(0)) {
      if (!(resource instanceof Decider)) this.touched.push(resource);
      else if (resource.owner === undefined) resource.abort();
    }
  }

  /** Begins to commit an attempt whose body has returned the label `next`. */
  protected commitAttempt(next: number): void {
    this.vote(this.touched, next);
  }

  /**
   * Ends an attempt that has thrown. It may fail where the spec does not: an assertion may be false only because a
   * replica was behind, or because of a write that will be refused. So the resources that doubt their reads vote on the
   * failure, and a veto runs the section again. The others stay touched during that vote, so that what the attempt has
   * read from them does not change.
   */
  protected failAttempt(failure: ArchetypeError): void {
    const held = this.touched.filter((resource) => this.holds(resource));
    const doubtful = this.stopRequested ? [] : held.filter((resource) => resource.doubtsReads());
    if (doubtful.length === 0) return this.leave(failure);
    for (const resource of held) resource.abort();
    this.vote(doubtful, failure);
  }

  /** Undoes an attempt whose frame was saved, and runs the section again at once. */
  protected repeatAttempt(): void {
    this.vetoes = 0;
    this.leave(undefined);
  }

  /**
   * False if another context has locked the resource. A finished attempt can have touched such a resource, because a
   * wrapper may answer a blocked read with a default.
   */
  private holds({ owner }: Resource): boolean {
    return owner === undefined || owner === this;
  }

  /**
   * The first phase. It stays synchronous unless a resource returns a promise, or a decider must be asked.
   * @param proposal The result if all agree: the next label, or the failure of the attempt.
   */
  private vote(voters: readonly Resource[], proposal: number | ArchetypeError): void {
    let agreed = true;
    let pending: Promise<boolean>[] | undefined;
    let decider: Decider | undefined;
    try {
      // Every section runs this loop and the one in commitTouched, so they avoid iterators.
      for (let i = 0; i < voters.length; i++) {
        const resource = voters[i] as Resource;
        if (!this.holds(resource)) {
          this.touched.splice(i--, 1);
          continue;
        }
        const stores = resource.dependsOnStores;
        if (stores !== undefined && stores !== this.pending.stores) this.inheritStores(resource, stores);
        const verdict = resource.preCommit(this);
        if (verdict === false) agreed = false;
        else if (verdict !== true) (pending ??= []).push(verdict);
      }
      // A decider may veto, so an attempt without a saved frame has touched none.
      if (this.savedFrame !== undefined) decider = deciderAmong(voters);
      if (this.passedLocks !== undefined) this.inheritStoresOf(this.passedLocks);
    } catch (error) {
      // The votes that are still open no longer matter, but a rejection must not go unhandled.
      void Promise.allSettled(pending ?? []);
      return this.failVote(error, proposal);
    }
    if (pending === undefined && (decider === undefined || !agreed)) return this.conclude(agreed, proposal);
    this.whileLocked(this.finishVote([agreed, ...(pending ?? [])], decider, proposal));
    this.passedLocks?.inherit(decider !== undefined, (variable) => this.inheritLock(variable));
  }

  /** Waits for the asynchronous votes, and then asks the decider. */
  private async finishVote(
    verdicts: readonly Verdict[],
    decider: Decider | undefined,
    proposal: number | ArchetypeError,
  ): Promise<void> {
    let agreed: boolean;
    try {
      agreed = (await Promise.all(verdicts)).every(Boolean);
    } catch (error) {
      return this.failVote(error, proposal);
    }
    if (this.passedLocks?.areCurrent === false) agreed = false;
    if (agreed && decider !== undefined) {
      // The decider tells other processes of the section, so earlier changes must be on disk first.
      await this.pending.released();
      // A decider paces its own vetoes, and reserves the next attempt for us. A backoff would give that turn to others.
      this.vetoes = 0;
      this.isDeciding = !this.stopRequested;
      agreed = this.isDeciding && (await this.decide(decider));
      if (!agreed) this.noteVetoOfDecider();
    }
    this.conclude(agreed, proposal);
  }

  private noteVetoOfDecider(): void {
    this.vetoesOfChoice = 0;
    this.vetoesOfDeciders += 1;
    if (this.vetoesOfDeciders % vetoesPerChoice === 0) this.passOver();
  }

  protected decide(decider: Decider): Promise<boolean> {
    return decider.decide();
  }

  /**
   * Handles an exception of `preCommit`. The value that it rejects may stem from a stale read, so this failure is voted
   * on too. An exception during that second vote is final.
   */
  private failVote(error: unknown, proposal: number | ArchetypeError): void {
    if (typeof proposal === 'number') this.failAttempt(this.failureFrom(error));
    else this.breakOff(error);
  }

  /** Acts on the result of the vote. */
  private conclude(agreed: boolean, proposal: number | ArchetypeError): void {
    if (this.isEnded()) this.leave(undefined);
    else if (typeof proposal !== 'number') this.leave(agreed ? proposal : undefined);
    else if (agreed) this.commitTouched(proposal);
    else if (this.savedFrame !== undefined) this.leave(undefined);
    else {
      const problem = 'a resource has vetoed although its mayVeto is false, so the section cannot be undone';
      this.breakOff(new ContextConfigError(`${problem}. Make that getter return true.`));
    }
  }

  /** The second phase. Only memory changes here, so the section's durable changes all join the same batch. */
  protected commitTouched(next: number): void {
    let pending: Promise<void>[] | undefined;
    const observer = this.isStarting ? undefined : this.observer;
    if (this.locked !== undefined) this.onlyRead = this.locked.filter((resource) => resource.isOnlyRead?.());
    observer?.committing(this, this.touchedOrPassed());
    try {
      for (let i = 0; i < this.touched.length; i++) {
        const answer = (this.touched[i] as Resource).commit(this);
        if (answer !== undefined) (pending ??= []).push(answer);
      }
      this.saveState(next);
    } catch (error) {
      void Promise.allSettled(pending ?? []);
      return this.breakOff(error);
    } finally {
      observer?.committed();
    }
    if (pending === undefined) this.leave(next);
    else this.whileLocked(this.leaveAfter(pending, next));
  }

  private async leaveAfter(commits: readonly Promise<void>[], next: number): Promise<void> {
    await Promise.all(commits);
    this.leave(next);
  }

  /**
   * Locks all touched resources until `rest` has reached `leave`. They stay locked if the vote has locked them already.
   */
  private whileLocked(rest: Promise<void>): void {
    rest.catch((error: unknown) => this.breakOff(error));
    if (this.locked !== undefined) return;
    if (!this.isEnded()) this.phase = 'committing';
    const held = this.touched.splice(0).filter((resource) => this.holds(resource));
    this.locked = held.flatMap((resource) => resource.toLock() ?? []);
    for (const resource of this.locked) {
      resource.owner = this;
      this.touched.push(resource);
      if (this.stopRequested) resource.onStopping();
    }
  }

  private inheritLock(variable: Resource): void {
    // If the last owner was vetoed, its write must not commit with this step.
    variable.abort();
    variable.owner = this;
    this.touched.push(variable);
    this.locked = [...(this.locked ?? []), variable];
  }

  /** Ends the attempt and the context, because a resource has thrown. */
  protected breakOff(error: unknown): void {
    this.leave(this.failureFrom(error));
  }

  /**
   * The one exit of every commit. Afterwards nothing is locked, and each effect is released or lost, even if the
   * context has ended meanwhile.
   */
  private leave(given: CommitResult): void {
    const { locked } = this;
    if (locked !== undefined) this.unlock(locked);
    const outcome = typeof given === 'number' ? given : this.undo(given);
    clear(this.touched);
    if (outcome === undefined && !this.isEnded()) this.retry();
    if (locked !== undefined) this.passOn(locked);
    if (this.effects.length > 0) this.releaseEffects();
    if (this.touched.length + this.effects.length > 0)
      throw misusedCommit('a resource has used a commit after its end');
    if (typeof outcome === 'object') this.end(outcome);
    else if (this.postponedFailure !== undefined) this.failOutside(this.postponedFailure);
    else if (outcome !== undefined && !this.isEnded()) this.finishCommit(outcome);
  }

  /** Lets the sections that have waited for the locks run, before this context's next section. */
  private passOn(locked: readonly Resource[]): void {
    for (const resource of locked) resource.wake();
    this.lockTurns?.passOn();
  }

  private unlock(locked: readonly Resource[]): void {
    this.passedLocks?.stopInheriting();
    const own = locked.filter(({ owner }) => owner === this);
    for (const resource of own) resource.owner = undefined;
    this.locked = undefined;
    this.onlyRead = undefined;
    this.isDeciding = false;
    if (own.length < locked.length) throw misusedCommit('a resource has lost its lock during a commit');
  }

  /** Aborts every resource, even if one throws. Returns the failure of the section, if it has one by then. */
  private undo(given: ArchetypeError | undefined): ArchetypeError | undefined {
    let failure = given;
    for (const resource of this.touched) {
      try {
        if (resource.owner === undefined) resource.abort();
      } catch (error) {
        failure ??= this.failureFrom(error);
      }
    }
    // No resource has committed before a veto, so the effects are only prints.
    if (failure === undefined) clear(this.effects);
    else this.loseEffects(failure);
    return failure;
  }

  /** Runs after all resources have committed, so that effects wait for every durable change of their section. */
  protected releaseEffects(): void {
    for (const { run, lost } of this.effects) this.pending.release(run, lost);
    clear(this.effects);
  }

  protected loseEffects(cause: Error): void {
    for (const { lost } of this.effects.splice(0)) {
      try {
        lost?.(cause);
      } catch (error) {
        this.scheduler.environment.warn?.(this.failureFrom(error));
      }
    }
  }

  protected finishCommit(next: number): void {
    invariant(this.locked === undefined, 'a context holds no lock when it moves to the next label');
    this.vetoes = 0;
    this.vetoesOfChoice = 0;
    this.vetoesOfDeciders = 0;
    this.advanceTo(next);
  }

  /** Restores the variables of a vetoed section, and runs it again. Repeated vetoes back off exponentially. */
  protected retry(): void {
    Object.assign(this.frame, this.savedFrame);
    if (this.stopRequested) {
      if (this.postponedFailure === undefined) this.end(undefined);
      return;
    }
    this.vetoesOfChoice += 1;
    if (this.vetoesOfChoice % vetoesPerChoice === 0) this.passOver();
    this.vetoes += 1;
    if (this.vetoes <= vetoesBeforeBackoff) return this.makeReady();
    const { environment } = this.scheduler;
    const limit = Math.min(2 ** (this.vetoes - vetoesBeforeBackoff), longestBackoffMilliseconds);
    this.phase = 'backoff';
    environment.clock.setTimer(environment.random() * limit, () => this.endBackoff());
  }

  protected endBackoff(): void {
    if (this.phase === 'backoff') this.makeReady();
  }

  /** Takes on the store dependencies of a touched resource, which another context may have written. */
  private inheritStores(resource: Resource, stores: readonly DurableStore[]): void {
    this.joinStore([['a resource', resource]]);
    this.pending.dependOn(stores);
  }

  private inheritStoresOf({ variables }: PassedLocks): void {
    for (const variable of variables)
      if (variable.dependsOnStores !== undefined) this.inheritStores(variable, variable.dependsOnStores);
  }

  private failureFrom(error: unknown): ArchetypeError {
    return new ArchetypeError(this.currentLabel ?? this.archetype.name, this.self, error);
  }

  // --- called by resources while they commit ---

  durable(participant: DurableParticipant): void {
    if (this.store === undefined) {
      throw new ContextConfigError(
        `${this.archetype.name}(${toTlaString(this.self)}) writes a durable resource but belongs to no durability domain: add withDurability`,
      );
    }
    this.store.markDirty(participant);
  }

  release(effect: () => void, lost?: (cause: Error) => void): void {
    this.effects.push({ run: effect, lost });
  }

  releaseFirst(effect: () => void, lost?: (cause: Error) => void): void {
    this.release(effect, lost);
    const added = { ...(this.effects.pop() as Effect), isFirst: true };
    this.effects.splice(this.effects.filter(({ isFirst }) => isFirst).length, 0, added);
  }

  follow(outlet: Outlet): void {
    this.pending.follow(outlet);
  }

  get dependsOnStores(): readonly DurableStore[] | undefined {
    return this.pending.stores;
  }
}

/** Unlike a failed `invariant`, this error blames a user's resource. */
function misusedCommit(problem: string): ContextConfigError {
  return new ContextConfigError(
    `${problem}. A resource must not keep an attempt or a scope, or set its owner.`,
  );
}
