import { expect, it, onTestFinished, vi } from 'vitest';
import { SendBuffer } from '../../runtime/net/mail.ts';
import { itInBulk, sized } from '../bulk.ts';
import { Campaign, explain, pairsOf, resourcesOf } from './campaign.ts';
import { compare } from './compare.ts';
import { kinds } from './grammar/kinds.ts';
import { randomSystem } from './grammar/random-system.ts';
import { shrink } from './grammar/shrink.ts';
import { specText } from './grammar/spec-text.ts';
import { blockText, statement } from './grammar/system.ts';
import type { System } from './grammar/system.ts';
import { Host } from './running/host.ts';

const seeds = (count: number): number[] => Array.from({ length: count }, (_, place) => place + 1);

it('the checker and the program agree on random systems', { timeout: 900_000 }, async () => {
  const campaign = new Campaign();
  const slice = seeds(sized(2, 60));
  for (const seed of slice) {
    const difference = await campaign.add(seed);
    if (difference !== undefined) expect.fail(await explain(seed, difference));
  }
  expect(campaign.passed).toBeGreaterThanOrEqual(slice.length / 3);
});

itInBulk('draws every pair of resources', () => {
  const pairs = seeds(25_000).flatMap((seed) => pairsOf(resourcesOf(randomSystem(seed))));
  expect(new Set(pairs)).toEqual(new Set(pairsOf(Object.keys(kinds))));
});

const body = [statement('a1 := 1;'), statement('either { § } or { § };', [statement('r0 := a1;')], [])];
const sample: System = {
  processes: [
    {
      id: 1,
      life: 'durable',
      fairness: 'fair',
      hasParameter: true,
      sections: [{ label: 's1_0', body, isCalled: true }],
    },
  ],
  variables: [{ name: 'r0', kind: 'Persistent', variant: 0, form: 'global' }],
  claim: { kind: 'termination', ids: [1] },
  restarts: 1,
  rounds: 1,
};

function pretendToEndAt(label: string, a1: number): void {
  const spy = vi.spyOn(Host.prototype, 'standingOf').mockResolvedValue({ label, variables: { a1, b1: 0 } });
  onTestFinished(() => spy.mockRestore());
}

it('notices a program that stops where the model goes on', async () => {
  pretendToEndAt('s1_0', 0);
  expect(await compare(sample, 1)).toMatchObject({ verdict: 'passed', difference: { kind: 'hangs' } });
});

it('notices a program that ends in a state which the model lacks', async () => {
  pretendToEndAt('Done', 0);
  expect(await compare(sample, 1)).toMatchObject({ verdict: 'passed', difference: { kind: 'unreachable' } });
});

/** Process 1 sends one message in the model, and twelve under stress. */
const stream: System = {
  ...sample,
  processes: [
    {
      id: 1,
      life: 'durable',
      fairness: 'fair',
      sections: [
        {
          label: 's1_0',
          body: [
            { ...statement('r0[2] := [from |-> 1];'), stressedText: 'r0[2] := [from |-> 1, tag |-> lap1];' },
          ],
        },
      ],
    },
    {
      id: 2,
      life: 'volatile',
      fairness: 'fair',
      sections: [
        { label: 's2_0', body: [statement('while (TRUE) { with (v = r0[self]) { a2 := v.from; }; };')] },
      ],
    },
  ],
  variables: [{ name: 'r0', kind: 'TcpMailbox', variant: 0, form: 'global' }],
  restarts: 0,
  stress: {
    durableIds: [],
    addsTwin: false,
    joinsNodes: false,
    limit: 'messages',
    hasPadding: false,
    ballast: undefined,
  },
};

itInBulk('notices a sender whose full buffer never wakes it, which only stress shows', async () => {
  const spy = vi.spyOn(SendBuffer.prototype, 'subscribe').mockReturnValue(() => undefined);
  onTestFinished(() => spy.mockRestore());
  expect(await compare({ ...stream, stress: undefined }, 1)).toMatchObject({ difference: undefined });
  expect(await compare(stream, 1)).toMatchObject({ difference: { kind: 'not woken' } });
});

it('shrinks a system to the part that matters', async () => {
  const small = await shrink(sample, (system) => Promise.resolve(specText(system).includes('r0 :=')));
  expect(small).toMatchObject({ restarts: 0, processes: [{ life: 'volatile', hasParameter: false }] });
  expect(small.processes[0]?.sections.map((section) => blockText(section.body))).toEqual(['r0 := a1;']);
});
