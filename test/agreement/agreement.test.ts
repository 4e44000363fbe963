import { expect, it, onTestFinished, vi } from 'vitest';
import { itInBulk, sized } from '../bulk.ts';
import { Campaign, explain, pairsOf, resourcesOf, systemOf } from './campaign.ts';
import { compare } from './compare.ts';
import { Host } from './host.ts';
import { kinds } from './kinds.ts';
import { shrink } from './shrink.ts';
import { specText } from './spec-text.ts';
import { blockText, statement } from './system.ts';
import type { System } from './system.ts';

const seeds = (count: number): number[] => Array.from({ length: count }, (_, place) => place + 1);

it('the checker and the program agree on random systems', { timeout: 900_000 }, async () => {
  const [campaign, count] = [new Campaign(), sized(6, 120)];
  for (const seed of seeds(count)) {
    const difference = await campaign.add(seed);
    if (difference !== undefined) expect.fail(await explain(seed, difference));
  }
  expect(campaign.verdicts.get('ok')).toBeGreaterThanOrEqual(count / 3);
});

itInBulk('draws every pair of resources', () => {
  const pairs = seeds(5000).flatMap((seed) => pairsOf(resourcesOf(systemOf(seed))));
  expect(new Set(pairs)).toEqual(new Set(pairsOf(Object.keys(kinds))));
});

const body = [statement('a1 := 1;'), statement('either { § } or { § };', [statement('r0 := a1;')], [])];
const sample: System = {
  nodes: [1],
  processes: [
    {
      id: 1,
      node: 1,
      life: 'durable',
      hasTwin: false,
      hasParameter: true,
      sections: [{ label: 's1_0', body, isCalled: true }],
    },
  ],
  variables: [{ name: 'r0', kind: 'Persistent', variant: 0, form: 'global' }],
  restarts: 1,
  forbidden: [],
};

it('notices a program that stops where the model goes on', async () => {
  const spy = vi
    .spyOn(Host.prototype, 'standingOf')
    .mockResolvedValue({ label: 's1_0', variables: { a1: 0, b1: 0 } });
  onTestFinished(() => spy.mockRestore());
  expect(await compare(sample, 1)).toMatchObject({ verdict: 'ok', difference: { kind: 'stuck' } });
});

it('shrinks a system to the part that matters', async () => {
  const small = await shrink(sample, (system) => Promise.resolve(specText(system).includes('r0 :=')));
  expect(small).toMatchObject({ restarts: 0, processes: [{ life: 'volatile', hasParameter: false }] });
  expect(small.processes[0]?.sections.map((section) => blockText(section.body))).toEqual(['r0 := a1;']);
});
