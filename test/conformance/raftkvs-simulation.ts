import type { TraceSpec } from '../../checker/index.ts';
import type { World } from '../../simulation/index.ts';
import { wholeSpec } from '../specs/compiled-spec.ts';
import { installSmallBuild } from '../systems/raftkvs/small-build.ts';
import { assumptionsOf, specOf, turmoilOptions } from '../systems/raftkvs/turmoil-spec.ts';
import { runTurmoil, turmoils } from '../systems/raftkvs/turmoil.ts';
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

/** Records one run for each seed, in which the real servers and clients run the code of `text`. */
export async function* simulatedRuns(
  text: string,
  name: TurmoilName,
  seeds: readonly number[],
): AsyncGenerator<Recording> {
  const turmoil: Turmoil = turmoils[name];
  const run = (world: World): Promise<void> => runTurmoil(world, turmoil);
  const uninstall = await installSmallBuild(text);
  try {
    const options = { ...turmoilOptions, maxSteps: 30_000, seeds };
    for await (const logs of simulatedLogs(options, run, turmoil.recordedMilliseconds))
      yield (judge) => validated(cachedSpecOf(judge, turmoil), logs, assumptionsOf(turmoil));
  } finally {
    uninstall();
  }
}

/** A run of the real spec, with random faults. */
export async function recordSimulation(name: TurmoilName): Promise<Recording> {
  for await (const recording of simulatedRuns(realText, name, [1])) return recording;
  throw new Error(`the simulation of ${name} made no run`);
}
