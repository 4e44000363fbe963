import { basename } from 'node:path';
import {
  CheckerError,
  LogProblem,
  SpecProblem,
  listenToWarnings,
  parseAssumptions,
  prepareModel,
  reportToJson,
} from '../../checker/index.ts';
import { note, noted, notesOfKind, parseSettings, withNotes } from '../../checker/internals.ts';
import type { WritableTrace } from '../../checker/internals.ts';
import type { CheckOptions, CheckReport, PreparedModel, SpecTexts } from '../../checker/index.ts';
import { checkedFormulas } from '../../checker/report/checked.ts';
import { profileOf } from '../../checker/report/profile.ts';
import type { SourcePosition } from '../../checker/trace/index.ts';
import { diagnosticsToJson } from '../../compiler/index.ts';
import type { Diagnostic } from '../../compiler/index.ts';
import { setOutputHook } from '../../runtime/tla/index.ts';
import { InputProblem, UsageError } from '../failures.ts';
import { jsonText, pathOf, printDiagnostics, readSource, wantedOf } from '../inputs.ts';
import { exitCode } from '../terminal.ts';
import type { ExitCode, Terminal } from '../terminal.ts';
import { exitCodeOf } from './exit-codes.ts';
import { ProgressLine } from './progress.ts';
import { rehearsalOf } from './rehearsal.ts';
import type { SettingsFile } from './rehearsal.ts';
import { reportText } from './report-text.ts';
import { readSpec } from './spec-files.ts';
import type { SpecArguments } from './spec-files.ts';
import { Stopper } from './stopper.ts';
import type { StopOptions } from './stopper.ts';
import { Overtime } from './time-limit.ts';
import { refuseTraceFiles, writeTraceFiles } from './trace-files.ts';
import type { TraceFiles } from './trace-files.ts';
import { printWarnings } from './warnings.ts';

export interface RestartArguments {
  readonly restarts: number | undefined;
  readonly durable: readonly string[];
  readonly assumptions: string | undefined;
}

/** The part of a request shared by `check` and `simulate`. */
export interface ModelRequest extends SpecArguments, RestartArguments, TraceFiles, StopOptions {
  readonly traceExpr: readonly string[];
  readonly minimize: boolean;
  readonly coverage: boolean;
  readonly requireCoverage?: boolean;
  readonly accept?: readonly string[];
  readonly settings?: string | undefined;
  readonly replay?: string | undefined;
  readonly statistics: boolean;
  readonly json: boolean;
  /** Undefined prints a summary of the warnings. */
  readonly warnings: boolean | undefined;
}

export async function textsOf(
  request: ModelRequest,
  { limit }: Stopper,
  terminal: Terminal,
): Promise<SpecTexts> {
  refuseTraceFiles(request, terminal);
  const restarts = restartsOf(request, terminal);
  const texts = { ...readSpec(request, terminal), ...restarts };
  if (request.settings === undefined) return texts;
  const { file, settings } = await readSettings(request.settings, terminal);
  const rehearsal = await rehearsalOf(request, texts, file, limit, terminal);
  return { ...texts, settings: { ...settings, rehearsal } };
}

/** Throws InputProblem. */
export async function settingsOf(
  file: string | undefined,
  terminal: Terminal,
): Promise<SpecTexts['settings']> {
  return file === undefined ? undefined : (await readSettings(file, terminal)).settings;
}

/** Throws InputProblem. */
async function readSettings(
  name: string,
  terminal: Terminal,
): Promise<{ readonly file: SettingsFile; readonly settings: NonNullable<SpecTexts['settings']> }> {
  const { text } = readSource(pathOf(name, terminal), terminal);
  try {
    const settings = await parseSettings(name, text);
    return { file: { name, text, constants: settings.constants.map((one) => one.name) }, settings };
  } catch (error) {
    throw error instanceof CheckerError ? new InputProblem(error.message, { cause: error }) : error;
  }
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
  return announced(prepareModel(texts), request, terminal);
}

function announced(
  { value, diagnostics }: ReturnType<typeof prepareModel>,
  request: Pick<ModelRequest, 'json' | 'warnings'>,
  terminal: Terminal,
): PreparedModel | undefined {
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

/** The figures of a search that is still running. */
type Figures = Partial<Pick<CheckReport, 'distinct' | 'generated' | 'depth' | 'workers' | 'seed'>>;

/** One run of `check` or `simulate`. It collects what the report must say beside the verdict. */
export class ModelRun {
  readonly stopper: Stopper;
  /** The search keeps these up to date, in case it has to be abandoned. */
  figures: Figures = {};
  readonly #request: ModelRequest;
  readonly #terminal: Terminal;
  #prepared: PreparedModel | undefined;
  #diagnostics: readonly Diagnostic[] = [];
  readonly #warnings: { readonly message: string; readonly place: SourcePosition | null }[] = [];

  private constructor(request: ModelRequest, terminal: Terminal) {
    this.#request = request;
    this.#terminal = terminal;
    this.stopper = new Stopper(request, terminal);
  }

  /** Runs `action`. Reports an invalid spec, and work that had to be abandoned. */
  static async of(
    request: ModelRequest,
    terminal: Terminal,
    action: (run: ModelRun) => Promise<ExitCode>,
  ): Promise<ExitCode> {
    const run = new ModelRun(request, terminal);
    try {
      return await action(run);
    } catch (error) {
      if (error instanceof Overtime) return run.#reportAbandoned();
      if (!(error instanceof SpecProblem)) throw error;
      printProblems(
        [...(request.json ? run.#diagnostics : []), ...error.diagnostics],
        request.json,
        terminal,
      );
      return exitCode.inputProblem;
    }
  }

  /** Like `prepareTexts`. */
  prepare(texts: SpecTexts): PreparedModel | undefined {
    const result = this.stopper.limit.enforce(() => prepareModel(texts));
    this.#diagnostics = wantedOf(result.diagnostics, this.#request.warnings !== false);
    return (this.#prepared = announced(result, this.#request, this.#terminal));
  }

  /**
   * Runs a search that can be stopped, with a progress line. The spec's own output precedes the report. With `json`, it
   * goes to standard error instead.
   */
  async search<T>(
    search: (stop: Required<Pick<CheckOptions, 'signal' | 'guard'>>, progress: ProgressLine) => Promise<T>,
  ): Promise<T> {
    const terminal = this.#terminal;
    const { json, warnings } = this.#request;
    const progress = new ProgressLine(terminal);
    setOutputHook((line) => {
      progress.end();
      if (json) terminal.error(`${line}\n`);
      else terminal.out(`${line}\n`);
    });
    const stopListening = listenToWarnings((message, at) => {
      if (warnings === false) return;
      const place = at === undefined ? null : { file: at.file, line: at.line, column: at.column };
      this.#warnings.push({ message, place });
      progress.say(
        `${place === null ? '' : `${place.file}:${place.line}:${place.column}: `}warning: ${message}`,
      );
    });
    try {
      return await this.stopper.run((signal) =>
        search({ signal, guard: this.stopper.limit.enforce }, progress),
      );
    } finally {
      setOutputHook(undefined);
      stopListening();
      progress.end();
    }
  }

  /** Prints the report before writing trace files, so that a failed write does not hide the result. */
  report(
    report: CheckReport,
    prepared: PreparedModel,
    trace: WritableTrace | undefined = report.trace,
  ): ExitCode {
    const code = this.#print(report);
    writeTraceFiles(trace, report, prepared, this.#request, this.#terminal);
    return code;
  }

  /** Prints the one object of `--json`, with the warnings so far. */
  printJson(fields: object): void {
    const diagnostics = diagnosticsToJson(this.#diagnostics);
    this.#terminal.out(jsonText({ ...fields, diagnostics, warnings: this.#warnings }));
  }

  #print(given: CheckReport): ExitCode {
    const { json, coverage, statistics } = this.#request;
    const { cause } = this.stopper;
    const stoppedBy =
      given.result !== 'incomplete' ? undefined : given.ranOutOfRoom === true ? 'shortage' : cause;
    const report =
      stoppedBy === 'time-limit' ? withNotes(given, [note('search', 'The time limit ran out')]) : given;
    if (json) this.printJson({ ...reportToJson(report), stoppedBy });
    else
      this.#terminal.out(
        reportText(report, { color: this.#terminal.outColor ?? false, coverage, statistics }),
      );
    if (cause === 'signal') return exitCode.interrupted;
    // A script must not take an unfinished check for a passed one. A simulation is never complete.
    const isCutShort = stoppedBy === 'time-limit' && !('num' in this.#request);
    const { requireCoverage, replay } = this.#request;
    const lacksCoverage = requireCoverage === true && replay === undefined && report.result === 'incomplete';
    return isCutShort || lacksCoverage ? exitCode.inputProblem : exitCodeOf(report);
  }

  /** The model may be in any state by now, so this report evaluates nothing. */
  #reportAbandoned(): ExitCode {
    const { spec, checkpoint } = this.#request;
    const model = this.#prepared?.model;
    this.stopper.cause ??= 'time-limit';
    return this.#print({
      spec: model?.name ?? basename(spec, '.tla'),
      result: 'incomplete',
      message:
        'The search was abandoned in the middle of a long evaluation; no violation was reported so far',
      violated: undefined,
      isLiveness: false,
      place: undefined,
      trace: undefined,
      path: undefined,
      distinct: 0,
      generated: 0,
      depth: 0,
      initial: 0,
      workers: 1,
      seed: undefined,
      ...this.figures,
      statistics: undefined,
      walks: undefined,
      coverage: [],
      checked: model && checkedFormulas(model, (this.figures.generated ?? 0) > 0 ? 'safety' : 'nothing'),
      ...noted(
        notesOfKind('search', [
          'The figures are those of the last progress report',
          ...(checkpoint === undefined
            ? []
            : ['The last checkpoint stays valid, but may be older than these figures']),
        ]),
      ),
      seconds: this.stopper.limit.elapsedSeconds,
      profile: this.#prepared && profileOf(this.#prepared),
    });
  }
}
