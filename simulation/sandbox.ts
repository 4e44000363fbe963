import { createHook } from 'node:async_hooks';
import { simulated } from '../runtime/simulated.ts';
import { setSimulatedRandom } from '../runtime/tla/hooks.ts';
import { SimulationError } from './errors.ts';
import { noticeEscape, watchOpenHandles } from './escapes.ts';
import { guardListeners } from './listeners.ts';
import { mainRealm, Patches } from './patches.ts';
import type { Callback } from './patches.ts';
import { guardPromises } from './promises.ts';
import { currentTenant, forgetTenants } from './tenant.ts';
import type { Tenant } from './tenant.ts';
import { adopt } from './thread-pool.ts';
import { simulateChance, simulateClocks } from './time-and-chance.ts';

/** Rises whenever a promise callback, a microtask or a tick may have been queued. */
export const asyncActivity = { count: 0 };

/** A listener for rejections runs in the context of whoever rejected. So a promise names its creator. */
const creator = Symbol('creator');
interface Resource {
  [creator]?: () => Tenant;
  callback?: unknown;
  unref?(): void;
}

const watcher = createHook({
  promiseResolve: () => void (asyncActivity.count += 1),
  init(_id, type, _trigger, resource: Resource) {
    asyncActivity.count += 1;
    const tenant = currentTenant();
    if (tenant === undefined) return;
    // A function keeps the whole run out of a printed promise.
    if (type === 'PROMISE') resource[creator] = () => tenant;
    // Test runners replace `process.nextTick` at will, so a patch of it would not last.
    else if (type === 'TickObject') resource.callback = catching(tenant, resource.callback);
    else {
      adopt(tenant, type, resource);
      noticeEscape(tenant, type, resource);
    }
  },
});

const patches = new Patches();
let users = 0;
/** The listeners of the test runner. It must not hear of a simulated process that dies. */
let displaced: NodeJS.UnhandledRejectionListener[] = [];

function onRejection(reason: unknown, promise: Promise<unknown>): void {
  const tenant = (promise as Resource)[creator]?.();
  if (tenant !== undefined) tenant.died(reason);
  else if (displaced.length === 0) throw reason;
  else for (const listener of displaced) listener(reason, promise);
}

/** An exception in a tick ends the simulated process, and not the test's. A stream's `error` event comes that way. */
function catching(tenant: Tenant, callback: unknown): unknown {
  if (typeof callback !== 'function') return callback;
  return (...args: unknown[]) => {
    try {
      (callback as Callback)(...args);
    } catch (error) {
      tenant.died(error);
    }
  };
}

function enter(): void {
  const { process } = mainRealm();
  displaced = process.listeners('unhandledRejection');
  process.removeAllListeners('unhandledRejection').on('unhandledRejection', onRejection);
  watcher.enable();
  const { count } = asyncActivity;
  void Promise.resolve();
  if (asyncActivity.count === count)
    throw new SimulationError(
      'SIMULATION_UNSUPPORTED',
      'simulate cannot follow promises here, because createHook of node:async_hooks does not report them, as in Bun and Deno. Run this test with Node.',
    );
  simulated.find = currentTenant;
  setSimulatedRandom(() => currentTenant()?.environment.random);
  for (const install of [guardPromises, guardListeners, simulateClocks, simulateChance, watchOpenHandles])
    install(patches);
  patches.replace(globalThis, 'queueMicrotask', (tenant, [callback], real) =>
    real(catching(tenant, callback)),
  );
  patches.publish();
}

function leave(): void {
  const { process } = mainRealm();
  patches.undo();
  simulated.find = undefined;
  setSimulatedRandom(undefined);
  watcher.disable();
  forgetTenants();
  process.off('unhandledRejection', onRejection);
  for (const listener of displaced) process.on('unhandledRejection', listener);
}

/** Keeps track of tenants while `work` runs. Several calls may overlap. */
export async function inSandbox<Result>(work: () => Promise<Result>): Promise<Result> {
  try {
    if ((users += 1) === 1) enter();
    return await work();
  } finally {
    if ((users -= 1) === 0) leave();
  }
}
