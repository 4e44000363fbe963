import { basename } from 'node:path';
import {
  conformanceText,
  diagramOfLogs,
  parseAssumptions,
  validateRun,
  withAssumptions,
} from '../../../checker/index.ts';
import { optionsFor } from '../../../checker/internals.ts';
import type { ReadLogsOptions } from '../../../checker/internals.ts';
import type { ConformanceReport, Log, ValidationOptions } from '../../../checker/index.ts';
import { refusePageFile, writePage } from '../../checking/page-file.ts';
import { painterFor } from '../../checking/painter.ts';
import { readSpec } from '../../checking/spec-files.ts';
import { Overtime, TimeLimit } from '../../checking/time-limit.ts';
import { readText } from '../../files.ts';
import { findSpec, jsonText, pathOf } from '../../inputs.ts';
import { describeRun } from '../../launching/described-run.ts';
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
  readonly settings: string | undefined;
  readonly unbounded: boolean | undefined;
  readonly reading: ReadLogsOptions;
  /** In seconds. */
  readonly timeLimit: number | undefined;
  readonly coverage: boolean | undefined;
  readonly json: boolean | undefined;
  readonly html: string | undefined;
}

/** `trace validate`. Throws InputProblem, SpecProblem and LogProblem. */
export async function runValidate(request: ValidateRequest, terminal: Terminal): Promise<ExitCode> {
  const { assumptions, html, coverage = false, json = false } = request;
  const limit = new TimeLimit(request.timeLimit);
  if (html !== undefined) refusePageFile(html, terminal);
  const files = { ...request, spec: findSpec(request.spec, terminal) };
  const written = readSpec({ ...files, inv: [], prop: [], deadlock: true }, terminal);
  const settings = request.settings === undefined ? undefined : pathOf(request.settings, terminal);
  const isOfRun = settings !== undefined || request.unbounded === true;
  const run = isOfRun ? await describeRun(files, settings, written.config, terminal) : undefined;
  const { source, findModule, constants = [] } = written;
  const texts = { source, findModule, config: (run ?? written).config, constants };
  const options = {
    ...optionsFor('validateRun', request),
    inputs: [...(request.inputs ?? []), ...(run?.inputs ?? [])],
    claimed: run?.claimed,
  };
  const assumed =
    assumptions === undefined ? {} : parseAssumptions(assumptions, readText(pathOf(assumptions, terminal)));
  // Without rules or a built-in macro, validation would take a restart for two runs that were mixed up.
  const hasClaims = run !== undefined && run.claimed.length > 0;
  const listed = hasClaims ? { ...assumed, restarts: assumed.restarts ?? {} } : assumed;
  const painter = painterFor(terminal.outColor === true);
  let logs: readonly Log[];
  let report: ConformanceReport;
  try {
    logs = await readNamedLogs(request.logs, request.reading, terminal, limit);
    report = limit.enforce(() => validateRun(texts, logs, withAssumptions(options, listed)));
    if (run !== undefined && report.result === 'conforms')
      report = { ...report, message: report.message + run.caveat };
  } catch (error) {
    if (!(error instanceof Overtime)) throw error;
    const late = lateReport(basename(request.spec, '.tla'), limit.elapsedSeconds);
    terminal.out(json ? jsonText({ ...late, stoppedBy: 'time-limit' }) : `${painter.bad(late.message)}\n`);
    return exitCode.inputProblem;
  }
  terminal.out(json ? jsonText(report) : conformanceText(report, { coverage, painter }));
  if (html !== undefined) writePage(html, diagramOfLogs(report.spec, logs, report, texts), terminal);
  if (report.result === 'conforms') return exitCode.ok;
  return report.result === 'differs' ? exitCode.safety : exitCode.inputProblem;
}

function lateReport(spec: string, seconds: number): ConformanceReport {
  return {
    spec,
    result: 'undecided',
    message: 'No verdict: the time limit ran out. Raise --time-limit, or judge less with --max-megabytes.',
    events: 0,
    judged: 0,
    unjudged: 0,
    differences: [],
    knownDifferences: [],
    coverage: [],
    warnings: [],
    notes: [],
    seconds,
  };
}
