/** `raftkvs-client lock`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseDuration } from '../../shared/duration.ts';
import { FlagError } from '../../shared/flags.ts';
import type { FlagValues } from '../../shared/flags.ts';
import { exitCodes } from '../../shared/program.ts';
import { codeOf, messageOf, showValue } from '../../shared/text.ts';
import { defaultLockTtlSeconds } from '../client/locks.ts';
import type { Lock } from '../client/locks.ts';
import type { RaftkvsStore } from '../client/store.ts';
import { onAbort } from '../client/waiting.ts';
import { errorData, pairLine } from './outcome.ts';
import { complain, exitCodeOf, Supervised } from './supervised.ts';

export interface LockCommand {
  readonly name: string;
  /** The program and its arguments. It is empty if the lock is only to be held. */
  readonly command: readonly string[];
  readonly ttlSeconds: number;
  readonly waitMilliseconds: number | undefined;
  readonly isJson: boolean;
}

const ownCodes = { taken: 4, lost: 7 } as const;
const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

/** The lock's signal aborts a tenth of the time to live before the lease can end. */
const graceShare = 1 / 10;
const longestGraceMilliseconds = 5_000;

/** The release of a lost lock is a courtesy, and the cluster may be out of reach. */
const courtesyMilliseconds = 1_000;

/** A client that waits for a command's background processes says so after this time. */
const noticeMilliseconds = 1_000;

/** Throws FlagError. */
export function readLock([name = '', ...command]: readonly string[], values: FlagValues): LockCommand {
  // Without `--`, this client would take the program's flags. In `lock $name -- "$@"`, an empty variable must neither turn
  // the program into the name, nor hold the lock for ever.
  const { words, hasSeparator } = values;
  if (words.length !== 2 || name === '' || (hasSeparator && (command[0] ?? '') === ''))
    throw new FlagError('expected lock NAME, or lock NAME -- PROGRAM...');
  const ttl = values.text('ttl') ?? String(defaultLockTtlSeconds);
  const ttlSeconds = millisecondsOf(ttl) / 1000;
  if (!Number.isInteger(ttlSeconds) || ttlSeconds === 0)
    throw new FlagError(`--ttl expects whole seconds from 1s to 24h, but got ${showValue(ttl)}`);
  const wait = values.text('wait');
  const waitMilliseconds = wait === undefined ? undefined : millisecondsOf(wait);
  if (Number.isNaN(waitMilliseconds))
    throw new FlagError(
      `--wait expects a time from 0 to 24h, such as 500ms or 2m, but got ${showValue(wait)}`,
    );
  return { name, command, ttlSeconds, waitMilliseconds, isJson: values.isSet('json') };
}

/** Returns NaN for a mistake. A bare number counts seconds, as in etcdctl and flock. */
function millisecondsOf(text: string): number {
  return parseDuration(/^[\d.]+$/u.test(text) ? `${text}s` : text, { mayBeZero: true }) ?? NaN;
}

/** Waits for the lock, holds it, and returns the exit code. */
export async function runLock(request: LockCommand, store: RaftkvsStore): Promise<number> {
  const signals = new Signals();
  let lock: Lock | undefined;
  try {
    const acquired = await acquire(request, store, signals);
    if (typeof acquired === 'number') return acquired;
    lock = acquired;
    const code = await (request.command.length === 0 ? hold : supervise)(request, lock, signals);
    lock.signal.throwIfAborted();
    return code;
  } catch (error) {
    if (lock?.signal.aborted !== true && codeOf(error) !== 'RAFTKVS_LOCK_LOST') throw error;
    report(request, 'RAFTKVS_LOCK_LOST', messageOf(error));
    return ownCodes.lost;
  } finally {
    signals.close();
    if (lock !== undefined) await release(lock);
  }
}

/** Hands the signals that would end this process to one handler at a time. */
class Signals {
  handle: (signal: NodeJS.Signals) => void = () => undefined;
  private readonly listener = (signal: NodeJS.Signals): void => this.handle(signal);

  constructor() {
    for (const signal of stopSignals) process.on(signal, this.listener);
  }

  close(): void {
    for (const signal of stopSignals) process.off(signal, this.listener);
  }
}

/** Returns an exit code if a signal or `--wait` ends the wait. */
async function acquire(request: LockCommand, store: RaftkvsStore, signals: Signals): Promise<Lock | number> {
  const { name, ttlSeconds, waitMilliseconds } = request;
  const interruption = new AbortController();
  signals.handle = (signal) => interruption.abort(exitCodeOf(signal));
  try {
    return await store.lock(name, { ttlSeconds, waitMilliseconds, signal: interruption.signal });
  } catch (error) {
    if (typeof error === 'number') return error;
    if (codeOf(error) !== 'RAFTKVS_LOCK_TAKEN') throw error;
    report(request, 'RAFTKVS_LOCK_TAKEN', messageOf(error));
    return ownCodes.taken;
  }
}

function hold({ isJson }: LockCommand, { key, revision, signal }: Lock, signals: Signals): Promise<number> {
  process.stdout.write(`${isJson ? JSON.stringify({ key, revision }) : pairLine(key, String(revision))}\n`);
  return new Promise((resolve) => {
    signals.handle = () => resolve(exitCodes.ok);
    onAbort(signal, () => resolve(ownCodes.lost));
  });
}

async function supervise(request: LockCommand, lock: Lock, signals: Signals): Promise<number> {
  const [program = '', ...args] = request.command;
  const variables = { RAFTKVS_LOCK_KEY: lock.key, RAFTKVS_LOCK_REVISION: String(lock.revision) };
  const running = new Supervised(program, args, variables);
  signals.handle = (signal) => void running.send(signal);
  // Ctrl-Z would stop the renewals, but not the command.
  process.on('SIGTSTP', () => undefined);
  const lost = new Promise<number>((resolve) => onAbort(lock.signal, () => resolve(ownCodes.lost)));
  const code = await Promise.race([running.exited, lost]);
  // A shell's background jobs ignore SIGINT and SIGQUIT, so passing those on would not end this wait.
  const interrupted = new Promise<number>(
    (resolve) => (signals.handle = (signal) => resolve(exitCodeOf(signal))),
  );
  const notice = setTimeout(
    () =>
      complain(
        `${program} has exited, but the lock is held until its other processes end; a signal stops them`,
      ),
    noticeMilliseconds,
  );
  const stopCode = await Promise.race([lost, interrupted, running.untilEmpty()]);
  clearTimeout(notice);
  if (stopCode !== undefined)
    await running.stop(Math.min(graceShare * request.ttlSeconds * 1000, longestGraceMilliseconds));
  running.dismiss();
  return stopCode ?? code;
}

async function release(lock: Lock): Promise<void> {
  if (lock.signal.aborted) {
    await Promise.race([
      lock.release().catch(() => undefined),
      sleep(courtesyMilliseconds, 0, { ref: false }),
    ]);
    return;
  }
  await lock.release().catch((error: unknown) => {
    complain(`the lock stays until its lease expires: ${messageOf(error)}`);
  });
}

function report({ isJson, command }: LockCommand, code: string, message: string): void {
  // The standard output belongs to the command.
  if (isJson && command.length === 0) process.stdout.write(`${JSON.stringify(errorData(code, message))}\n`);
  complain(message);
}
