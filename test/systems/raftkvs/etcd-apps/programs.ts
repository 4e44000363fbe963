/** Runs an application of etcd beside three servers of raftkvs. Everything ends with the test. */
import { spawn, spawnSync } from 'node:child_process';
import type { ChildProcess, SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFailed, onTestFinished, vi } from 'vitest';
import type { LocalCluster } from '../../../../systems/raftkvs/local-cluster.ts';
import { startOurProcesses } from '../etcd-oracle/stores.ts';

/** No proxy, and no setting of the machine, may lead a program anywhere else. */
const env = { PATH: process.env['PATH'] };

/** Rejects when a program of this file's test ends. */
let accident = new Promise<never>(() => undefined);

export async function prepare(
  program: string,
  remedy: string,
): Promise<Awaited<ReturnType<typeof startOurProcesses>> & { folder: string }> {
  const { error, stdout } = spawnSync(program, ['--version'], { env, encoding: 'utf8' });
  if (error !== undefined) throw new Error(`${program} is not on the PATH. ${remedy}`);
  console.log(stdout.trim());
  const folder = mkdtempSync(join(tmpdir(), 'raftkvs-app-'));
  onTestFinished(() => rmSync(folder, { recursive: true, maxRetries: 5 }));
  const store = await startOurProcesses(3);
  onTestFinished(() => store.stop());
  return { ...store, folder };
}

/** A failed test prints the end of the program's output. */
export function launch(
  program: string,
  args: readonly string[],
  options: SpawnOptions,
): { readonly child: ChildProcess } {
  const child = spawn(program, args, { ...options, env, stdio: 'pipe' });
  const ended = once(child, 'exit');
  accident = Promise.race([accident, ended.then(() => Promise.reject(new Error(`${program} has ended`)))]);
  accident.catch(() => undefined);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk) => (output += String(chunk)));
  onTestFailed(() => console.log(output.slice(-4_000)));
  onTestFinished(async () => {
    child.kill('SIGCONT');
    child.kill(options.killSignal);
    await ended;
  });
  return { child };
}

/** Repeats an attempt until it throws no more. */
export function patiently<T>(attempt: () => T | Promise<T>): Promise<T> {
  return Promise.race([accident, vi.waitFor(attempt, { timeout: 180_000, interval: 500 })]);
}

/** Kills the leader, and then restarts each of the others in order. `check` runs while each is down. */
export async function restartEach(
  cluster: LocalCluster,
  check: (id: number) => Promise<unknown>,
): Promise<void> {
  const leader = (await cluster.leader()).id;
  for (const id of new Set([leader, ...cluster.running])) {
    await cluster.stopServer(id, id === leader ? 'SIGKILL' : 'SIGTERM');
    await check(id);
    cluster.startServer(id);
    await cluster.waitFor(`server ${id}`, 120_000, async () => (await cluster.isReady(id)) || undefined);
  }
}
