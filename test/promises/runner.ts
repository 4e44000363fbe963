import type { TestError } from 'vitest';
import type { TestUserConfig } from 'vitest/config';
import { createVitest } from 'vitest/node';
import type { TestRunResult, Vitest } from 'vitest/node';
import config from '../../vitest.config.ts';
import { mutatedText, patternOf, root } from './mutant.ts';
import type { CodeMutant, NamedTest } from './mutant.ts';

export interface Verdict {
  /** `error` means that the run says nothing about the tests' strength. */
  readonly result: 'caught' | 'survived' | 'error';
  readonly detail: string;
}

interface Run {
  readonly ran: readonly string[];
  readonly failures: readonly { readonly test: string; readonly errors: readonly TestError[] }[];
  /** Errors outside the tests, such as a file that does not load. */
  readonly problems: readonly string[];
}

interface TimeLimits {
  readonly testMilliseconds?: number;
  /** For all tests of a mutant together. A test's own limit cannot end an endless loop. */
  readonly runMilliseconds?: number;
}

/** Runs tests on changed sources. The changes exist only in the memory of vitest's module loader. */
export class MutantRunner {
  private readonly vitest: Vitest;
  /** The texts that replace files, by absolute path. */
  private readonly texts: Map<string, string>;
  private readonly runMilliseconds: number;
  private readonly controls = new Map<string, Run>();

  private constructor(vitest: Vitest, texts: Map<string, string>, runMilliseconds: number) {
    this.runMilliseconds = runMilliseconds;
    this.vitest = vitest;
    this.texts = texts;
  }

  static async start({
    testMilliseconds = 30_000,
    runMilliseconds = 180_000,
  }: TimeLimits = {}): Promise<MutantRunner> {
    const texts = new Map<string, string>();
    const { projects: _, project: __, ...test } = config.test as TestUserConfig;
    const vitest = await createVitest(
      { config: false, root, watch: false, reporters: [{}], maxWorkers: 1, silent: true },
      {
        ...config,
        // Each file needs a new worker, because an old one has the modules of another mutant.
        test: {
          ...test,
          testTimeout: testMilliseconds,
          isolate: true,
          // That cache knows a module by its text on disk, so it would hide the mutant.
          fsModuleCache: false,
          dangerouslyIgnoreUnhandledErrors: true,
        },
        plugins: [{ name: 'mutant', enforce: 'pre', load: (path) => texts.get(path) }],
      },
    );
    await vitest.standalone();
    return new MutantRunner(vitest, texts, runMilliseconds);
  }

  async judge(mutant: CodeMutant): Promise<Verdict> {
    const error = (detail: string): Verdict => ({ result: 'error', detail });
    let text: string;
    try {
      text = mutatedText(mutant);
    } catch (cause) {
      return error(`the edit is stale: ${(cause as Error).message}`);
    }
    const control = await this.control(mutant.caughtBy);
    const trouble = control.problems[0] ?? control.failures.map(({ test }) => `"${test}" fails`)[0];
    if (trouble !== undefined) return error(`without the defect: ${trouble}`);
    const missing = mutant.caughtBy.find(
      ([file, title]) =>
        !control.ran.some((test) => test.startsWith(`${file}: `) && patternOf([title]).test(test)),
    );
    if (missing !== undefined) return error(`${missing[0]} runs no test "${missing[1]}"`);

    const { failures, problems } = await this.run(mutant.caughtBy, new Map([[mutant.file, text]]));
    const catcher = failures.find(({ errors }) => errors.some(isVerdictOfTest));
    if (catcher !== undefined) return { result: 'caught', detail: catcher.test };
    const [crash] = failures.map(({ test, errors }) => `"${test}" throws ${errors[0]?.message}`);
    const problem = problems[0] ?? crash;
    return problem === undefined ? { result: 'survived', detail: 'its tests pass' } : error(problem);
  }

  /** @param changed The texts that replace files, by their path in the repository. */
  async run(tests: readonly NamedTest[], changed: ReadonlyMap<string, string>): Promise<Run> {
    const { vitest, texts } = this;
    for (const path of texts.keys()) vitest.invalidateFile(path);
    texts.clear();
    for (const [file, text] of changed) texts.set(root + file, text);
    for (const path of texts.keys()) vitest.invalidateFile(path);

    const specifications = [...new Set(tests.map(([file]) => file))].map((file) =>
      vitest.getRootProject().createSpecification(`${root}test/${file}`, {
        testNamePattern: patternOf(tests.flatMap(([other, title]) => (other === file ? [title] : []))),
      }),
    );
    const overrun: string[] = [];
    const watchdog = setTimeout(() => {
      overrun.push('the tests did not end');
      // The second request kills the worker.
      void vitest.cancelCurrentRun('keyboard-input');
      void vitest.cancelCurrentRun('keyboard-input');
    }, this.runMilliseconds);
    const result = await vitest.runTestSpecifications(specifications).finally(() => clearTimeout(watchdog));
    const run = summaryOf(result, new Set(specifications.map(({ moduleId }) => moduleId)));
    return { ...run, problems: [...overrun, ...run.problems] };
  }

  close(): Promise<void> {
    return this.vitest.close();
  }

  /** Runs the same selection without a defect, since a test may pass only after others. */
  private async control(tests: readonly NamedTest[]): Promise<Run> {
    const key = JSON.stringify(tests);
    const run = this.controls.get(key) ?? (await this.run(tests, new Map()));
    this.controls.set(key, run);
    return run;
  }
}

/** vitest also returns the results of earlier runs, so only those of `paths` count. */
function summaryOf({ testModules, unhandledErrors }: TestRunResult, paths: ReadonlySet<string>): Run {
  const modules = testModules.filter(({ moduleId }) => paths.has(moduleId));
  const results = modules.flatMap(({ children, moduleId }) =>
    [...children.allTests()].map((each) => ({
      test: `${moduleId.slice(`${root}test/`.length)}: ${each.fullName.replaceAll(' > ', ' ')}`,
      state: each.result().state,
      errors: each.result().errors ?? [],
    })),
  );
  const outside = modules.flatMap((module) =>
    [module, ...module.children.allSuites()].flatMap((suite) => suite.errors()),
  );
  return {
    ran: results.filter(({ state }) => state === 'passed' || state === 'failed').map(({ test }) => test),
    failures: results.filter(({ state }) => state === 'failed'),
    problems: [...outside, ...(unhandledErrors as TestError[])].map(({ message }) => message),
  };
}

/** True for a failed assertion and for the test's own time limit. Any other exception may come from a broken edit. */
function isVerdictOfTest({ name, message, cause }: TestError): boolean {
  if (
    name === 'AssertionError' ||
    /^(Test timed out|Timed out in wait|The condition was still false|promise (resolved|rejected) )/.test(
      message,
    )
  )
    return true;
  return typeof cause === 'object' && cause !== null && isVerdictOfTest(cause as TestError);
}
