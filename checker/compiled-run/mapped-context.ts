import type { ContextSettings } from '../../runtime/kernel/config.ts';
import { MPCalContext } from '../../runtime/kernel/context.ts';
import { Resource } from '../../runtime/kernel/index.ts';
import type { Attempt, MPCalArchetype, MPCalCriticalSection } from '../../runtime/kernel/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import type { Machine, Reference, SlotValues } from '../model/internals.ts';

/** A ref parameter as the model binds it. Each attempt works on a copy of the state, so there is nothing to undo. */
export class MappedResource extends Resource {
  private readonly reference: Reference;
  private readonly machine: Machine;

  constructor(reference: Reference, machine: Machine) {
    super();
    this.reference = reference;
    this.machine = machine;
  }

  override read(attempt: Attempt): Value | undefined {
    return this.readPath(attempt, []);
  }

  override readAt(attempt: Attempt, index: Value): Value | undefined {
    return this.readPath(attempt, [index]);
  }

  override readPath(_attempt: Attempt, indices: readonly Value[]): Value | undefined {
    return this.reference.read(this.machine, indices);
  }

  override write(attempt: Attempt, value: Value): boolean {
    return this.writePath(attempt, [], value);
  }

  override writeAt(attempt: Attempt, index: Value, value: Value): boolean {
    return this.writePath(attempt, [index], value);
  }

  override writePath(_attempt: Attempt, indices: readonly Value[], value: Value): boolean {
    return this.reference.write(this.machine, indices, value);
  }

  commit(): void {}

  abort(): void {}
}

/** A context that takes one step when asked, with its resources in a given state. */
export class MappedContext extends MPCalContext {
  private readonly machine: Machine;
  private chosen: number[] = [];
  private hasCommitted = false;
  private failure: unknown;

  constructor(self: Value, archetype: MPCalArchetype, settings: ContextSettings, machine: Machine) {
    super(self, archetype, settings);
    this.machine = machine;
    // `step` throws the failure instead.
    this.run().catch(() => undefined);
  }

  /** Returns the choices of the committed attempt, or undefined if all block. The new state is in `machine.next`. */
  step(state: SlotValues): readonly number[] | undefined {
    const { machine } = this;
    machine.state = state;
    machine.choose = (site, ceiling) => this.choose(site, ceiling);
    this.hasCommitted = false;
    this.wake();
    this.runSection();
    if (this.failure !== undefined) throw this.failure;
    return this.hasCommitted ? this.chosen : undefined;
  }

  override choose(site: number, ceiling: number, isFair?: boolean): number {
    const choice = super.choose(site, ceiling, isFair);
    this.chosen.push(choice);
    return choice;
  }

  protected override attempt(section: MPCalCriticalSection): number | undefined {
    const { machine } = this;
    machine.next = [...machine.state];
    machine.commits.clear();
    machine.choices.reset();
    this.chosen = [];
    return super.attempt(section);
  }

  protected override finishCommit(next: number): void {
    for (const commit of this.machine.commits.values()) commit();
    this.hasCommitted = true;
    super.finishCommit(next);
  }

  protected override end(error: unknown): void {
    this.failure = error;
    super.end(error);
  }
}
