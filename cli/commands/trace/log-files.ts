import { readLogs } from '../../../checker/index.ts';
import type { Log } from '../../../checker/index.ts';
import { InputProblem, causeOf } from '../../failures.ts';
import { pathOf, shownPath } from '../../inputs.ts';
import type { Terminal } from '../../terminal.ts';

/** Reads the logs that the user named. Throws InputProblem and LogProblem. */
export function readNamedLogs(
  names: readonly string[],
  maxMegabytes: number | undefined,
  terminal: Terminal,
): readonly Log[] {
  const nameOf = (path: string): string => shownPath(path, terminal);
  try {
    const logs = readLogs(
      names.map((name) => pathOf(name, terminal)),
      { maxMegabytes, nameOf },
    );
    if (logs.length > 0) return logs;
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    throw new InputProblem(
      `cannot read ${'path' in error ? nameOf(String(error.path)) : 'the logs'}: ${causeOf(error)}`,
      { cause: error },
    );
  }
  throw new InputProblem(
    `${names.join(', ')} has no .log, .jsonl or .ndjson file. Name the folder of one run, or its files.`,
  );
}
