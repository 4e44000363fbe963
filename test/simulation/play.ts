import { simulate } from '../../simulation/index.ts';
import { settingsOf } from '../../simulation/options.ts';
import { Run } from '../../simulation/run.ts';
import type { Scenario } from '../../simulation/run.ts';
import { inSandbox } from '../../simulation/sandbox.ts';

const options = { spec: false, seeds: 1, faults: [] } as const;

/** Runs a scenario in simulated time, without faults. `simulate` takes three runs, so it only explains a failure. */
export async function play(scenario: Scenario): Promise<void> {
  const { problem } = await inSandbox(() => new Run(scenario, settingsOf(options), 1, []).execute());
  if (problem === undefined) return;
  await simulate(options, scenario);
  throw new Error(problem.message, { cause: problem.cause });
}
