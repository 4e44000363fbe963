/** Finds the numbers that a program counts up. */
import { isExpression } from '../../../compiler/internals.ts';
import type { Core } from '../../../compiler/internals.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, operandsOf, operatorOf } from './data-flow.ts';

/** The sums whose result returns as their own operand, as in `tries := tries + 1`, each with the flow of that result. */
export function countersIn(program: CheckedProgram): ReadonlyMap<Core, DataFlow> {
  const sums = new Map<Core, DataFlow>();
  for (const sum of program.expressions.filter(isExpression).filter((node) => operatorOf(node) === '+')) {
    const oldValue = operandsOf(sum).find(({ kind }) => kind === 'atSign');
    const results = resultsOf(program, (core) => core === sum || core === oldValue);
    if (operandsOf(sum).some((one) => results.carries(one))) sums.set(sum, results);
  }
  return sums;
}

/** Follows the values of some expressions, also through arithmetic. */
export function resultsOf(program: CheckedProgram, isSource: (core: Core) => boolean): DataFlow {
  return new DataFlow(program, {
    decide(core, flow) {
      if (isSource(core)) return true;
      const isArithmetic = ['+', '-', '*', '\\div'].includes(operatorOf(core) ?? '');
      return isArithmetic ? operandsOf(core).some((one) => flow.carries(one)) : undefined;
    },
  });
}
