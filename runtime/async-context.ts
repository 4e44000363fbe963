/**
 * One callback serves the work of many requests, and has the `AsyncLocalStorage` stores of whichever came first. A host's
 * function must not see those, so it runs in the context in which the host has handed it over.
 */
import { simulated } from './simulated.ts';

/** Calls `action` in an earlier async context. */
export type AsyncContext = <Result>(action: () => Result) => Result;

/** Browsers have no such contexts, and a simulation uses them to tell its processes apart. */
export function currentAsyncContext(): AsyncContext {
  const hooks = (globalThis.process as Partial<NodeJS.Process> | undefined)?.getBuiltinModule?.(
    'node:async_hooks',
  );
  if (hooks === undefined || simulated.find?.() !== undefined) return (action) => action();
  const scope = new hooks.AsyncResource('mpcal-ts');
  return (action) => (simulated.find?.() === undefined ? scope.runInAsyncScope(action) : action());
}
