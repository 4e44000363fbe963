/**
 * A counter that starts at 0 soon catches up with the model's clock. A real clock is 1.8e12 ahead, so the first loop hardly
 * ends, and the second never waits:
 *
 *     while (last < clock) { last := last + 1; tokens := tokens + 1 }
 *     while (TRUE) { await clock >= next; next := next + Period }
 */
import type { Core } from '../../../compiler/internals.ts';
import { constantOf } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { isOrdering, operandsOf, operatorOf } from './data-flow.ts';
import { timesFrom } from './times.ts';

export function catchUpNotes(program: CheckedProgram): readonly Note[] {
  const clocks = program.parametersWith('Clock');
  const counters = clocks.length === 0 ? [] : countersOf(program);
  if (counters.length === 0) return [];
  const times = timesFrom(program, clocks, { inAnyUnit: true });
  for (const test of program.expressions.filter(isOrdering))
    for (const { local, increments } of counters) {
      const terms = operandsOf(test).flatMap((operand) => termsOf(program, operand));
      const counter = terms.find((term) => term.kind === 'name' && term.symbol === local);
      // A procedure may have put a time into it.
      if (counter === undefined || times.carries(counter)) continue;
      // Any other term may be a real time in the program, such as the constant in `clock >= Start + passed`.
      const others = terms.filter(
        (term) =>
          term !== counter &&
          term.kind !== 'integer' &&
          !increments.includes(constantOf(program.model.spec, term)),
      );
      if (others.length !== 1 || !times.carries(others[0] as Core)) continue;
      const text = `Assumed: the clock starts at 0, so that the counter in the test at ${placeTextOf(test.span)} can catch up with it. A real clock counts the milliseconds since 1970. Start that counter at the clock, as in \`last = clock\``;
      return [note('short-clock', text)];
    }
  return [];
}

/** A local that starts at a literal or at its first increment, and only changes by constants. */
interface Counter {
  readonly local: object;
  readonly increments: readonly unknown[];
}

function countersOf(program: CheckedProgram): readonly Counter[] {
  return program.initialLocals.flatMap(([local, initial]) => {
    const increments = program.steps.flatMap((step) => {
      if (step.kind !== 'set' || step.target !== local) return [];
      const [left, right] = operatorOf(step.value) === '+' ? operandsOf(step.value) : [];
      const isUpdate = left?.kind === 'name' && left.symbol === local;
      return [isUpdate ? constantOf(program.model.spec, right as Core) : undefined];
    });
    const counts = increments.length > 0 && !increments.includes(undefined);
    const startsLow =
      initial.kind === 'integer' || increments.includes(constantOf(program.model.spec, initial));
    return startsLow && counts ? [{ local, increments }] : [];
  });
}

/** The terms of a sum or a difference, without their constant factors. */
function termsOf(program: CheckedProgram, core: Core): readonly Core[] {
  const operator = operatorOf(core) ?? '';
  const operands = operandsOf(core);
  if (['+', '-'].includes(operator)) return operands.flatMap((operand) => termsOf(program, operand));
  const varying = operands.filter((operand) => constantOf(program.model.spec, operand) === undefined);
  return operator === '*' && varying.length === 1 ? termsOf(program, varying[0] as Core) : [core];
}
