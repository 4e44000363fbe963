import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { simulated } from '../runtime/simulated.ts';
import type { SimulatedOutside } from '../runtime/simulated.ts';

/** A simulated process, as the owner of running code and of all promises that this code creates. */
export interface Tenant extends SimulatedOutside {
  /** Its code has started something that the real event loop will finish. `evidence` has the stack. */
  escaped(what: string, evidence: Error): void;
  /** It has left a rejection unhandled, which would end a real process. */
  died(error: unknown): void;
}

const tenants = new AsyncLocalStorage<Tenant>();

// cspell:ignore FSREQ FSEVENT PIPECONNECT PIPESERVER QUERYWRAP PROCESSWRAP
/** Node's names for the resources that wait for the real world. */
const escapes: readonly (readonly [types: RegExp, what: string])[] = [
  [/^(Timeout|Immediate)$/u, 'set a real timer'],
  [/^(FSREQ|FILEHANDLE|FSEVENT|leveldown|classic_level)/u, 'used real files'],
  [/^(TCP|UDP|PIPECONNECT|PIPESERVER|GETADDRINFO|QUERYWRAP)/u, 'used the real network'],
  [/^(PROCESSWRAP|WORKER)$/u, 'started a process or a thread'],
];

/** Rises whenever a promise callback, a microtask or a tick may have been queued. */
export const asyncActivity = { count: 0 };

const watcher = createHook({
  promiseResolve: () => void (asyncActivity.count += 1),
  init(_id, type, _trigger, resource: { unref?(): void }) {
    asyncActivity.count += 1;
    if (type === 'PROMISE') return;
    const tenant = tenants.getStore();
    const what = tenant && escapes.find(([types]) => types.test(type))?.[1];
    if (what === undefined) return;
    // The run fails now. An interval or a server must not keep the test's process alive.
    queueMicrotask(() => resource.unref?.());
    // Node's own frames alone may fill the usual limit.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 40;
    const evidence = new Error(what);
    Error.stackTraceLimit = stackTraceLimit;
    tenant?.escaped(what, evidence);
  },
});

let users = 0;
/** The listeners of the test runner. It must not hear of a simulated process that dies. */
let displaced: NodeJS.UnhandledRejectionListener[] = [];

function onRejection(reason: unknown, promise: Promise<unknown>): void {
  const tenant = tenants.getStore();
  if (tenant !== undefined) tenant.died(reason);
  else if (displaced.length === 0) throw reason;
  else for (const listener of displaced) listener(reason, promise);
}

/** Keeps track of tenants while `work` runs. Several calls may overlap. */
export async function inSandbox<Result>(work: () => Promise<Result>): Promise<Result> {
  if ((users += 1) === 1) {
    simulated.find = () => tenants.getStore();
    watcher.enable();
    displaced = process.listeners('unhandledRejection');
    process.removeAllListeners('unhandledRejection').on('unhandledRejection', onRejection);
  }
  try {
    return await work();
  } finally {
    if ((users -= 1) === 0) {
      simulated.find = undefined;
      watcher.disable();
      tenants.disable();
      process.off('unhandledRejection', onRejection);
      for (const listener of displaced) process.on('unhandledRejection', listener);
    }
  }
}

export function runAs(tenant: Tenant, action: () => void): void {
  tenants.run(tenant, action);
}
