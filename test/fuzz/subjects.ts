import {
  checkModel,
  prepareModel,
  readTrace,
  replay,
  simulateModel,
  SpecProblem,
  TraceFormatError,
} from '../../checker/index.ts';
import type { Model } from '../../checker/index.ts';
import {
  compile,
  compileExpression,
  diagnosticsToJson,
  formatSpec,
  hasErrors,
  parseModule,
  pluscalOf,
  renderDiagnostics,
  Source,
  treeDepthProblem,
  treeToJson,
} from '../../compiler/index.ts';
import type { Diagnostic, PhaseResult } from '../../compiler/index.ts';
import * as runtime from '../../runtime/tla/index.ts';
import { modelled, sourceOf } from './corpus.ts';

/** Processes a text as the commands do. Throws unless the outcome is a result or diagnostics. */
export type Subject = (text: string, config?: string) => void | Promise<void>;

/** Checks that a phase returned a value or an error, and that its diagnostics can be rendered. */
function taken<T>({ value, diagnostics }: PhaseResult<T | undefined>): T | undefined {
  if (value === undefined && !hasErrors(diagnostics)) throw new Error('neither result nor error');
  shown(diagnostics);
  return value;
}

function shown(diagnostics: readonly Diagnostic[]): void {
  renderDiagnostics(diagnostics, { color: false });
  for (const { place, message } of diagnosticsToJson(diagnostics))
    if (place.line < 1 || place.column < 1 || message === '')
      throw new Error(`a diagnostic without place or message: ${JSON.stringify({ place, message })}`);
}

const findModuleIn =
  (text: string) =>
  (name: string): Source | undefined =>
    name === 'M' ? new Source('M.tla', text) : undefined;

/** The `compile` and `parse` commands. */
function compileSpec(text: string): void {
  const source = new Source('Fuzz.tla', text);
  const options = { fileName: 'Fuzz.ts', multipleWrites: text.length % 2 === 0 };
  taken(compile(source, { ...options, findModule: findModuleIn(text) }));
  if (text.length % 8 !== 0) return;
  const parsed = parseModule(source);
  if (treeDepthProblem(parsed.value, 'whenWritten') === undefined) treeToJson(parsed.value);
}

function format(text: string): void {
  const formatted = taken(formatSpec(new Source('Fuzz.tla', text)));
  if (formatted !== undefined && taken(formatSpec(new Source('Fuzz.tla', formatted))) !== formatted)
    throw new Error('formatting again changes the text');
}

function pluscal(text: string): void {
  taken(pluscalOf(new Source('Fuzz.tla', text), { findModule: findModuleIn(text) }));
}

/** The `check` and `simulate` commands, up to the start of the search. */
function modelOf(text: string): void {
  const source = new Source('Fuzz.tla', text);
  taken(prepareModel({ source, findModule: findModuleIn(text), config: undefined }));
}

/** The `eval` command. Only expressions with small numbers are evaluated, because huge sets are legitimately slow. */
function expression(text: string): void {
  const compiled = taken(compileExpression(new Source('expression', text), { findModule: () => undefined }));
  if (compiled === undefined || /\d\d|[\^*\\]|Nat|Int|Seq|SUBSET|Permutations|STRING|->/.test(text)) return;
  const evaluation = new Function('runtime', compiled.source) as (
    library: typeof runtime,
  ) => (iface: object) => runtime.Value;
  runtime.setOutputHook(() => undefined);
  runtime.setWarningHook(() => undefined);
  try {
    const value = evaluation(runtime)({ constants: [], constantOperators: [], memo: [] });
    runtime.toTlaString(value);
  } catch (error) {
    if (!(runtime.asEvaluationError(error) instanceof runtime.TlaEvaluationError)) throw error;
  } finally {
    runtime.setOutputHook(undefined);
    runtime.setWarningHook(undefined);
  }
}

const modelledSpec = sourceOf(modelled.spec);

/** Parses a configuration and applies it to a spec. */
function config(text: string): void {
  const source = new Source('Fuzz.cfg', text);
  taken(prepareModel({ source: modelledSpec, config: source, findModule: () => undefined }));
}

let violated: Model | undefined;

/** `check --replay`. */
function trace(text: string): void {
  violated ??= prepareModel({
    source: modelledSpec,
    config: sourceOf(modelled.config),
    findModule: () => undefined,
  }).value?.model;
  if (violated === undefined) throw new Error(`${modelled.spec} has no model`);
  try {
    replay(violated, readTrace(text));
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
  }
}

/** Runs every command on a spec and its configuration, including a shallow search and a few walks. */
async function combined(text: string, config = ''): Promise<void> {
  compileSpec(text);
  format(text);
  pluscal(text);
  const source = new Source('Fuzz.tla', text);
  const prepared = taken(
    prepareModel({ source, findModule: () => undefined, config: new Source('Fuzz.cfg', config) }),
  );
  if (prepared === undefined) return;
  try {
    await checkModel(prepared, { maximumDepth: 4 });
    await simulateModel(prepared, { walks: 2, depth: 5, seed: 1 });
  } catch (error) {
    if (!(error instanceof SpecProblem)) throw error;
  }
}

export const subjects = {
  combined,
  compile: compileSpec,
  format,
  pluscal,
  model: modelOf,
  expression,
  config,
  trace,
} satisfies Record<string, Subject>;
export type SubjectName = keyof typeof subjects;
