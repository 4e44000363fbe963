/**
 * The base of a *dry run*: an attempt that only finds out what a section would do.
 *
 * The kernel sometimes needs to know what a section waits for, or whether it would fail. Generated code cannot be
 * asked, only run. So a dry run stands in for the context, with a chooser of its own. It prints nothing and never
 * commits. Its subclass must give the body a copy of the frame, and abort the resources in `touched`.
 */
import type { Value } from '../../tla/index.ts';
import type { ArchetypeInterface, Frame } from '../archetype.ts';
import { FairChooser } from '../evaluation/chooser.ts';
import type { Attempt, Resource } from '../resource.ts';

/** Thrown when a read inside a closure blocks. A symbol has no stack trace to capture. It never leaves the kernel. */
export const blockedRead = Symbol('blocked');

export abstract class DryRun implements ArchetypeInterface, Attempt {
  readonly self: Value;
  readonly constants: ArchetypeInterface['constants'];
  readonly constantOperators: ArchetypeInterface['constantOperators'];
  readonly memo: ArchetypeInterface['memo'];
  /** A dry run keeps no sets between its attempts. */
  readonly choices = { recall: (): undefined => undefined, keep: (value: Value): Value => value };
  readonly chooser = new FairChooser(() => 0);
  protected readonly touched = new Set<Resource>();

  constructor(context: ArchetypeInterface) {
    this.self = context.self;
    this.constants = context.constants;
    this.constantOperators = context.constantOperators;
    this.memo = context.memo;
  }

  /** Handles every read, also one without indices. */
  abstract readPath(reference: Resource, indices: readonly Value[]): Value | undefined;
  /** Handles every write, also one without indices. */
  abstract writePath(reference: Resource, indices: readonly Value[], value: Value): boolean;
  abstract localRef(frame: Frame, name: string): Resource;
  abstract call(callee: Frame, entry: number, returnLabel: number): number;
  abstract tailCall(callee: Frame, entry: number): number;
  abstract return(): number;

  read(reference: Resource): Value | undefined {
    return this.readPath(reference, []);
  }

  readAt(reference: Resource, index: Value): Value | undefined {
    return this.readPath(reference, [index]);
  }

  readNested(reference: Resource, indices: readonly Value[]): Value {
    const value = this.readPath(reference, indices);
    if (value === undefined) throw blockedRead;
    return value;
  }

  write(reference: Resource, value: Value): boolean {
    return this.writePath(reference, [], value);
  }

  writeAt(reference: Resource, index: Value, value: Value): boolean {
    return this.writePath(reference, [index], value);
  }

  touch(resource: Resource): void {
    this.touched.add(resource);
  }

  choose(site: number, ceiling: number): number {
    return this.chooser.choose(site, ceiling);
  }

  print(): void {
    // Only a committed section prints.
  }

  /** Reads the real resource, through the entry point that suits the number of indices. */
  protected readFrom(resource: Resource, indices: readonly Value[]): Value | undefined {
    const [first] = indices;
    if (first === undefined) return resource.read(this);
    return indices.length === 1 ? resource.readAt(this, first) : resource.readPath(this, indices);
  }
}
