import { admit } from '../tla/host/refusal.ts';
import { applyFunction, exceptPath } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { valuesIn } from './activations.ts';
import type { Frame } from './archetype.ts';
import type { Attempt, CommitScope } from './resource.ts';
import { Resource } from './resource.ts';

/**
 * A base class for variables. It buffers a section's writes until the commit. Indices apply to the value, so elements
 * are not separate resources.
 */
export abstract class VariableResource extends Resource {
  private pending: Value | undefined = undefined;

  /** The committed value. */
  protected abstract load(): Value;
  /** Commits a new value. */
  protected abstract store(value: Value, scope: CommitScope): void;

  protected override readValue(): Value {
    return this.pending ?? admit(this.load(), 'the result of load()');
  }

  protected override writeValue(value: Value): boolean {
    this.pending = value;
    return true;
  }

  override readAt(attempt: Attempt, index: Value): Value | undefined {
    const value = this.read(attempt);
    return value === undefined ? undefined : applyFunction(value, index);
  }

  override writeAt(attempt: Attempt, index: Value, value: Value): boolean {
    return this.writePath(attempt, [index], value);
  }

  override readPath(attempt: Attempt, indices: readonly Value[]): Value | undefined {
    let value = this.read(attempt);
    for (const index of indices) {
      if (value === undefined) return undefined;
      value = applyFunction(value, index);
    }
    return value;
  }

  override writePath(attempt: Attempt, indices: readonly Value[], value: Value): boolean {
    const old = this.read(attempt);
    return old === undefined
      ? false
      : this.write(
          attempt,
          exceptPath(old, indices, () => value),
        );
  }

  override commit(scope: CommitScope): void {
    if (this.pending === undefined) return;
    const value = this.pending;
    this.pending = undefined;
    this.dependsOnStores = scope.dependsOnStores;
    this.store(value, scope);
    this.wake();
  }

  override abort(): void {
    this.pending = undefined;
  }
}

/** A variable of an activation, passed to a procedure by reference. */
export class FrameVariable extends VariableResource {
  readonly frame: Frame;
  readonly field: string;

  constructor(frame: Frame, field: string) {
    super();
    this.frame = frame;
    this.field = field;
  }

  /** The value that it will have once the section has committed. */
  get current(): Value {
    return this.readValue();
  }

  protected override load(): Value {
    return valuesIn(this.frame)[this.field] as Value;
  }

  protected override store(value: Value): void {
    valuesIn(this.frame)[this.field] = value;
  }
}

const references = new WeakMap<Frame, Map<string, Resource>>();

/** Returns the unique reference to a frame's variable, so that two parameters bound to it see each other's writes. */
export function frameVariable(frame: Frame, field: string): Resource {
  let ofFrame = references.get(frame);
  if (ofFrame === undefined) references.set(frame, (ofFrame = new Map<string, Resource>()));
  let reference = ofFrame.get(field);
  if (reference === undefined) ofFrame.set(field, (reference = new FrameVariable(frame, field)));
  return reference;
}
