import { toTlaString } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { copyOf } from './activations.ts';
import type { Frame, MPCalArchetype } from './archetype.ts';
import { bindStore } from './binding.ts';
import { clear } from './clear.ts';
import type { StepObserver } from './config.ts';
import { Decider, deciderAmong } from './decider.ts';
import { DurabilityError } from './durable-store.ts';
import type { DurableStore } from './durable-store.ts';
import { ArchetypeError, ContextConfigError } from './errors.ts';
import type { Phase } from './inspection.ts';
import type { InputScreen } from './look-ahead.ts';
import { PendingEffects } from './pending-effects.ts';
import type { Attempt, CommitScope, DurableParticipant, Outlet, Resource, Verdict } from './resource.ts';
import type { Run } from './run.ts';
import type { Runnable, Scheduler } from './scheduler.ts';

/** Touch marks are unique across all contexts in the process. */
let lastTouchMark = 0;

/** After this many vetoes in a row a section waits before it tries again. */
const vetoesBeforeBackoff = 2;
const longestBackoffMilliseconds = 64;
/** A resource may need a few vetoes to correct a section's reads. After this many, other choices go first. */
const vetoesPerChoice = 6;

/** An action that runs once its section is committed and durable. See `CommitScope.release`. */
interface Effect {
  readonly run: () => void;
  readonly lost: ((cause: Error) => void) | undefined;
}

/** The end of a commit: the next label, a failure, or undefined after a veto. */
type Outcome = number | ArchetypeError | undefined;

/**
 * The commit protocol of a context: the resources that an attempt has touched vote, and then all commit or all abort.
 * Every path from `commitAttempt` and `failAttempt` ends in `leave`.
 *
 * It is a base class and not a member, so that a commit costs no object and no further calls.
 */
export abstract class Committer implements Attempt, CommitScope, Runnable {
  abstract readonly self: Value;
  abstract readonly archetype: MPCalArchetype;
  protected abstract readonly scheduler: Scheduler;
  protected abstract frame: Frame;
  /** If it is set, any attempt that touches a resource may be undone, like one that is vetoed. */
  protected abstract readonly screen: InputScreen | undefined;
  protected phase: Phase = 'new';
  /** True from `run` until the initial values have committed. A resource that votes late or vetoes can delay that. */
  protected isStarting = false;
  protected stopRequested = false;
  protected underWay: Run | undefined = undefined;
  /** The store of the context's durable changes. */
  protected store: DurableStore | undefined = undefined;
  /** Set when a resource registers a durable change. */
  protected hasStoredChange = false;
  protected readonly pending = new PendingEffects((error) => {
    if (!this.isDeciding || error instanceof DurabilityError) this.failOutside(error);
    else {
      this.postponed ??= error;
      this.requestStop();
    }
  });
  protected observer: StepObserver | undefined = undefined;
  protected readonly touched: Resource[] = [];
  /** Set during an asynchronous commit. */
  private locked: readonly Resource[] | undefined = undefined;
  private touchMark = 0;
  /** The frame before the current attempt, if a resource may veto it. */
  private saved: Frame | undefined = undefined;
  private readonly effects: Effect[] = [];
  /** A decider's approval is final, so the other resources must follow it before the context may fail. */
  private isDeciding = false;
  private postponed: Error | undefined = undefined;
  private vetoes = 0;
  private vetoesOfChoice = 0;

  abstract get currentLabel(): string | undefined;
  abstract runSection(): void;
  /** Adds the archetype's own state to the durable changes of a section, after its resources have committed. */
  protected abstract saveState(next: number): void;
  /** Moves on after a commit. */
  protected abstract advanceTo(next: number): void;
  /** Gives the section's other choices their turn. */
  protected abstract passOver(): void;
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

  /** Handles the failure of a store or outlet outside any section. */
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
    this.touchMark = this.takeMark();
    this.saved = savesFrame ? copyOf(this.frame) : undefined;
  }

  touch(resource: Resource): void {
    if (resource.touchMark === this.touchMark) return;
    resource.touchMark = this.touchMark;
    this.touched.push(resource);
    // Unless `savesFrame` is set, a body stores its variables after its last access.
    if (resource.mayVeto || this.screen !== undefined) this.saved ??= copyOf(this.frame);
  }

  /** Undoes a blocked attempt. Its only effects are prints. */
  protected abortTouched(): void {
    for (let i = 0; i < this.touched.length; i++) {
      const resource = this.touched[i] as Resource;
      if (resource.owner === undefined) resource.abort();
    }
    clear(this.touched);
    clear(this.effects);
  }

  // --- commit ---

  /** Takes the deciders out of an attempt that has only read them, so that it needs no majority. Its reads may be stale. */
  protected excuseDeciders(): void {
    for (const resource of this.touched.splice(0)) {
      if (!(resource instanceof Decider)) this.touched.push(resource);
      else if (resource.owner === undefined) resource.abort();
    }
  }

  protected commitAttempt(next: number): void {
    this.vote(this.touched, next);
  }

  /**
   * An attempt may fail where the spec does not, after a stale read or a write that will be refused. So the resources in
   * doubt vote on the failure, while all others keep what it has read.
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

  /** An attempt may go on after a locked resource has blocked a read, if a wrapper has a default. */
  private holds({ owner }: Resource): boolean {
    return owner === undefined || owner === this;
  }

  /** @param proposal The outcome if all agree. */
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
        if (stores !== undefined && stores !== this.pending.stores) this.meet(resource, stores);
        const verdict = resource.preCommit(this);
        if (verdict === false) agreed = false;
        else if (verdict !== true) (pending ??= []).push(verdict);
      }
      if (this.saved !== undefined) decider = deciderAmong(voters);
    } catch (error) {
      void Promise.allSettled(pending ?? []);
      return this.failVote(error, proposal);
    }
    if (pending === undefined && (decider === undefined || !agreed)) this.conclude(agreed, proposal);
    else this.whileLocked(this.finishVote([agreed, ...(pending ?? [])], decider, proposal));
  }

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
    if (agreed && decider !== undefined) {
      await this.pending.released();
      // A decider paces its vetoes, and keeps the turn for the next attempt. A pause would give that turn to others.
      this.vetoes = 0;
      this.isDeciding = !this.stopRequested;
      agreed = this.isDeciding && (await this.decide(decider));
    }
    this.conclude(agreed, proposal);
  }

  protected decide(decider: Decider): Promise<boolean> {
    return decider.decide();
  }

  /** A value that `preCommit` rejects may stem from a stale read too. */
  private failVote(error: unknown, proposal: number | ArchetypeError): void {
    if (typeof proposal === 'number') this.failAttempt(this.failureFrom(error));
    else this.breakOff(error);
  }

  private conclude(agreed: boolean, proposal: number | ArchetypeError): void {
    if (this.isEnded()) this.leave(undefined);
    else if (typeof proposal !== 'number') this.leave(agreed ? proposal : undefined);
    else if (agreed) this.commitTouched(proposal);
    else if (this.saved !== undefined) this.leave(undefined);
    else {
      const problem = 'a resource has vetoed although its mayVeto is false, so the section cannot be undone';
      this.breakOff(new ContextConfigError(`${problem}. Make that getter return true.`));
    }
  }

  protected commitTouched(next: number): void {
    let pending: Promise<void>[] | undefined;
    const observer = this.isStarting ? undefined : this.observer;
    observer?.committing(this, this.touched);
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

  /** Locks all touched resources at once, so commits cannot deadlock. */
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

  /** Ends the attempt and the context, because a resource has thrown. */
  protected breakOff(error: unknown): void {
    this.leave(this.failureFrom(error));
  }

  /** The one exit. Afterwards nothing is locked, and each effect is released or lost, even if the context has ended. */
  private leave(given: Outcome): void {
    const { locked } = this;
    if (locked !== undefined) this.unlock(locked);
    const outcome = typeof given === 'number' ? given : this.undo(given);
    clear(this.touched);
    // A vetoed section runs before those that waited for it, and a committed one after them. So none is overtaken for ever.
    if (outcome === undefined && !this.isEnded()) this.retry();
    if (locked !== undefined) for (const resource of locked) resource.wake();
    if (this.effects.length > 0) this.releaseEffects();
    if (this.touched.length + this.effects.length > 0)
      throw broken('a resource has used a commit after its end');
    if (typeof outcome === 'object') this.end(outcome);
    else if (this.postponed !== undefined) this.failOutside(this.postponed);
    else if (outcome !== undefined && !this.isEnded()) this.finishCommit(outcome);
  }

  private unlock(locked: readonly Resource[]): void {
    const own = locked.filter(({ owner }) => owner === this);
    for (const resource of own) resource.owner = undefined;
    this.locked = undefined;
    this.isDeciding = false;
    if (own.length < locked.length) throw broken('a resource has lost its lock during a commit');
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
    this.vetoes = this.vetoesOfChoice = 0;
    this.advanceTo(next);
  }

  /** Runs a vetoed section again. */
  protected retry(): void {
    Object.assign(this.frame, this.saved);
    if (this.stopRequested) {
      if (this.postponed === undefined) this.end(undefined);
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
  private meet(resource: Resource, stores: readonly DurableStore[]): void {
    this.joinStore([['a resource', resource]]);
    this.pending.dependOn(stores);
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
    this.hasStoredChange = true;
    this.store.markDirty(participant);
  }

  release(effect: () => void, lost?: (cause: Error) => void): void {
    this.effects.push({ run: effect, lost });
  }

  follow(outlet: Outlet): void {
    this.pending.follow(outlet);
  }

  get dependsOnStores(): readonly DurableStore[] | undefined {
    return this.pending.stores;
  }
}

function broken(invariant: string): ContextConfigError {
  return new ContextConfigError(
    `${invariant}. A resource must not keep an attempt or a scope, or set its owner.`,
  );
}
