import { MPCalContext } from '../../kernel/context.ts';
import type { DurableStore } from '../../kernel/durability/durable-store.ts';
import { DeadlockError, reasonOf } from '../../kernel/errors.ts';
import { FailureSignal } from '../../kernel/failure-signal.ts';
import { createNested } from '../../kernel/setup/new-context.ts';
import type { Resource } from '../../kernel/resource.ts';
import type { Scheduler } from '../../kernel/scheduling/scheduler.ts';
import { toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { closedError, ResourceError } from '../errors.ts';
import { ChangeDetector } from './change-detector.ts';
import { AnswerChannel, RequestChannel } from './protocol.ts';
import type { Answer } from './protocol.ts';

/** Creates the contexts of a nested resource, without running them. It must be synchronous. */
export type NestedFactory = (requests: Resource, answers: Resource) => MPCalContext | readonly MPCalContext[];

/** Runs the archetypes of a nested resource, and passes them one request at a time. */
export class InnerArchetypes {
  /** Fails when an archetype ends or fails, or on `close`. */
  readonly ending = new FailureSignal();
  readonly changes: ChangeDetector;
  readonly contexts: readonly MPCalContext[];
  private readonly requests = new RequestChannel();
  /** An archetype's failure that no section has met yet. */
  private unreported: Error | undefined = undefined;

  constructor(
    outer: Resource,
    factory: NestedFactory,
    scheduler: Scheduler | undefined,
    onChange: (isCertain: boolean) => void,
  ) {
    const answers = new AnswerChannel(this.requests);
    this.changes = new ChangeDetector(outer, this.requests, onChange);
    const created = createNested({ scheduler, observer: this.changes }, () =>
      factory(this.requests, answers),
    );
    this.contexts = [created].flat();
    if (this.contexts.length === 0 || !this.contexts.every((context) => context instanceof MPCalContext))
      throw new ResourceError(
        'RESOURCE_BAD_OPTION',
        'the factory of a nested archetype must return its contexts, and cannot be async',
      );
    for (const context of this.contexts) void this.run(context);
  }

  /** The databases of the archetypes. */
  get stores(): readonly DurableStore[] | undefined {
    return this.contexts.find((context) => context.dependsOnStores !== undefined)?.dependsOnStores;
  }

  /** Makes the archetypes' output wait for the databases of the section that they commit. */
  dependOn(stores: readonly DurableStore[] | undefined): void {
    this.requests.dependsOnStores = stores;
  }

  requireRunning(): void {
    if (this.ending.failure === undefined) return;
    this.unreported = undefined;
    throw this.ending.failure;
  }

  /** Rejects if the archetypes end first. */
  ask(request: Value): Promise<Answer> {
    return new Promise((resolve, reject) => {
      const stopListening = this.ending.onFailure(reject);
      this.requests.offer(request, (answer) => {
        stopListening();
        resolve(answer);
      });
    });
  }

  /** Rejects if an archetype has failed unnoticed, or if one of its resources fails to close. */
  async close(): Promise<void> {
    this.ending.fail(closedError('nested archetype'));
    this.changes.reset();
    await Promise.all(this.contexts.map((context) => context.stop()));
    const outcomes = await Promise.allSettled(this.contexts.map((context) => context.close()));
    if (this.unreported !== undefined) throw this.unreported;
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
  }

  private async run(context: MPCalContext): Promise<void> {
    try {
      await context.run();
      const name = `${context.archetype.name}(${toTlaString(context.self)})`;
      const message = `the nested archetype ${name} has ended. It must serve requests in an endless loop.`;
      this.ending.fail(new ResourceError('RESOURCE_NESTED_FAILED', message));
    } catch (cause) {
      const message = `a nested archetype has stopped: ${reasonOf(cause)}`;
      const failure = new ResourceError('RESOURCE_NESTED_FAILED', message, { cause });
      // The archetypes always wait for a request, so they are at a standstill whenever their process is.
      if (!(cause instanceof DeadlockError)) this.unreported ??= failure;
      this.ending.fail(failure);
    }
  }
}
