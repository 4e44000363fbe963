/** Judges the checker's verdicts on a random temporal model by those of TLC. */
import { expect } from 'vitest';
import { checkModel } from '../../../checker/index.ts';
import type { CheckOptions, SpecTexts } from '../../../checker/index.ts';
import { outcomeOf } from '../model-files.ts';
import { drawFrom } from '../model/rows/random-algorithms.ts';
import { expectReplay, prepared } from '../reduction/compare.ts';
import { answerOf } from './answers.ts';
import { randomTemporalModel } from './random-temporal.ts';
import type { TemporalModel } from './random-temporal.ts';

/** The number of seeds whose answers are recorded. */
export const recordedTemporalModels = 200;

export function temporalModelOf(seed: number): TemporalModel {
  return randomTemporalModel(drawFrom(seed));
}

/** TLC's answers for a model as it is, and without its VIEW and SYMMETRY. */
export interface TlcVerdicts {
  readonly merged: string;
  readonly unmerged: string;
}

/**
 * - `agrees`: all three verdicts are the same.
 * - `TLC is wrong`: the checker has the verdict that TLC gives only when it merges no states.
 */
export type Agreement = 'agrees' | 'TLC is wrong';

const verdictIn = (answer: string): string => answer.replace(/ \d+$/, '');

/** Fails unless the checker has the verdict of TLC without VIEW and SYMMETRY. Each trace must replay. */
export async function judge(
  model: TemporalModel,
  tlc: TlcVerdicts,
  options: CheckOptions & Pick<SpecTexts, 'optimize'> = {},
): Promise<Agreement> {
  const { 'Root.tla': spec = '', 'Root.cfg': config = '' } = model.files;
  const { optimize, ...checkOptions } = options;
  const own = prepared({ spec, config, optimize });
  const { report } = await checkModel(own, checkOptions);
  const context = [spec, config, report.message, ...report.notes, JSON.stringify({ tlc, options })].join(
    '\n',
  );
  if (report.result === 'property') expectReplay(own, report);
  const answer = answerOf(outcomeOf(report), '');
  // With both, TLC may count a class more than once.
  const hasSameClasses = !model.hidesTooMuch && !(model.hasView && model.hasSymmetry);
  if (verdictIn(answer) === verdictIn(tlc.merged) && hasSameClasses) expect(answer, context).toBe(tlc.merged);
  expect(verdictIn(answer), context).toBe(verdictIn(tlc.unmerged));
  return verdictIn(answer) === verdictIn(tlc.merged) ? 'agrees' : 'TLC is wrong';
}
