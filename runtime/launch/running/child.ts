/** Both ends of the life of a node's operating system process. */
import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { Worker } from 'node:worker_threads';
import type { Deployment } from '../planning/deployment.ts';
import { LaunchedNode } from './launched-node.ts';

export const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

const marker = '--as-launched-node';

/** A thread, because a section or a task that never yields would not notice that the supervisor was killed. */
const watchdog = (parent: number): string =>
  `setInterval(() => process.ppid === ${parent} || process.kill(process.pid, 'SIGKILL'), 1000)`;

/** Whatever the child prints goes to the standard error. `ps` shows the name. */
export function forkNode(entry: string, name: string, record: string | undefined): ChildProcess {
  return fork(entry, [marker, String(process.pid), name], {
    stdio: ['ignore', 2, 2, 'ipc'],
    serialization: 'advanced',
    env: { ...process.env, ...(record !== undefined && { MPCAL_TRACE_DIR: record }) },
  });
}

export function isForkedNode(): boolean {
  return process.argv[2] === marker;
}

/** Serves the supervisor, and ends the process when that has gone. `plan` gets the inputs of `supervise`. */
export function serveSupervisor(plan: (inputs: never) => Promise<Deployment>): void {
  if (!process.connected) process.exit();
  process.on('disconnect', () => process.exit());
  new Worker(watchdog(Number(process.argv[3])), { eval: true, execArgv: [] }).unref();
  const { supervisor } = new LaunchedNode(plan);
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  for (const signal of stopSignals) process.on(signal, () => void supervisor.interrupt(signal));
}
