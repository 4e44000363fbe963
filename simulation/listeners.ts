import { EventEmitter } from 'node:events';
import type { Callback, Patches } from './patches.ts';
import type { Tenant } from './tenant.ts';

/** Runs a host's listener in that host, whoever emits the event. So a dead host hears nothing, and a paused one hears it late. */
export function guardListeners(patches: Patches): void {
  const { prototype } = EventEmitter;
  const hosts = new WeakMap<object, Map<unknown, Tenant>>();
  // `once` calls one of these.
  for (const key of ['on', 'addListener', 'prependListener'])
    patches.replace(prototype, key, (tenant, args, real, self) => {
      const emitter = self as EventEmitter;
      if (tenant.isHost)
        hosts.set(emitter, (hosts.get(emitter) ?? new Map<unknown, Tenant>()).set(args[1], tenant));
      return real(...args);
    });
  patches.replace(prototype, 'emit', (tenant, [name, ...args], real, self) => {
    const emitter = self as EventEmitter;
    const owners = hosts.get(emitter);
    const listeners = owners === undefined ? [] : (emitter.rawListeners(name as string) as Callback[]);
    if (listeners.every((listener) => (owners?.get(listener) ?? tenant) === tenant))
      return real(name, ...args);
    for (const listener of listeners) {
      const owner = owners?.get(listener) ?? tenant;
      if (owner === tenant) listener.apply(emitter, args);
      else owner.dispatch(() => listener.apply(emitter, args));
    }
    return true;
  });
}
