/**
 * A search computes with the model's small constants, and a program with those of the settings:
 *
 *     tokens := (clock - last) * Rate      \* overflows with `Rate: 12500` while `last` is 0, but not with `Rate = 1`
 *
 * This rule estimates each arithmetic expression twice (magnitudes.ts), with the model's values and with the real ones. It
 * doubts those that only the real ones take beyond 2^53. A check with the real value ends the doubt, since its searches then decide.
 */
import { isExpression } from '../../../compiler/internals.ts';
import type { Core } from '../../../compiler/internals.ts';
import type { RealValue } from '../../config/index.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { sentence } from '../restart-report.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { differingValues } from './load-sources.ts';
import { isArithmetic, Magnitudes, sourcesOf } from './magnitudes.ts';

type Estimate = (realValues: readonly RealValue[]) => Magnitudes;

export function realMagnitudeNotes(program: CheckedProgram): readonly Note[] {
  const values = differingValues(program);
  if (values.length === 0) return [];
  const sources = sourcesOf(program);
  const estimate: Estimate = (real) => new Magnitudes(program, sources, real);
  const inModel = estimate([]);
  const inProgram = estimate(values);
  const risky = program.expressions
    .filter(isExpression)
    .find((core) => isArithmetic(core) && overflows(inProgram, core) && !overflows(inModel, core));
  if (risky === undefined) return [];

  const texts = sentence(
    causesOf(risky, values, estimate).map(({ name, text }) => `${name} = ${text}`),
    (causes) =>
      `Assumed: the arithmetic at ${placeTextOf(risky.span)} stays below 2^53 with ${causes}, although the model has less. Check with the real value`,
  );
  return texts.map((text) => note('overflow', text));
}

function overflows(magnitudes: Magnitudes, core: Core): boolean {
  return magnitudes.of(core) > Number.MAX_SAFE_INTEGER;
}

/** Leaves out each value without which the expression still overflows. */
function causesOf(core: Core, values: readonly RealValue[], estimate: Estimate): readonly RealValue[] {
  let causes = values;
  for (const name of new Set(values.map((value) => value.name))) {
    const others = causes.filter((value) => value.name !== name);
    if (overflows(estimate(others), core)) causes = others;
  }
  return causes;
}
