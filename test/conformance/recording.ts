import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { LogReader, readLogs, validateRun } from '../../checker/index.ts';
import type { ConformanceReport, Log, TraceSpec, ValidationOptions } from '../../checker/index.ts';
import { simulate, SimulationFailure } from '../../simulation/index.ts';
import type { SimulatedRun, SimulationOptions, World } from '../../simulation/index.ts';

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

const longestRunMilliseconds = 12_000;

/** The logs of each seed. A run that stops the simulation, for example with a busy loop, is the last. */
export async function simulatedLogs(
  options: Omit<SimulationOptions, 'spec'>,
  run: (world: World) => Promise<void>,
): Promise<readonly (readonly Log[])[]> {
  // A mutant may get stuck or answer wrongly. Only validation judges it here.
  const scenario = (world: World): Promise<void> =>
    Promise.race([run(world).catch(() => undefined), world.sleep(longestRunMilliseconds)]);
  const runs: (readonly Log[])[] = [];
  const onRun = (one: SimulatedRun): void => void runs.push(logsOf(one));
  const directory = mkdtempSync(join(tmpdir(), 'mpcal-ts-conformance-'));
  try {
    await simulate({ ...options, spec: false, directory, onRun }, scenario);
  } catch (failure) {
    if (!(failure instanceof SimulationFailure) || failure.page === undefined) throw failure;
    runs.push(readLogs([dirname(failure.page)]));
  } finally {
    rmSync(directory, { recursive: true });
  }
  return runs;
}
