/**
 * Closes each resource with its last user.
 *
 * Closing a context should close its resources. But two contexts may share a variable, and many mailboxes share one
 * hub. So each resource and carrier has a count of its live users, and `close` skips those that are still in use.
 *
 * The counts cover the inner resources that exist when a context is created, but not the elements that a map adds
 * later.
 */
import { DurableStore } from '../durability/durable-store.ts';
import { reasonOf } from '../errors.ts';
import type { Carrier } from '../contract/carrier.ts';
import type { Resource } from '../resource.ts';

/** The number of live contexts and nodes that use each resource or carrier, unless it is 0. */
const users = new WeakMap<object, number>();

export function userCountOf(thing: object): number {
  return users.get(thing) ?? 0;
}

export function addUser(thing: object): void {
  users.set(thing, userCountOf(thing) + 1);
}

export function removeUser(thing: object): void {
  const others = userCountOf(thing) - 1;
  if (others === 0) users.delete(thing);
  else users.set(thing, others);
}

/**
 * Everything that closes with a context or a node: first its resources, then the stores, then the hubs. Anything that
 * another live context uses stays open, and closes with its last user.
 */
export class OwnedResources {
  private readonly resources: Resource[] = [];
  private readonly carriers: readonly Carrier[];
  /** The resources, their inner resources and their carriers. Each has 1 while it counts in `users`, and then 0. */
  private readonly used = new Map<object, 0 | 1>();

  /** @param carriers Those that it closes even if no resource uses them. It does not count as their user. */
  constructor(resources: readonly Resource[], carriers: readonly Carrier[] = []) {
    this.carriers = carriers;
    for (const resource of resources) this.add(resource);
  }

  /** Stops counting as a user, because the context has ended. It closes nothing, and may be called more than once. */
  giveUp(): void {
    this.used.forEach((share, thing) => {
      if (share === 0) return;
      this.used.set(thing, 0);
      removeUser(thing);
    });
  }

  /**
   * Closes everything that no other context uses. Continues after a failure, and rejects with all failures at the end.
   * @param closeOne May limit the time for each.
   */
  async close(closeOne = (thing: Carrier) => thing.close()): Promise<void> {
    this.giveUp();
    const resources = new Set<Resource>();
    const carriers = new Set(this.carriers.filter((carrier) => !isUsed(carrier)));
    for (const resource of this.resources) collectUnused(resource, resources, carriers);
    // Stores close first, because messages that wait for a sync still need their hub.
    const stores = [...carriers].filter((carrier) => carrier instanceof DurableStore);
    const others = [...carriers].filter((carrier) => !(carrier instanceof DurableStore));
    const failures: unknown[] = [];
    for (const group of [[...resources], stores, others])
      if (group.length > 0) failures.push(...(await closeAll(group, closeOne)));
    if (failures.length === 1) throw failures[0];
    if (failures.length > 1) {
      const reasons = failures.map(reasonOf);
      throw new AggregateError(failures, `several resources failed to close: ${reasons.join('; ')}`);
    }
  }

  private add(resource: Resource): void {
    if (this.used.has(resource)) return;
    this.resources.push(resource);
    for (const part of partsOf(resource)) {
      this.use(part);
      for (const carrier of part.sharedCarriers()) this.use(carrier);
    }
  }

  private use(thing: object): void {
    if (this.used.get(thing) === 1) return;
    this.used.set(thing, 1);
    addUser(thing);
  }
}

/** The resource, and all that it wraps. */
export function partsOf(resource: Resource): Resource[] {
  const parts = [resource];
  for (const inner of resource.innerResources()) for (const part of partsOf(inner)) parts.push(part);
  return parts;
}

function isUsed(thing: object): boolean {
  return users.has(thing);
}

/**
 * Collects the parts and carriers of a resource that nobody uses. Returns false if any part is in use. The resource
 * itself then stays open, because closing it would close that part.
 */
function collectUnused(resource: Resource, resources: Set<Resource>, carriers: Set<Carrier>): boolean {
  if (isUsed(resource)) return false;
  let isUnused = true;
  for (const part of resource.innerResources()) {
    if (!collectUnused(part, resources, carriers)) isUnused = false;
  }
  for (const carrier of resource.sharedCarriers()) if (!isUsed(carrier)) carriers.add(carrier);
  if (isUnused) resources.add(resource);
  return isUnused;
}

async function closeAll(
  things: readonly Carrier[],
  closeOne: (thing: Carrier) => Promise<void>,
): Promise<unknown[]> {
  const close = async (thing: Carrier): Promise<void> => {
    await closeOne(thing);
    if (thing.loss !== undefined) throw thing.loss;
  };
  const outcomes = await Promise.allSettled(things.map(close));
  const reasons = outcomes
    .filter((outcome) => outcome.status === 'rejected')
    .map(({ reason }): unknown => reason);
  // A shared carrier reports the same error once for each of its resources.
  return reasons.length < 2 ? reasons : [...new Set(reasons)];
}
