import type { Attempt, Resource } from '../../kernel/resource.ts';
import { ValueMap, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { ResourceError } from '../errors.ts';
import { abbreviated } from './function-value.ts';
import { ResourceMap } from './resource-map.ts';

/** A fixed set of resources, one per index. */
export class HashMap<Element extends Resource = Resource> extends ResourceMap<Element> {
  private readonly map = new ValueMap<Resource>();
  private readonly keys: Value[] = [];
  private readonly vetoes: boolean;
  /** Many maps have a single resource: the process's own element of a variable. */
  private readonly firstIndex: Value | undefined;
  private readonly first: Resource | undefined;

  constructor(entries: Iterable<readonly [Plain, Element]>) {
    super();
    let vetoes = false;
    for (const [key, resource] of entries) {
      const index = toValue(key, 'an index of a hash map');
      if (this.map.get(index) !== undefined) {
        throw new ResourceError(
          'RESOURCE_BAD_OPTION',
          `the hash map has two resources for ${abbreviated(index)}`,
        );
      }
      this.map.set(index, resource);
      this.keys.push(index);
      vetoes ||= resource.mayVeto;
    }
    this.vetoes = vetoes;
    [this.firstIndex] = this.keys;
    this.first = this.firstIndex === undefined ? undefined : this.map.get(this.firstIndex);
  }

  override followElements(_key: string, visit: (element: Resource) => void): void {
    for (const element of this.map.values()) visit(element);
  }

  override get mayVeto(): boolean {
    return this.vetoes;
  }

  override index(index: Value, _attempt: Attempt): Resource {
    return (index === this.firstIndex ? this.first : this.map.get(index)) ?? this.missing(index);
  }

  /** Kernel only: like `index`, but undefined for a missing one. */
  existing(index: Value): Resource | undefined {
    return this.map.get(index);
  }

  protected override elements(): Iterable<Resource> {
    return this.map.values();
  }

  private missing(index: Value): never {
    const known = this.keys.map(abbreviated);
    const shown = known.length > 8 ? [...known.slice(0, 8), `... ${known.length} in all`] : known;
    throw new ResourceError(
      'RESOURCE_INDEX_OUTSIDE_DOMAIN',
      `the hash map has no resource for ${abbreviated(index)}; it has {${shown.join(', ')}}`,
    );
  }
}

/** A map from indices to resources; an index that is not in it is an error. Closes its resources when it is closed. */
export function newHashMap<Entry extends readonly [Plain, Resource]>(
  entries: Iterable<Entry>,
): HashMap<Entry[1]> {
  return new HashMap(entries);
}
