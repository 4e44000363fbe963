/** Runs the programs of systems/jobqueue as processes. They start from bundles, because tsx takes a second to load. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { onTestFinished } from 'vitest';
import type { Status } from '../../../generated/jobqueue/jobqueue.ts';
import { freePorts } from '../../../systems/raftkvs/local-cluster.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

export class JobQueue {
  /** The standard error of all processes. */
  errors = '';
  private readonly children = new Set<ChildProcess>();
  readonly folder: string;
  private readonly env: NodeJS.ProcessEnv;

  private constructor(folder: string, env: NodeJS.ProcessEnv) {
    this.folder = folder;
    this.env = env;
  }

  /** @param env Further variables. `FOLDER` in a value stands for the test's own folder. */
  static async create(env: Readonly<Record<string, string>> = {}): Promise<JobQueue> {
    // The folder is inside the project, so that the bundles find LevelDB.
    mkdirSync(join(root, 'tmp'), { recursive: true });
    const folder = mkdtempSync(join(root, 'tmp', 'jobqueue-'));
    const entryPoints = ['broker', 'worker'].map((name) => join(root, 'systems', 'jobqueue', `${name}.ts`));
    await build({
      entryPoints,
      outdir: folder,
      bundle: true,
      format: 'esm',
      platform: 'node',
      external: ['level'],
    });
    const [mailboxes, http] = await freePorts(2);
    const further = Object.entries(env).map(([name, value]) => [name, value.replace('FOLDER', folder)]);
    const settings = { BROKER: `127.0.0.1:${mailboxes}`, PORT: String(http), DATA: join(folder, 'data') };
    const queue = new JobQueue(folder, { ...process.env, ...settings, ...Object.fromEntries(further) });
    onTestFinished(async () => {
      await Promise.all([...queue.children].map((child) => queue.stop(child, 'SIGKILL')));
      rmSync(folder, { recursive: true });
    });
    return queue;
  }

  async startBroker(): Promise<ChildProcess> {
    const child = this.start('broker');
    const ended = once(child, 'exit').then(() => Promise.reject(new Error(this.errors)));
    await Promise.race([once(child.stdout ?? child, 'data'), ended]);
    return child;
  }

  start(program: 'broker' | 'worker'): ChildProcess {
    const child = spawn(process.execPath, [join(this.folder, `${program}.js`)], { env: this.env });
    child.stderr.on('data', (chunk) => (this.errors += String(chunk)));
    this.children.add(child);
    child.on('exit', () => this.children.delete(child));
    return child;
  }

  /** Resolves to the exit code, which is null if the signal ended the process. */
  async stop(child: ChildProcess, signal: NodeJS.Signals): Promise<number | null> {
    if (this.children.has(child)) await Promise.all([once(child, 'exit'), child.kill(signal)]);
    return child.exitCode;
  }

  post(body: unknown): Promise<Response> {
    const headers = { 'content-type': 'application/json' };
    return fetch(this.url, { method: 'POST', headers, body: JSON.stringify(body) });
  }

  async status(id: string): Promise<Status> {
    return (await (await fetch(`${this.url}/${id}`)).json()) as Status;
  }

  private get url(): string {
    return `http://127.0.0.1:${this.env['PORT']}/jobs`;
  }
}
