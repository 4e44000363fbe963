/** `host.ts` for browsers: one thread and no files. */
import { CheckerError } from './errors.ts';

export { memorySurroundings as hostSurroundings } from './memory-surroundings.ts';
export { refuseThreads as parallelSearch, refuseThreads as parallelSimulation };

function refuseThreads(): never {
  throw new CheckerError(
    'NEEDS_NODE',
    'Several workers need Node. In a browser, leave out the option workers.',
  );
}

export function startSampler(): never {
  throw new CheckerError('NEEDS_NODE', 'A profile needs Node. In a browser, leave out the option profile.');
}

/** The text itself: browsers hash only asynchronously, and nothing is saved. */
export function identityOf(text: string): string {
  return text;
}

/** Yields through a message, since browsers delay nested timers. */
export function pause(): Promise<void> {
  return new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel();
    port1.addEventListener('message', () => {
      port1.close();
      resolve();
    });
    port1.start();
    port2.postMessage(undefined);
  });
}

/** A page can stop work only by ending its thread. */
export function endsWithin(_milliseconds: number, work: () => void): boolean {
  work();
  return true;
}
