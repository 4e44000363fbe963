/** Everything that the checker needs from Node. The browser build uses `host.browser.ts` instead. */
import { createHash } from 'node:crypto';

export {
  parallelSearch,
  parallelSimulation,
  processSurroundings as hostSurroundings,
} from './parallel/index.ts';

/** A collision-resistant hash of the text. */
export function identityOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** Yields to the event loop, so that signals, timers and messages are handled. */
export function pause(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
