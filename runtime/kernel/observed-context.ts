import type { Value } from '../tla/index.ts';
import type { TracingOptions } from '../tracing/index.ts';
import type { MPCalArchetype, MPCalCriticalSection } from './archetype.ts';
import type { ContextSettings, StepObserver } from './config.ts';
import type { MPCalContext } from './context.ts';
import type { Resource } from './resource.ts';

/** A plain context ignores the last argument. */
export type ContextClass = new (
  self: Value,
  archetype: MPCalArchetype,
  settings: ContextSettings,
  tracing: TracingOptions,
) => MPCalContext;

const subclasses = new WeakMap<ContextClass, ContextClass>();

/** The subclass that reports its steps to `settings.observer`. As with recording, other contexts do not pay for it. */
export function observed(Base: ContextClass): ContextClass {
  if (!subclasses.has(Base)) subclasses.set(Base, subclassOf(Base));
  return subclasses.get(Base) as ContextClass;
}

function subclassOf(Base: ContextClass): ContextClass {
  return class ObservedContext extends Base {
    private readonly observer: StepObserver | undefined;
    private readonly inputs = new Set<Resource>();
    private isWriting = false;

    constructor(...args: ConstructorParameters<ContextClass>) {
      super(...args);
      this.observer = args[2].observer;
    }

    override touch(resource: Resource): void {
      if (!this.isWriting) this.inputs.add(resource);
      super.touch(resource);
    }

    override write(resource: Resource, value: Value): boolean {
      return this.writing(() => super.write(resource, value));
    }

    override writeAt(resource: Resource, index: Value, value: Value): boolean {
      return this.writing(() => super.writeAt(resource, index, value));
    }

    override writePath(resource: Resource, indices: readonly Value[], value: Value): boolean {
      return this.writing(() => super.writePath(resource, indices, value));
    }

    protected override attempt(section: MPCalCriticalSection): number | undefined {
      this.inputs.clear();
      this.isWriting = false;
      return super.attempt(section);
    }

    protected override commitTouched(next: number): void {
      this.observer?.committing(this, this.touched, this.inputs);
      super.commitTouched(next);
      this.observer?.committed();
    }

    /** The effects of a section run the host's code, which is not part of the step. */
    protected override finishCommit(next: number): void {
      this.observer?.committed();
      super.finishCommit(next);
    }

    private writing(write: () => boolean): boolean {
      this.isWriting = true;
      const isWritten = write();
      this.isWriting = false;
      return isWritten;
    }
  };
}
