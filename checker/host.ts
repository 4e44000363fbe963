/** Everything that the checker needs from Node. The browser build uses `host.browser.ts` instead. */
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
