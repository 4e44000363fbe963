/**
 * The `Environment` of production: Node's clock, timers and event loop.
 *
 * A simulated host program calls `nodeEnvironment()` like a real one, so the function returns the simulated node's
 * environment there. Browsers load this file too, so it imports nothing from Node.
 */
import { simulated } from '../simulated.ts';
import { setLongTimer } from '../timers.ts';
import type { Clock, Environment, Timer } from './environment.ts';
import { EventLoopTurns } from './scheduling/event-loop-turns.ts';

const nodeTimers = {
  setTimer(delayMilliseconds: number, action: () => void): Timer {
    // Node truncates fractional delays, so the timer would fire early.
    const handle = setTimeout(action, Math.ceil(delayMilliseconds));
    return { cancel: () => clearTimeout(handle) };
  },
};

const standstillListeners = new Set<() => void>();

function announceStandstill(): void {
  for (const listener of [...standstillListeners]) listener();
}

/** Node emits `beforeExit` when no timer, connection or other event source is left. */
function onStandstill(listener: () => void): () => void {
  if (standstillListeners.size === 0) process.on('beforeExit', announceStandstill);
  standstillListeners.add(listener);
  return () => {
    standstillListeners.delete(listener);
    if (standstillListeners.size === 0) process.off('beforeExit', announceStandstill);
  };
}

/** Only `node:vm` can interrupt a synchronous computation. It is loaded here, because browsers cannot import it. */
function withinTime<Result>(timeout: number, compute: () => Result): Result {
  return process.getBuiltinModule('node:vm').runInNewContext('compute()', { compute }, { timeout }) as Result;
}

/** Shared by all environments, because the process has only one event loop. */
const turns = new EventLoopTurns();

const clock: Clock = {
  nowMilliseconds: () => performance.now(),
  unixMilliseconds: () => Date.now(),
  setTimer: (delayMilliseconds, action) => setLongTimer(nodeTimers, delayMilliseconds, action),
};

const warn = (problem: Error): void => process.emitWarning(problem);

/** Node's clock, random numbers and event loop. Inside `simulate`, those of the simulated node. */
export function nodeEnvironment(): Environment {
  return (
    simulated.find?.()?.environment ?? {
      clock,
      random: () => Math.random(),
      defer: turns.defer,
      respond: turns.respond,
      print: (line) => void process.stdout.write(`${line}\n`),
      warn,
      onStandstill,
      withinTime,
    }
  );
}
