import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { diagramOfTrace, traceToItf, traceToModule } from '../../checker/index.ts';
import { explainedVerdict, filesOf, writtenBy } from '../../checker/internals.ts';
import type { WritableTrace } from '../../checker/internals.ts';
import type { CheckReport, PreparedModel } from '../../checker/index.ts';
import { InputProblem, UsageError } from '../failures.ts';
import { probeOutput, readText, refuseOutput, writeAtomically, writing } from '../files.ts';
import { shownPath } from '../inputs.ts';
import type { Terminal } from '../terminal.ts';
import { refusePageFile, writePage } from './page-file.ts';

/** Output files for a trace. */
export interface TraceFiles {
  readonly itf: string | undefined;
  readonly quint?: boolean | undefined;
  readonly traceTla: string | undefined;
  readonly html: string | undefined;
}

/** Rejects output files that cannot or must not be written, before the search starts. Throws InputProblem and UsageError. */
export function refuseTraceFiles({ itf, quint, traceTla, html }: TraceFiles, terminal: Terminal): void {
  if (quint === true && itf === undefined) throw new UsageError('--quint needs --itf FILE');
  if (itf !== undefined) refuseOutput(resolve(terminal.workingDirectory, itf), itf);
  if (html !== undefined) refusePageFile(html, terminal);
  if (traceTla === undefined) return;
  const path = resolve(terminal.workingDirectory, traceTla);
  if (!/^\w*[A-Za-z]\w*\.tla$/.test(basename(path)))
    throw new UsageError(
      `--trace-tla: the module takes its name from the file: expected NAME.tla, not ${traceTla}`,
    );
  for (const file of [path, configPath(path)]) {
    if (existsSync(file) && !readText(file).includes(writtenBy))
      throw new InputProblem(`will not overwrite ${shownPath(file, terminal)}, which is not a trace`);
    writing(shownPath(file, terminal), () => probeOutput(file));
  }
}

/** Writes the trace of a report, if it has one. Throws InputProblem. */
export function writeTraceFiles(
  trace: WritableTrace | undefined,
  { message, explanation, notes, deployment: assumed }: CheckReport,
  { model, recipe, deployment }: PreparedModel,
  { itf, quint, traceTla, html }: TraceFiles,
  terminal: Terminal,
): void {
  if (trace === undefined) {
    const names = [itf, traceTla, html].filter((name) => name !== undefined);
    if (names.length > 0)
      terminal.error(`There is no trace, so ${names.join(' and ')} will not be written.\n`);
    return;
  }
  if (html !== undefined) {
    const diagram = diagramOfTrace(trace, explainedVerdict(message, explanation), filesOf(recipe.spec));
    const bothSpecs = deployment ? [model.lowered.source, ...deployment.sources] : [];
    const files = [...(diagram.sources ?? []), ...bothSpecs];
    const sources = [...new Map(files.map(({ name, text }) => [name, { name, text }])).values()];
    writePage(html, { ...diagram, sources, notes: [...notes, ...(assumed?.assumptions ?? [])] }, terminal);
  }
  if (itf !== undefined) {
    const path = resolve(terminal.workingDirectory, itf);
    writeAtomically(path, `${JSON.stringify(traceToItf(trace, { quint }), undefined, 1)}\n`);
  }
  if (traceTla !== undefined) {
    const path = resolve(terminal.workingDirectory, traceTla);
    const { module, config } = traceToModule(trace, basename(path, '.tla'));
    writeAtomically(path, module);
    writeAtomically(configPath(path), config);
  }
}

function configPath(path: string): string {
  return path.replace(/\.tla$/, '.cfg');
}
