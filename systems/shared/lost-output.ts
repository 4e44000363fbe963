import { codeOf, messageOf } from './text.ts';

/** The code that a shell gives a program that SIGPIPE has ended. */
const brokenPipeCode = 141;

/** Overrides `outliveReader`. Ends the process when its output is lost: quietly if the reader has left, as after `| head`. */
export function exitOnLostOutput(program: string, code = brokenPipeCode): void {
  process.stdout.on('error', (error) => {
    if (codeOf(error) === 'EPIPE') process.exit(code);
    process.stderr.write(`${program}: cannot write the output: ${messageOf(error)}\n`);
    process.exit(1);
  });
}

/**
 * For a program that must finish its work, such as releasing a lock, although its output cannot be written. Unless the
 * reader has merely left, the program says so once, and does not end with exit code 0.
 */
export function outliveReader(): void {
  let isReported = false;
  process.stdout.on('error', (error) => {
    const isHandledElsewhere = process.stdout.listenerCount('error') > 1;
    if (codeOf(error) === 'EPIPE' || isHandledElsewhere || isReported) return;
    isReported = true;
    process.stderr.write(`cannot write the output: ${messageOf(error)}\n`);
    process.once('exit', () => (process.exitCode ||= 1));
  });
  // A lost message is no reason to stop.
  process.stderr.on('error', () => undefined);
}
