/** Finds the expressions that stand for a point in time. `clock + Ttl` does, but the duration `clock - start` does not. */
import type { Core } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, isComparison, operandsOf, operatorOf } from './data-flow.ts';

/** January 2027, in milliseconds since 1970. */
export const realTime = 1_800_000_000_000;

/** @param options With `inAnyUnit`, a quotient such as `clock \div 1000` is a time too. */
export function timesFrom(
  program: CheckedProgram,
  clocks: readonly ProgramParameter[],
  { inAnyUnit = false } = {},
): DataFlow {
  const isSumOrQuotientOfTime = (core: Core, flow: DataFlow): boolean | undefined => {
    const operator = operatorOf(core);
    if (inAnyUnit && operator === '\\div') return flow.carries(operandsOf(core)[0] as Core);
    return operator === '+' ? operandsOf(core).some((operand) => flow.carries(operand)) : undefined;
  };
  // A variable that has got a time once keeps it. So the flow must know that `start` holds a time before it first meets `clock - start`.
  const withoutDifferences = new DataFlow(program, { resources: clocks, decide: isSumOrQuotientOfTime });
  return new DataFlow(program, {
    resources: clocks,
    decide(core, flow) {
      if (operatorOf(core) !== '-') return isSumOrQuotientOfTime(core, flow);
      const times = operandsOf(core).filter((one) => withoutDifferences.carries(one) || flow.carries(one));
      return times.length === 1;
    },
  });
}

/** True if a step divides a time, or takes its remainder. The result changes if all times shift by the same amount. */
export function dividesTime(program: CheckedProgram): boolean {
  const times = timesFrom(program, program.parametersWith('Clock'));
  return program.expressions.some(
    (node) => ['\\div', '%'].includes(operatorOf(node) ?? '') && times.carries(operandsOf(node)[0] as Core),
  );
}

/** True if a step has an interval such as `0..clock`, which holds each millisecond since 1970. */
export function spansAllTimes(program: CheckedProgram): boolean {
  const times = timesFrom(program, program.parametersWith('Clock'), { inAnyUnit: true });
  return program.expressions.some((node) => {
    const [low, high] = operatorOf(node) === '..' ? operandsOf(node) : [];
    return low?.kind === 'integer' && high !== undefined && times.carries(high);
  });
}

/** The names of the archetypes' locals and arguments that get neither a time nor the difference of two. Their fields may still hold one. */
export function variablesWithoutTimes(program: CheckedProgram): readonly string[] {
  const times = timesFrom(program, program.parametersWith('Clock'), { inAnyUnit: true });
  const durations = new DataFlow(program, {
    decide: (core) =>
      operatorOf(core) === '-' ? operandsOf(core).every((one) => times.carries(one)) : undefined,
  });
  return variablesExcept(program, (holder) => times.reaches(holder) || durations.reaches(holder));
}

/** Those of them whose values are in no way computed from a time. A time may still decide which value they get. */
export function variablesApartFromClocks(program: CheckedProgram): readonly string[] {
  const computed = new DataFlow(program, {
    resources: program.parametersWith('Clock'),
    decide(core, flow) {
      if (isComparison(core)) return false;
      return operandsOf(core).some((operand) => flow.carries(operand)) || undefined;
    },
  });
  return variablesExcept(program, (holder) => computed.reaches(holder));
}

function variablesExcept(program: CheckedProgram, getsTime: (holder: object) => boolean): readonly string[] {
  const { bySymbol } = program.model.spec.layout;
  const locals = program.initialLocals.flatMap(([local]) =>
    getsTime(local) ? [] : (bySymbol.get(local) ?? []),
  );
  const shared = program.parameters.map(({ variable }) => variable).filter((one) => !getsTime(one));
  return [...locals, ...shared].map(({ name }) => name);
}
