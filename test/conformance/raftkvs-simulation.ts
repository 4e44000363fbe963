import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { LogReader, readLogs } from '../../checker/index.ts';
import type { Log, TraceSpec } from '../../checker/index.ts';
import { simulate, SimulationFailure } from '../../simulation/index.ts';
import type { SimulatedRun, World } from '../../simulation/index.ts';
import { wholeSpec } from '../specs/compiled-spec.ts';
import { installSmallBuild } from '../systems/raftkvs/small-build.ts';
import { assumptionsOf, specOf, turmoilOptions } from '../systems/raftkvs/turmoil-spec.ts';
import { idsFrom, runTurmoil, turmoils } from '../systems/raftkvs/turmoil.ts';
import type { Turmoil, TurmoilName } from '../systems/raftkvs/turmoil.ts';
import type { Recording } from './recording.ts';
import { validated } from './recording.ts';

const longestRunMilliseconds = 12_000;

const realText = wholeSpec('raftkvs');

/** The validator compiles each of these objects once. */
const realSpecs = new Map<Turmoil, TraceSpec>();

function cachedSpecOf(text: string, turmoil: Turmoil): TraceSpec {
  if (text !== realText) return specOf(text, turmoil, []);
  const spec = realSpecs.get(turmoil) ?? specOf(text, turmoil, []);
  realSpecs.set(turmoil, spec);
  return spec;
}

/** The logs of each seed. A run that stops the simulation, for example with a busy loop, is the last. */
async function logsOf(turmoil: Turmoil, seeds: readonly number[]): Promise<readonly (readonly Log[])[]> {
  // A mutant may get stuck or answer wrongly. Only validation judges it here.
  const scenario = (world: World): Promise<void> =>
    Promise.race([runTurmoil(world, turmoil).catch(() => undefined), world.sleep(longestRunMilliseconds)]);
  const runs: (readonly Log[])[] = [];
  const onRun = ({ logs }: SimulatedRun): void => {
    const reader = new LogReader();
    runs.push(Object.entries(logs).map(([file, text]) => reader.read(file, text)));
  };
  const directory = mkdtempSync(join(tmpdir(), 'mpcal-ts-conformance-'));
  try {
    await simulate({ ...turmoilOptions, maxSteps: 30_000, spec: false, seeds, directory, onRun }, scenario);
  } catch (failure) {
    if (!(failure instanceof SimulationFailure) || failure.page === undefined) throw failure;
    runs.push(readLogs([dirname(failure.page)]));
  } finally {
    rmSync(directory, { recursive: true });
  }
  return runs;
}

/** Records the seeds from 1 to `count`, in which the real servers and clients run the code of `text`. */
export async function* simulatedRuns(
  text: string,
  name: TurmoilName,
  count: number,
): AsyncGenerator<Recording> {
  const turmoil = turmoils[name];
  const uninstall = await installSmallBuild(text);
  try {
    // Most defects show in the first run, and each call of `simulate` costs two more runs.
    for (let first = 1; first <= count; first *= 3)
      for (const logs of await logsOf(turmoil, idsFrom(first, Math.min(2 * first, count + 1 - first))))
        yield (judge) => validated(cachedSpecOf(judge, turmoil), logs, assumptionsOf(turmoil));
  } finally {
    uninstall();
  }
}

/** The first run of the real spec. */
export async function recordSimulation(name: TurmoilName): Promise<Recording> {
  for await (const recording of simulatedRuns(realText, name, 1)) return recording;
  throw new Error(`the simulation of ${name} made no run`);
}
