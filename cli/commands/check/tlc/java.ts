import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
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

/** A running Java process. */
export interface JavaRun {
  /** Rejects with InputProblem if Java cannot be started. */
  readonly ended: Promise<JavaEnd>;
}

/** The grace period before a process that was asked to stop is killed. */
const patienceMilliseconds = 3000;

/** Signals that terminate this process by default. The terminal handles Ctrl-C. */
const fatalSignals = ['SIGTERM', 'SIGHUP'] as const;

/** The Java processes of one check. They share a working directory and stop when the check ends. */
export class Javas {
  private readonly folder: string;
  private readonly running = new Set<ChildProcess>();
  private readonly stopped = new Set<ChildProcess>();

  constructor(folder: string) {
    this.folder = folder;
  }

  /** Starts a process and streams its standard output to `onText`. */
  start(args: readonly string[], onText: (text: string) => void = () => undefined): JavaRun {
    const child = spawn('java', [...args], { cwd: this.folder, stdio: ['ignore', 'pipe', 'pipe'] });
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
    return { ended };
  }

  /**
   * Stops the processes when this one receives a fatal signal, so that none is orphaned. Returns a function that
   * removes the handlers.
   */
  endWithProcess(): () => void {
    const end = (signal: NodeJS.Signals): void => {
      for (const child of this.running) child.kill('SIGKILL');
      forget();
      process.kill(process.pid, signal);
    };
    const forget = (): void => {
      for (const signal of fatalSignals) process.off(signal, end);
    };
    for (const signal of fatalSignals) process.on(signal, end);
    return forget;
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
