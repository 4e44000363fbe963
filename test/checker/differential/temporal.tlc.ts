/**
 * Compares the checker with the TLC in TLA2TOOLS_JAR on random temporal models. COUNT, SEED and TLC_CACHE are as in
 * live.tlc.ts.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { digestOf, recordingOf } from './answers.ts';
import { isRecentTlc, tlcAnswers } from './ask-tlc.ts';
import { judge, recordedTemporalModels, temporalModelOf } from './temporal-verdicts.ts';
import type { Agreement, TlcVerdicts } from './temporal-verdicts.ts';

const scratch = mkdtempSync(join(tmpdir(), 'tlc-'));
afterAll(() => rmSync(scratch, { recursive: true }));

describe.runIf(isRecentTlc())('random temporal models', () => {
  const first = Number(process.env['SEED'] ?? 1);
  const count = Number(process.env['COUNT'] ?? recordedTemporalModels);
  const seeds = Array.from({ length: count }, (_, index) => first + index);
  const verdicts = new Map<number, TlcVerdicts>();
  const tally: Partial<Record<Agreement, number>> = {};

  beforeAll(() => {
    const cache = process.env['TLC_CACHE'] ?? scratch;
    const models = seeds.map(temporalModelOf);
    const merged = tlcAnswers(
      models.map(({ files }) => files),
      cache,
    );
    const unmerged = tlcAnswers(
      models.map((model) => model.unmerged),
      cache,
    );
    seeds.forEach((seed, index) =>
      verdicts.set(seed, { merged: merged[index] ?? '', unmerged: unmerged[index] ?? '' }),
    );
    if (process.env['MPCAL_REWRITE_GOLDEN'] === undefined) return;
    const lines = models.map(
      ({ files }, index) => `${[seeds[index], digestOf(files), merged[index], unmerged[index]].join('\t')}\n`,
    );
    writeFileSync(recordingOf('temporal'), lines.slice(0, recordedTemporalModels).join(''));
  }, 0);
  afterAll(() => console.log(`Seeds ${first} to ${first + count - 1}:`, tally));

  it.each(seeds)(
    "get TLC's verdict, also without optimisations and in early checks: seed %i",
    async (seed) => {
      const model = temporalModelOf(seed);
      const tlc = verdicts.get(seed) as TlcVerdicts;
      const agreement = await judge(model, tlc);
      tally[agreement] = (tally[agreement] ?? 0) + 1;
      await judge(model, tlc, { optimize: false });
      await judge(model, tlc, { firstLivenessCheck: 1 });
    },
  );
});
