/**
 * Node's zlib and crypto compute in a thread pool, where jobs end in any order. The simulation waits for each job, and
 * runs its callback as an event of the process. Node has no interface for this, so we wrap the methods of its handles.
 */
import { isPromise } from 'node:util/types';
import type { Callback } from './patches.ts';
import { currentTenant, runAs } from './tenant.ts';
import type { Tenant } from './tenant.ts';

// cspell:ignore ondone
interface CryptoJob {
  run: Callback;
  ondone?: Callback;
}

interface ZlibHandle {
  init: Callback;
  write: Callback;
  onerror?: Callback;
}

const adopted = new WeakSet<object>();

/** Takes over a new handle of a simulated process, if it is one for the thread pool. `type` is Node's name for it. */
export function adopt(tenant: Tenant, type: string, handle: object): void {
  if (type === 'ZLIB' && 'write' in handle) adoptStream(handle as ZlibHandle);
  else if (type.endsWith('REQUEST') && 'run' in handle) adoptJob(tenant, handle as CryptoJob);
}

export function isAdopted(zlibHandle: object): boolean {
  return adopted.has(zlibHandle);
}

/** Turns an immediate that nobody will clear into an event of the process. */
export function adoptImmediate(tenant: Tenant, resource: object): void {
  const immediate = resource as { _onImmediate: Callback; _argv?: unknown[] };
  const { _onImmediate: callback, _argv: args = [] } = immediate;
  immediate._onImmediate = () => undefined;
  tenant.beginJob()(() => callback(...args));
}

/** A job reports to `ondone`, or returns a promise, or is synchronous. */
function adoptJob(tenant: Tenant, job: CryptoJob): void {
  const { run } = job;
  job.run = () => {
    const result = run.call(job);
    const { ondone } = job;
    if (ondone === undefined && !isPromise(result)) return result;
    const end = tenant.beginJob();
    const later =
      (callback: Callback) =>
      (...args: unknown[]) =>
        end(() => callback.apply(job, args));
    if (ondone !== undefined) return void (job.ondone = later(ondone));
    return new Promise((resolve, reject) =>
      runAs(undefined, () => void (result as Promise<unknown>).then(later(resolve), later(reject))),
    );
  };
}

/** A stream has one write under way at most. It ends in the callback that `init` was given, or in `onerror`. */
function adoptStream(handle: ZlibHandle): void {
  const { init, write } = handle;
  let endWrite: ((callback: () => void) => void) | undefined;
  let onError: Callback | undefined;
  const later =
    (callback: Callback) =>
    (...args: unknown[]): void => {
      const end = endWrite ?? ((action) => action());
      endWrite = undefined;
      end(() => callback.apply(handle, args));
    };
  adopted.add(handle);
  handle.init = (...args) =>
    init.apply(
      handle,
      args.map((arg) => (typeof arg === 'function' ? later(arg as Callback) : arg)),
    );
  handle.write = (...args) => {
    write.apply(handle, args);
    endWrite = currentTenant()?.beginJob();
  };
  Object.defineProperty(handle, 'onerror', {
    get: () => onError,
    set: (callback: Callback) => (onError = later(callback)),
  });
}
