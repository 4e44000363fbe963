import { Resource } from '../../kernel/resource.ts';
import type { Attempt, CommitScope } from '../../kernel/resource.ts';
import { applyFunction, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { ElementOf } from './element.ts';
import { readElementPath, writeElement, writeElementPath } from './function-value.ts';

/**
 * A variable shared by archetypes in one process. `x[i]` applies its value as a function, and `x[i] := e` is EXCEPT. A
 * step sees its own writes immediately. Its commit publishes them and wakes blocked steps.
 */
export class LocalSharedVariable extends Resource {
  /** The value that the current step sees. Equals `committed` until it writes. */
  protected current: Value;
  protected committed: Value;

  constructor(initial: Plain) {
    super();
    this.current = toValue(initial, 'the initial value of a variable');
    this.committed = this.current;
  }

  override satisfiedModels(): readonly string[] | undefined {
    return [...(this.durableStorage ? ['Persistent'] : []), 'SharedVariable', 'Immutable'];
  }

  /** The committed value, for host programs and tests. */
  get value(): Value {
    return this.committed;
  }

  /** A subclass may store its value somewhere. */
  override get isVolatile(): boolean {
    return this.constructor === LocalSharedVariable;
  }

  /** Kernel only. */
  override isOnlyRead(): boolean {
    return this.current === this.committed && isReadableWhileLocked(this);
  }

  // These accessors are the hottest code in a running system, so they inline the base class's dispatch.

  override read(attempt: Attempt): Value | undefined {
    attempt.touch(this);
    return this.owner === undefined || this.owner === attempt ? this.current : readLocked(this, attempt);
  }

  override write(attempt: Attempt, value: Value): boolean {
    attempt.touch(this);
    if (this.owner !== undefined && this.owner !== attempt) return false;
    this.current = value;
    return true;
  }

  override readAt(attempt: Attempt, index: Value): Value | undefined {
    attempt.touch(this);
    const value =
      this.owner === undefined || this.owner === attempt ? this.current : readLocked(this, attempt);
    return value === undefined ? undefined : applyFunction(value, index);
  }

  override writeAt(attempt: Attempt, index: Value, value: Value): boolean {
    attempt.touch(this);
    if (this.owner !== undefined && this.owner !== attempt) return false;
    this.current = writeElement(this.current, index, value);
    return true;
  }

  override readPath(attempt: Attempt, indices: readonly Value[]): Value | undefined {
    attempt.touch(this);
    const value =
      this.owner === undefined || this.owner === attempt ? this.current : readLocked(this, attempt);
    return value === undefined ? undefined : readElementPath(value, indices, 0);
  }

  override writePath(attempt: Attempt, indices: readonly Value[], value: Value): boolean {
    attempt.touch(this);
    if (this.owner !== undefined && this.owner !== attempt) return false;
    this.current = writeElementPath(this.current, indices, 0, value);
    return true;
  }

  override index(index: Value, _attempt: Attempt): Resource {
    return new ElementOf(this, index);
  }

  override commit(scope: CommitScope): void {
    if (this.current === this.committed) return;
    this.committed = this.current;
    this.dependsOnStores = scope.dependsOnStores;
    this.wake();
  }

  override abort(): void {
    this.current = this.committed;
  }
}

/** True if a nested archetype can read the resource despite a lock. A subclass that votes must hear of each step. */
export function isReadableWhileLocked(resource: Resource): boolean {
  return resource instanceof LocalSharedVariable && !resource.mayVeto;
}

/** Reads a variable that another step has locked. Only a nested archetype may get its value. */
function readLocked(variable: LocalSharedVariable, attempt: Attempt): Value | undefined {
  if (!isReadableWhileLocked(variable)) return undefined;
  const { value } = variable;
  return attempt.passesLock?.(variable, () => variable.value === value) === true ? value : undefined;
}

/** Creates a variable that archetypes in this process can share. */
export function newLocalSharedVariable(initial: Plain): LocalSharedVariable {
  return new LocalSharedVariable(initial);
}
