import type { Supplies, Takes } from '../../kernel/contract/directions.ts';
import type { Environment, Timer } from '../../kernel/environment.ts';
import type { Inspection } from '../../kernel/dry-runs/inspection.ts';
import { nodeEnvironment } from '../../kernel/node-environment.ts';
import { Resource } from '../../kernel/resource.ts';
import type { Waiter } from '../../kernel/contract/bookkeeping.ts';
import type { Attempt, CommitScope, Verdict } from '../../kernel/resource.ts';
import type { Scheduler } from '../../kernel/scheduling/scheduler.ts';
import { rule } from '../../option-faults.ts';
import type { Rules } from '../../option-faults.ts';
import type { Schema } from '../../schema/index.ts';
import { hashOf } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { ResourceError } from '../errors.ts';
import { checkResourceOptions } from '../options.ts';
import { Arbiter } from './arbiter.ts';
import { valueOf } from './change-detector.ts';
import { InnerArchetypes } from './inner-archetypes.ts';
import type { NestedFactory } from './inner-archetypes.ts';
import { readRequest, writeRequest } from './protocol.ts';
import { Section } from './section.ts';
import type { Access, Remembered } from './transaction.ts';
import { NestedWarnings } from './warnings.ts';

const optionRules: Rules<NestedArchetypeOptions<unknown, unknown>> = {
  reads: true,
  writes: true,
  satisfiedModels: rule.vital,
  scheduler: true,
};

/** The options of `newNestedArchetype` and `node.nested`. */
export interface NestedArchetypeOptions<Read, Written> {
  /** The type of the values that the archetypes answer. Any other fails the step that reads it. */
  readonly reads?: Schema<Read>;
  /** The type of the values that steps write. The archetypes never see any other. */
  readonly writes?: Schema<Written>;
  /** The mapping macros that the archetypes implement. Default: a binding is unchecked. */
  readonly satisfiedModels?: readonly string[];
  /** Runs the contexts that the factory gives no scheduler, and supplies the clock. Default: that of the process. */
  readonly scheduler?: Scheduler;
}

/** A context that is told to stop waits this long for COMMIT_ACK. */
const commitPatienceMilliseconds = 5_000;
/** A section that uses some of its answers, or lets go at a lock, never becomes restless. It may need a hold too. */
const vainReadsBeforeHold = 3;

/**
 * A resource that archetypes implement. Steps are synchronous, so a read blocks until its answer is there, and the
 * next attempt replays the answers so far. A write is sent with the next read or with the commit. Before a step
 * commits or fails, all its accesses have been answered in one transaction of its own, exactly as it saw them.
 */
export class NestedArchetype<Read = Plain, Written = Plain> extends Resource {
  declare readonly '~read'?: Supplies<Read>;
  declare readonly '~write'?: Takes<Written>;
  declare readonly '~index'?: ['a nested archetype has no index: wrap it in newHashMap'];
  /** Kernel only. */
  override readonly hasNestedArchetypes = true;
  private readonly options: NestedArchetypeOptions<unknown, unknown>;
  private readonly environment: Environment;
  private readonly inner: InnerArchetypes;
  private readonly arbiter: Arbiter;
  private readonly warnings: NestedWarnings;
  /** Stands for all attempts that no context makes, such as those of `inspect`. */
  private readonly outsider = new Section();
  /** The section of the running attempt, its accesses, and the answer to the last one. */
  private section = this.outsider;
  private accesses: Access[] = [];
  private position: Remembered | undefined = undefined;
  /** The running attempt, once it has used an answer. */
  private answered: Attempt | undefined = undefined;
  /** The accesses of an attempt that has thrown, until `preCommit` checks them. */
  private doubted: readonly Access[] | undefined = undefined;
  /** Set from the vote until the section has committed or aborted. Ends the wait for the archetypes. */
  private giveUp: (() => void) | undefined = undefined;
  private isStopping = false;
  /** Set while a commit that a context has stopped waiting for is unanswered. */
  private doubt: Error | undefined = undefined;
  private lastCommit: Promise<void> | undefined = undefined;
  private closing: Promise<void> | undefined = undefined;

  constructor(factory: NestedFactory, options: NestedArchetypeOptions<Read, Written>) {
    super();
    checkResourceOptions('a nested archetype', options, optionRules);
    this.options = options;
    this.environment = options.scheduler?.environment ?? nodeEnvironment();
    this.inner = new InnerArchetypes(this, factory, options.scheduler, (isCertain) =>
      this.arbiter.changed(isCertain),
    );
    this.arbiter = new Arbiter(this.inner, this.environment.clock, () => this.wake());
    this.warnings = new NestedWarnings(this.environment);
    this.dependsOnStores = this.inner.stores;
  }

  override satisfiedModels(): readonly string[] | undefined {
    return this.options.satisfiedModels;
  }

  /** Says where each nested archetype stands, and what it waits for. */
  inspect(): Inspection[] {
    return this.inner.contexts.map((context) => context.inspect());
  }

  override read(attempt: Attempt): Value | undefined {
    this.noteLockout(attempt);
    return super.read(attempt);
  }

  override write(attempt: Attempt, value: Value): boolean {
    this.noteLockout(attempt);
    return super.write(attempt, value);
  }

  override wake(): void {
    if (this.owner === undefined) this.arbiter.unlocked();
    super.wake();
  }

  override doubtsReads(): boolean {
    if (this.accesses.length > 0) this.doubted = this.accesses;
    return this.doubted !== undefined;
  }

  override preCommit(attempt: Attempt): Verdict {
    const { arbiter, section } = this;
    const accesses = this.doubted ?? this.accesses;
    if (accesses.length === 0) return true;
    this.doubted = this.answered = undefined;
    this.isStopping = false;
    const verdict = new Promise<boolean>((resolve, reject) => {
      const giveUp = (this.giveUp = () => resolve(false));
      const isWanted = (): boolean => this.giveUp === giveUp;
      arbiter
        .confirm(section, accesses, attempt)
        .then((isConfirmed) => {
          // A step that only writes never calls `sendRead`, so it gets its warning here.
          if (!isConfirmed && this.inner.changes.hasUsedAnyOf(attempt))
            this.warnings.noteVainReads(attempt, section.vainReads);
          return isConfirmed && isWanted() && arbiter.vote();
        })
        .then(resolve, reject);
    });
    this.warnings.noteWaitWithLocks(attempt, verdict);
    return verdict;
  }

  override onStopping(): void {
    this.isStopping = true;
    this.giveUp?.();
  }

  override commit(scope: CommitScope): Promise<void> | undefined {
    if (this.accesses.length === 0) return undefined;
    this.accesses = [];
    this.inner.dependOn(scope.dependsOnStores);
    this.lastCommit = new Promise((resolve, reject) => {
      let timer: Timer | undefined;
      const giveUp = (): void => {
        timer ??= this.environment.clock.setTimer(commitPatienceMilliseconds, () =>
          reject((this.doubt = inDoubt())),
        );
      };
      this.giveUp = giveUp;
      if (this.isStopping) giveUp();
      const committed = this.arbiter.commit().finally(() => {
        timer?.cancel();
        if (this.giveUp === giveUp) this.giveUp = undefined;
      });
      committed.then(() => resolve((this.doubt = undefined)), reject);
    });
    if (this.owner !== undefined) this.warnings.noteWaitWithLocks(this.owner, this.lastCommit);
    return this.lastCommit;
  }

  override abort(): void {
    const { arbiter, section, answered } = this;
    if (answered !== undefined && section !== this.outsider)
      arbiter.askAgainLater(section, answered.hasBlockedRead === true);
    if (this.giveUp !== undefined) arbiter.vetoed();
    this.accesses = [];
    this.answered = this.giveUp = undefined;
  }

  override park(waiter: Waiter): void {
    super.park(waiter);
    Section.behind(waiter)?.parked();
  }

  /**
   * Lets a commit finish, then stops the archetypes and closes their resources. Rejects if one has failed and no step
   * has noticed, or if a commit is in doubt.
   */
  override close(): Promise<void> {
    return (this.closing ??= this.shutDown());
  }

  protected override readValue(attempt: Attempt): Value | undefined {
    if (!this.admits(attempt)) return this.delay(attempt);
    const known = this.lookUp(readRequest, attempt);
    if (known === undefined) return this.sendRead(attempt);
    if (known.answer === undefined) return undefined;
    requireType(this.options.reads, known.answer, 'the answer of a nested archetype');
    this.accesses.push({ request: readRequest, answer: known.answer });
    this.position = known;
    return known.answer;
  }

  protected override writeValue(value: Value, attempt: Attempt): boolean {
    requireType(this.options.writes, value, 'a write to a nested archetype');
    const request = writeRequest(value);
    if (!this.admits(attempt) || !this.arbiter.admitsWrite(this.section))
      return this.delay(attempt, request) ?? false;
    const known = this.lookUp(request, attempt);
    if (known !== undefined && known.answer === undefined) return false;
    this.accesses.push({ request, answer: true });
    this.position = known;
    return true;
  }

  private async shutDown(): Promise<void> {
    // The section may belong to another nested resource, which closes at the same time.
    if (this.giveUp !== undefined) {
      this.onStopping();
      await this.lastCommit?.catch(() => undefined);
    }
    await this.inner.close();
    if (this.doubt !== undefined) throw this.doubt;
  }

  private noteLockout(attempt: Attempt): void {
    if (this.owner === undefined || this.owner === attempt) return;
    const section = Section.behind(attempt);
    if (section !== undefined) this.arbiter.lockOut(section);
  }

  private admits(attempt: Attempt): boolean {
    this.inner.requireRunning();
    if (this.accesses.length > 0) return true;
    this.doubted = undefined;
    this.section = Section.of(attempt) ?? this.outsider;
    return this.arbiter.admits(this.section);
  }

  private lookUp(request: Value, attempt: Attempt): Remembered | undefined {
    const { arbiter } = this;
    const answers = this.accesses.length === 0 ? arbiter.transaction.remembered : this.position?.next;
    const known = arbiter.validFor(this.section, answers?.get(request));
    if (known?.answer !== undefined) this.answered = attempt;
    else if (known !== undefined) arbiter.askAgainLater(this.section, false);
    return known;
  }

  /** Sends a read after the earlier accesses of the attempt, and blocks it until the answer is there. */
  private sendRead(attempt: Attempt): undefined {
    const { arbiter, section } = this;
    arbiter.read(section, [...this.accesses, { request: readRequest, answer: undefined }]);
    // Any other section loses its answers to rivals, and only has to wait for its turn.
    if (section.isRestless) this.warnings.noteVainReads(attempt, section.vainReads);
    return this.delay(attempt);
  }

  /** Blocks an access that has no answer yet. */
  private delay(attempt: Attempt, request: Value = readRequest): undefined {
    const { section } = this;
    const lateHold = section.vainReads >= vainReadsBeforeHold ? 'rationed' : undefined;
    attempt.delay = {
      resource: this,
      work: this.arbiter.round,
      // The first request, so that the question stays the same while the attempt gets further.
      question: hashOf(this.accesses[0]?.request ?? request),
      mayHold: (other) => this.mayHold(section, other),
      hold: section.isRestless ? 'free' : lateHold,
    };
  }

  /**
   * The archetypes can read a held variable, but an ordinary archetype that works for them cannot. So a variable that they
   * read is held only if the section gets nowhere without that.
   */
  private mayHold(section: Section, resource: Resource): boolean {
    const { changes } = this.inner;
    if (changes.mayNeed(resource)) return false;
    return !changes.hasUsed(resource) || section.seesKeepChanging(resource, valueOf(resource));
  }
}

function inDoubt(): ResourceError {
  return new ResourceError(
    'RESOURCE_IN_DOUBT',
    `the section was stopped, and a nested archetype did not answer COMMIT_REQ within ${commitPatienceMilliseconds / 1000} s. Its writes may or may not take effect.`,
  );
}

function requireType(schema: Schema<unknown> | undefined, value: Value, place: string): void {
  const problem = schema?.problemWith(value, place);
  if (problem !== undefined)
    throw new ResourceError('RESOURCE_BAD_VALUE', problem.message, { cause: problem });
}

/**
 * Creates a resource from archetypes that speak PGo's protocol, and starts them. `factory` gets the channel from which
 * they read requests, and the one to which they write answers. If one of them ends or fails, every access fails.
 */
export function newNestedArchetype<Read = Plain, Written = Plain>(
  factory: NestedFactory,
  options: NestedArchetypeOptions<Read, Written> = {},
): NestedArchetype<Read, Written> {
  return new NestedArchetype(factory, options);
}
