import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import type { CheckReport, PreparedModel } from '../../../../checker/index.ts';
import { grouped } from '../../../checking/amounts.ts';
import { classPath } from '../../../checking/class-path.ts';
import { ProgressLine } from '../../../checking/progress.ts';
import type { StopCause, Stopper } from '../../../checking/stopper.ts';
import { InputProblem } from '../../../failures.ts';
import { readTextIfThere, writing } from '../../../files.ts';
import type { Terminal } from '../../../terminal.ts';
import type { CheckRequest } from '../request.ts';
import { refuseWhatDistributedTlcSkips, runDistributed } from './distributed.ts';
import { writeTlcInput } from './input.ts';
import { Javas } from './java.ts';
import type { JavaEnd } from './java.ts';
import { code, messageListener } from './messages.ts';
import { progressIn, readTlcOutput } from './output.ts';
import type { TlcOutput } from './output.ts';
import { tlcReport } from './report.ts';

/** Checks the spec with TLC and converts the result to our report. Throws InputProblem. */
export async function checkByTlc(
  prepared: PreparedModel,
  request: CheckRequest,
  terminal: Terminal,
  stopper: Stopper,
): Promise<CheckReport> {
  const jars = classPath(terminal).join(delimiter);
  refuseUnsupportedOptions(request);
  if (request.distributed !== undefined) refuseWhatDistributedTlcSkips(prepared);
  const folder = writing(`in ${tmpdir()}`, () => mkdtempSync(join(tmpdir(), 'mpcal-ts-tlc-')));
  const javas = new Javas(folder, jars);
  let cause: StopCause | undefined;
  const stop = (reason: StopCause): void => {
    cause ??= reason;
    void javas.stop();
  };
  const forgetInterrupt = terminal.onInterrupt?.(() => stop('signal'), true);
  const forgetLimit = stopper.limit.onExpiry(() => stop('time-limit'));
  try {
    const begin = performance.now();
    const { module, withAlgorithm } = writeTlcInput(folder, prepared, request, terminal);
    const translated =
      withAlgorithm === undefined
        ? undefined
        : await javas.run(['pcal.trans', '-nocfg', withAlgorithm], folder);
    if (translated?.isSuccess === false && cause === undefined)
      throw new InputProblem(
        `pcal.trans failed to translate the PlusCal form:\n${`${translated.out}\n${translated.errors}`.trim()}`,
      );
    const { out, errors, end } =
      cause !== undefined
        ? { out: '', errors: '', end: '' }
        : await runTlc(javas, join(folder, module), prepared, request, terminal);
    const output = withSourceExpressions(readTlcOutput(out, errors), folder);
    if (output.printed.trim() !== '') (request.json ? terminal.error : terminal.out)(output.printed);
    if (output.result === undefined && cause === undefined)
      throw new InputProblem(withoutVerdict(output, end, folder, module));
    if (output.result === undefined) stopper.cause = cause;
    return tlcReport(prepared, output, {
      traceExpr: request.traceExpr,
      workers: request.distributed === undefined ? request.workers : Math.max(1, output.registered),
      seconds: (performance.now() - begin) / 1000,
    });
  } finally {
    await javas.stop();
    rmSync(folder, { recursive: true, force: true });
    forgetInterrupt?.();
    forgetLimit();
  }
}

/** Replaces positions in the translation with the expressions they point to, because that file is temporary. */
function withSourceExpressions(output: TlcOutput, folder: string): TlcOutput {
  const message = output.message?.replace(
    /(?:at )?line (\d+), col (\d+) to line (\d+), col (\d+) of module (\w+)/g,
    (place, line: string, first: string, lastLine: string, last: string, module: string) => {
      const text = readTextIfThere(join(folder, `${module}.tla`))?.split('\n')[Number(line) - 1];
      return text === undefined
        ? place
        : text.slice(Number(first) - 1, line === lastLine ? Number(last) : undefined).trim();
    },
  );
  return { ...output, message };
}

/** Explains a missing verdict. Quotes the line that TLC refers to, because the user cannot see the translated file. */
function withoutVerdict({ failure, distinct }: TlcOutput, end: string, folder: string, root: string): string {
  const reached = distinct === 0 ? '' : `; it had found ${grouped(distinct)} states and no violation`;
  const [, number, module = root] = /\bline (\d+),? col(?:.* of module (\w+))?/.exec(failure) ?? [];
  const line = readTextIfThere(join(folder, `${module}.tla`))?.split('\n')[Number(number) - 1];
  const shown = line === undefined ? '' : `\nLine ${number} of ${module}, as TLC read it: ${line.trim()}`;
  return `TLC ${end} without a verdict${reached}${failure === '' ? '' : `:\n${failure}`}${shown}`;
}

/**
 * `path` is that of the root module, without its ending. TLC finds the other modules beside it, and runs in the user's
 * directory, so that the spec's relative paths mean the same as with our engine.
 */
async function runTlc(
  javas: Javas,
  path: string,
  { model }: PreparedModel,
  { distributed, workers }: CheckRequest,
  terminal: Terminal,
): Promise<JavaEnd> {
  const specArguments = [
    // Its checkpoints would disappear with the temporary folder.
    ...['-tool', '-checkpoint', '0'],
    // The coordinator ignores CHECK_DEADLOCK.
    ...(model.checksDeadlock ? [] : ['-deadlock']),
    ...['-config', `${path}.cfg`, `${path}.tla`],
  ];
  const directory = terminal.workingDirectory;
  const progress = new ProgressLine(terminal);
  const onMessage = (number: number, text: string): void => {
    if (number === code.progress) progress.show(progressIn(text));
  };
  const say = (text: string): void => {
    progress.end();
    terminal.error(text);
  };
  try {
    // Without variables, there is no search to distribute.
    if (distributed === undefined || model.variables.length === 0) {
      const args = ['tlc2.TLC', '-workers', String(workers), ...specArguments];
      return await javas.run(args, directory, messageListener(onMessage));
    }
    const run = { model, folder: dirname(path), directory, threads: workers, specArguments, say, onMessage };
    return await runDistributed(javas, { ...distributed, ...run });
  } finally {
    progress.end();
  }
}

/** Rejects options that TLC would silently ignore. */
function refuseUnsupportedOptions(request: CheckRequest): void {
  const asked: readonly (readonly [option: string, isAsked: boolean])[] = [
    ['--dump', request.dump !== undefined],
    ['--checkpoint', request.checkpoint !== undefined],
    ['--resume', request.resume !== undefined],
    ['--depth', request.depth !== undefined],
    ['--depth-first', request.depthFirst],
    ['--memory', request.memory !== undefined],
    ['--minimize', request.minimize],
    ['--coverage', request.coverage],
    ['--big-integers', request.bigIntegers === true],
  ];
  const refused = asked.filter(([, isAsked]) => isAsked).map(([option]) => option);
  if (refused.length > 0) throw new InputProblem(`--engine tlc does not support ${refused.join(', ')}`);
}
