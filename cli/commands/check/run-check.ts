import { basename, dirname, resolve } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import {
  CheckerError,
  checkModel,
  initialConfigText,
  readTrace,
  replay,
  requirementsOf,
} from '../../../checker/index.ts';
import {
  MemoryGuard,
  doubtKinds,
  spillPlanFor,
  hasSpareProcessors,
  replayDeployment,
  replayReport,
  startWorkers,
  traceExpressions,
} from '../../../checker/internals.ts';
import type {
  CheckOptions,
  Checked,
  CheckpointPieces,
  PreparedModel,
  RecordedTrace,
  ReplayOutcome,
  SpecTexts,
  TimedProgress,
} from '../../../checker/index.ts';
import { checkedText } from '../../../checker/report/checked.ts';
import { setHeapLimit } from '../../../runtime/tla/index.ts';
import { grouped } from '../../checking/amounts.ts';
import { ModelRun, printProblems, textsOf } from '../../checking/model-run.ts';
import type { ProgressLine } from '../../checking/progress.ts';
import { newConfigPath, readSpec } from '../../checking/spec-files.ts';
import { InputProblem } from '../../failures.ts';
import { isStream, readText, refuseOutput, writeAtomically } from '../../files.ts';
import { pathOf, shownPath } from '../../inputs.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import { readCheckpoint, refuseCheckpointFile, writeCheckpoint } from './checkpoint-file.ts';
import { deploymentOf } from './deployment.ts';
import { graphToDot, graphToJson, mostDumped } from './graph-dump.ts';
import type { CheckRequest } from './request.ts';
import { checkByTlc } from './tlc/run-tlc.ts';
import { agreementsWith } from './tlc/trace.ts';

export async function runCheck(request: CheckRequest, terminal: Terminal): Promise<ExitCode> {
  return ModelRun.of(request, terminal, (run) => checkAsAsked(run, request, terminal));
}

async function checkAsAsked(run: ModelRun, request: CheckRequest, terminal: Terminal): Promise<ExitCode> {
  if (request.initCfg) return writeConfig(request, terminal);
  const { checkpoint, dump } = request;
  if (checkpoint !== undefined) refuseCheckpointFile(pathOf(checkpoint, terminal), checkpoint);
  if (dump !== undefined) refuseOutput(pathOf(dumpName(request), terminal), dumpName(request));
  const restarts = request.restarts ?? (request.from?.length ? 0 : undefined);
  const texts = {
    ...(await textsOf({ ...request, restarts }, run.stopper, terminal)),
    deployment: await deploymentOf(request, terminal),
  };
  const pool =
    mayUseThreads(request) && !request.reduce && hasSpareProcessors()
      ? startWorkers(texts, request.workers)
      : undefined;
  try {
    return await checkTexts(run, texts, { ...request, pool }, terminal);
  } finally {
    await pool?.end();
  }
}

/** True if the options allow a parallel search. */
function mayUseThreads({ engine, replay, depthFirst, dump }: CheckRequest): boolean {
  return engine === 'own' && replay === undefined && !depthFirst && dump === undefined;
}

/** A request with the threads that have been started for it. */
type PooledRequest = CheckRequest & Pick<CheckOptions, 'pool'>;

async function checkTexts(
  run: ModelRun,
  texts: SpecTexts,
  request: PooledRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  const prepared = run.prepare(texts);
  if (prepared === undefined) return exitCode.inputProblem;
  const { replay: file } = request;
  if (file !== undefined)
    return run.stopper.limit.enforce(() => followTrace(run, prepared, request, file, terminal));
  if (request.engine === 'tlc')
    return run.report(await checkByTlc(prepared, request, terminal, run.stopper), prepared);
  // The figures are printed even if the search cannot be saved.
  let saveFailure: InputProblem | undefined;
  const checked = await search(run, prepared, request, terminal, (failure) => (saveFailure = failure));
  const code = run.report(checked.report, prepared);
  if (request.dump !== undefined) dumpGraph(prepared, checked, request, terminal);
  if (saveFailure !== undefined) throw saveFailure;
  return code;
}

async function search(
  run: ModelRun,
  prepared: PreparedModel,
  request: PooledRequest,
  terminal: Terminal,
  onSaveFailure: (failure: InputProblem) => void,
): Promise<Checked> {
  setHeapLimit(getHeapStatistics().heap_size_limit);
  const { depth } = request;
  const workerSpill = spillPlanFor(
    request.memory,
    request.checkpoint && dirname(pathOf(request.checkpoint, terminal)),
  );
  const spill = new MemoryGuard(workerSpill);
  let latest: TimedProgress | undefined;
  try {
    return await run.search(async (stop, progress) =>
      checkModel(prepared, {
        order: request.depthFirst ? 'depth-first' : 'breadth-first',
        ...(depth === undefined ? {} : { maximumDepth: depth }),
        ...checkpointOf(run, request, terminal, progress, onSaveFailure),
        workers: request.workers,
        pool: request.pool,
        spill,
        workerSpill,
        traceExpressions: request.traceExpr,
        minimize: request.minimize,
        reduce: request.reduce,
        requireCoverage: request.requireCoverage === true,
        accept: doubtKinds.filter((kind) => request.accept?.includes(kind)),
        keepGraph: request.dump !== undefined,
        ...stop,
        onProgress: (state) => {
          if (request.checkpoint === undefined && isLong(state) && !isLong(latest))
            progress.say('This search is not being saved. With --checkpoint FILE, it could be resumed.');
          latest = state;
          run.figures = {
            distinct: state.distinct,
            generated: state.generated,
            depth: state.depth,
            workers: request.workers,
          };
          progress.show(state);
        },
      }),
    );
  } catch (error) {
    // `ModelRun.of` prints the diagnostics of an invalid spec.
    if (!(error instanceof CheckerError) || !error.isForeseen || error.code === 'SPEC_INVALID') throw error;
    throw new InputProblem(error.message + lossOf(latest, request), { cause: error });
  } finally {
    spill.close();
  }
}

function isLong(progress: TimedProgress | undefined): boolean {
  return (progress?.elapsedMilliseconds ?? 0) >= 60_000;
}

/** Describes a search that failed in the middle of a step. */
function lossOf(progress: TimedProgress | undefined, { checkpoint }: CheckRequest): string {
  if (progress === undefined) return '';
  const { generated, distinct, depth } = progress;
  return (
    `\nSo far: ${grouped(generated)} states generated, ${grouped(distinct)} distinct, depth ${grouped(depth)}` +
    (checkpoint === undefined
      ? ''
      : '\nThe search failed in the middle of a step, so it could not be saved. An earlier checkpoint stays valid.')
  );
}

/** `onFailure` is called if a stopped search cannot be saved. A periodic save that fails is only a warning. */
function checkpointOf(
  { stopper }: ModelRun,
  { checkpoint, checkpointSeconds, resume }: CheckRequest,
  terminal: Terminal,
  progress: ProgressLine,
  onFailure: (failure: InputProblem) => void,
): Pick<CheckOptions, 'checkpoint'> {
  const resumed = resume === undefined ? undefined : readCheckpoint(pathOf(resume, terminal));
  if (checkpoint === undefined)
    return resumed === undefined ? {} : { checkpoint: { resumed, save: undefined } };
  const path = pathOf(checkpoint, terminal);
  let news: string | undefined;
  const sayIfNew = (line: string): void => {
    if (line !== news) progress.say((news = line));
  };
  const save = (pieces: CheckpointPieces, isPeriodic = false): Promise<void> =>
    stopper.whileSaving(writeCheckpoint(path, pieces)).then(
      () =>
        sayIfNew(
          isPeriodic
            ? `saving the search regularly to ${checkpoint}`
            : `saved the search; continue with --resume ${checkpoint}`,
        ),
      (failure: InputProblem) => (isPeriodic ? sayIfNew(`warning: ${failure.message}`) : onFailure(failure)),
    );
  // A pipe cannot replace an earlier checkpoint.
  return { checkpoint: { resumed, save, intervalSeconds: isStream(path) ? undefined : checkpointSeconds } };
}

function dumpName({ spec, dump = '', dumpTo }: CheckRequest): string {
  return dumpTo ?? `${basename(spec).replace(/\.tla$/, '')}.${dump}`;
}

function dumpGraph(
  { model }: PreparedModel,
  { graph }: Checked,
  request: CheckRequest,
  terminal: Terminal,
): void {
  if (graph === undefined) return;
  if (graph.stateCount > mostDumped) {
    const count = grouped(graph.stateCount);
    throw new InputProblem(
      `the graph has ${count} states, and the limit is ${grouped(mostDumped)}. Use a smaller model or --depth.`,
    );
  }
  const path = pathOf(dumpName(request), terminal);
  writeAtomically(path, request.dump === 'dot' ? graphToDot(model, graph) : graphToJson(model, graph));
  terminal.error(`wrote ${shownPath(path, terminal)}\n`);
}

function writeConfig(request: CheckRequest, terminal: Terminal): ExitCode {
  const path = newConfigPath(resolve(terminal.workingDirectory, request.spec), request.config, terminal);
  const texts = readSpec({ ...request, config: undefined }, terminal);
  const { value, diagnostics } = requirementsOf(texts.source, texts.findModule);
  if (value === undefined) {
    printProblems(diagnostics, request.json, terminal);
    return exitCode.inputProblem;
  }
  writeAtomically(path, initialConfigText(value));
  terminal.out(`wrote ${shownPath(path, terminal)}\n`);
  return exitCode.ok;
}

function followTrace(
  run: ModelRun,
  prepared: PreparedModel,
  request: CheckRequest,
  file: string,
  terminal: Terminal,
): ExitCode {
  const { model, config, deployment } = prepared;
  terminal.noteInput?.(pathOf(file, terminal));
  const text = readText(pathOf(file, terminal));
  try {
    const recorded = readTrace(text);
    const expressions = traceExpressions(model, config, request.traceExpr);
    const report =
      deployment === undefined
        ? replayReport(model, recorded, outcomeOf(prepared, recorded), expressions)
        : replayDeployment(model, deployment, recorded, expressions);
    if (report.kind === 'reproduced') return run.report(report.report, prepared);
    const { message, checked } = report;
    if (request.json) run.printJson({ result: 'incomplete', reproduced: false, message, checked });
    else terminal.out(`${checkedText(checked)}\n${message}\n`);
    return exitCode.ok;
  } catch (error) {
    if (error instanceof CheckerError && error.code === 'TRACE_INVALID')
      throw new InputProblem(`${file}: ${error.message}`, { cause: error });
    throw error;
  }
}

function outcomeOf({ model }: PreparedModel, recorded: RecordedTrace): ReplayOutcome {
  const strict = replay(model, recorded);
  // Earlier versions disambiguated same-named locals in another order, so their traces have the same values under
  // other names.
  const [, onValues] = agreementsWith(recorded, model.variables);
  const renamed = strict.kind === 'notABehaviour' ? replay(model, recorded, onValues) : strict;
  return renamed.kind === 'notABehaviour' ? strict : renamed;
}
