import { describe, expect, it } from 'vitest';
import { bindingFaults } from './bindings/faults.ts';
import { scenarios } from './bindings/scenarios.ts';
import type { SystemName } from './bindings/scenarios.ts';
import { trialOf } from './bindings/trial.ts';
import { expectationOf, isCheck } from './bindings/verdicts.ts';

// `make conformance` asserts all verdicts with all seeds. It alone has the time for raftkvs and for busy loops.
const systems: readonly SystemName[] = (Object.keys(scenarios) as SystemName[]).filter(
  (system) => system !== 'raftkvs',
);
const fewSeeds = 5;

describe('correct bindings pass', () => {
  it.each(systems)('in %s', async (system) => {
    expect((await trialOf(system, undefined, fewSeeds)).failure).toBeUndefined();
  });
});

const cases = Object.values(bindingFaults)
  .flat()
  .map((fault) => [fault[0], fault[1], fault[2], expectationOf(fault)] as const)
  .filter(([system, , , verdict]) => systems.includes(system) && verdict !== 'step limit');

describe('a faulty binding is caught', () => {
  it.each(cases.filter(([, , , verdict]) => isCheck(verdict)))(
    'in %s: %s',
    async (system, _, flaw, check) => {
      expect((await trialOf(system, flaw)).caughtBy).toContain(check);
    },
  );
});

describe('a faulty binding is not caught', () => {
  it.each(cases.filter(([, , , verdict]) => !isCheck(verdict)))('in %s: %s', async (system, _, flaw) => {
    expect((await trialOf(system, flaw, fewSeeds)).failure).toBeUndefined();
  });
});
