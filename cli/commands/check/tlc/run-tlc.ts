import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import type { CheckReport, PreparedModel } from '../../../../checker/index.ts';
import { grouped } from '../../../checking/amounts.ts';
import { classPath } from '../../../checking/class-path.ts';
import { InputProblem } from '../../../failures.ts';
import { readText, readTextIfThere } from '../../../files.ts';
import type { Terminal } from '../../../terminal.ts';
import type { CheckRequest } from '../run-check.ts';
import { runDistributed } from './distributed.ts';
import { writeTlcInput } from './input.ts';
import { Javas } from './java.ts';
import type { JavaEnd } from './java.ts';
import { readTlcOutput } from './output.ts';
import type { TlcOutput } from './output.ts';
import { tlcReport } from './report.ts';

/** Checks the spec's PlusCal form with TLC and converts the result to our report. Throws InputProblem. */
export async function checkByTlc(
  prepared: PreparedModel,
  request: CheckRequest,
  terminal: Terminal,
): Promise<{ readonly report: CheckReport; readonly wasInterrupted: boolean }> {
  const jars = classPath(terminal).join(delimiter);
  refuseWhatTlcCannot(request);
  if (request.distributed !== undefined) await refuseWhatDistributedTlcCannot(prepared);
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-tlc-'));
  const javas = new Javas(folder);
  let wasInterrupted = false;
  const forgetSignals = javas.endWithProcess();
  const forgetInterrupt = terminal.onInterrupt?.(() => {
    wasInterrupted = true;
    void javas.stop();
  });
  try {
    const begin = performance.now();
    const module = await writeTlcInput(folder, request, terminal);
    const translated = await javas.start(['-cp', jars, 'pcal.trans', '-nocfg', `${module}.tla`]).ended;
    if (!translated.isSuccess && !wasInterrupted)
      throw new InputProblem(
        `pcal.trans failed to translate the PlusCal form:\n${`${translated.out}\n${translated.errors}`.trim()}`,
      );
    const { out, errors, end } = wasInterrupted
      ? translated
      : await runTlc(javas, { folder, jars, module, request, say: terminal.error });
    const output = inWordsOfSpec(readTlcOutput(out, errors), folder);
    if (output.printed.trim() !== '') (request.json ? terminal.error : terminal.out)(output.printed);
    if (output.result === undefined && !wasInterrupted)
      throw new InputProblem(withoutVerdict(output, end, join(folder, `${module}.tla`)));
    const { distributed } = request;
    const report = await tlcReport(prepared, output, {
      traceExpr: request.traceExpr,
      workers:
        distributed === undefined
          ? request.workers
          : Math.max(output.registered, distributed.localWorkers * request.workers),
      seconds: (performance.now() - begin) / 1000,
    });
    return {
      report:
        output.result === undefined
          ? { ...report, message: 'TLC was interrupted; it had found no violation so far' }
          : report,
      wasInterrupted: wasInterrupted && output.result === undefined,
    };
  } finally {
    forgetInterrupt?.();
    await javas.stop();
    forgetSignals();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Replaces positions in the translation with the expressions they point to, because that file is temporary. */
function inWordsOfSpec(output: TlcOutput, folder: string): TlcOutput {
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
function withoutVerdict({ failure, distinct }: TlcOutput, end: string, path: string): string {
  const reached = distinct === 0 ? '' : `; it had found ${grouped(distinct)} states and no violation`;
  const number = /\bline (\d+),? col/.exec(failure)?.[1];
  const line = number === undefined ? undefined : readText(path).split('\n')[Number(number) - 1];
  const shown = line === undefined ? '' : `\nLine ${number} of the translation: ${line.trim()}`;
  return `TLC ${end} without a verdict${reached}${failure === '' ? '' : `:\n${failure}`}${shown}`;
}

interface TlcRun {
  /** The working directory of the Java processes. */
  readonly folder: string;
  /** A class path. */
  readonly jars: string;
  readonly module: string;
  readonly request: CheckRequest;
  readonly say: (text: string) => void;
}

async function runTlc(javas: Javas, { folder, jars, module, request, say }: TlcRun): Promise<JavaEnd> {
  const specArguments = [
    ...(request.deadlock ? [] : ['-deadlock']),
    '-config',
    `${module}.cfg`,
    `${module}.tla`,
  ];
  const { distributed, workers } = request;
  if (distributed !== undefined)
    return runDistributed(javas, { ...distributed, folder, jars, threads: workers, specArguments, say });
  return javas.start([
    '-XX:+UseParallelGC',
    '-cp',
    jars,
    'tlc2.TLC',
    '-tool',
    '-noGenerateSpecTE',
    '-workers',
    String(workers),
    ...specArguments,
  ]).ended;
}

/** Rejects options that TLC would silently ignore. */
function refuseWhatTlcCannot(request: CheckRequest): void {
  const asked: readonly (readonly [option: string, isAsked: boolean])[] = [
    ['--dump', request.dump !== undefined],
    ['--checkpoint', request.checkpoint !== undefined],
    ['--resume', request.resume !== undefined],
    ['--depth', request.depth !== undefined],
    ['--depth-first', request.depthFirst],
    ['--memory', request.memory !== undefined],
    ['--minimize', request.minimize],
    ['--coverage', request.coverage],
  ];
  const refused = asked.filter(([, isAsked]) => isAsked).map(([option]) => option);
  if (refused.length > 0) throw new InputProblem(`--engine tlc does not support ${refused.join(', ')}`);
}

async function refuseWhatDistributedTlcCannot({ model, config }: PreparedModel): Promise<void> {
  const { safetyChecksOf } = await import('../../../../checker/index.ts');
  const names = safetyChecksOf(model).temporal.map(({ name }) => name);
  if (names.length > 0)
    throw new InputProblem(
      `TLC's distributed mode checks only safety and cannot check these properties: ${names.join(', ')}; without --tlc-distributed TLC checks them`,
    );
  const [postcondition] = config.postconditions;
  if (postcondition !== undefined)
    throw new InputProblem(
      `TLC's distributed mode does not support POSTCONDITION (${postcondition.text}); without --tlc-distributed TLC checks it`,
    );
}
