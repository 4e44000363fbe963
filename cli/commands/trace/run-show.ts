import { diagramOfLogs } from '../../../checker/index.ts';
import { counted } from '../../../checker/internals.ts';
import { writePage } from '../../checking/page-file.ts';
import { InputProblem } from '../../failures.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import { readNamedLogs } from './log-files.ts';

export interface ShowRequest {
  readonly logs: readonly string[];
  readonly output: string;
  readonly maxMegabytes: number | undefined;
}

/** `trace show`. Throws InputProblem and LogProblem. */
export async function runShow(
  { logs, output, maxMegabytes }: ShowRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  const title = logs.length === 1 ? logs.join() : `${logs[0]} and ${logs.length - 1} more`;
  const diagram = diagramOfLogs(title, await readNamedLogs(logs, maxMegabytes, terminal));
  for (const note of diagram.notes) terminal.out(`Note: ${note}\n`);
  if (diagram.boxes.length === 0) throw new InputProblem('the logs have no event to show');
  writePage(output, diagram, terminal);
  terminal.out(
    `Wrote ${output}: ${counted(diagram.boxes.length, 'event')} in ${counted(diagram.lanes.length, 'lane')}. Open it in a browser.\n`,
  );
  return exitCode.ok;
}
