import { SpecProblem, diagramOfLogs } from '../../../checker/index.ts';
import type { ReadLogsOptions } from '../../../checker/internals.ts';
import type { TraceSpec } from '../../../checker/index.ts';
import { counted } from '../../../checker/internals.ts';
import { check } from '../../../compiler/index.ts';
import { writePage } from '../../checking/page-file.ts';
import { InputProblem } from '../../failures.ts';
import { findModules, findSpec, pathOf, readSource } from '../../inputs.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import { readNamedLogs } from './log-files.ts';

export interface ShowRequest {
  readonly spec: string | undefined;
  readonly modulePath: readonly string[];
  readonly logs: readonly string[];
  readonly output: string;
  readonly reading: ReadLogsOptions;
}

/** `trace show`. Throws InputProblem, SpecProblem and LogProblem. */
export async function runShow(
  { spec, modulePath, logs, output, reading }: ShowRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  const title = logs.length === 1 ? logs.join() : `${logs[0]} and ${logs.length - 1} more`;
  const files = spec === undefined ? undefined : specFiles(spec, modulePath, terminal);
  const diagram = diagramOfLogs(title, await readNamedLogs(logs, reading, terminal), undefined, files);
  for (const note of diagram.notes) terminal.out(`Note: ${note}\n`);
  if (diagram.boxes.length === 0) throw new InputProblem('the logs have no event to show');
  writePage(output, diagram, terminal);
  terminal.out(
    `Wrote ${output}: ${counted(diagram.boxes.length, 'event')} in ${counted(diagram.lanes.length, 'lane')}. Open it in a browser.\n`,
  );
  return exitCode.ok;
}

function specFiles(
  named: string,
  modulePath: readonly string[],
  terminal: Terminal,
): Omit<TraceSpec, 'config'> {
  const path = pathOf(findSpec(named, terminal), terminal);
  const files = { source: readSource(path, terminal), findModule: findModules(path, modulePath, terminal) };
  const errors = check(files.source, files).diagnostics.filter(({ severity }) => severity === 'error');
  if (errors.length > 0) throw new SpecProblem(errors);
  return files;
}
