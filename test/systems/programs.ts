/** Runs the programs of a system as processes. They start from bundles, because tsx takes a second to load. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import type { BuildOptions } from 'esbuild';
import { onTestFinished } from 'vitest';

const root = fileURLToPath(new URL('../../', import.meta.url));

export class Programs<Name extends string> {
  /** The standard error of all processes. */
  errors = '';
  readonly folder: string;
  protected readonly env: NodeJS.ProcessEnv;
  private readonly system: string;
  private readonly children = new Set<ChildProcess>();

  /** @param env The variables of each process. `FOLDER` in a value stands for the test's own folder. */
  constructor(system: string, env: Readonly<Record<string, string>>) {
    // The folder is inside the project, so that the bundles find LevelDB.
    mkdirSync(join(root, 'tmp'), { recursive: true });
    this.folder = mkdtempSync(join(root, 'tmp', `${system}-`));
    this.system = system;
    const own = Object.entries(env).map(([name, value]) => [name, value.replace('FOLDER', this.folder)]);
    this.env = { ...process.env, ...Object.fromEntries(own) };
    onTestFinished(async () => {
      await Promise.all([...this.children].map((child) => this.stop(child, 'SIGKILL')));
      rmSync(this.folder, { recursive: true });
    });
  }

  bundle(...programs: Name[]): Promise<this> {
    return this.bundleWith({
      entryPoints: programs.map((name) => join(root, 'systems', this.system, `${name}.ts`)),
    });
  }

  async bundleWith(options: BuildOptions): Promise<this> {
    await build({
      ...options,
      outdir: this.folder,
      bundle: true,
      format: 'esm',
      platform: 'node',
      external: ['level', 'pg'],
    });
    return this;
  }

  start(program: Name, env: NodeJS.ProcessEnv = {}): ChildProcess {
    const child = spawn(process.execPath, [join(this.folder, `${program}.js`)], {
      env: { ...this.env, ...env },
    });
    child.stderr.on('data', (chunk) => (this.errors += String(chunk)));
    this.children.add(child);
    child.on('exit', () => this.children.delete(child));
    return child;
  }

  /** Resolves with the first output of a process. Rejects if it ends before. */
  async greeting(child: ChildProcess): Promise<string> {
    const ended = once(child, 'close').then(() => Promise.reject(new Error(this.errors)));
    return String(await Promise.race([once(child.stdout ?? child, 'data'), ended]));
  }

  /** Resolves to the exit code, which is null if the signal ended the process. */
  async stop(child: ChildProcess, signal: NodeJS.Signals): Promise<number | null> {
    if (this.children.has(child)) await Promise.all([once(child, 'exit'), child.kill(signal)]);
    return child.exitCode;
  }
}
