/**
 * Each node runs in a child process, and no child may outlive the command, even if the supervisor dies of `kill -9`.
 *
 * The supervisor calls `forkNode`, and the child calls `serveSupervisor`. A child exits when its IPC channel closes. It
 * only sees that event if its event loop turns, so a watchdog thread also checks once a second that the parent is
 * alive.
 */
import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { Worker } from 'node:worker_threads';
import type { Deployment } from '../planning/deployment.ts';
import { LaunchedNode } from './launched-node.ts';

export const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** The first argument of a child. The supervisor's pid and the node's name follow it. */
const childFlag = '--as-launched-node';

/**
 * The source of the watchdog thread. An orphan gets another parent, so a changed `ppid` means that the supervisor died.
 */
function watchdogSource(supervisorPid: number): string {
  return `setInterval(() => process.ppid === ${supervisorPid} || process.kill(process.pid, 'SIGKILL'), 1000)`;
}

/**
 * Starts the process of one node. Anything that it prints goes to stderr, because stdout is reserved for lines of JSON.
 * @param name It is an argument only so that `ps` shows it.
 * @param record The folder of `--record`.
 */
export function forkNode(entry: string, name: string, record: string | undefined): ChildProcess {
  return fork(entry, [childFlag, String(process.pid), name], {
    stdio: ['ignore', 2, 2, 'ipc'],
    serialization: 'advanced',
    env: { ...process.env, ...(record !== undefined && { MPCAL_TRACE_DIR: record }) },
  });
}

export function isForkedNode(): boolean {
  return process.argv[2] === childFlag;
}

/**
 * The main function of a child. It answers the supervisor's calls, and exits when the supervisor has gone.
 * @param plan Plans the deployment again, from the `inputs` that were passed to `supervise`.
 */
export function serveSupervisor(plan: (inputs: never) => Promise<Deployment>): void {
  if (!process.connected) process.exit();
  process.on('disconnect', () => process.exit());
  new Worker(watchdogSource(Number(process.argv[3])), { eval: true, execArgv: [] }).unref();
  const { supervisor } = new LaunchedNode(plan, process);
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  // Ctrl-C reaches every process of the group. Only the supervisor acts on it, so that the nodes stop in order.
  for (const signal of stopSignals) process.on(signal, () => void supervisor.interrupt(signal));
}
