import { codeOf, messageOf } from './text.ts';

/** The code that a shell gives a program that SIGPIPE has ended. */
const brokenPipeCode = 141;

/** Ends the process when its output cannot be written: quietly if the reader has left, as after `| head`. */
export function exitOnLostOutput(program: string, code = brokenPipeCode): void {
  process.stdout.on('error', (error) => {
    if (codeOf(error) === 'EPIPE') process.exit(code);
    process.stderr.write(`${program}: cannot write the output: ${messageOf(error)}\n`);
    process.exit(1);
  });
  // A lost message is no reason to stop.
  process.stderr.on('error', () => undefined);
}

/** For a program that must finish its work, such as releasing a lock, although the reader of its output has left. */
export function outliveReader(): void {
  for (const stream of [process.stdout, process.stderr])
    stream.on('error', (error) => {
      if (codeOf(error) !== 'EPIPE' && stream.listenerCount('error') === 1) throw error;
    });
}
