import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LogReader, readLogs, validateRun } from '../../checker/index.ts';
import type { ConformanceReport, Log, TraceSpec, ValidationOptions } from '../../checker/index.ts';
import type { SimulatedRun, SimulationOptions, World } from '../../simulation/index.ts';
import { settingsOf } from '../../simulation/options.ts';
import { planOf } from '../../simulation/plan.ts';
import type { PlannedFault } from '../../simulation/plan.ts';
import { Run } from '../../simulation/run.ts';
import type { RunResult } from '../../simulation/run.ts';
import { inSandbox } from '../../simulation/sandbox.ts';

/** A report, with the assumptions under which it holds. */
export type Validation = ConformanceReport & { readonly assumptions: ValidationOptions };

export function validated(spec: TraceSpec, logs: readonly Log[], assumptions: ValidationOptions): Validation {
  return { ...validateRun(spec, logs, { ...assumptions, strict: true }), assumptions };
}

/** A recorded run. It is validated against the text of a spec: the real one, or a mutant. */
export type Recording = (specText: string) => Validation;

/** Runs something with MPCAL_TRACE_DIR set, and returns the logs. */
export async function recorded(run: (directory: string) => Promise<void>): Promise<readonly Log[]> {
  const directory = mkdtempSync(join(tmpdir(), 'mpcal-ts-conformance-'));
  process.env['MPCAL_TRACE_DIR'] = directory;
  try {
    await run(directory);
    await new Promise((resolve) => setImmediate(resolve));
    return readLogs([directory]);
  } finally {
    delete process.env['MPCAL_TRACE_DIR'];
    rmSync(directory, { recursive: true, force: true });
  }
}

export function logsOf({ logs }: SimulatedRun): readonly Log[] {
  const reader = new LogReader();
  return Object.entries(logs).map(([file, text]) => reader.read(file, text));
}

/**
 * The logs of each seed, which runs only when they are needed. These are the runs of `simulate`, without its repetitions.
 * A run that fails, for example with a busy loop, gives its logs so far.
 */
export async function* simulatedLogs(
  options: Omit<SimulationOptions, 'spec'>,
  run: (world: World) => Promise<void>,
  longestRunMilliseconds = 12_000,
): AsyncGenerator<readonly Log[]> {
  // A mutant may get stuck or answer wrongly. Only validation judges it here.
  const scenario = (world: World): Promise<void> =>
    Promise.race([run(world).catch(() => undefined), world.sleep(longestRunMilliseconds)]);
  const settings = settingsOf({ ...options, spec: false });
  const execute = async (seed: number, plan: readonly PlannedFault[]): Promise<RunResult> => {
    const result = await inSandbox(() => new Run(scenario, settings, seed, plan).execute());
    const { problem, sections } = result;
    // Such a run says nothing about the mutant, and its empty logs would hide the cause.
    if (problem !== undefined && (sections === 0 || problem.code === 'REAL_WORLD'))
      throw new Error(`The run of seed ${seed} has failed: ${problem.message}`, { cause: problem.cause });
    return result;
  };
  const faultless = await execute(0, []);
  for (const seed of settings.seeds)
    yield logsOf(seed === 0 ? faultless : await execute(seed, planOf(seed, faultless, settings)));
}
