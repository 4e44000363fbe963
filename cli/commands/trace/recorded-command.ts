import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { InputProblem, causeOf } from '../../failures.ts';
import type { Terminal } from '../../terminal.ts';

export interface RecordedCommand {
  readonly command: readonly string[];
  readonly folder: string;
  readonly seed: number;
  readonly timeoutSeconds: number;
}

/** An exit code, the name of a signal, or the reason why we stopped the command. */
export type Ending = number | NodeJS.Signals | 'timeout' | 'interrupt';

const graceMilliseconds = 2000;
const longestTimerMilliseconds = 2 ** 31 - 1;

/** Runs a command once under seeded disruption. Its logs and its output go to `folder`. None of its processes outlives the call. */
export async function runRecorded(
  { command: [program = '', ...args], folder, seed, timeoutSeconds }: RecordedCommand,
  terminal: Terminal,
): Promise<Ending> {
  const output = openSync(join(folder, 'output.txt'), 'wx');
  const hasGroups = process.platform !== 'win32';
  const child = spawn(program, args, {
    cwd: terminal.workingDirectory,
    env: { ...process.env, MPCAL_TRACE_DIR: folder, MPCAL_DISRUPT_SEED: String(seed) },
    stdio: ['ignore', output, output],
    detached: hasGroups,
  });
  closeSync(output);
  const signalAll = (signal: NodeJS.Signals): void => {
    try {
      if (child.pid !== undefined) process.kill(hasGroups ? -child.pid : child.pid, signal);
    } catch {
      // The processes have ended already.
    }
  };
  let reason: Ending | undefined;
  const stop = (cause: Ending): void => {
    reason = cause;
    signalAll('SIGTERM');
    clearTimeout(timer);
    timer = setTimeout(() => signalAll('SIGKILL'), graceMilliseconds);
  };
  let timer = setTimeout(() => stop('timeout'), Math.min(1000 * timeoutSeconds, longestTimerMilliseconds));
  const stopListening = terminal.onInterrupt?.(() => stop('interrupt'), true);
  try {
    await once(child, 'exit');
    return reason ?? child.exitCode ?? (child.signalCode as NodeJS.Signals);
  } catch (error) {
    throw new InputProblem(
      `cannot start ${program}: ${causeOf(error)}. Give the program and its arguments as separate words after --.`,
      { cause: error },
    );
  } finally {
    clearTimeout(timer);
    stopListening?.();
    signalAll('SIGKILL');
  }
}
