/** Compares many random systems, and counts what they have covered. */
import { compare } from './compare.ts';
import { kinds } from './grammar/kinds.ts';
import { randomSystem } from './grammar/random-system.ts';
import { settingsText } from './grammar/settings.ts';
import { shrink } from './grammar/shrink.ts';
import { specText } from './grammar/spec-text.ts';
import type { System } from './grammar/system.ts';
import type { Difference } from './judge.ts';

export function pairsOf(names: readonly string[]): readonly string[] {
  return names.flatMap((one) => names.filter((other) => one < other).map((other) => `${one} and ${other}`));
}

export function resourcesOf({ variables }: System): readonly string[] {
  return [...new Set(variables.map(({ kind }) => kind))].sort();
}

export class Campaign {
  readonly differences = new Map<number, Difference>();
  private readonly verdicts = new Map<string, number>();
  private readonly pairs = new Set<string>();
  private count = 0;
  private runs = 0;
  private ends = 0;

  /** The number of specs whose own check has passed without a doubt. */
  get passed(): number {
    return this.verdicts.get('passed') ?? 0;
  }

  async add(seed: number): Promise<Difference | undefined> {
    const system = randomSystem(seed);
    const { verdict, runs, ends, difference } = await compare(system, seed);
    this.count += 1;
    this.runs += runs;
    this.ends += ends;
    this.verdicts.set(verdict, (this.verdicts.get(verdict) ?? 0) + 1);
    for (const pair of pairsOf(resourcesOf(system))) this.pairs.add(pair);
    if (difference !== undefined) this.differences.set(seed, difference);
    return difference;
  }

  summary(): string {
    const { count, passed, runs, ends, pairs, verdicts, differences } = this;
    const others = [...verdicts]
      .filter(([verdict]) => verdict !== 'passed')
      .sort((one, other) => other[1] - one[1]);
    return [
      `${count} specs, ${differences.size} with a difference.`,
      `${passed} pass their check (${Math.round((100 * passed) / count)} %).`,
      `The others: ${others.map(([verdict, number]) => `${number} ${verdict}`).join(', ') || 'none'}.`,
      `${runs} runs, of which ${ends} had their end compared with the model.`,
      `${pairs.size} of ${pairsOf(Object.keys(kinds)).length} pairs of resources occurred.`,
    ].join('\n');
  }
}

/** Shrinks the system of a seed, and describes its difference. */
export async function explain(seed: number, found: Difference): Promise<string> {
  let { text } = found;
  const system = await shrink(randomSystem(seed), async (smaller) => {
    const { difference } = await compare(smaller, seed);
    if (difference?.kind === found.kind) ({ text } = difference);
    return difference?.kind === found.kind;
  });
  return [`make random-systems SEED=${seed} COUNT=1`, describe(system), `${found.kind}: ${text}`].join('\n');
}

export function describe(system: System): string {
  const { restarts, rounds, processes } = system;
  const fragile = processes.filter(({ isSpared }) => isSpared !== true).map(({ id }) => `P${id}`);
  const crashes = restarts > 0 ? `up to ${restarts} restarts of ${fragile.join(', ')}` : 'no restarts';
  return [
    specText(system),
    `Settings: ${settingsText(system)}`,
    `Model: Rounds = ${rounds}, ${crashes}.`,
  ].join('\n');
}
