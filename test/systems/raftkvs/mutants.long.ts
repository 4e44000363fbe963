import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SimulationFailure } from 'mpcal-ts/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { edited, wholeSpec } from '../../specs/compiled-spec.ts';
import { raftkvsMutants, usualTurmoil } from '../../specs/mutants/raftkvs.ts';
import { installSmallBuild } from './small-build.ts';
import { simulateTurmoil } from './turmoil-spec.ts';
import { turmoils } from './turmoil.ts';

/** A scenario observes these properties itself. Only the others need validation, which takes most of the time. */
const observed = ['Progress', 'Linearizability', 'NoEarlyExpiry', 'ExactWatches', 'OneHolder'];

function violatedIn(failure: unknown): string {
  if (!(failure instanceof SimulationFailure)) throw failure;
  if (failure.code === 'NO_PROGRESS') return 'Progress';
  if (failure.message.includes('not linearizable')) return 'Linearizability';
  return /(?:violates the invariant|The run breaks) (\w+)/u.exec(failure.message)?.[1] ?? failure.message;
}

describe('the simulation catches a mutant that no model catches', () => {
  for (const { name, defect, edits, caughtBy, under = usualTurmoil, isCaughtElsewhere } of raftkvsMutants) {
    if (isCaughtElsewhere !== true) continue;
    it(`${name}: ${defect}`, async () => {
      const text = edits.reduce(
        (whole, [find, replace]) => edited(whole, find, replace),
        wholeSpec('raftkvs'),
      );
      const directory = mkdtempSync(join(tmpdir(), 'mpcal-ts-mutant-'));
      onTestFinished(() => rmSync(directory, { recursive: true }));
      onTestFinished(await installSmallBuild(text));
      const isObserved = caughtBy.every((property) => observed.includes(property));
      const options = {
        seeds: 30,
        faults: [],
        maxSteps: 30_000,
        directory,
        ...(isObserved && { spec: false as const }),
      };
      const violated = await simulateTurmoil(text, turmoils[under], options).then(
        () => 'nothing',
        violatedIn,
      );
      expect(caughtBy).toContain(violated);
    });
  }
});
