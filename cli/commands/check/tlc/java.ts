import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { causeOf, InputProblem } from '../../../failures.ts';

/** The outcome of a Java process. */
export interface JavaEnd {
  /** Its complete standard output. */
  readonly out: string;
  readonly errors: string;
  /** In words: `ended with code 1`, `was ended by SIGKILL`. */
  readonly end: string;
  readonly isSuccess: boolean;
  /** True if we stopped it. */
  readonly wasStopped: boolean;
}

/** The grace period before a process that was asked to stop is killed. */
const patienceMilliseconds = 3000;

/** The Java processes of one check. They stop when the check ends. */
export class Javas {
  private readonly folder: string;
  private readonly jars: string;
  private readonly running = new Set<ChildProcess>();
  private readonly stopped = new Set<ChildProcess>();

  /** `folder` takes their temporary files, and `jars` is their class path. */
  constructor(folder: string, jars: string) {
    this.folder = folder;
    this.jars = jars;
  }

  /** Starts a process in `directory` and streams its standard output to `onText`. Rejects with InputProblem. */
  run(
    args: readonly string[],
    directory: string,
    onText: (text: string) => void = () => undefined,
  ): Promise<JavaEnd> {
    // TLC 1.7.4 unpacks its modules under fixed names, so processes must not share a temporary folder.
    const temporary = mkdtempSync(join(this.folder, 'java-'));
    const options = ['-XX:+UseParallelGC', `-Djava.io.tmpdir=${temporary}`, '-cp', this.jars];
    const child = spawn('java', [...options, ...args], { cwd: directory, stdio: ['ignore', 'pipe', 'pipe'] });
    this.running.add(child);
    const out: string[] = [];
    const errors: string[] = [];
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      out.push(text);
      onText(text);
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => errors.push(text));
    const ended = new Promise<JavaEnd>((resolve, reject) => {
      child.on('error', (error) => {
        this.running.delete(child);
        const message = `--engine tlc needs Java, which cannot be run: ${causeOf(error)}`;
        reject(new InputProblem(message, { cause: error }));
      });
      child.on('close', (code, signal) => {
        this.running.delete(child);
        const end = signal === null ? `exited with code ${String(code)}` : `was killed by ${signal}`;
        resolve({
          out: out.join(''),
          errors: errors.join(''),
          end,
          isSuccess: code === 0,
          wasStopped: this.stopped.has(child),
        });
      });
    });
    // Avoid an unhandled rejection if the caller has stopped waiting.
    ended.catch(() => undefined);
    return ended;
  }

  /** Stops all processes and waits for them to exit. */
  async stop(): Promise<void> {
    const running = [...this.running];
    for (const child of running) this.stopped.add(child);
    await Promise.all(running.map(stopOne));
  }
}

async function stopOne(child: ChildProcess): Promise<void> {
  await new Promise<void>((resolve) => {
    const force = setTimeout(() => child.kill('SIGKILL'), patienceMilliseconds);
    child.once('exit', () => {
      clearTimeout(force);
      resolve();
    });
    if (child.exitCode !== null || child.signalCode !== null) {
      clearTimeout(force);
      resolve();
      return;
    }
    child.kill('SIGTERM');
  });
}
