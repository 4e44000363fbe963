import { expect } from 'vitest';
import type { CheckOptions, CheckReport } from '../../../checker/index.ts';
import { checkModel } from '../../../checker/index.ts';
import { expectReplay, prepared } from './compare.ts';
import type { RandomSpec } from './random-spec.ts';

export interface Case extends Pick<RandomSpec, 'restarts' | 'durable' | 'assumptions'> {
  readonly body: string;
  /** The invariant. */
  readonly inv?: string;
  /** Definitions before the invariant. */
  readonly helpers?: string;
  readonly units?: string;
  readonly config?: string;
  /** Those to extend beside the usual ones. */
  readonly modules?: string;
}

export function modelOf({
  body,
  inv = 'TRUE',
  helpers = '',
  units = '',
  config = '',
  modules = 'Naturals',
  ...options
}: Case): ReturnType<typeof prepared> {
  const spec = `---- MODULE Spec ----
EXTENDS Integers, Sequences, FiniteSets, TLC, ${modules}
CONSTANT Ids
(* --${body.includes('archetype') ? 'mpcal' : 'algorithm'} Spec { ${body} } *)
${helpers}
Inv == ${inv}
${units}
====`;
  const constants = 'CONSTANTS Ids = {one, two} defaultInitValue = defaultInitValue';
  return prepared({ ...options, spec, config: `SPECIFICATION Spec ${constants} INVARIANT Inv ${config}` });
}

/** Expects the result of the full search, and a trace that replays. */
export async function both(
  given: Case,
  options: CheckOptions = {},
): Promise<{ full: CheckReport; reduced: CheckReport }> {
  const model = modelOf(given);
  const { report: reduced } = await checkModel(model, { ...options, reduce: true });
  const { report: full } = await checkModel(model, options);
  expect([reduced.result, reduced.violated]).toEqual([full.result, full.violated]);
  expectReplay(model, reduced);
  return { full, reduced };
}

export const countsOf = async (given: Case): Promise<number[]> => {
  const { full, reduced } = await both(given);
  expect(full.result).toBe('ok');
  return [full.distinct, reduced.distinct];
};

export const resultOf = async (given: Case): Promise<string> => (await both(given)).reduced.result;
