import modules from 'node:module';
import { runInThisContext } from 'node:vm';
import { currentTenant } from './tenant.ts';
import type { Tenant } from './tenant.ts';

export type Callback = (...args: unknown[]) => unknown;

/** Node's own globals. Jest runs a test in another realm, which has its own `Promise` and a copy of `process`. */
export function mainRealm(): typeof globalThis {
  return runInThisContext('globalThis') as typeof globalThis;
}

/** The distinct values of a global in the test's realm and in Node's. */
export function inEachRealm<Name extends keyof typeof globalThis>(
  name: Name,
): Set<(typeof globalThis)[Name]> {
  return new Set([globalThis[name], mainRealm()[name]]);
}

/** Changes to globals and to Node's modules, which last until `undo`. */
export class Patches {
  private readonly originals: [owner: object, key: string, PropertyDescriptor | undefined][] = [];

  define(owner: object, key: string, descriptor: PropertyDescriptor): void {
    const original = Object.getOwnPropertyDescriptor(owner, key);
    Object.defineProperty(owner, key, { ...descriptor, configurable: true });
    this.originals.push([owner, key, original]);
  }

  /** Replaces a function for simulated processes. All other callers still get the real one. */
  replace(
    owner: object,
    key: string,
    simulated: (tenant: Tenant, args: unknown[], real: Callback, self: unknown) => unknown,
  ): void {
    const value = new Proxy(Reflect.get(owner, key) as Callback, {
      apply(real, self, args: unknown[]) {
        const tenant = currentTenant();
        if (tenant === undefined) return real.apply(self, args);
        return simulated(tenant, args, (...others) => real.apply(self, others), self);
      },
    });
    this.define(owner, key, { value, writable: true });
  }

  /** Updates named imports, such as `import { randomUUID } from 'node:crypto'`. */
  publish(): void {
    // Deno has no such export, and must still load this file to hear our refusal.
    modules.syncBuiltinESMExports();
  }

  undo(): void {
    if (this.originals.length === 0) return;
    for (const [owner, key, original] of this.originals.splice(0).reverse()) {
      if (original === undefined) Reflect.deleteProperty(owner, key);
      else Object.defineProperty(owner, key, original);
    }
    this.publish();
  }
}
