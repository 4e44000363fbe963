/**
 * Runs the sections of one archetype, and decides when a section is blocked.
 *
 * In the spec, a step with `either`, `with` and `await` can be taken if some combination of its choices passes every
 * condition. A program cannot know that combination beforehand, so the context tries them:
 *
 *     serve: either { request := inbox; } or { await timeout; };
 *
 * 1. An *attempt* runs the section's body with the first branch. The read *touches* `inbox`, and blocks, because it is
 *    empty.
 * 2. The context aborts that attempt, and makes another with the second branch. It touches `timeout`, and blocks too.
 * 3. No choice is left, so this *evaluation* is over. The context *parks* on both resources, and uses no CPU.
 * 4. A message arrives, and `inbox` calls `wake()`. The scheduler starts a new evaluation, and one attempt reaches its
 *    end.
 * 5. committer.ts commits that attempt, and the context moves to the next label.
 *
 * A blocked attempt leaves no trace, because a body stores its variables only at its end, and resources buffer their
 * writes. A veto comes after that end, so the committer restores a copy of the frame.
 * An evaluation and its parking are one synchronous call, so no wake-up can fall between them.
 *
 * The context never polls. If a resource forgets to call `wake()`, the section sleeps for ever.
 */
import { afterReturnFrom, calledBy, inPlaceOf } from './evaluation/activations.ts';
import { isValue, problemWith, stepTo } from '../tla/host/refusal.ts';
import { TlaCodecError, TlaValueError } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { textAsChecked } from '../tla/printed.ts';
import { activityOfSections } from './scheduling/activity.ts';
import type { LabelActivity } from './scheduling/activity.ts';
import { BLOCKED, DONE } from './archetype.ts';
import type { ArchetypeInterface, Frame, MPCalArchetype, MPCalCriticalSection } from './archetype.ts';
import { Audit } from './assumptions/audit.ts';
import { OwnedResources } from './ending/owned-resources.ts';
import { bindConstants, bindParameters } from './setup/binding.ts';
import { FairChooser } from './evaluation/chooser.ts';
import type { Chooser } from './evaluation/chooser.ts';
import { clear } from './clear.ts';
import { Committer } from './committer.ts';
import type { ConstantOperator, ContextSettings } from './config.ts';
import { StateKeeper } from './durable-state/keeper.ts';
import { storedFormOf, turnsIn } from './durable-state/stored-turns.ts';
import { ArchetypeError, ContextConfigError, DeadlockError, RefusedValueWarning } from './errors.ts';
import { Forecast } from './deadlines/forecast.ts';
import { invariant } from './invariant.ts';
import { inspectionOf } from './dry-runs/inspection.ts';
import type { Inspection } from './dry-runs/inspection.ts';
import { KeptValues } from './evaluation/kept-values.ts';
import { failureAfter } from './dry-runs/look-ahead.ts';
import type { InputScreen } from './dry-runs/look-ahead.ts';
import { frameVariable } from './contract/variable-resource.ts';
import { nodeEnvironment } from './node-environment.ts';
import { Efforts } from './evaluation/efforts.ts';
import { isHeld, noteNestedLockout } from './evaluation/hold.ts';
import { delayAtLock, StarvationGuard } from './evaluation/starvation-guard.ts';
import type { Delay } from './evaluation/starvation-guard.ts';
import { mayReadStale } from './resource.ts';
import type { Waiter } from './contract/bookkeeping.ts';
import type { Supervisor } from './contract/supervisor.ts';
import type { Resource } from './resource.ts';
import { Run } from './ending/run.ts';
import type { Precedence } from './scheduling/precedence.ts';
import { Scheduler } from './scheduling/scheduler.ts';
import { blockedRead } from './dry-runs/dry-run.ts';

const initialValueWaits =
  'an initial value reads a resource that has nothing to give yet, and only a step can wait. Read it in the first step.';

/** Shared by all contexts that are given no scheduler. */
let processScheduler: Scheduler | undefined;

function defaultScheduler(): Scheduler {
  const environment = nodeEnvironment();
  return environment.simulation?.scheduler ?? (processScheduler ??= new Scheduler(environment));
}

/**
 * One running archetype, with its `self`, label and variables. A host calls `run`, `stop`, `close` and `inspect`.
 * Create one with the generated factory of the archetype.
 * @example
 * ```ts
 * import { newInputChannel, newOutputChannel } from 'mpcal-ts/runtime';
 * import { Amount, newADouble } from './demo.js';
 *
 * const input = newInputChannel<number>();
 * const output = newOutputChannel({ schema: Amount });
 * const context = newADouble({ self: 3, params: { in: input, out: output } });
 * input.push(21);
 * await context.run();
 * console.log(await output.receive()); // => 42
 * await context.close();
 * ```
 */
export class MPCalContext extends Committer implements ArchetypeInterface, Waiter {
  readonly self: Value;
  readonly archetype: MPCalArchetype;
  readonly constants: readonly Value[];
  readonly constantOperators: readonly ConstantOperator[];
  /** See `ArchetypeInterface.memo`. */
  readonly memo: (Value | undefined)[];
  /** The sets of `with` statements that this evaluation has built. Empty between evaluations. */
  readonly choices = new KeptValues();
  /** Kernel only: set while a section that may wait for a deadline is evaluated, and undefined otherwise. */
  forecast: Forecast | undefined = undefined;
  /** Kernel only: identifies the current evaluation. A clock gives one reading to all attempts with this number. */
  evaluation = 0;
  /** Kernel only: set if the current attempt is blocked only until some work ends. Each attempt begins without it. */
  delay: Delay | undefined = undefined;
  /** Kernel only: true if a read has blocked the current attempt, and not a condition. */
  hasBlockedRead = false;
  /** True if a lock or a slow access has blocked some attempt of the current evaluation. */
  private hasDelayedAttempt = false;
  /** Node only: set if the context is one of a node's instances. */
  supervisor: Supervisor | undefined = undefined;
  /** Launcher only: set it before `run` to refuse the inputs that the archetype would fail on. */
  screen: InputScreen | undefined = undefined;
  /** Created at the first delayed attempt, or for the limits that an instance carries. Most contexts never have one. */
  private starvationGuard: StarvationGuard | undefined = undefined;
  protected readonly scheduler: Scheduler;
  /** Stores the label and the frames of a durable archetype. Undefined for any other archetype. */
  protected readonly keeper: StateKeeper | undefined;
  /** The comparison of the constants and resources with the assumptions of the check. */
  protected readonly audit: Audit;
  private readonly chooser: Chooser;
  protected readonly sections: readonly MPCalCriticalSection[];
  /** The counters of each section, by its index in `sections`. They serve only for metrics. */
  private readonly activity: readonly LabelActivity[];
  /**
   * True if every attempt must begin by saving the frame, because saving at the first touch could be too late or never
   * happen. A bound resource may veto through parts that do not say so. And the initial values of a procedure may read
   * a resource after the caller has stored its variables.
   */
  private readonly savesFrame: boolean;

  /** The index in `sections` of the section that runs next, or DONE. Only `start` and a commit change it. */
  private label: number;
  /** The top of the call stack. */
  protected frame: Frame;
  /** The frame to switch to if the current attempt calls or returns. */
  private nextFrame: Frame | undefined = undefined;
  /** The listeners of `afterSection`. Undefined if there are none. */
  private sectionListeners: (() => void)[] | undefined = undefined;
  private efforts: Efforts | undefined = undefined;

  /** Launcher only: the resources that a failed section had touched. Undefined if its body did not throw. */
  declare touchedByFailure?: readonly Resource[];
  /**
   * The resources that this evaluation's blocked attempts have touched. The context parks on them. The list is empty
   * when an evaluation begins.
   */
  private readonly parkedOn: Resource[] = [];

  /** The time at which the current section first parked, or NaN. While it is set, the label counts us as `waiting`. */
  private blockedSinceMilliseconds = NaN;
  /** True if the initial values have read a resource. */
  private hasInitialReads = false;
  /** Set if the host has supplied a wrong value since the last commit. */
  private refusal: ArchetypeError | undefined = undefined;
  /** The text of the last warning of a wrong value, so that further attempts do not repeat it. */
  private lastWarning = '';
  /** Node only: the resources that the host has bound, by parameter. */
  readonly refParams: ReadonlyMap<string, Resource>;
  /** The resources that `close` closes, unless another context uses them. */
  private readonly owned: OwnedResources;
  private closing: Promise<void> | undefined = undefined;

  constructor(self: Value, archetype: MPCalArchetype, settings: ContextSettings) {
    super();
    this.self = self;
    this.archetype = archetype;
    const { constants, constantOperators } = bindConstants(archetype, settings);
    this.constants = constants;
    this.constantOperators =
      settings.durableState?.instance?.watching(constantOperators) ?? constantOperators;
    this.memo = new Array<Value | undefined>(archetype.module.memoSize).fill(undefined);
    this.scheduler = settings.scheduler ?? defaultScheduler();
    this.store = settings.durableStore;
    this.observer = settings.observer;
    this.chooser = settings.chooser ?? new FairChooser(() => this.scheduler.environment.random());
    this.sections = archetype.jumpTable;
    this.activity = activityOfSections(this.scheduler, this.sections);
    this.savesFrame =
      [...settings.refParams.values()].some((resource) => resource.mayVeto) ||
      archetype.procTable.some(({ refParams, locals }) => refParams.length > 0 && locals.length > 0);
    this.label = archetype.jumpTable.findIndex((section) => section.name === archetype.label);
    if (this.label < 0)
      throw new ContextConfigError(`${archetype.name}: the jump table has no label ${archetype.label}`);
    this.frame = bindParameters(archetype, settings);
    this.refParams = settings.refParams;
    this.audit = new Audit(archetype, this, settings, this.scheduler);
    const home = settings.durableState;
    this.keeper =
      home &&
      new StateKeeper(home, archetype, this, { refParams: this.refParams, frame: this.frame, scope: this });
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
   * Stops between steps, after any commit in progress. Resolves once the context's durable changes are on disk and
   * its messages are on their way, or once it has failed.
   */
  async stop(): Promise<void> {
    this.requestStop();
    if (this.phase !== 'committing' && this.phase !== 'running') this.end(undefined);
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
    this.loseEffects(error);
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

  /** Node only: true if the current attempt has passed a fair `either`. */
  get isInFairBranch(): boolean {
    return this.chooser.wasFair?.() === true;
  }

  /** Kernel only. */
  get durableArchetype(): string | undefined {
    return this.keeper && this.archetype.name;
  }

  /** Describes the context's label and variables, and the accesses that it waits for. It changes nothing. */
  inspect(): Inspection {
    const { phase, frame, label, refParams } = this;
    const now = this.scheduler.environment.clock.nowMilliseconds();
    return inspectionOf(this, {
      phase,
      frame,
      label,
      refParams,
      parkedOn: this.parkedOn,
      blockedMilliseconds: now - this.blockedSinceMilliseconds,
    });
  }

  /** Launcher only: call it before `run`. See `StateKeeper.abandonPosition`. */
  abandonPosition(label: string | undefined): boolean {
    return this.keeper?.abandonPosition(label) ?? false;
  }

  /** Resumes from the stored state if there is one, and computes the initial values otherwise. */
  private start(): void {
    try {
      if (this.keeper !== undefined) this.joinStore([['the state of the archetype', this.keeper.variable]]);
      this.joinStore(this.refParams);
      if (this.store !== undefined) for (const resource of this.refParams.values()) resource.onStarting(this);
      this.releaseEffects();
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
      if (this.keeper?.instance !== undefined) this.resumeFairness(this.keeper.instance);
      this.keeper?.warnOfDoubts(this.scheduler);
      if (this.keeper?.savesAtOnce === true) this.keeper.save(resumed.frame, resumed.label, this);
      if (resumed.label === DONE) this.end(undefined);
      else this.makeReady();
      return;
    }
    this.isStarting = true;
    this.computeInitialValues();
  }

  /** An instance goes on with the turns and the limits of its last stay in memory. */
  private resumeFairness(instance: NonNullable<StateKeeper['instance']>): void {
    this.chooser.resumeTurns?.(turnsIn(instance.storedTurns, this.sections));
    // The guard must also hear of the evaluations without a delay, since those may lower a limit.
    const carriedLimits = instance.waits?.limitsByLabel ?? [];
    if (carriedLimits.length > 0) this.starvationGuard = this.newStarvationGuard();
  }

  private newStarvationGuard(): StarvationGuard {
    return new StarvationGuard(this, this.scheduler, () => this.endBackoff(), this.keeper?.instance?.waits);
  }

  /**
   * Computes the initial values in an attempt of their own, because they may read resources. Such a read must commit or
   * abort like any other.
   */
  protected computeInitialValues(): void {
    // A clock gives one reading to each evaluation, so the initial values need their own.
    this.evaluation = this.takeMark();
    this.beginAttempt(this.savesFrame);
    this.delay = undefined;
    let failure: ArchetypeError | undefined;
    try {
      this.scheduler.evaluateOutside(this, () => this.archetype.preAmble(this, this.frame as never));
      this.keeper?.requireStorable(this.frame);
    } catch (error) {
      if (error === blockedRead && this.isDelayed()) return this.postponeInitialValues();
      const cause = error === blockedRead ? new ContextConfigError(initialValueWaits) : error;
      failure = new ArchetypeError(`${this.archetype.name} (initial values)`, this.self, cause);
    }
    this.hasInitialReads = this.touched.length > 0;
    this.lockTurns?.sectionGotThrough(this.label);
    this.excuseDeciders();
    if (failure === undefined) this.commitAttempt(this.label);
    else this.failAttempt(failure);
  }

  /** True if the attempt is blocked only for a while: a resource is still loading, or another commit has locked it. */
  private isDelayed(): boolean {
    return this.delay !== undefined || this.touched.some(({ owner }) => owner !== undefined);
  }

  private postponeInitialValues(): void {
    // A resource's `abort` may throw, and the context must then be parked on nothing.
    const touched = [...this.touched];
    for (const resource of touched) this.queueFor(resource, this.label, []);
    const precedence = this.lockTurns?.precedence;
    if (precedence?.isOver === false) this.meetObstacle(precedence, this.delay);
    this.abortTouched();
    this.parkedOn.push(...touched);
    this.park();
  }

  /** Ends the context, with a failure unless `error` is undefined. Only the first call counts. */
  protected end(error: unknown): void {
    if (this.phase === 'ended') return;
    this.unparkAll();
    this.starvationGuard?.release();
    this.endWait();
    this.phase = 'ended';
    this.lockTurns?.precedence?.end();
    this.owned.giveUp();
    this.endSection();
    if (error === undefined) this.underWay?.finish();
    else this.underWay?.fail(error);
  }

  /** A store can report only that some value has no encoding. The keeper finds the variable, for a better message. */
  protected override failOutside(error: Error): void {
    const found = error.cause instanceof TlaCodecError && this.keeper?.variableWithoutEncoding(this.frame);
    super.failOutside(error, found ? new ArchetypeError(found.label, this.self, found.problem) : undefined);
  }

  // --- evaluation of a section ---

  /** The scheduler calls this for one evaluation. It does nothing if the context has ended while it was queued. */
  runSection(): void {
    if (this.phase !== 'ready') return;
    if (this.stopRequested) {
      this.end(undefined);
      return;
    }
    this.lockTurns?.precedence?.beginEvaluation();
    this.phase = 'running';
    try {
      if (this.isStarting) this.computeInitialValues();
      else this.evaluate();
    } catch (error) {
      this.breakOff(error);
    }
    this.choices.forget();
    this.forecast = undefined;
  }

  /** Makes attempts until one reaches its end, one must wait for a slow access, or all choices have blocked. */
  private evaluate(): void {
    invariant(this.parkedOn.length === 0, 'a context is parked on nothing when an evaluation begins');
    const section = this.sections[this.label] as MPCalCriticalSection;
    this.chooser.beginEvaluation(this.label);
    // The mark of the first attempt also identifies the evaluation.
    const parkMark = this.nextMark;
    if (this.starvationGuard?.keepsTime !== true) this.evaluation = parkMark;
    this.starvationGuard?.release();
    if (section.timed !== undefined) this.forecast = new Forecast(section.timed, this.frame, this.evaluation);
    this.hasDelayedAttempt = false;
    this.efforts?.beginEvaluation();
    for (let position = 0; ; position += 1) {
      const next = this.attempt(section);
      if (next !== BLOCKED) return this.finishEvaluation(next, position);
      const needsFalseGuards = this.lockTurns !== undefined || this.starvationGuard?.isWaiting === true;
      if (needsFalseGuards && !this.isDelayed()) this.noteFalseGuard();
      for (const resource of this.touched) {
        if (resource.owner !== undefined) this.noteLock(resource);
        if (resource.parkMark !== parkMark) this.parkedOn.push(resource);
        resource.parkMark = parkMark;
      }
      if (this.passedLocks !== undefined) this.parkedOn.push(...this.passedLocks.variables);
      this.hasDelayedAttempt ||= this.delay !== undefined;
      if (this.starvationGuard !== undefined && this.observer === undefined)
        this.delay = this.starvationGuard.continueHold(this.delay, this.choicesOfAttempt(), this.touched);
      if (this.efforts !== undefined && this.isDelayed())
        this.efforts.noteDelay(this.touched, this.choicesOfAttempt());
      const precedence = this.lockTurns?.precedence;
      if (precedence?.isOver === false && this.isDelayed() && precedence.covers(this.choicesOfAttempt())) {
        this.meetObstacle(precedence, this.delay);
        if (this.mayAwaitObstacle(precedence)) return this.awaitObstacle(precedence);
      }
      if (this.delay === undefined) this.abortTouched();
      else if (this.waitsFor(this.delay, position)) return;
      if (!this.chooser.advance()) return this.blockSection();
    }
  }

  /** @param next The result of `attempt`. */
  private finishEvaluation(next: number | undefined, position: number): void {
    clear(this.parkedOn);
    this.starvationGuard?.evaluated(this.label, position);
    const reservation =
      this.scheduler.reservations.isEmpty || next === undefined
        ? undefined
        : this.reservationAgainstAttempt();
    if (reservation !== undefined) return this.giveWayTo(reservation);
    if (this.lockTurns?.hasLockouts(this.label) === true)
      this.lockTurns.gotThrough(this.label, this.choicesOfAttempt());
    this.lockTurns?.sectionGotThrough(this.label);
    if (next !== undefined) this.commitAttempt(next);
  }

  /** Ends an evaluation in which all choices have blocked. */
  private blockSection(): void {
    this.starvationGuard?.evaluated(this.label, undefined);
    if (this.hasDelayedAttempt) this.lockTurns?.precedence?.parked();
    else this.lockTurns?.sectionGotThrough(this.label);
    this.efforts?.endUnlessDelayed();
    this.park();
  }

  /** Notes that an attempt has blocked without a lock or a slow access. */
  private noteFalseGuard(): void {
    if (this.chooser.choicesOfLastAttempt === undefined) return;
    if (this.lockTurns?.hasLockouts(this.label) === true)
      this.lockTurns.gotThrough(this.label, this.choicesOfAttempt());
    if (this.starvationGuard?.isWaiting === true) this.starvationGuard.refute(this.choicesOfAttempt());
  }

  /** Node only: the results of `choose` in the current attempt, or in the one that commits. */
  choicesOfAttempt(): readonly number[] {
    return this.chooser.choicesOfLastAttempt?.() ?? [];
  }

  /**
   * Treats a lock as a slow access, so that a fair branch waits for the other section's commit. A context inside a
   * resource must not wait, because that commit may need its answer.
   */
  private noteLock(resource: Resource): void {
    this.hasDelayedAttempt = true;
    this.queueFor(resource, this.label, this.choicesOfAttempt());
    if (this.observer !== undefined) {
      noteNestedLockout(resource);
      if (isHeld(resource)) this.observer.needsUnlocked?.(resource);
    } else if (this.isInFairBranch) this.delay ??= delayAtLock(resource);
  }

  /** True if an attempt with precedence should wait for its obstacle, because other choices could take its turn. */
  private mayAwaitObstacle({ isOver, way, lastObstacle }: Precedence): boolean {
    if (isOver || way.choices.length === 0 || this.stopRequested) return false;
    // Only the starvation guard can keep a time.
    if (this.delay?.hold !== undefined) return false;
    return lastObstacle?.owner === undefined || this.observer?.serves?.(lastObstacle.owner) !== true;
  }

  private awaitObstacle(precedence: Precedence): void {
    this.abortTouched();
    clear(this.parkedOn);
    this.chooser.repeatChoices?.();
    this.phase = 'backoff';
    precedence.awaitObstacle(() => this.endBackoff());
  }

  /**
   * Aborts a delayed attempt. Returns true if the evaluation ends here, to wait for the access before other choices.
   */
  private waitsFor(delay: Delay, position: number): boolean {
    const touched = [...this.touched];
    this.abortTouched();
    if (this.stopRequested) return false;
    this.starvationGuard ??= this.newStarvationGuard();
    // The guard may resume the context before it returns, and only a context in this phase can be resumed.
    const choice = {
      label: this.label,
      position,
      choices: this.choicesOfAttempt(),
      isFair: this.isInFairBranch,
    };
    this.phase = 'backoff';
    const waits = this.starvationGuard.waitsFor(delay, choice, touched);
    if (waits) clear(this.parkedOn);
    else this.phase = 'running';
    return waits;
  }

  /**
   * Runs the body once. Returns the next label if the attempt is ready to commit, or BLOCKED. Returns undefined if the
   * body threw or its input was refused. The committer has then taken over the attempt already.
   */
  protected attempt(section: MPCalCriticalSection): number | undefined {
    this.beginAttempt(this.savesFrame || !this.scheduler.reservations.isEmpty);
    this.nextFrame = undefined;
    this.delay = undefined;
    this.hasBlockedRead = false;
    this.chooser.beginAttempt();
    this.choices.beginAttempt();
    try {
      const next = section.body(this, this.frame as never);
      if (next === BLOCKED) return BLOCKED;
      this.keeper?.requireStorable(this.nextFrame ?? this.frame, this.touched);
      return this.screen === undefined ? next : this.screened(this.screen, next);
    } catch (error) {
      if (error === blockedRead) return BLOCKED;
      if (error instanceof TlaValueError) return this.refuse(section, error);
      const failure = new ArchetypeError(section.name, this.self, error);
      if (this.blameInput(failure)) return undefined;
      this.touchedByFailure = [...this.touched];
      this.failAttempt(failure);
      return undefined;
    }
  }

  /** Returns `nextLabel`, or undefined if the attempt has taken an input that a later step would fail on. */
  private screened(screen: InputScreen, nextLabel: number): number | undefined {
    if (this.touched.length === 0 || !screen.hasTakenInput()) return nextLabel;
    const { label, touched, evaluation } = this;
    const nextFrame = this.nextFrame ?? this.frame;
    const failure = failureAfter(this, { label, nextLabel, nextFrame, touched, evaluation }, screen);
    return failure !== undefined && this.blameInput(failure) ? undefined : nextLabel;
  }

  /**
   * Refuses the inputs that the attempt has taken, and repeats it without them. Returns false if they cannot be blamed
   * for the failure, for example because a read may have been stale.
   */
  private blameInput(failure: ArchetypeError): boolean {
    if (this.screen?.hasTakenInput() !== true) return false;
    if (this.touched.some(mayReadStale)) return false;
    if (!this.screen.refuse(failure)) return false;
    this.repeatAttempt();
    return true;
  }

  /**
   * Blocks an attempt to which the host gave a wrong value, and warns once. The step does not fail, because another
   * choice or a later read may work.
   */
  protected refuse(section: MPCalCriticalSection, error: TlaValueError): typeof BLOCKED {
    this.refusal = new ArchetypeError(section.name, this.self, error);
    this.forecast = undefined;
    const warning = new RefusedValueWarning(section.name, this.self, error);
    if (warning.message !== this.lastWarning) this.scheduler.environment.warn?.(warning);
    this.lastWarning = warning.message;
    return BLOCKED;
  }

  protected passOver(): void {
    this.chooser.passOver?.();
    this.starvationGuard?.startAfresh();
  }

  /** Sleeps until one of the resources in `parkedOn` calls `wake()`. */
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
    invariant(this.phase === 'running' || this.phase === 'new', 'only a running or starting context parks');
    this.phase = 'parked';
    if (Number.isNaN(this.blockedSinceMilliseconds)) this.beginWait();
    for (const resource of this.parkedOn) {
      // A resource may wake the context during `park`.
      if (this.phase !== 'parked') return;
      resource.park(this);
    }
    if (this.phase !== 'parked' || this.isStarting) return;
    this.keeper?.instance?.onParked(this.parkedOn);
    this.keeper?.warnOfUnreadTask(this.parkedOn, this.scheduler, this);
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
    invariant(activity.waiting > 0, 'a wait ends at the label at which it began');
    activity.waiting -= 1;
    activity.waitedMilliseconds +=
      this.scheduler.environment.clock.nowMilliseconds() - this.blockedSinceMilliseconds;
    this.blockedSinceMilliseconds = NaN;
  }

  /**
   * A resource calls this when the blocked step may be able to continue. A needless call only costs an evaluation.
   */
  wake(): void {
    if (this.phase !== 'parked') return;
    this.unparkAll();
    this.makeReady();
  }

  private unparkAll(): void {
    for (const resource of this.parkedOn) resource.unpark(this);
    clear(this.parkedOn);
  }

  protected saveState(next: number): void {
    const { keeper } = this;
    if (keeper === undefined) return;
    keeper.instance?.noteTurns(storedFormOf(this.chooser.turnsAfterCommit?.() ?? [], this.sections));
    // A restart before the first step can compute the initial values again, unless they have read a resource, as in
    // `began = clock`. An instance and a migrated archetype always store them.
    const canBeComputedAgain =
      this.isStarting && keeper.instance === undefined && !keeper.isMigrated && !this.hasInitialReads;
    if (!canBeComputedAgain) keeper.save(this.nextFrame ?? this.frame, next, this);
  }

  protected advanceTo(next: number): void {
    if (this.isStarting) this.isStarting = false;
    else this.leaveLabel(next);
    this.endSection();
    if (next === DONE || this.stopRequested) this.end(undefined);
    else this.makeReady();
  }

  private leaveLabel(next: number): void {
    this.chooser.committed();
    this.refusal = undefined;
    if (this.nextFrame !== undefined) this.frame = this.nextFrame;
    (this.activity[this.label] as LabelActivity).commits += 1;
    this.endWait();
    this.label = next;
  }

  private endSection(): void {
    this.starvationGuard?.startAfresh();
    this.efforts?.endAll();
    this.efforts = undefined;
    const listeners = this.sectionListeners;
    if (listeners === undefined) return;
    this.sectionListeners = undefined;
    for (const listener of listeners) listener();
  }

  // --- called by resources ---

  afterSection(listener: () => void): void {
    (this.sectionListeners ??= []).push(listener);
  }

  afterEffort(listener: () => void, resource?: Resource): void {
    (this.efforts ??= new Efforts()).add(resource, this.choicesOfAttempt(), listener);
  }

  noteSetting(): void {
    this.keeper?.instance?.onSetting();
  }

  // --- called by section bodies: see `ArchetypeInterface` ---

  read(resource: Resource): Value | undefined {
    const value = this.forecast === undefined ? resource.read(this) : this.forecast.read(this, resource);
    if (value === undefined) return this.blockRead();
    return isValue(value) ? this.choices.note(value) : this.refuseRead(resource, [], value);
  }

  readAt(resource: Resource, index: Value): Value | undefined {
    const value =
      this.forecast === undefined ? resource.readAt(this, index) : this.forecast.read(this, resource, index);
    if (value === undefined) return this.blockRead();
    return isValue(value) ? this.choices.note(value) : this.refuseRead(resource, [index], value);
  }

  readPath(resource: Resource, indices: readonly Value[]): Value | undefined {
    const value = resource.readPath(this, indices);
    if (value === undefined) return this.blockRead();
    return isValue(value) ? this.choices.note(value) : this.refuseRead(resource, indices, value);
  }

  private blockRead(): undefined {
    this.hasBlockedRead = true;
  }

  /** Throws for a result that is no TLA+ value. The touch lets the section park on the resource for a better one. */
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
    let value: Value | undefined;
    if (indices.length === 0) value = resource.read(this);
    else if (indices.length === 1) value = resource.readAt(this, indices[0] as Value);
    else value = resource.readPath(this, indices);
    if (value === undefined) {
      this.blockRead();
      throw blockedRead;
    }
    return isValue(value) ? this.choices.note(value) : this.refuseRead(resource, indices, value);
  }

  choose(site: number, ceiling: number, isFair?: boolean): number {
    const chosen = this.chooser.choose(site, ceiling, isFair);
    // The forecast may know that some elements of a `with` would block. The chooser then skips them.
    const blocked = this.forecast?.blockedFrom(chosen, this) ?? 0;
    return this.choices.note(blocked === 0 ? chosen : (this.chooser.skip?.(blocked) ?? chosen));
  }

  /** @param _owner The archetype or procedure of `frame`, if it is not the one that is running. */
  localRef(frame: Frame, name: string, _owner?: string): Resource {
    return frameVariable(frame, name);
  }

  call(callee: Frame, entry: number, returnLabel: number): number {
    this.nextFrame = calledBy(this.frame, callee, returnLabel);
    if (returnLabel === DONE) callee.calledFrom = this.label;
    if (this.keeper !== undefined) callee.$sites = this.keeper.sitesOf(this.label, entry, returnLabel);
    return entry;
  }

  tailCall(callee: Frame, entry: number): number {
    this.nextFrame = inPlaceOf(this.frame, callee);
    if (this.frame.calledFrom !== undefined) callee.calledFrom = this.frame.calledFrom;
    const { $sites: sites } = this.frame;
    // An empty list means that the origin of the call is unknown, and a tail call leaves it unknown.
    if (sites !== undefined)
      callee.$sites = sites.length === 0 ? sites : this.keeper?.sitesOf(this.label, entry, undefined, sites);
    return entry;
  }

  return(): number {
    this.nextFrame = afterReturnFrom(this.frame);
    return this.frame.returnLabel;
  }

  print(value: Value): void {
    const line = textAsChecked(value);
    this.release(() => this.scheduler.environment.print(line));
  }
}
