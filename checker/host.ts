/** All that a check needs from Node. The browser build uses `host.browser.ts` instead. */
import { createHash } from 'node:crypto';

export {
  parallelSearch,
  parallelSimulation,
  processSurroundings as hostSurroundings,
} from './parallel/index.ts';

/** A name for a text that no other text has. */
export function identityOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** Lets signals, timers and messages be served. */
export function pause(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
