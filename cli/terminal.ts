import { constants } from 'node:os';
import type { Readable, Writable } from 'node:stream';

/** The program's standard input, typed or piped. */
export interface Keyboard {
  readonly input: Readable & { setRawMode?(raw: boolean): unknown };
  /** Displays prompts and echoes input. Undefined unless the session is interactive. */
  readonly screen: Writable | undefined;
}

/** The program's input and output. Tests supply their own. */
export interface Terminal {
  readonly out: (text: string) => void;
  /** Like `out`, but waits for a slow reader. Resolves with false if the reader has gone. */
  readonly stream?: (text: string) => Promise<boolean>;
  readonly error: (text: string) => void;
  /** True if `error` supports colours. */
  readonly color: boolean;
  /** True if `out` supports colours. Defaults to false. */
  readonly outColor?: boolean;
  /** True if `error` can redraw a line to show progress. */
  readonly isLive?: boolean;
  /**
   * Registers a callback for the first Ctrl-C. Returns a function that removes it. With `mustCleanUp`, SIGTERM and
   * SIGHUP count too, and repeated signals do not end the process.
   */
  readonly onInterrupt?: (callback: () => void, mustCleanUp?: boolean) => () => void;
  /** Likewise for SIGTERM alone. Repeats are ignored, since a supervisor may signal both a process and its group. */
  readonly onTerminate?: ((callback: () => void) => () => void) | undefined;
  /** Receives the path of each file that the result depends on, before it is read or looked for. See watch.ts. */
  readonly noteInput?: (path: string) => void;
  readonly workingDirectory: string;
  /** Undefined means empty input. */
  readonly keyboard?: Keyboard;
}

/** These codes are part of the public interface. */
export const exitCode = {
  ok: 0,
  inputProblem: 1,
  usage: 2,
  internal: 70,
  // Results of a check use TLC's codes.
  assumption: 10,
  deadlock: 11,
  safety: 12,
  liveness: 13,
  assertion: 14,
  evaluation: 75,
  // The shell convention for SIGINT.
  interrupted: 130,
} as const;
export type ExitCode = (typeof exitCode)[keyof typeof exitCode];

/** Lets the program finish normally under `| head`, or after its terminal has closed. Other stream errors are thrown. */
export function ignoreClosedOutput(stream: Writable): void {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && !(error.code === 'EIO' && 'isTTY' in stream)) throw error;
  });
}

/** The process's own terminal. NO_COLOR and dumb terminals get no colours. */
export function processTerminal(): Terminal & { processCode(code: ExitCode): number } {
  const { stdout, stderr, env } = process;
  ignoreClosedOutput(stdout);
  ignoreClosedOutput(stderr);
  const isColorful = env['NO_COLOR'] === undefined && env['TERM'] !== 'dumb';
  let lastSignal: NodeJS.Signals = 'SIGINT';
  const listen = (
    signals: readonly NodeJS.Signals[],
    callback: () => void,
    ignoresRepeats: boolean,
  ): (() => void) => {
    let isFirst = true;
    const forget = (): void => signals.forEach((signal) => process.off(signal, listener));
    const listener = (signal: NodeJS.Signals): void => {
      if (!isFirst) return;
      isFirst = false;
      lastSignal = signal;
      if (!ignoresRepeats) forget();
      callback();
    };
    for (const signal of signals) process.on(signal, listener);
    return forget;
  };
  return {
    out: (text) => void stdout.write(text),
    stream: (text) => new Promise((resolve) => stdout.write(text, (error) => resolve(!error))),
    error: (text) => void stderr.write(text),
    color: stderr.isTTY && isColorful,
    outColor: stdout.isTTY && isColorful,
    isLive: stderr.isTTY && env['TERM'] !== 'dumb',
    onInterrupt: (callback, mustCleanUp = false) =>
      listen(mustCleanUp ? ['SIGINT', 'SIGTERM', 'SIGHUP'] : ['SIGINT'], callback, mustCleanUp),
    onTerminate: (callback) => listen(['SIGTERM'], callback, true),
    // Shells report a signal as 128 plus its number.
    processCode: (code) => (code === exitCode.interrupted ? 128 + constants.signals[lastSignal] : code),
    workingDirectory: process.cwd(),
    keyboard: {
      get input() {
        return process.stdin;
      },
      get screen() {
        return process.stdin.isTTY && stdout.isTTY ? stdout : undefined;
      },
    },
  };
}
