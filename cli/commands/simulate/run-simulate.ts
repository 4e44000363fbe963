import { simulateModel } from '../../../checker/index.ts';
import { firstWalk } from '../../../checker/internals.ts';
import { exitCodeOf } from '../../checking/exit-codes.ts';
import type { ModelRequest } from '../../checking/model-run.ts';
import { ModelRun, textsOf } from '../../checking/model-run.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';

export interface SimulateRequest extends ModelRequest {
  readonly num: number;
  readonly depth: number;
  /** Random by default. */
  readonly seed: number | undefined;
  readonly workers: number;
}

export function runSimulate(request: SimulateRequest, terminal: Terminal): Promise<ExitCode> {
  return ModelRun.of(request, terminal, (run) => simulateAsAsked(run, request, terminal));
}

async function simulateAsAsked(
  run: ModelRun,
  request: SimulateRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  const seed = request.seed ?? Math.floor(Math.random() * 2 ** 32);
  const { num: walks, depth, workers, minimize, traceExpr: traceExpressions, itf, traceTla, html } = request;
  run.figures = { seed, workers };
  const prepared = run.prepare(await textsOf({ ...request, seed }, run.stopper, terminal));
  if (prepared === undefined) return exitCode.inputProblem;
  const report = await run.search((stop, progress) =>
    simulateModel(prepared, {
      walks,
      depth,
      seed,
      traceExpressions,
      minimize,
      workers,
      ...stop,
      onProgress: (generated) => {
        run.figures = { seed, workers, generated };
        progress.showWalks(generated);
      },
    }),
  );
  const wantsWalk = exitCodeOf(report) === exitCode.ok && (itf ?? traceTla ?? html) !== undefined;
  const trace = wantsWalk ? await firstWalk(prepared, { depth, seed, traceExpressions }) : report.trace;
  return run.report(report, prepared, trace);
}
