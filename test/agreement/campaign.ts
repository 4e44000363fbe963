/** Compares many random systems, and counts what they have covered. */
import { drawFrom } from '../checker/model/rows/random-algorithms.ts';
import { compare, runsPerSystem } from './compare.ts';
import type { Difference } from './compare.ts';
import { kinds } from './kinds.ts';
import { randomSystem } from './random-system.ts';
import { shrink } from './shrink.ts';
import { parametersOf, specText } from './spec-text.ts';
import type { System } from './system.ts';

export const systemOf = (seed: number): System => randomSystem(drawFrom(seed));

export function pairsOf(names: readonly string[]): readonly string[] {
  return names.flatMap((one) => names.filter((other) => one < other).map((other) => `${one} and ${other}`));
}

export function resourcesOf(system: System): readonly string[] {
  const parameters = system.processes.flatMap((process) => parametersOf(system, process));
  return [
    ...new Set(parameters.map(({ macro, variable }) => (variable.kind === 'Nested' ? 'Nested' : macro))),
  ].sort();
}

export class Campaign {
  readonly differences = new Map<number, Difference>();
  readonly verdicts = new Map<string, number>();
  private readonly pairs = new Set<string>();
  private count = 0;
  private ends = 0;

  async add(seed: number): Promise<Difference | undefined> {
    const system = systemOf(seed);
    const { verdict, ends, difference } = await compare(system, seed);
    this.count += 1;
    this.ends += ends;
    this.verdicts.set(verdict, (this.verdicts.get(verdict) ?? 0) + 1);
    for (const pair of pairsOf(resourcesOf(system))) this.pairs.add(pair);
    if (difference !== undefined) this.differences.set(seed, difference);
    return difference;
  }

  summary(): string {
    const { count, ends, pairs, verdicts, differences } = this;
    return [
      `${count} specs, ${differences.size} with a difference.`,
      `Verdicts: ${[...verdicts].map(([verdict, number]) => `${number} ${verdict}`).join(', ')}.`,
      `${count * runsPerSystem} runs, of which ${ends} had their end compared with the model.`,
      `${pairs.size} of ${pairsOf(Object.keys(kinds)).length} pairs of resources occurred.`,
    ].join('\n');
  }
}

/** Shrinks the system of a seed, and describes its difference. */
export async function explain(seed: number, found: Difference): Promise<string> {
  let { text } = found;
  const system = await shrink(systemOf(seed), async (smaller) => {
    const { difference } = await compare(smaller, seed);
    if (difference?.kind === found.kind) ({ text } = difference);
    return difference?.kind === found.kind;
  });
  const places = system.processes.map(({ id, life, node }) => `A${id} is ${life} on n${node}`);
  return [
    `make random-systems SEED=${seed} COUNT=1`,
    specText(system),
    `${system.variables.map(({ name, kind }) => `${name}: ${kind}. `).join('')}Nodes: ${system.nodes.length}. Restarts: ${system.restarts}. ${places.join(', ')}.`,
    `${found.kind}: ${text}`,
  ].join('\n');
}
