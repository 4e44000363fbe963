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

/** True during `createdBy`, whose caller will close the resources that are constructed. */
export function isCreating(): boolean {
  return created !== undefined;
}

export function noteCreated(resource: Resource): void {
  created?.push(resource);
}
