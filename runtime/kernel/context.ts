import { isValue, problemWith, stepTo } from '../tla/host/refusal.ts';
import { TlaValueError, toTlaString } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { copyOf } from './activations.ts';
import { activityOfSections } from './activity.ts';
import type { LabelActivity } from './activity.ts';
import { BLOCKED, DONE } from './archetype.ts';
import type { ArchetypeInterface, Frame, MPCalArchetype, MPCalCriticalSection } from './archetype.ts';
import { OwnedResources } from './owned-resources.ts';
import { bindConstants, bindParameters, bindStore } from './binding.ts';
import { FairChooser } from './chooser.ts';
import type { Chooser } from './chooser.ts';
import { clear } from './clear.ts';
import type { ConstantOperator, ContextSettings } from './config.ts';
import { StateKeeper } from './durable-state/keeper.ts';
import { DurabilityError } from './durable-store.ts';
import type { DurableStore } from './durable-store.ts';
import { deciderAmong } from './decider.ts';
import type { Decider } from './decider.ts';
import { ArchetypeError, ContextConfigError, DeadlockError, RefusedValueWarning } from './errors.ts';
import { inspectionOf } from './inspection.ts';
import type { Inspection, Phase } from './inspection.ts';
import { KeptValues } from './kept-values.ts';
import { frameVariable } from './variable-resource.ts';
import { nodeEnvironment } from './node-environment.ts';
import { PendingEffects } from './pending-effects.ts';
import type { Attempt, CommitScope, DurableParticipant, Outlet, Resource, Waiter } from './resource.ts';
import { Run } from './run.ts';
import { Scheduler } from './scheduler.ts';
import type { Runnable } from './scheduler.ts';

/** Thrown when a read inside a closure blocks. A symbol has no stack trace to capture. It never leaves the kernel. */
const blockedSignal = Symbol('blocked');

/** Touch marks are unique across all contexts in the process. */
let lastTouchMark = 0;

let processScheduler: Scheduler | undefined;

function defaultScheduler(): Scheduler {
  const environment = nodeEnvironment();
  return environment.simulation?.scheduler ?? (processScheduler ??= new Scheduler(environment));
}

/** After this many vetoes in a row a section waits before it tries again. */
const vetoesBeforeBackoff = 2;
const longestBackoffMilliseconds = 64;

/** An action that runs once its section is committed and durable. See `CommitScope.release`. */
interface Effect {
  readonly run: () => void;
  readonly lost: ((cause: Error) => void) | undefined;
}

/**
 * Runs one instance of an archetype. Each scheduler turn evaluates one critical section. The context tries one
 * combination of choices after another until an attempt commits. If all of them block, it parks on the resources they
 * touched.
 *
 * An aborted attempt leaves no trace, because bodies store their variables only at the end and resources buffer writes.
 */
export class MPCalContext implements ArchetypeInterface, Attempt, Waiter, Runnable, CommitScope {
  readonly self: Value;
  readonly archetype: MPCalArchetype;
  readonly constants: readonly Value[];
  readonly constantOperators: readonly ConstantOperator[];
  readonly memo: (Value | undefined)[];
  readonly choices = new KeptValues();
  protected readonly scheduler: Scheduler;
  /** The store of the context's durable changes. */
  private store: DurableStore | undefined;
  /** Stores the label and the frames of a durable archetype. */
  protected readonly keeper: StateKeeper | undefined;
  private readonly chooser: Chooser;
  protected readonly sections: readonly MPCalCriticalSection[];
  /** The counts of each section, for metrics. */
  private readonly activity: readonly LabelActivity[];
  /** A bound resource may veto, perhaps through parts that do not say so. */
  private readonly savesFrame: boolean;

  private phase: Phase = 'new';
  private label: number;
  protected frame: Frame;
  /** The frame to switch to if the current attempt calls or returns. */
  private nextFrame: Frame | undefined = undefined;

  /** The frame before the current attempt, once that has touched a resource that may veto. */
  private saved: Frame | undefined = undefined;
  private sectionListeners: (() => void)[] | undefined = undefined;

  private touchMark = 0;
  protected readonly touched: Resource[] = [];
  /** The resources touched by this evaluation's blocked attempts. The context parks on them. */
  private readonly parkedOn: Resource[] = [];

  private readonly effects: Effect[] = [];
  private vetoes = 0;
  /** The time at which the current section first parked, or NaN. */
  private blockedSinceMilliseconds = NaN;
  /** Set if the host has supplied a wrong value since the last commit. */
  private refusal: ArchetypeError | undefined = undefined;
  private lastWarning = '';
  private stopRequested = false;
  private readonly refParams: ReadonlyMap<string, Resource>;
  private readonly owned: OwnedResources;
  protected readonly pending = new PendingEffects((error) => this.failOutside(error));
  private underWay: Run | undefined = undefined;
  private closing: Promise<void> | undefined = undefined;

  constructor(self: Value, archetype: MPCalArchetype, settings: ContextSettings) {
    this.self = self;
    this.archetype = archetype;
    const { constants, constantOperators } = bindConstants(archetype, settings);
    this.constants = constants;
    this.constantOperators = constantOperators;
    this.memo = new Array<Value | undefined>(archetype.module.memoSize).fill(undefined);
    this.scheduler = settings.scheduler ?? defaultScheduler();
    this.store = settings.durableStore;
    this.chooser = settings.chooser ?? new FairChooser(() => this.scheduler.environment.random());
    this.sections = archetype.jumpTable;
    this.activity = activityOfSections(this.scheduler, this.sections);
    this.savesFrame = [...settings.refParams.values()].some((resource) => resource.mayVeto);
    this.label = archetype.jumpTable.findIndex((section) => section.name === archetype.label);
    if (this.label < 0)
      throw new ContextConfigError(`${archetype.name}: the jump table has no label ${archetype.label}`);
    this.frame = bindParameters(archetype, settings);
    this.refParams = settings.refParams;
    const home = settings.durableState;
    this.keeper =
      home && new StateKeeper(home, archetype, this, { refParams: this.refParams, frame: this.frame });
    this.owned = new OwnedResources([...settings.refParams.values(), ...(home ? [home.variable] : [])]);
  }

  /**
   * Starts the archetype. Call it only once. The promise resolves after the archetype finishes or is stopped, its
   * durable changes are on disk, its messages are on their way, and its output has been consumed. It rejects with:
   * - an ArchetypeError if an assertion, expression, resource or consumer fails;
   * - a DurabilityError if the storage fails;
   * - a ContextConfigError if the durable resources span several databases;
   * - a DeadlockError if the promise is awaited but the process has nothing left to do.
   */
  run(): Promise<void> {
    if (this.phase !== 'new')
      throw new ContextConfigError(`${this.archetype.name}: a context runs only once`);
    const run = new Run({
      environment: this.scheduler.environment,
      pending: this.pending,
      isTolerant: () => this.store !== undefined,
      deadlock: () => this.refusal ?? new DeadlockError(this.archetype.name, this.currentLabel, this.self),
    });
    this.underWay = run;
    this.start();
    return run.promise;
  }

  /**
   * Stops between sections, after any commit in progress. Resolves once the context's durable changes are on disk and
   * its messages are on their way, or once it has failed.
   */
  async stop(): Promise<void> {
    this.stopRequested = true;
    if (this.phase === 'committing') for (const resource of this.touched) resource.onStopping();
    else if (this.phase !== 'running') this.end(undefined);
    await this.underWay?.left;
  }

  /**
   * Stops the context, then closes its resources, stores and hubs unless another live context uses them. If one fails
   * to close, the rest are still closed and the promise rejects. Safe to call at any time, and more than once.
   */
  close(): Promise<void> {
    this.closing ??= this.stop().then(() => this.owned.close());
    return this.closing;
  }

  /** Node only: fails `run()` without waiting any longer for a commit or a sync. */
  abandon(error: Error): void {
    this.failOutside(error);
  }

  /** The label the context is at, or undefined when it has ended. */
  get currentLabel(): string | undefined {
    return this.isEnded() ? undefined : this.sections[this.label]?.name;
  }

  /** The line of that label in the spec. */
  get currentPlace(): string | undefined {
    return this.sections[this.label]?.place;
  }

  /** Says where the context stands and what it waits for. It changes nothing. */
  inspect(): Inspection {
    const { phase, frame, label, refParams } = this;
    const now = this.scheduler.environment.clock.nowMilliseconds();
    return inspectionOf(this, {
      phase,
      frame,
      label,
      refParams,
      blockedMilliseconds: now - this.blockedSinceMilliseconds,
    });
  }

  private isEnded(): boolean {
    return this.phase === 'ended';
  }

  private start(): void {
    try {
      if (this.keeper !== undefined) this.joinStore([['the state of the archetype', this.keeper.variable]]);
      this.joinStore(this.refParams);
      if (this.store !== undefined) for (const resource of this.refParams.values()) resource.onStarting(this);
    } catch (error) {
      this.end(error);
      return;
    }
    // Joining a failed store ends the context.
    if (this.isEnded()) return;
    const resumed = this.keeper?.resume(this.frame, (frame, field, owner) =>
      this.localRef(frame, field, owner),
    );
    if (resumed !== undefined) {
      this.frame = resumed.frame;
      this.label = resumed.label;
      // An archetype may wait for long, and the next program may have no `migrate`.
      if (this.keeper?.isMigrated === true) this.keeper.save(resumed.frame, resumed.label, this);
      if (resumed.label === DONE) this.end(undefined);
      else this.makeReady();
      return;
    }
    try {
      this.archetype.preAmble(this, this.frame as never);
    } catch (error) {
      this.end(new ArchetypeError(`${this.archetype.name} (initial values)`, this.self, error));
      return;
    }
    this.makeReady();
  }

  private makeReady(): void {
    this.phase = 'ready';
    this.scheduler.makeReady(this);
  }

  protected end(error: unknown): void {
    if (this.phase === 'ended') return;
    this.unparkAll();
    this.endWait();
    this.phase = 'ended';
    this.owned.giveUp();
    this.endSection();
    if (error === undefined) this.underWay?.finish();
    else this.underWay?.fail(error);
  }

  /** Handles the failure of a store or outlet outside any section. */
  private failOutside(error: Error): void {
    const label = this.currentLabel ?? this.archetype.name;
    const failure = error instanceof DurabilityError ? error : new ArchetypeError(label, this.self, error);
    if (this.isEnded()) this.underWay?.fail(failure);
    else this.end(failure);
  }

  /** Checks that the resources use the context's database. A context without a store adopts theirs. */
  private joinStore(resources: Iterable<readonly [name: string, resource: Resource]>): void {
    this.store = bindStore(this.archetype, this.store, resources);
    if (this.store !== undefined) this.pending.dependOn(this.store.alone);
  }

  // --- evaluation of a section ---

  runSection(): void {
    if (this.phase !== 'ready') return;
    if (this.stopRequested) {
      this.end(undefined);
      return;
    }
    this.phase = 'running';
    try {
      this.evaluate();
    } catch (error) {
      this.breakOff(error);
    }
    this.choices.forget();
  }

  private evaluate(): void {
    const section = this.sections[this.label] as MPCalCriticalSection;
    this.chooser.beginEvaluation(this.label);
    const parkMark = lastTouchMark + 1;
    for (;;) {
      const next = this.attempt(section);
      if (next === undefined) return;
      if (next !== BLOCKED) {
        clear(this.parkedOn);
        this.commitAttempt(next);
        return;
      }
      for (const resource of this.touched) {
        if (resource.parkMark !== parkMark) this.parkedOn.push(resource);
        resource.parkMark = parkMark;
      }
      this.abortTouched();
      if (!this.chooser.advance()) {
        this.park();
        return;
      }
    }
  }

  /** Runs the body once. Returns the next label, BLOCKED, or undefined if it threw and ended the context. */
  protected attempt(section: MPCalCriticalSection): number | undefined {
    lastTouchMark += 1;
    this.touchMark = lastTouchMark;
    this.nextFrame = undefined;
    this.saved = this.savesFrame ? copyOf(this.frame) : undefined;
    this.chooser.beginAttempt();
    this.choices.beginAttempt();
    try {
      return section.body(this, this.frame as never);
    } catch (error) {
      if (error === blockedSignal) return BLOCKED;
      if (error instanceof TlaValueError) return this.refuse(section, error);
      this.failAttempt(new ArchetypeError(section.name, this.self, error));
      return undefined;
    }
  }

  /** An attempt that has read a stale value may fail where the spec does not. It then runs again. */
  private failAttempt(failure: ArchetypeError): void {
    const doubtful = this.touched.filter((resource) => resource.doubtsReads());
    this.abortTouched();
    if (doubtful.length === 0) this.end(failure);
    else {
      this.touched.push(...doubtful);
      this.commitAttempt(failure);
    }
  }

  /** Blocks an attempt that was given a wrong value, because another choice or a later read may work. Warns once. */
  protected refuse(section: MPCalCriticalSection, error: TlaValueError): typeof BLOCKED {
    this.refusal = new ArchetypeError(section.name, this.self, error);
    const warning = new RefusedValueWarning(section.name, this.self, error);
    if (warning.message !== this.lastWarning) this.scheduler.environment.warn?.(warning);
    this.lastWarning = warning.message;
    return BLOCKED;
  }

  private park(): void {
    if (this.stopRequested) {
      this.end(undefined);
      return;
    }
    if (this.refusal !== undefined && this.parkedOn.length === 0) {
      // Nothing could ever wake the section.
      this.end(this.refusal);
      return;
    }
    this.phase = 'parked';
    if (Number.isNaN(this.blockedSinceMilliseconds)) this.beginWait();
    for (const resource of this.parkedOn) {
      // A resource may wake the context during `park`.
      if (this.phase !== 'parked') return;
      resource.park(this);
    }
  }

  private beginWait(): void {
    const activity = this.activity[this.label] as LabelActivity;
    activity.waits += 1;
    activity.waiting += 1;
    this.blockedSinceMilliseconds = this.scheduler.environment.clock.nowMilliseconds();
  }

  private endWait(): void {
    if (Number.isNaN(this.blockedSinceMilliseconds)) return;
    const activity = this.activity[this.label] as LabelActivity;
    activity.waiting -= 1;
    activity.waitedMilliseconds +=
      this.scheduler.environment.clock.nowMilliseconds() - this.blockedSinceMilliseconds;
    this.blockedSinceMilliseconds = NaN;
  }

  wake(): void {
    if (this.phase !== 'parked') return;
    this.unparkAll();
    this.makeReady();
  }

  private unparkAll(): void {
    for (const resource of this.parkedOn) resource.unpark(this);
    clear(this.parkedOn);
  }

  private abortTouched(): void {
    for (let i = 0; i < this.touched.length; i++) {
      const resource = this.touched[i] as Resource;
      if (resource.owner === undefined) resource.abort();
    }
    clear(this.touched);
    clear(this.effects);
  }

  // --- commit ---

  /** @param next The next label, or the failure that ends the context if all resources agree. */
  private commitAttempt(next: number | ArchetypeError): void {
    let agreed = true;
    let pending: Promise<boolean>[] | undefined;
    try {
      const decider = this.saved === undefined ? undefined : deciderAmong(this.touched);
      // Every section runs this loop and the one in commitTouched, so they avoid iterators.
      for (let i = 0; i < this.touched.length; i++) {
        const resource = this.touched[i] as Resource;
        const stores = resource.dependsOnStores;
        if (stores !== undefined && stores !== this.pending.stores) this.meet(resource, stores);
        const verdict = resource.preCommit(this);
        if (verdict === false) agreed = false;
        else if (verdict !== true) (pending ??= []).push(verdict);
      }
      if (decider !== undefined && agreed) pending = [this.decideAfter(pending ?? [], decider)];
    } catch (error) {
      this.failCommit(error);
      return;
    }
    if (pending === undefined) {
      if (agreed) this.conclude(next);
      else this.veto(next);
      return;
    }
    this.lockTouched();
    Promise.all(pending)
      .then(
        (verdicts) => {
          const locked = this.touched.slice();
          for (const resource of locked) resource.owner = undefined;
          if (this.isEnded()) this.abortTouched();
          else if (agreed && verdicts.every(Boolean)) {
            for (const resource of locked.splice(0)) resource.wake();
            this.conclude(next);
          } else this.veto(next);
          // A vetoed section runs before those that waited for it. They could otherwise overtake it for ever.
          for (const resource of locked) resource.wake();
        },
        (error: unknown) => this.failCommit(error),
      )
      .catch((error: unknown) => this.breakOff(error));
  }

  private async decideAfter(verdicts: readonly Promise<boolean>[], decider: Decider): Promise<boolean> {
    if (!(await Promise.all(verdicts)).every(Boolean)) return false;
    await this.pending.released();
    // A decider paces its vetoes, and keeps the turn for the next attempt. A pause would give that turn to others.
    this.vetoes = 0;
    return !this.stopRequested && this.decide(decider);
  }

  protected decide(decider: Decider): Promise<boolean> {
    return decider.decide();
  }

  private conclude(next: number | ArchetypeError): void {
    if (typeof next === 'number') this.commitTouched(next);
    else {
      this.abortTouched();
      this.end(next);
    }
  }

  protected commitTouched(next: number): void {
    let pending: Promise<void>[] | undefined;
    try {
      for (let i = 0; i < this.touched.length; i++) {
        const resource = this.touched[i] as Resource;
        const answer = resource.commit(this);
        if (answer !== undefined) (pending ??= []).push(answer);
      }
      this.keeper?.save(this.nextFrame ?? this.frame, next, this);
    } catch (error) {
      this.failCommit(error);
      return;
    }
    if (pending === undefined) {
      this.finishCommit(next);
      return;
    }
    this.lockTouched();
    Promise.all(pending)
      .then(
        () => {
          this.unlockTouched();
          if (!this.isEnded()) this.finishCommit(next);
        },
        (error: unknown) => this.failCommit(error),
      )
      .catch((error: unknown) => this.breakOff(error));
  }

  protected finishCommit(next: number): void {
    clear(this.touched);
    if (this.effects.length > 0) this.releaseEffects();
    if (!this.isEnded()) this.advanceTo(next);
  }

  /** Runs after all resources have committed, so that effects wait for every durable change of their section. */
  private releaseEffects(): void {
    for (const { run, lost } of this.effects) this.pending.release(run, lost);
    clear(this.effects);
  }

  /** Takes on the store dependencies of a touched resource, which another context may have written. */
  private meet(resource: Resource, stores: readonly DurableStore[]): void {
    this.joinStore([['a resource', resource]]);
    this.pending.dependOn(stores);
  }

  private advanceTo(next: number): void {
    // An effect of the section may have failed already.
    if (this.isEnded()) return;
    this.chooser.committed();
    this.vetoes = 0;
    this.refusal = undefined;
    if (this.nextFrame !== undefined) this.frame = this.nextFrame;
    (this.activity[this.label] as LabelActivity).commits += 1;
    this.endWait();
    this.label = next;
    this.endSection();
    if (next === DONE || this.stopRequested) this.end(undefined);
    else this.makeReady();
  }

  private endSection(): void {
    const listeners = this.sectionListeners;
    if (listeners === undefined) return;
    this.sectionListeners = undefined;
    for (const listener of listeners) listener();
  }

  /** @param next As for `commitAttempt`. A body that has thrown has stored no variables. */
  protected veto(next: number | ArchetypeError): void {
    if (this.saved === undefined && typeof next === 'number') {
      const problem = 'a resource has vetoed although its mayVeto is false, so the section cannot be undone';
      this.failCommit(new ContextConfigError(`${problem}. Make that getter return true.`));
      return;
    }
    this.abortTouched();
    Object.assign(this.frame, this.saved);
    if (this.stopRequested) {
      this.end(undefined);
      return;
    }
    this.vetoes += 1;
    if (this.vetoes <= vetoesBeforeBackoff) {
      this.makeReady();
      return;
    }
    const { environment } = this.scheduler;
    const limit = Math.min(2 ** (this.vetoes - vetoesBeforeBackoff), longestBackoffMilliseconds);
    this.phase = 'backoff';
    environment.clock.setTimer(environment.random() * limit, () => {
      if (this.phase === 'backoff') this.makeReady();
    });
  }

  private failCommit(error: unknown): void {
    const label = this.sections[this.label]?.name ?? this.archetype.name;
    const failure = new ArchetypeError(label, this.self, error);
    this.unlockTouched();
    for (const { lost } of this.effects) lost?.(failure);
    this.abortTouched();
    this.end(failure);
  }

  /** Fails `run()` when a resource throws where its contract forbids it, such as in `abort`. */
  private breakOff(error: unknown): void {
    clear(this.touched);
    clear(this.effects);
    this.end(new ArchetypeError(this.currentLabel ?? this.archetype.name, this.self, error));
  }

  private lockTouched(): void {
    this.phase = 'committing';
    for (const resource of this.touched) resource.owner = this;
  }

  private unlockTouched(): void {
    for (const resource of this.touched) {
      if (resource.owner !== this) continue;
      resource.owner = undefined;
      resource.wake();
    }
  }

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

  follow(outlet: Outlet): void {
    this.pending.follow(outlet);
  }

  get dependsOnStores(): readonly DurableStore[] | undefined {
    return this.pending.stores;
  }

  // --- called by section bodies ---

  touch(resource: Resource): void {
    if (resource.touchMark === this.touchMark) return;
    resource.touchMark = this.touchMark;
    this.touched.push(resource);
    // A body stores its variables after its last access.
    if (resource.mayVeto) this.saved ??= copyOf(this.frame);
  }

  afterSection(listener: () => void): void {
    (this.sectionListeners ??= []).push(listener);
  }

  read(resource: Resource): Value | undefined {
    const value = resource.read(this);
    if (value === undefined) return undefined;
    return isValue(value) ? this.choices.note(value) : this.refuseRead(resource, [], value);
  }

  readAt(resource: Resource, index: Value): Value | undefined {
    const value = resource.readAt(this, index);
    if (value === undefined) return undefined;
    return isValue(value) ? this.choices.note(value) : this.refuseRead(resource, [index], value);
  }

  readPath(resource: Resource, indices: readonly Value[]): Value | undefined {
    const value = resource.readPath(this, indices);
    if (value === undefined) return undefined;
    return isValue(value) ? this.choices.note(value) : this.refuseRead(resource, indices, value);
  }

  private refuseRead(resource: Resource, indices: readonly Value[], given: unknown): never {
    this.touch(resource);
    const name =
      [...this.refParams].find(([, bound]) => bound === resource)?.[0] ?? resource.constructor.name;
    throw new TlaValueError(`reading ${name}`, indices.map(stepTo).join(''), problemWith(given));
  }

  write(resource: Resource, value: Value): boolean {
    return resource.write(this, value);
  }

  writeAt(resource: Resource, index: Value, value: Value): boolean {
    this.keeper?.tasks.noteWrite(resource, [index]);
    return resource.writeAt(this, index, value);
  }

  writePath(resource: Resource, indices: readonly Value[], value: Value): boolean {
    this.keeper?.tasks.noteWrite(resource, indices);
    return resource.writePath(this, indices, value);
  }

  readNested(resource: Resource, indices: readonly Value[]): Value {
    const value =
      indices.length === 0
        ? resource.read(this)
        : indices.length === 1
          ? resource.readAt(this, indices[0] as Value)
          : resource.readPath(this, indices);
    if (value === undefined) throw blockedSignal;
    return isValue(value) ? this.choices.note(value) : this.refuseRead(resource, indices, value);
  }

  choose(site: number, ceiling: number, isFair?: boolean): number {
    return this.choices.note(this.chooser.choose(site, ceiling, isFair));
  }

  /** @param _owner The archetype or procedure of `frame`, if it is not the one that is running. */
  localRef(frame: Frame, name: string, _owner?: string): Resource {
    return frameVariable(frame, name);
  }

  call(callee: Frame, entry: number, returnLabel: number): number {
    callee.caller = this.frame;
    callee.returnLabel = returnLabel;
    this.nextFrame = callee;
    return entry;
  }

  tailCall(callee: Frame, entry: number): number {
    callee.caller = this.frame.caller;
    callee.returnLabel = this.frame.returnLabel;
    this.nextFrame = callee;
    return entry;
  }

  return(): number {
    const { caller, returnLabel } = this.frame;
    if (caller !== undefined) this.nextFrame = caller;
    return returnLabel;
  }

  print(value: Value): void {
    const line = toTlaString(value);
    this.release(() => this.scheduler.environment.print(line));
  }
}
