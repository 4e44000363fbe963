/**
 * Compares the checker with the pcal.trans and TLC in TLA2TOOLS_JAR, which must be from 2026 or later. COUNT and SEED
 * choose the models. TLC_CACHE names a folder that keeps the translations and TLC's output between runs.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { digestOf, kinds, ownAnswer, recordingOf } from './answers.ts';
import { isRecentTlc, tlcAnswers } from './ask-tlc.ts';
import { algorithmCases } from './cases.ts';

const scratch = mkdtempSync(join(tmpdir(), 'tlc-'));
afterAll(() => rmSync(scratch, { recursive: true }));

const isRecent = isRecentTlc();

it.runIf(isRecent)('TLC confirms the answers of the small algorithms', () => {
  const answers = tlcAnswers(
    algorithmCases.map(({ files }) => files),
    scratch,
  );
  expect(algorithmCases.map((each, index) => ({ ...each, answer: answers[index] }))).toEqual(algorithmCases);
});

describe.runIf(isRecent).each(kinds)('random $kind', ({ kind, recorded, make }) => {
  const first = Number(process.env['SEED'] ?? 1);
  const seeds = Array.from(
    { length: Number(process.env['COUNT'] ?? 2 * recorded) },
    (_, index) => first + index,
  );
  let answers: readonly string[] = [];

  beforeAll(() => {
    answers = tlcAnswers(seeds.map(make), process.env['TLC_CACHE'] ?? scratch);
    if (process.env['MPCAL_REWRITE_GOLDEN'] === undefined) return;
    // Large models would take most of the time of `make test`.
    const lines = seeds.flatMap((seed, index) =>
      /^large|^ok \d{3}/.test(answers[index] ?? '')
        ? []
        : [`${seed}\t${digestOf(make(seed))}\t${answers[index]}\n`],
    );
    writeFileSync(recordingOf(kind), lines.slice(0, recorded).join(''));
  }, 0);

  it.each(seeds)("get TLC's answer: seed %i", async (seed) => {
    const files = make(seed);
    expect(await ownAnswer(files), Object.values(files).join('\n')).toBe(answers[seed - first]);
  });
});
