/**
 * With `NewClock(2)`, the test `clock - start > 2` is false in every state of the model, and true in the program a little
 * later. If the test is part of an expression, all code runs, and no coverage shows the gap.
 *
 * This rule finds the comparisons of a time with a constant beyond the clock's end. unreached/late-failures.ts looks for the
 * delays that are computed, or that only exceed the end together.
 */
import { isExpression } from '../../../compiler/internals.ts';
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import { asClock } from '../../model/machine/clocks.ts';
import { constantOf, nodesBehind } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, isOrdering, operandsOf, operatorOf } from './data-flow.ts';
import { timesFrom } from './times.ts';

/** `a > b` and `a <= b` change one tick later than `a >= b` and `a < b`. */
const changingAfterEqual: readonly unknown[] = ['>', '<=', '=<', '\\leq'];
/** The kinds of expression that give a stored value. */
const holding: readonly unknown[] = ['name', 'temporary', 'field'];

export function clockEndNotes(program: CheckedProgram): readonly Note[] {
  const clocks = program.parametersWith('Clock');
  const ends = clocks.flatMap((clock) =>
    program.initialElementsOf(clock, clock.parameter.arity).flatMap(([, state]) => asClock(state)?.end ?? []),
  );
  if (ends.length === 0) return [];
  const end = Math.max(...ends);
  const times = timesFrom(program, clocks, { inAnyUnit: true });
  const sums = new DataFlow(program, { decide: (core) => operatorOf(core) === '+' || undefined });
  for (const node of program.expressions.filter(isOrdering)) {
    const change = timeOfChange(program, times, sums, node);
    if (change === undefined || change <= end) continue;
    const text = `Never changed: the test at ${placeTextOf(node.span)} needs the time ${change}, but the clock ends at ${end}. Raise that end`;
    return [note('short-clock', text)];
  }
  return [];
}

/** The earliest time at which a comparison such as `clock >= start + 5` can change. Undefined for any other form. */
function timeOfChange(
  program: CheckedProgram,
  times: DataFlow,
  sums: DataFlow,
  comparison: CoreArgument,
): number | undefined {
  const { spec } = program.model;
  const [left, right] = operandsOf(comparison) as readonly [Core, Core];
  /** A count such as `Len(Recent(hits, now))` uses a time too, but does not grow with it. */
  const hasTime = (core: Core): boolean => {
    if (times.carries(core)) return true;
    if (core.kind === 'let') return hasTime(core.body);
    const definition = program.definitionUsedBy(core);
    if (definition?.kind === 'operator')
      return isSum(definition.body) && operandsOf(definition.body).some((part) => times.carries(part));
    return isSum(core) && operandsOf(core).some(hasTime);
  };
  /** The constant part of a sum. */
  const offsetOf = (core: Core): number => {
    const value = constantOf(spec, core);
    if (typeof value === 'number') return value;
    const [first = 0, second = 0] = isSum(core) ? operandsOf(core).map(offsetOf) : [];
    return operatorOf(core) === '-' ? first - second : first + second;
  };
  const isScaled = nodesBehind(spec, [left, right]).some(
    (node) => operatorOf(node) === '*' && isExpression(node) && constantOf(spec, node) === undefined,
  );
  const difference = offsetOf(right) - offsetOf(left);
  const growing = difference > 0 ? left : right;
  // After `until := clock + Ttl`, that variable may exceed the clock's end, so `until - clock > Margin` needs no later time.
  const hasHeadStart = nodesBehind(spec, [growing]).some(
    (node) => isExpression(node) && holding.includes(node.kind) && sums.carries(node),
  );
  const unit = unitOf(program, growing);
  if (isScaled || hasHeadStart || unit === undefined || difference === 0 || !hasTime(growing))
    return undefined;
  const isLate = changingAfterEqual.includes(operatorOf(comparison)) === difference > 0;
  return unit * (Math.abs(difference) + (isLate ? 1 : 0));
}

/** The ticks of the clock that raise an expression by 1, such as 1000 for `clock \div 1000`. Undefined if that is not plain. */
function unitOf({ model: { spec } }: CheckedProgram, core: Core): number | undefined {
  const quotients = nodesBehind(spec, [core]).filter(
    (node) => operatorOf(node) === '\\div' && isExpression(node) && constantOf(spec, node) === undefined,
  );
  const divisors = new Set(quotients.map((node) => constantOf(spec, operandsOf(node)[1] as Core)));
  const hasOffset = nodesBehind(spec, quotients.flatMap(operandsOf)).some((node) => operatorOf(node) === '+');
  if (quotients.length === 0) return 1;
  const [divisor] = divisors;
  return divisors.size === 1 && typeof divisor === 'number' && !hasOffset ? divisor : undefined;
}

function isSum(core: Core): boolean {
  return ['+', '-'].includes(operatorOf(core) ?? '');
}
