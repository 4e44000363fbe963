import { fileURLToPath } from 'node:url';
import { runProgram } from '../../cli/program.ts';
import { specText } from './compiled-spec.ts';
import { argumentsOf, restartOptions, specArguments } from './model-arguments.ts';
import { checkedModels, walkedModels } from './models.ts';
import { systems } from './mutants/files.ts';

// Implements `make mc`, `make sim` and `make check-mutants`. It runs the listed checks, prints a table, and fails on
// any unexpected result. A model must also have the number of states that its system's README gives.
//
//   check-models.ts models | walks | mutants [system]
//
// A check that catches a mutant must pass on the original spec, up to the same depth. With `--reduce`, it must
// catch the mutant too.

interface Row {
  readonly what: string;
  readonly args: readonly string[];
  isExpected(report: Report): boolean;
  /** The arguments for the same check on the original spec, given the length of the mutant's trace. */
  readonly withoutDefect?: (traceLength: number) => readonly string[];
}

interface Report {
  readonly result: string;
  readonly violated: string | null;
  readonly distinct: number;
  readonly generated: number;
  readonly traceLength: number | null;
  readonly seconds: number;
}

const root = fileURLToPath(new URL('../../', import.meta.url));

function isDocumented(system: string, config: string, distinct: number): boolean {
  const rows = specText(`${system}/README.md`).split('\n');
  return rows.some((row) => row.startsWith(`| \`${config}\` |`) && row.includes(`| ${distinct} |`));
}

function modelRows(models: typeof checkedModels): readonly Row[] {
  return models.map((model) => ({
    what: `${model.system} ${model.config}`,
    args: argumentsOf(model),
    isExpected: (report) =>
      report.result === model.result &&
      report.violated === (model.violated ?? null) &&
      (model.walks !== undefined || isDocumented(model.system, model.config, report.distinct)),
  }));
}

function mutantRows(): readonly Row[] {
  return Object.entries(systems).flatMap(([system, mutants]) =>
    mutants
      .filter(({ isCaughtElsewhere }) => isCaughtElsewhere !== true)
      .map(({ name, caughtBy, mayRestart }) => ({
        what: `${system} ${name}`,
        args: ['check', `specs/${system}/mutants/${name}.tla`, ...restartOptions(mayRestart)],
        isExpected: ({ result, violated }: Report) => caughtBy.includes(violated ?? result),
        withoutDefect: (traceLength: number) => [
          'check',
          ...specArguments(system),
          '-c',
          `specs/${system}/mutants/${name}.cfg`,
          ...['--depth', String(traceLength), ...restartOptions(mayRestart)],
        ],
      })),
  );
}

async function reportOf(args: readonly string[]): Promise<Report> {
  const out: string[] = [];
  const error: string[] = [];
  await runProgram([...args, '--json', '--no-warnings'], {
    out: (text) => out.push(text),
    error: (text) => error.push(text),
    color: false,
    workingDirectory: root,
  });
  const report = JSON.parse(out.join('') || '{}') as Report;
  if (!('result' in report)) throw new Error([...out, ...error].join(''));
  return report;
}

const [kind = 'models', only = ''] = process.argv.slice(2);
const rows = kind === 'mutants' ? mutantRows() : modelRows(kind === 'walks' ? walkedModels : checkedModels);
for (const { what, args, isExpected, withoutDefect } of rows) {
  if (!what.startsWith(only)) continue;
  const report = await reportOf(args);
  const { result, violated, distinct, generated, traceLength, seconds } = report;
  const found = violated === null ? result : `${result} ${violated}`;
  const control = withoutDefect === undefined ? undefined : await reportOf(withoutDefect(traceLength ?? 1));
  const isSound = control === undefined || control.result === 'ok' || control.result === 'incomplete';
  const reduced = kind === 'mutants' ? await reportOf([...args, '--reduce']) : report;
  const isRight = isExpected(report) && isExpected(reduced) && isSound;
  if (reduced.result !== result || reduced.violated !== violated)
    console.log(`${what}: --reduce gives ${reduced.result} ${reduced.violated ?? ''}`);
  const states = kind === 'walks' || distinct === 0 ? `${generated} visited` : `${distinct} distinct`;
  const length = traceLength === null ? '' : `, trace of ${traceLength}`;
  if (!isSound) console.log(`${what}: the spec without the defect gives ${control.result} as well`);
  console.log(
    `${isRight ? 'as expected' : 'NOT EXPECTED'}  ${what}: ${found}, ${states}${length}, ${seconds} s`,
  );
  if (!isRight) process.exitCode = 1;
}
