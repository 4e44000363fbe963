/** Everything that the checker needs from Node. The browser build uses `host.browser.ts` instead. */
import { Script, createContext } from 'node:vm';

export {
  digestOf as identityOf,
  parallelSearch,
  parallelSimulation,
  processSurroundings as hostSurroundings,
  startSampler,
} from './parallel/index.ts';

/** Yields to the event loop, so that signals, timers and messages are handled. */
export function pause(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

let runner: { readonly script: Script; readonly context: { work?: (() => void) | undefined } } | undefined;

/**
 * Returns false if `work` outlasts the time. V8 then ends it anywhere, without running its `finally` blocks, so nothing
 * that it was changing may be used again.
 */
export function endsWithin(milliseconds: number, work: () => void): boolean {
  const { script, context } = (runner ??= { script: new Script('work()'), context: createContext({}) });
  context.work = work;
  try {
    script.runInContext(context, { timeout: Math.ceil(milliseconds) || 1, displayErrors: false });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException | null)?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return false;
    throw error;
  } finally {
    context.work = undefined;
  }
}
