/** Runs the command of `raftkvs-client lock`, so that neither it nor its children outlive the lock. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { codeOf, messageOf } from '../../shared/text.ts';

const hasGroups = process.platform !== 'win32';
const pollMilliseconds = 25;

/** The exit codes of a shell. */
const notExecutableCode = 126;
const notFoundCode = 127;

export function exitCodeOf(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}

/** A command in a process group of its own, with this process's standard streams. */
export class Supervised {
  /** Resolves to the code that a shell would report. Never rejects. */
  readonly exited: Promise<number>;
  private child: ChildProcess | undefined = undefined;
  /** The processes of the group at the last search. */
  private members: readonly string[] = [];
  private isDismissed = false;
  /** It starts first, because a start takes long enough for a kill to fall into it. */
  private readonly watchdog = hasGroups ? startWatchdog() : undefined;

  constructor(program: string, args: readonly string[], variables: Readonly<Record<string, string>>) {
    this.exited = this.run(program, args, { ...process.env, ...variables }).catch((error: unknown) => {
      const isMissing = codeOf(error) === 'ENOENT';
      complain(`cannot run ${program}: ${isMissing ? 'no such program' : messageOf(error)}`);
      return isMissing ? notFoundCode : notExecutableCode;
    });
  }

  private async run(program: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
    const child = spawn(program, args, { env, stdio: 'inherit', detached: hasGroups });
    if (child.pid !== undefined) this.watchdog?.stdin?.write(`${child.pid}\n`);
    this.child = child;
    await once(child, 'exit');
    return child.exitCode ?? exitCodeOf(child.signalCode as NodeJS.Signals);
  }

  /** Signals the whole group. Returns false if none of its processes is left. */
  send(signal: NodeJS.Signals | 0): boolean {
    const pid = this.child?.pid;
    if (pid === undefined) return false;
    try {
      return process.kill(hasGroups ? -pid : pid, signal);
    } catch (error) {
      // The remaining processes belong to another user, as after sudo.
      return codeOf(error) === 'EPERM';
    }
  }

  /** Resolves when no process of the group runs, or the supervision has ended. */
  async untilEmpty(): Promise<undefined> {
    while (hasGroups && !this.isDismissed && this.isRunning()) await sleep(pollMilliseconds);
  }

  /** A signal also reaches zombies, and in a container without an init process they stay for ever. */
  private isRunning(): boolean {
    if (!this.send(0)) return false;
    const group = String(this.child?.pid);
    const before = this.members;
    if (before.some((pid) => ![undefined, 'Z'].includes(stateIn(group, pid)))) return true;
    this.members = processIds().filter((pid) => stateIn(group, pid) !== undefined);
    return this.members.length === 0 || this.members.join() !== before.join();
  }

  /** Sends SIGTERM, and SIGKILL to the processes that are left after the grace period. */
  async stop(graceMilliseconds: number): Promise<void> {
    const end = performance.now() + graceMilliseconds;
    this.send('SIGTERM');
    while (performance.now() < end && this.isRunning()) await sleep(pollMilliseconds);
    this.send('SIGKILL');
    await this.exited;
  }

  dismiss(): void {
    this.isDismissed = true;
    this.watchdog?.stdin?.end('\n');
  }
}

/** Empty on a system without /proc. */
function processIds(): string[] {
  try {
    return readdirSync('/proc').filter((name) => /^\d+$/u.test(name));
  } catch {
    return [];
  }
}

/** The letter of a process's state, or undefined if the group has no such process. */
function stateIn(group: string, pid: string): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    // The name in parentheses may contain any character.
    const [state, , ownGroup] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return ownGroup === group ? state : undefined;
  } catch {
    return undefined;
  }
}

/** A process that is killed cannot stop its command. This shell reads the group, and kills it unless another line follows. */
function startWatchdog(): ChildProcess {
  const script = 'read -r group && [ -n "$group" ] && ! read -r line && kill -s KILL -- "-$group"';
  const watchdog = spawn('/bin/sh', ['-c', script], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  watchdog.on('error', (error) =>
    complain(`the command will continue if this client is killed: ${error.message}`),
  );
  watchdog.stdin.on('error', () => undefined);
  return watchdog;
}

export function complain(message: string): void {
  process.stderr.write(`raftkvs-client: ${message}\n`);
}
