/**
 * Finds out which resources a host's function has constructed.
 *
 * The function that binds an instance's parameters may return new resources, which must close with the instance, and
 * shared ones, which must stay open. Its result does not say which are which. So the constructor of `Resource` reports
 * here while the function runs. This works only for synchronous functions.
 */
import type { Resource } from '../resource.ts';

/** The list of the innermost `createdBy`, or undefined outside of one. */
let created: Resource[] | undefined;

/** Calls a synchronous function, and lists the resources that it has constructed. */
export function createdBy<Result>(create: () => Result): { result: Result; created: readonly Resource[] } {
  const outer = created;
  const resources: Resource[] = [];
  created = resources;
  try {
    return { result: create(), created: resources };
  } finally {
    created = outer;
  }
}

/** The resources that `createdLater` has seen constructed. */
const later = new WeakSet<Resource>();

/** Calls a function that a resource of `createdBy` has kept for later, such as the one that makes the elements of a map. */
export function createdLater<Result>(create: () => Result): Result {
  const { result, created: resources } = createdBy(create);
  for (const resource of resources) later.add(resource);
  return result;
}

export function isCreatedLater(resource: Resource): boolean {
  return later.has(resource);
}

/** True during `createdBy`, whose caller will close the resources that are constructed. */
export function isCreating(): boolean {
  return created !== undefined;
}

export function noteCreated(resource: Resource): void {
  created?.push(resource);
}
