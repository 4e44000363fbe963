/**
 * A model ends a loop of retries early, because its clock ends. A program goes on, and then this pause overflows at the 54th
 * attempt, although it has a cap:
 *
 *     due := clock + Min({Cap, 2^tries}); tries := tries + 1
 *
 * The rule names a counter in an exponent that no step compares with anything but 0. A deadline or another counter may still keep
 * it small, so the note does not doubt the verdict.
 */
import { constantOf } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { countersIn } from './counters.ts';
import { isComparison, operandsOf, operatorOf } from './data-flow.ts';

export function powerNotes(program: CheckedProgram): readonly Note[] {
  if (program.parametersWith('Clock').length === 0) return [];
  const exponents = program.expressions.flatMap((node) =>
    operatorOf(node) === '^' ? operandsOf(node).slice(1) : [],
  );
  if (exponents.length === 0) return [];
  const limited = program.expressions
    .filter((node) => isComparison(node) || operatorOf(node) === 'Min')
    .map(operandsOf)
    .filter((operands) => !operands.some((one) => constantOf(program.model.spec, one) === 0))
    .flat();
  const unlimited = [...countersIn(program).values()].filter(
    (count) => !limited.some((one) => count.carries(one)),
  );
  const exponent = exponents.find((one) => unlimited.some((count) => count.carries(one)));
  if (exponent === undefined) return [];
  const text = `Assumed: the exponent at ${placeTextOf(exponent.span)} stays small, although no step limits its counter. A power beyond 2^53 fails. Limit the exponent, and not only the result`;
  return [note('scope', text)];
}
