import { FlagError, parseFlags } from './flags.ts';
import type { Flag, FlagValues } from './flags.ts';
import { outliveReader } from './lost-output.ts';
import { isStorageFailure, messageOf } from './text.ts';
import { packageVersion } from './version.ts';

export const exitCodes = {
  ok: 0,
  /** An unusable configuration, address or data directory, or an unanswered request. */
  problem: 1,
  usage: 2,
  /** A bug, or storage that failed under a running server. */
  failure: 70,
} as const;

export interface Program {
  readonly name: string;
  /** The help text. */
  readonly usage: string;
  readonly flags: readonly Flag[];
  /** True if the program has positional arguments. */
  readonly takesWords?: boolean;
  /** Returns the message for an error that the user can fix, or undefined for a bug. */
  readonly explain: (error: unknown, name: string) => string | undefined;
}

const commonFlags: readonly Flag[] = [
  { name: 'help', aliases: ['h'], kind: 'switch' },
  { name: 'version', aliases: [], kind: 'switch' },
];

/** Parses the command line, handles `--help` and `--version`, and runs `main`. A thrown error becomes a message on standard error and an exit code. */
export async function runProgram(
  program: Program,
  main: (values: FlagValues) => Promise<number>,
): Promise<void> {
  outliveReader();
  try {
    const values = parseFlags(process.argv.slice(2), [...program.flags, ...commonFlags], program.takesWords);
    if (values.isSet('help')) process.stdout.write(`${program.usage}\n`);
    else if (values.isSet('version')) process.stdout.write(`${packageVersion}\n`);
    else process.exitCode = await main(values);
  } catch (error) {
    const [message, code] = report(program, error);
    process.stderr.write(`${message}\n`);
    process.exitCode = code;
  }
}

/** Resolves on the first SIGINT or SIGTERM. */
export function stopSignal(): Promise<void> {
  return new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => resolve());
  });
}

function report({ name, usage, takesWords, explain }: Program, error: unknown): readonly [string, number] {
  if (error instanceof FlagError) {
    const hint = /^unknown (flag|option)/iu.test(error.message)
      ? ' Put -- before words that begin with a dash.'
      : '';
    // A program with commands has a long help, which would push the message off the screen.
    const help = takesWords === true ? `\nSee ${name} --help.${hint}` : `\n\n${usage}`;
    return [`${name}: ${error.message}${help}`, exitCodes.usage];
  }
  const explanation = explain(error, name);
  if (explanation !== undefined) return [explanation, exitCodes.problem];
  if (isStorageFailure(error)) return [`${name}: ${messageOf(error)}`, exitCodes.failure];
  const trace = error instanceof Error ? (error.stack ?? error.message) : messageOf(error);
  return [`${name}: ${trace}`, exitCodes.failure];
}
