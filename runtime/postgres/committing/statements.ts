import { ContextConfigError, Resource } from '../../kernel/index.ts';
import type { Attempt, CommitScope, Storage } from '../../kernel/index.ts';
import { reasonOf } from '../../kernel/errors.ts';
import { closedFault } from '../../option-faults.ts';
import { ResourceError } from '../../resources/errors.ts';
import type { Schema } from '../../schema/index.ts';
import { anyValue } from '../../schema/index.ts';
import type { Value } from '../../tla/index.ts';
import type { PostgresStorage, Transaction } from '../api.ts';

/** The SQL for one written value. A batch carries it as an attached change. */
export interface HostWork {
  (transaction: Transaction): unknown;
  /** The context that has written the value. Its settings must not reach another's statements. */
  readonly author?: object;
}

/** `PostgresStorage.statements`. `isOurs` says if a storage would run the attached changes. */
export function statementsFor(isOurs: (storage: Storage) => boolean): PostgresStorage['statements'] {
  return (run, options) => {
    const fault =
      typeof run === 'function'
        ? closedFault(options, { schema: true })
        : 'statements needs a function that runs them';
    if (fault !== undefined) throw new ResourceError('RESOURCE_BAD_OPTION', fault);
    return new StatementsResource(run, options?.schema ?? (anyValue as Schema<never>), isOurs);
  };
}

class StatementsResource<T> extends Resource {
  override readonly isStateless = true;
  private readonly run: (transaction: Transaction, value: T) => unknown;
  private readonly schema: Schema<T>;
  private readonly isOurs: (storage: Storage) => boolean;
  private written: HostWork[] = [];

  constructor(run: StatementsResource<T>['run'], schema: Schema<T>, isOurs: (storage: Storage) => boolean) {
    super();
    this.run = run;
    this.schema = schema;
    this.isOurs = isOurs;
  }

  override satisfiedModels(): readonly string[] | undefined {
    return ['Statements', 'OutputChannel'];
  }

  /** Instances have a store each and may share this resource, so each section is a participant of its own. */
  override commit(scope: CommitScope): void {
    const written = this.written.splice(0);
    if (written.length > 0)
      scope.durable({ collect: (batch) => written.forEach((work) => batch.attach?.(work)) });
  }

  override abort(): void {
    this.written = [];
  }

  protected override writeValue(value: Value, attempt: Attempt): boolean {
    if (attempt.dependsOnStores?.some(({ storage }) => this.isOurs(storage)) !== true)
      throw new ContextConfigError(
        'statements need an archetype whose state is in their storage. Use node.instances, or node.run with durable: true.',
      );
    try {
      this.written.push(Object.assign(this.workFor(value), { author: attempt }));
    } catch (cause) {
      throw new ResourceError('RESOURCE_BAD_VALUE', reasonOf(cause), { cause });
    }
    return true;
  }

  /** Throws if the value has the wrong type. `run` may change its argument, so each repetition gets a new one. */
  private workFor(value: Value): HostWork {
    const converted = (): T => this.schema.fromValue(value, 'the value for the statements');
    let unused: T | undefined = converted();
    return (transaction) => {
      const plain = unused ?? converted();
      unused = undefined;
      return this.run(transaction, plain);
    };
  }
}
