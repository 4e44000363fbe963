import {
  conformanceText,
  diagramOfLogs,
  parseAssumptions,
  validateRun,
  withAssumptions,
} from '../../../checker/index.ts';
import type { ReadLogsOptions } from '../../../checker/internals.ts';
import type { ValidationOptions } from '../../../checker/index.ts';
import { refusePageFile, writePage } from '../../checking/page-file.ts';
import { painterFor } from '../../checking/painter.ts';
import { readSpec } from '../../checking/spec-files.ts';
import { readText } from '../../files.ts';
import { findSpec, jsonText, pathOf } from '../../inputs.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import { readNamedLogs } from './log-files.ts';

export interface ValidateRequest extends ValidationOptions {
  readonly spec: string;
  readonly logs: readonly string[];
  readonly config: string | undefined;
  readonly const: readonly string[];
  readonly modulePath: readonly string[];
  readonly assumptions: string | undefined;
  readonly reading: ReadLogsOptions;
  readonly coverage: boolean | undefined;
  readonly json: boolean | undefined;
  readonly html: string | undefined;
}

/** `trace validate`. Throws InputProblem, SpecProblem and LogProblem. */
export async function runValidate(request: ValidateRequest, terminal: Terminal): Promise<ExitCode> {
  const { assumptions, html, coverage = false, json = false } = request;
  if (html !== undefined) refusePageFile(html, terminal);
  const texts = readSpec(
    { ...request, spec: findSpec(request.spec, terminal), inv: [], prop: [], deadlock: true },
    terminal,
  );
  const listed =
    assumptions === undefined ? {} : parseAssumptions(assumptions, readText(pathOf(assumptions, terminal)));
  const logs = await readNamedLogs(request.logs, request.reading, terminal);
  const report = validateRun(texts, logs, withAssumptions(request, listed));
  const painter = painterFor(terminal.outColor === true);
  terminal.out(json ? jsonText(report) : conformanceText(report, { coverage, painter }));
  if (html !== undefined) writePage(html, diagramOfLogs(report.spec, logs, report, texts), terminal);
  if (report.result === 'conforms') return exitCode.ok;
  return report.result === 'differs' ? exitCode.safety : exitCode.inputProblem;
}
