import { setLongTimer } from '../timers.ts';
import type { Environment, Timer } from './seams.ts';
import { Turns } from './turns.ts';

const nodeTimers = {
  setTimer(delayMilliseconds: number, action: () => void): Timer {
    // Node cuts fractions off, which would fire too early.
    const handle = setTimeout(action, Math.ceil(delayMilliseconds));
    return { cancel: () => clearTimeout(handle) };
  },
};

const standstillListeners = new Set<() => void>();

function announceStandstill(): void {
  for (const listener of [...standstillListeners]) listener();
}

/** Node says so when neither a timer nor a connection nor anything else is left that could call the program. */
function onStandstill(listener: () => void): () => void {
  if (standstillListeners.size === 0) process.on('beforeExit', announceStandstill);
  standstillListeners.add(listener);
  return () => {
    standstillListeners.delete(listener);
    if (standstillListeners.size === 0) process.off('beforeExit', announceStandstill);
  };
}

/** One for the process: schedulers and hubs that have environments of their own share its turns. */
const turns = new Turns();

/** Node's clock, randomness and event loop: the seams of production. */
export function nodeEnvironment(): Environment {
  return {
    clock: {
      nowMilliseconds: () => performance.now(),
      setTimer: (delayMilliseconds, action) => setLongTimer(nodeTimers, delayMilliseconds, action),
    },
    random: () => Math.random(),
    defer: turns.defer,
    respond: turns.respond,
    print: (line) => void process.stdout.write(`${line}\n`),
    warn: (problem) => process.emitWarning(problem),
    onStandstill,
  };
}
