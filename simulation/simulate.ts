import { refuse } from './errors.ts';
import type { Problem } from './errors.ts';
import { failureOf } from './failure.ts';
import type { Finding } from './failure.ts';
import type { Judge } from './judge.ts';
import { settingsOf } from './options.ts';
import type { Settings, SimulationOptions } from './options.ts';
import { planOf } from './plan.ts';
import type { PlannedFault } from './plan.ts';
import { Run } from './run.ts';
import type { Outcome, Scenario } from './run.ts';
import { inSandbox } from './sandbox.ts';

/** One seed in this many runs twice, to test that it is repeatable. */
const seedsPerRepeat = 25;

/**
 * Runs `scenario` once for each seed, in virtual time and under random faults, and validates each run against the spec.
 * It first runs seed 0, which has no random faults, to learn how long the scenario is.
 *
 * Rejects with a SimulationFailure for the first seed that fails, and with a SimulationError for a bad option. A spec
 * that does not compile gives a SpecProblem.
 */
export async function simulate(options: SimulationOptions, scenario: Scenario): Promise<void> {
  const settings = settingsOf(options);
  refuse(typeof scenario !== 'function' && 'simulate takes options and a function: async (world) => { ... }');
  const { Judge } = await import('./judge.ts');
  const campaign = new Campaign(scenario, settings, new Judge(options));
  await inSandbox(() => campaign.run());
}

class Campaign {
  private readonly scenario: Scenario;
  private readonly settings: Settings;
  private readonly judge: Judge;

  constructor(scenario: Scenario, settings: Settings, judge: Judge) {
    this.scenario = scenario;
    this.settings = settings;
    this.judge = judge;
  }

  async run(): Promise<void> {
    const { settings } = this;
    const { sections } = await this.pass(0, [], true);
    refuse(
      sections === 0 &&
        'the scenario ended before any archetype took a step. Start a node, and wait for its work.',
    );
    for (const [index, seed] of settings.seeds.entries()) {
      const isRepeated = index % seedsPerRepeat === seedsPerRepeat - 1;
      const {
        problem: _problem,
        plan: _plan,
        ...run
      } = await this.pass(seed, planOf(seed, sections, settings), isRepeated);
      settings.onRun?.(run);
    }
  }

  /** Rejects with a SimulationFailure unless the run passes. */
  private async pass(seed: number, plan: readonly PlannedFault[], isRepeated: boolean): Promise<Outcome> {
    const run = await this.execute(seed, plan);
    const found = run.problem ?? (run.sections === 0 ? undefined : this.judge.problemOf(run));
    if (found === undefined && !isRepeated) return run;
    const isRepeatable = found?.code !== 'REAL_WORLD';
    const difference = isRepeatable ? differenceOf(run, await this.execute(seed, plan), found) : undefined;
    const problem = difference ?? found;
    if (problem === undefined) return run;
    const finding = { run, problem, faultCount: run.schedule.length };
    const shortest = isRepeatable && difference === undefined ? await this.shorten(finding) : finding;
    throw failureOf(shortest, this.judge, this.settings.directory);
  }

  private execute(seed: number, plan: readonly PlannedFault[]): Promise<Outcome> {
    return new Run(this.scenario, this.settings, seed, plan).execute();
  }

  /** Leaves out random faults, the last first, as long as the run fails in the same way. */
  private async shorten(finding: Finding): Promise<Finding> {
    const { seed, plan } = finding.run;
    const { code } = finding.problem;
    const pinned = plan.map((omitted) => plan.filter((fault) => fault !== omitted)).reverse();
    // An omitted fault may only have made the run long enough for the others. Then they must move with the sections.
    const moved = pinned
      .filter(({ length }) => length > 0)
      .map((faults) => faults.map(({ struck: _, ...fault }) => fault));
    for (const shorter of [...pinned, ...moved]) {
      const run = await this.execute(seed, shorter);
      const problem = run.problem ?? (code === 'SPEC_VIOLATED' ? this.judge.problemOf(run) : undefined);
      if (problem?.code === code) return this.shorten({ ...finding, run, problem });
    }
    return finding;
  }
}

/** Compares two runs of one seed. */
function differenceOf(first: Outcome, second: Outcome, found: Problem | undefined): Problem | undefined {
  const [one, other] = [first, second].map(({ logs, schedule, problem, milliseconds }) =>
    [...Object.values(logs), ...schedule, `${problem?.code ?? 'the end'} at ${milliseconds} ms`].join('\n'),
  ) as [string, string];
  if (one === other) return undefined;
  let position = 0;
  while (one[position] === other[position]) position += 1;
  const excerpt = (text: string): string => {
    const start = text.lastIndexOf('\n', position - 1) + 1;
    return text.slice(Math.max(start, position - 45), position + 25).split('\n')[0] ?? '';
  };
  const message = [
    'Two runs of this seed differ.',
    `  first:  ${excerpt(one)}`,
    `  second: ${excerpt(other)}`,
    'Look for Date.now, Math.random, random ids, and state outside the scenario.',
    ...(found === undefined ? [] : [`The first run also failed: ${found.message}`]),
  ].join('\n');
  return { code: 'NOT_DETERMINISTIC', message };
}
