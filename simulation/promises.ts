/** Keeps a dead or paused host from running on when somebody else settles a promise that it waits for. */
import { setImmediate } from 'node:timers';
import { inEachRealm } from './patches.ts';
import type { Callback, Patches } from './patches.ts';
import { currentTenant } from './tenant.ts';
import type { Tenant } from './tenant.ts';

/**
 * False while the real event loop runs. The callbacks that it causes always pass, because they belong to code that all
 * processes share. For example, vitest waits for the reply to each `console.log`, even if a host wrote it and then died.
 */
let isSimulating = false;

/** Lets all promises settle. The caller's next events, and all callbacks that they cause, count as simulated. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(() => {
      isSimulating = true;
      resolve();
    });
    // Node runs all microtasks between these two, but no I/O.
    setImmediate(() => (isSimulating = false));
  });
}

function guarded(host: Tenant, callback: unknown): unknown {
  if (typeof callback !== 'function') return callback;
  return (value: unknown): unknown =>
    isSimulating && host.isStopped
      ? new Promise<void>((resume) => host.dispatch(resume)).then(() => (callback as Callback)(value))
      : (callback as Callback)(value);
}

/**
 * Guards every callback of a host's promises. `await` skips `then` if the promise's constructor is `Promise` itself
 * (PromiseResolve in ECMA-262), so a host sees a subclass there.
 */
export function guardPromises(patches: Patches): void {
  for (const native of inEachRealm('Promise')) {
    const { prototype } = native;
    const then = prototype.then as Callback;
    const subclass = Object.defineProperties(class extends native<unknown> {}, {
      name: { value: native.name },
      [Symbol.species]: { value: native },
    });
    patches.define(prototype, 'constructor', {
      get: () => (currentTenant()?.isHost === true ? subclass : native),
      set(this: object, value: unknown) {
        Object.defineProperty(this, 'constructor', { value, writable: true, configurable: true });
      },
    });
    patches.define(prototype, 'then', {
      writable: true,
      value(this: unknown, onValue: unknown, onError: unknown) {
        const tenant = currentTenant();
        return tenant?.isHost === true
          ? then.call(this, guarded(tenant, onValue), guarded(tenant, onError))
          : then.call(this, onValue, onError);
      },
    });
  }
}
