/** Runs vitest on sources that have switches for mutations. Each run is a process, because a mutation may loop for ever. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../mutant.ts';
import { taskVariable } from './task.ts';
import type { Task } from './task.ts';

export interface FileResult {
  readonly testFile: string;
  readonly milliseconds: number;
  /** The name of the first test that failed, or the reason why the file did not load. */
  readonly failure: string | undefined;
}

export interface TestRun {
  /**
   * `failed` includes an error outside all tests, such as a worker that ran out of memory. After `crashed`, vitest has
   * written no report, so the run says nothing about the tests.
   */
  readonly end: 'passed' | 'failed' | 'hung' | 'crashed';
  /** The last of vitest's standard error. */
  readonly errors: string;
  readonly files: readonly FileResult[];
}

/** The part of vitest's JSON report that we read. */
interface Report {
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly message: string;
    readonly startTime: number;
    readonly endTime: number;
    readonly assertionResults: readonly { readonly status: string; readonly fullName: string }[];
  }[];
}

/**
 * With an active mutation, the run has one worker and ends at its first failure.
 * @param folder Has `sources.json`, the texts with switches by their absolute path.
 */
export async function runTests(folder: string, task: Task, limitMilliseconds: number): Promise<TestRun> {
  const reportFile = join(folder, `report-${task.active ?? 'survey'}.json`);
  const args = [
    'node_modules/vitest/vitest.mjs',
    'run',
    '--config=test/promises/random/vitest.config.ts',
    `--root=${root}`,
    '--reporter=json',
    `--outputFile=${reportFile}`,
    ...(task.active === undefined ? [] : ['--bail=1', '--maxWorkers=1']),
  ];
  const env = {
    ...process.env,
    [taskVariable]: JSON.stringify(task),
    MPCAL_TEST_SOURCES: join(folder, 'sources.json'),
    // A run that is killed cannot remove its files.
    TMPDIR: folder,
  };
  // A process group of its own lets us end its workers too.
  const child = spawn(process.execPath, args, {
    cwd: root,
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
    detached: true,
  });
  let errors = '';
  child.stderr.on('data', (chunk: Buffer) => (errors = (errors + chunk.toString()).slice(-2000)));
  const kill = (): void => void process.kill(-(child.pid as number), 'SIGKILL');
  const watchdog = setTimeout(kill, limitMilliseconds);
  process.on('exit', kill);
  const [code] = (await once(child, 'exit')) as [number | null];
  process.off('exit', kill);
  clearTimeout(watchdog);

  if (code === null) return { end: 'hung', errors, files: [] };
  if (!existsSync(reportFile)) return { end: 'crashed', errors, files: [] };
  return { end: code === 0 ? 'passed' : 'failed', errors, files: takeResults(reportFile) };
}

function takeResults(reportFile: string): readonly FileResult[] {
  const { testResults } = JSON.parse(readFileSync(reportFile, 'utf8')) as Report;
  rmSync(reportFile);
  return testResults.map(({ name, status, message, startTime, endTime, assertionResults }) => {
    const failedTest = assertionResults.find((test) => test.status === 'failed');
    const failure = status === 'failed' ? (failedTest?.fullName ?? message) : undefined;
    return { testFile: name, milliseconds: endTime - startTime, failure };
  });
}
