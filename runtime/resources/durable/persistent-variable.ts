import { reasonOf, StoredStateError, synchronous } from '../../kernel/errors.ts';
import type { Supplies, Takes } from '../../kernel/contract/directions.ts';
import type { Attempt } from '../../kernel/resource.ts';
import { rule } from '../../option-faults.ts';
import { anyValue } from '../../schema/index.ts';
import type { Schema } from '../../schema/index.ts';
import { fromValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { ResourceError } from '../errors.ts';
import { checkResourceOptions } from '../options.ts';
import type { DurableDomain } from './durable-record.ts';
import { openStructure, PersistentStructure } from './persistent-structure.ts';

/** The options of `node.persistent`. */
export interface PersistentVariableOptions<T> {
  /** The type of the whole value. It is tested on opening, and after each step that changes it. */
  readonly schema?: Schema<T>;
  /** Converts a stored value that does not fit `schema`. The result replaces it on disk at once. */
  readonly migrate?: (stored: Plain) => T;
}

/** A variable that survives restarts, as `node.persistent` returns it. The host reads it through `data`. */
export class PersistentVariable<T = Plain> extends PersistentStructure {
  declare readonly '~read'?: Supplies<T>;
  declare readonly '~write'?: Takes<T>;
  private name = '';
  private schema: Schema<T> | undefined = undefined;

  /** Rejects with a StoredStateError if the stored value has another type. */
  static async open<T>(
    name: string,
    domain: DurableDomain,
    initial: T,
    options: PersistentVariableOptions<T>,
  ): Promise<PersistentVariable<T>> {
    checkResourceOptions('a persistent variable', options, {
      schema: { ...rule.schema, isVital: true },
      migrate: rule.migration,
    });
    const { schema, migrate } = options;
    const first = (schema ?? (anyValue as Schema<T>)).toValue(initial, `the initial value of ${name}`);
    const variable = await openStructure(
      name,
      domain,
      first,
      (...parts) => new PersistentVariable<T>(...parts),
    );
    variable.name = name;
    variable.schema = schema;
    try {
      const found = variable.value;
      if (schema !== undefined) variable.current = variable.committed = fitting(name, found, schema, migrate);
      // The variable may not change for long, and the next program may have no `migrate`.
      if (variable.value !== found) variable.dependsOnStores?.[0]?.markDirty(variable);
      return variable;
    } catch (error) {
      await variable.close();
      throw error;
    }
  }

  /** A copy of the committed value, which may not be on disk yet. */
  get data(): T {
    return this.schema === undefined ? (fromValue(this.value) as T) : this.schema.fromValue(this.value);
  }

  override preCommit(attempt: Attempt): boolean {
    const problem =
      this.current === this.committed
        ? undefined
        : this.schema?.problemWith(this.current, `a write to ${this.name}`);
    if (problem !== undefined)
      throw new ResourceError('RESOURCE_BAD_VALUE', problem.message, { cause: problem });
    return super.preCommit(attempt);
  }
}

function fitting<T>(
  name: string,
  stored: Value,
  schema: Schema<T>,
  migrate: ((stored: Plain) => T) | undefined,
): Value {
  const problem = schema.problemWith(stored, name);
  if (problem === undefined) return stored;
  const refusal = (remedy: string, cause: unknown): Error =>
    new StoredStateError('A stored variable has another type:', [problem.message], remedy, { cause });
  if (migrate === undefined)
    throw refusal('Nothing was changed. Convert it with the option migrate.', problem);
  try {
    return schema.toValue(synchronous(migrate(fromValue(stored))), 'its result');
  } catch (cause) {
    throw refusal(`migrate failed: ${reasonOf(cause)}\nNothing was changed.`, cause);
  }
}
