import type { SpecMutant } from './mutant.ts';

export const counterMutants: readonly SpecMutant[] = [
  {
    name: 'counts_locally',
    defect: 'a node counts its own additions in a local',
    edits: [
      ['archetype ANode(ref counter) {', 'archetype ANode(ref counter) variable added = 0; {'],
      ['while (counter.added[self] < Times) {', 'while (added < Times) { added := added + 1;'],
    ],
    model: 'MC.cfg',
    mayRestart: true,
    caughtBy: ['NeverTooHigh'],
  },
];
