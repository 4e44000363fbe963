import type { TraceSpec } from '../../checker/index.ts';
import { wholeSpec } from '../specs/compiled-spec.ts';
import { installSmallBuild } from '../systems/raftkvs/small-build.ts';
import { assumptionsOf, specOf, turmoilOptions } from '../systems/raftkvs/turmoil-spec.ts';
import { idsFrom, runTurmoil, turmoils } from '../systems/raftkvs/turmoil.ts';
import type { Turmoil, TurmoilName } from '../systems/raftkvs/turmoil.ts';
import type { Recording } from './recording.ts';
import { simulatedLogs, validated } from './recording.ts';

const realText = wholeSpec('raftkvs');

/** The validator compiles each of these objects once. */
const realSpecs = new Map<Turmoil, TraceSpec>();

function cachedSpecOf(text: string, turmoil: Turmoil): TraceSpec {
  if (text !== realText) return specOf(text, turmoil, []);
  const spec = realSpecs.get(turmoil) ?? specOf(text, turmoil, []);
  realSpecs.set(turmoil, spec);
  return spec;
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
    for (let first = 1; first <= count; first *= 3) {
      const seeds = idsFrom(first, Math.min(2 * first, count + 1 - first));
      const options = { ...turmoilOptions, maxSteps: 30_000, seeds };
      for (const logs of await simulatedLogs(options, (world) => runTurmoil(world, turmoil)))
        yield (judge) => validated(cachedSpecOf(judge, turmoil), logs, assumptionsOf(turmoil));
    }
  } finally {
    uninstall();
  }
}

/** The first run of the real spec. */
export async function recordSimulation(name: TurmoilName): Promise<Recording> {
  for await (const recording of simulatedRuns(realText, name, 1)) return recording;
  throw new Error(`the simulation of ${name} made no run`);
}
