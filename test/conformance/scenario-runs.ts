import { Source } from '../../compiler/index.ts';
import { loadCompiled } from '../specs/compiled-spec.ts';
import { flawedWorld, withFlawedNodes } from './bindings/flaw.ts';
import { scenarios } from './bindings/scenarios.ts';
import type { SystemName } from './bindings/scenarios.ts';
import { validationOf } from './bindings/trial.ts';
import type { Recording } from './recording.ts';
import { simulatedLogs, validated } from './recording.ts';

/** Records the scenario of a system with one seed. With `text`, all machines run the code of that spec. */
export async function recordScenario(system: SystemName, seed: number, text?: string): Promise<Recording> {
  const { options, run } = scenarios[system];
  const build = text === undefined ? undefined : await loadCompiled(system, text);
  const runs = simulatedLogs({ ...options, seeds: [seed] }, (world) => run(flawedWorld(world, { on: '' })));
  const logs = await withFlawedNodes(build, async () => {
    for await (const first of runs) return first;
    return [];
  });
  const { texts, options: assumptions } = validationOf(system);
  return (judge) => validated({ ...texts, source: new Source(`${system}.tla`, judge) }, logs, assumptions);
}
