import { simulateModel } from '../../../checker/index.ts';
import { firstWalk } from '../../../checker/internals.ts';
import { exitCodeOf } from '../../checking/exit-codes.ts';
import type { ModelRequest } from '../../checking/model-run.ts';
import {
  prepareTexts,
  printReport,
  reportingProblems,
  textsOf,
  whileInterruptible,
} from '../../checking/model-run.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';

export interface SimulateRequest extends ModelRequest {
  readonly num: number;
  readonly depth: number;
  /** Random by default. */
  readonly seed: number | undefined;
  readonly workers: number;
}

export async function runSimulate(request: SimulateRequest, terminal: Terminal): Promise<ExitCode> {
  return reportingProblems(request, terminal, () => simulateAsAsked(request, terminal));
}

async function simulateAsAsked(request: SimulateRequest, terminal: Terminal): Promise<ExitCode> {
  const seed = request.seed ?? Math.floor(Math.random() * 2 ** 32);
  const prepared = prepareTexts(textsOf({ ...request, seed }, terminal), request, terminal);
  if (prepared === undefined) return exitCode.inputProblem;
  const { checked: report, wasInterrupted } = await whileInterruptible(
    request,
    terminal,
    async (signal, progress) =>
      simulateModel(prepared, {
        walks: request.num,
        depth: request.depth,
        seed,
        traceExpressions: request.traceExpr,
        minimize: request.minimize,
        signal,
        workers: request.workers,
        onProgress: (states) => {
          progress.showWalks(states);
        },
      }),
  );
  const { depth, traceExpr: traceExpressions, itf, traceTla, html } = request;
  const wantsWalk = exitCodeOf(report) === exitCode.ok && (itf ?? traceTla ?? html) !== undefined;
  const trace = wantsWalk ? await firstWalk(prepared, { depth, seed, traceExpressions }) : report.trace;
  printReport(report, prepared, request, terminal, trace);
  return wasInterrupted ? exitCode.interrupted : exitCodeOf(report);
}
