/** Asks the pcal.trans and the TLC in TLA2TOOLS_JAR. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { outcomeOf } from '../model-files.ts';
import type { ModelFiles } from '../random-models.ts';
import { tlcCases } from '../tlc-cases.ts';
import { answerOf, configsOf, digestOf, joined, rejected } from './answers.ts';

const jar = resolve(process.env['TLA2TOOLS_JAR'] ?? '');

const results: Readonly<Record<number, string>> = {
  0: 'ok',
  10: 'assumption',
  11: 'deadlock',
  12: 'invariant',
  13: 'liveness',
  14: 'assert',
};

/** TLC's exit code and output in the terms of `outcomeOf`. */
function outcomeOfTlc(status: number | null, output: string): ReturnType<typeof outcomeOf> {
  // TLC's code for an action property is that of an invariant.
  const result = /Error: (?:Action|Temporal) propert/.test(output)
    ? 'liveness'
    : (results[status ?? -1] ?? 'error');
  const distinct = Number(/^\d+ states generated, (\d+) distinct/m.exec(output)?.[1] ?? 0);
  return result === 'ok' && distinct > 0 ? { result, distinct } : { result };
}

/** Runs any version of TLC on Root.tla and Root.cfg, in a JVM of its own. */
export function askTlc(files: ModelFiles): ReturnType<typeof outcomeOf> & { readonly output: string } {
  const cwd = mkdtempSync(join(tmpdir(), 'tlc-'));
  try {
    write(files, cwd);
    const args = ['-XX:+UseParallelGC', '-XX:TieredStopAtLevel=1', '-cp', jar, 'tlc2.TLC', 'Root'];
    const { status, stdout: output } = spawnSync('java', args, { cwd, encoding: 'utf8' });
    return { ...outcomeOfTlc(status, output), output };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** True for a TLC from 2026 or later. Throws if TLC does not run at all. */
export function isRecentTlc(): boolean {
  const { result, output } = askTlc(tlcCases['_POSSIBLE takes an action']?.files ?? {});
  if (!output.includes('TLC2')) throw new Error('Set TLA2TOOLS_JAR to tla2tools.jar, and install a JDK.');
  return result === 'ok';
}

function write(files: ModelFiles, folder: string): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), `${text}\n`);
}

/** The runs share TLC's classes, and each leaves some memory behind. */
const modelsPerJvm = 400;

/** Each model gets a folder in `cache`, named by its digest. A model whose output is there is not run again. */
export function tlcAnswers(models: readonly ModelFiles[], cache: string): readonly string[] {
  const folderOf = (files: ModelFiles): string => resolve(cache, digestOf(files));
  const isMissing = (files: ModelFiles): boolean => answerIn(folderOf(files), files) === undefined;
  let missing = models.filter(isMissing);
  for (const files of missing) write(files, folderOf(files));
  // TLC may end its JVM after a model, so a batch may leave some undone.
  while (missing.length > 0) {
    const errors = runBatch(missing.slice(0, modelsPerJvm).map(folderOf), cache);
    const first = missing[0] as ModelFiles;
    if (isMissing(first)) throw new Error(`TLC did not finish in ${folderOf(first)}.\n${errors}`);
    missing = missing.filter(isMissing);
  }
  return models.map((files) => answerIn(folderOf(files), files) as string);
}

/** Returns the end of the JVM's error output. */
function runBatch(folders: readonly string[], temporary: string): string {
  const args = [
    ...[
      '-XX:+UseSerialGC',
      '-XX:TieredStopAtLevel=1',
      '-XX:+DisableExplicitGC',
      '-Xmx512m',
      `-Djava.io.tmpdir=${resolve(temporary)}`,
    ],
    '-Dtlc2.tool.fp.FPSet.impl=tlc2.tool.fp.MemFPSet',
    '-Dtlc2.tool.queue.IStateQueue=MemStateQueue',
    ...['-cp', jar, fileURLToPath(new URL('Batch.java', import.meta.url))],
  ];
  const input = folders.join('\n');
  const { stderr, error } = spawnSync('java', args, { input, encoding: 'utf8', maxBuffer: 1 << 26 });
  if (error !== undefined) throw error;
  return stderr.slice(-3000);
}

function answerIn(folder: string, files: ModelFiles): string | undefined {
  if (existsSync(join(folder, 'rejected.out'))) return rejected;
  const answers: string[] = [];
  for (const config of configsOf(files)) {
    const path = join(folder, config.replace(/cfg$/, 'out'));
    const output = existsSync(path) ? readFileSync(path, 'utf8') : '';
    // Under a VIEW or a SYMMETRY, TLC may find a cycle, fail to print it, and end the JVM.
    const hasLostCycle = /Failed to recover the \w+ state/.test(output);
    const status = /^Exit code (\d+)/m.exec(output)?.[1] ?? (hasLostCycle ? '13' : undefined);
    if (status === undefined) return undefined;
    answers.push(answerOf(outcomeOfTlc(Number(status), output), output));
  }
  return joined(answers);
}
