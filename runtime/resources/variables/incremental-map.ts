import { currentAsyncContext } from '../../async-context.ts';
import { createdLater, isCreating } from '../../kernel/contract/created-resources.ts';
import type { Attempt, Resource } from '../../kernel/resource.ts';
import { rule } from '../../option-faults.ts';
import { ValueMap } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { closedError } from '../errors.ts';
import { checkResourceOptions } from '../options.ts';
import { ResourceMap } from './resource-map.ts';

/** The options of `newIncrementalMap`. Leave them out: the only one is deprecated. */
export interface IncrementalMapOptions {
  /** @deprecated Leave it out. The kernel asks each element. */
  readonly mayVeto?: boolean;
}

/** Creates a resource for each index on first use. */
export class IncrementalMap<Element extends Resource = Resource> extends ResourceMap<Element> {
  private readonly map = new ValueMap<Resource>();
  private readonly make: (index: Value) => Resource;
  private readonly inHostContext = currentAsyncContext();
  private readonly vetoes: boolean;
  private readonly followers = new Map<string, (element: Resource) => void>();

  constructor(make: (index: Value) => Element, options: IncrementalMapOptions = {}) {
    super();
    checkResourceOptions('an incremental map', options, { mayVeto: rule.vital });
    // The elements that an instance's map constructs are its own too, so the node must not keep them.
    this.make = isCreating() ? (index) => createdLater(() => make(index)) : make;
    this.vetoes = options.mayVeto ?? false;
  }

  override followElements(key: string, visit: (element: Resource) => void): void {
    for (const element of this.map.values()) visit(element);
    this.followers.set(key, visit);
  }

  override get mayVeto(): boolean {
    return this.vetoes;
  }

  override index(index: Value, _attempt: Attempt): Resource {
    const known = this.map.get(index);
    if (known !== undefined) return known;
    if (this.isClosed) throw closedError('incremental map');
    const made = this.inHostContext(() => this.make(index));
    this.map.set(index, made);
    for (const visit of this.followers.values()) visit(made);
    return made;
  }

  protected override elements(): Iterable<Resource> {
    return this.map.values();
  }
}

/** A map that calls `make` on the first use of each index. The new resource is kept even if that step aborts. */
export function newIncrementalMap<Element extends Resource>(
  make: (index: Value) => Element,
  options: IncrementalMapOptions = {},
): IncrementalMap<Element> {
  return new IncrementalMap(make, options);
}
