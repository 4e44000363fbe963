import { describe, expect, it } from 'vitest';
import { edited, loadCompiled, wholeSpec } from '../compiled-spec.ts';
import type { RaftkvsModule } from './cluster.ts';
import { mutants } from './mutants.ts';
import { violatedIn } from './trials.ts';

const seeds = 400;

describe('the simulation catches the mutant', () => {
  const text = wholeSpec('raftkvs');
  for (const { name, defect, edits, caughtBy, under = 'partitions', from = 1 } of mutants) {
    it(`${name}: ${defect}`, { timeout: 120_000 }, async () => {
      const mutant = edits.reduce((result, [find, replace]) => edited(result, find, replace), text);
      const module = (await loadCompiled('raftkvs', mutant)) as RaftkvsModule;
      let violated: string | undefined;
      for (let seed = from; violated === undefined && seed < from + seeds; seed += 1) {
        violated = await violatedIn(module, under, seed);
      }
      expect(caughtBy).toContain(violated);
    });
  }
});
