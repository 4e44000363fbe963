import type { QueryConfig } from 'pg';
import { ContextConfigError, Resource } from '../kernel/index.ts';
import type { Attempt, CommitScope, Storage } from '../kernel/index.ts';
import { reasonOf } from '../kernel/errors.ts';
import { closedFault } from '../option-faults.ts';
import { ResourceError } from '../resources/errors.ts';
import type { Schema } from '../schema/index.ts';
import { anyValue } from '../schema/index.ts';
import type { Value } from '../tla/index.ts';
import type { PostgresStorage, Transaction } from './api.ts';
import { ignore, sqlStateOf } from './session.ts';
import type { Session } from './session.ts';

/** The SQL for one written value. A batch carries it as an attached change. */
export type HostWork = (transaction: Transaction) => unknown;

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
      const plain = this.schema.fromValue(value, 'the value for the statements');
      this.written.push((transaction) => this.run(transaction, plain));
    } catch (cause) {
      throw new ResourceError('RESOURCE_BAD_VALUE', reasonOf(cause), { cause });
    }
    return true;
  }
}

/** A transaction was rolled back. */
export class Refusal extends Error {
  /** The position of the work that failed. Undefined if the failure came later, as that of a deferred constraint does. */
  readonly position: number | undefined;

  constructor(position: number | undefined, cause: unknown) {
    super(reasonOf(cause), { cause });
    this.position = position;
  }
}

/**
 * Commits the host's work together with `ours`, which is one `write`. Runs within a turn. Rejects with a Refusal if
 * nothing was stored, and with the session's failure if that is in doubt.
 */
export async function commit(
  session: Session,
  works: readonly HostWork[],
  ours: () => Promise<unknown>,
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    let position: number | undefined;
    const hosts = async (): Promise<void> => {
      for (position = 0; position < works.length; position += 1)
        await perform(session, works[position] as HostWork);
      position = undefined;
    };
    try {
      await (works.length > 0 ? session.transaction(ours, hosts) : ours());
      return;
    } catch (error) {
      if (session.lost.failure !== undefined) throw session.lost.failure;
      // PostgreSQL has picked this transaction to end a deadlock or a conflict, so the other one has gone ahead.
      if (attempt === 5 || !['40001', '40P01'].includes(sqlStateOf(error) ?? ''))
        throw new Refusal(position, error);
    }
  }
}

/** Skips the comments before the first word. Those with a slash and a star nest. */
function endsTransaction(text: string): boolean {
  let [position, depth] = [0, 0];
  while (position < text.length) {
    const next = depth > 0 ? /\/\*|\*\/|[^]/y : /\/\*|--[^\n\r]*|[\s;]/y;
    next.lastIndex = position;
    const token = next.exec(text)?.[0];
    if (token === undefined) break;
    depth += token === '/*' ? 1 : token === '*/' ? -1 : 0;
    position += token.length;
  }
  return /^(?:commit|end|abort|rollback|prepare\s+transaction)\b/iu.test(text.slice(position));
}

/** Waits for the function and all its queries, also those that it did not await. */
async function perform(session: Session, work: HostWork): Promise<void> {
  const { timeoutMilliseconds } = session.database;
  const queries: Promise<unknown>[] = [];
  let isOpen = true;
  const send = async (text: string, values: readonly unknown[] = []): Promise<unknown> => {
    if (!isOpen) throw new Error('the transaction has ended. Await each query inside the function.');
    if (typeof text !== 'string') throw new TypeError('a query takes its text, and then an array of values');
    if (endsTransaction(text)) throw new Error('statements must not end the transaction of their section');
    // The extended protocol refuses a second statement in the text.
    return session.query({ text, values, queryMode: 'extended' } as unknown as QueryConfig);
  };
  const query = (text: string, values?: readonly unknown[]): Promise<unknown> => {
    const answered = send(text, values);
    answered.catch(ignore);
    queries.push(answered);
    return answered;
  };
  const finish = async (): Promise<void> => {
    await work({ query } as Transaction);
    for (const answered of queries) await answered;
  };
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => reject(new Error(`no result in ${timeoutMilliseconds} ms`)),
      timeoutMilliseconds,
    );
  });
  try {
    await Promise.race([finish(), late]);
  } finally {
    isOpen = false;
    clearTimeout(timer);
  }
}
