import type { NeedsIndex } from '../../kernel/contract/directions.ts';
import { Resource } from '../../kernel/resource.ts';
import type { Attempt } from '../../kernel/resource.ts';
import type { Value } from '../../tla/index.ts';

/**
 * A base class for maps of resources. Only the elements take part in commits. The first index selects an element, and
 * the rest are passed on to it. So an element can be another map, or a variable that holds a function.
 */
export abstract class ResourceMap<Element extends Resource = Resource> extends Resource {
  declare readonly '~read'?: NeedsIndex;
  declare readonly '~write'?: NeedsIndex;
  declare readonly '~index'?: (index: unknown) => Element;
  override readonly isStateless = true;
  private closing: Promise<void> | undefined = undefined;

  /** The elements that exist so far. */
  protected abstract elements(): Iterable<Resource>;

  /** Must not block. */
  abstract override index(index: Value, attempt: Attempt): Resource;

  override innerResources(): Iterable<Resource> {
    return this.elements();
  }

  override readAt(attempt: Attempt, index: Value): Value | undefined {
    return this.index(index, attempt).read(attempt);
  }

  override writeAt(attempt: Attempt, index: Value, value: Value): boolean {
    return this.index(index, attempt).write(attempt, value);
  }

  override readPath(attempt: Attempt, indices: readonly Value[]): Value | undefined {
    const element = this.index(indices[0] as Value, attempt);
    return indices.length === 2
      ? element.readAt(attempt, indices[1] as Value)
      : element.readPath(attempt, indices.slice(1));
  }

  override writePath(attempt: Attempt, indices: readonly Value[], value: Value): boolean {
    const element = this.index(indices[0] as Value, attempt);
    return indices.length === 2
      ? element.writeAt(attempt, indices[1] as Value, value)
      : element.writePath(attempt, indices.slice(1), value);
  }

  override commit(): void {}

  override abort(): void {}

  /** Closes every element, even if some fail. Rejects with the first failure. */
  override close(): Promise<void> {
    this.closing ??= this.closeElements();
    return this.closing;
  }

  protected get isClosed(): boolean {
    return this.closing !== undefined;
  }

  private async closeElements(): Promise<void> {
    const outcomes = await Promise.allSettled([...this.elements()].map((element) => element.close()));
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
  }
}
