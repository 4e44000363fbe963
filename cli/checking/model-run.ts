import {
  LogProblem,
  SpecProblem,
  listenToWarnings,
  parseAssumptions,
  prepareModel,
  reportToJson,
} from '../../checker/index.ts';
import type { WritableTrace } from '../../checker/internals.ts';
import type { CheckReport, PreparedModel, SpecTexts } from '../../checker/index.ts';
import { diagnosticsToJson } from '../../compiler/index.ts';
import type { Diagnostic } from '../../compiler/index.ts';
import { setOutputHook } from '../../runtime/tla/index.ts';
import { InputProblem, UsageError } from '../failures.ts';
import { jsonText, pathOf, printDiagnostics, readSource, wantedOf } from '../inputs.ts';
import { exitCode } from '../terminal.ts';
import type { ExitCode, Terminal } from '../terminal.ts';
import { ProgressLine } from './progress.ts';
import { reportText } from './report-text.ts';
import { readSpec } from './spec-files.ts';
import type { SpecArguments } from './spec-files.ts';
import { refuseTraceFiles, writeTraceFiles } from './trace-files.ts';
import type { TraceFiles } from './trace-files.ts';
import { printWarnings } from './warnings.ts';

export interface RestartArguments {
  readonly restarts: number | undefined;
  readonly durable: readonly string[];
  readonly assumptions: string | undefined;
}

/** The part of a request shared by `check` and `simulate`. */
export interface ModelRequest extends SpecArguments, RestartArguments, TraceFiles {
  readonly traceExpr: readonly string[];
  readonly minimize: boolean;
  readonly coverage: boolean;
  readonly statistics: boolean;
  readonly json: boolean;
  /** Undefined prints a summary of the warnings. */
  readonly warnings: boolean | undefined;
}

/** Runs `action`, and turns a SpecProblem into printed diagnostics and an exit code. */
export async function reportingProblems(
  { json }: Pick<ModelRequest, 'json'>,
  terminal: Terminal,
  action: () => Promise<ExitCode>,
): Promise<ExitCode> {
  try {
    return await action();
  } catch (error) {
    if (!(error instanceof SpecProblem)) throw error;
    printProblems(error.diagnostics, json, terminal);
    return exitCode.inputProblem;
  }
}

export function textsOf(request: ModelRequest, terminal: Terminal): SpecTexts {
  refuseTraceFiles(request, terminal);
  const restarts = restartsOf(request, terminal);
  return { ...readSpec(request, terminal), ...restarts };
}

/** Throws UsageError and InputProblem. */
export function restartsOf(
  { restarts, durable, assumptions: file }: RestartArguments,
  terminal: Terminal,
): Pick<SpecTexts, 'restarts' | 'durable' | 'assumptions'> {
  if (restarts === undefined) {
    if (durable.length === 0 && file === undefined) return {};
    throw new UsageError(`${file === undefined ? '--durable' : '--assumptions'} needs --restarts N`);
  }
  if (!Number.isSafeInteger(restarts) || restarts < 0)
    throw new UsageError('--restarts: expected a whole number, such as 1');
  try {
    const assumptions =
      file === undefined ? {} : parseAssumptions(file, readSource(pathOf(file, terminal), terminal).text);
    return { restarts, durable, assumptions };
  } catch (error) {
    throw error instanceof LogProblem ? new InputProblem(error.message, { cause: error }) : error;
  }
}

/** Compiles the spec. Prints its errors and returns undefined if it is invalid. */
export function prepareTexts(
  texts: SpecTexts,
  request: Pick<ModelRequest, 'json' | 'warnings'>,
  terminal: Terminal,
): PreparedModel | undefined {
  const { value, diagnostics } = prepareModel(texts);
  if (value === undefined && request.json) {
    printProblems(wantedOf(diagnostics, request.warnings !== false), true, terminal);
    return undefined;
  }
  const isError = ({ severity }: Diagnostic): boolean => severity === 'error';
  printWarnings(
    diagnostics.filter((diagnostic) => !isError(diagnostic)),
    request.warnings,
    terminal,
  );
  printProblems(diagnostics.filter(isError), false, terminal);
  return value;
}

/** Prints diagnostics as text, or as the single JSON object of a failed run. */
export function printProblems(diagnostics: readonly Diagnostic[], json: boolean, terminal: Terminal): void {
  if (json) {
    terminal.out(jsonText({ diagnostics: diagnosticsToJson(diagnostics) }));
  } else printDiagnostics(diagnostics, terminal);
}

/**
 * Runs an interruptible search with a progress line. The spec's own output precedes the report. With `json`, it goes to
 * standard error instead.
 */
export async function whileInterruptible<T>(
  {
    json,
    warnings,
    checkpoint,
  }: Pick<ModelRequest, 'json' | 'warnings'> & { readonly checkpoint?: string | undefined },
  terminal: Terminal,
  search: (signal: AbortSignal, progress: ProgressLine) => Promise<T>,
): Promise<{ readonly checked: T; readonly wasInterrupted: boolean }> {
  const controller = new AbortController();
  const progress = new ProgressLine(terminal);
  const forget = terminal.onInterrupt?.(() => controller.abort(), checkpoint !== undefined);
  setOutputHook((line) => {
    progress.end();
    if (json) terminal.error(`${line}\n`);
    else terminal.out(`${line}\n`);
  });
  const stopListening = listenToWarnings((message, at) => {
    if (warnings === false) return;
    progress.end();
    const place = at === undefined ? '' : `${at.file}:${at.line}:${at.column}: `;
    terminal.error(`${place}warning: ${message}\n`);
  });
  try {
    const checked = await search(controller.signal, progress);
    return { checked, wasInterrupted: controller.signal.aborted };
  } finally {
    forget?.();
    setOutputHook(undefined);
    stopListening();
    progress.end();
  }
}

/** Prints the report before writing trace files, so that a failed write does not hide the result. */
export function printReport(
  report: CheckReport,
  prepared: PreparedModel,
  request: Pick<ModelRequest, 'json' | 'coverage' | 'statistics' | keyof TraceFiles>,
  terminal: Terminal,
  trace: WritableTrace | undefined = report.trace,
): void {
  if (request.json) terminal.out(jsonText(reportToJson(report)));
  else {
    const { coverage, statistics } = request;
    terminal.out(reportText(report, { color: terminal.outColor ?? false, coverage, statistics }));
  }
  writeTraceFiles(trace, report, prepared, request, terminal);
}
