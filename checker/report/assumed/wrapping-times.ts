/**
 * A remainder of the time starts again at 0, but the short clock of a model never gets that far. This wait ends in the
 * model, and hangs in the program once `last` is 59:
 *
 *     await Minute(clock) > last; last := Minute(clock)
 *
 * So does `Minute(clock) >= last + 1`. The same test in an `if`, in an `either` or beside `\/`, may be the spec's way to
 * notice the wrap. So only the conjuncts of an `await` give a doubt. Any other test of which remainder is larger gets a note.
 */
import { anyCore, conjunctsOf, isExpression, stepsWithin } from '../../../compiler/internals.ts';
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import { constantOf, nodesBehind } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { fieldsSetBy } from './assignments.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, isComparison, isOrdering, operandsOf, operatorOf } from './data-flow.ts';
import { isSum, termsOf, termsOfComparison } from './sums.ts';
import type { Term } from './sums.ts';
import { timesFrom } from './times.ts';

export function wrappingTimeNotes(program: CheckedProgram): readonly Note[] {
  const clocks = program.parametersWith('Clock');
  if (clocks.length === 0) return [];
  if (!program.expressions.some((node) => operatorOf(node) === '%')) return [];
  const times = timesFrom(program, clocks, { inAnyUnit: true });
  const remainders = remaindersOf(times, program);
  const tests = program.expressions
    .filter(isExpression)
    .filter((core) => ordersRemainders(core, times, remainders));

  const wait = conditionsOfWaits(program).find(
    (core) => tests.includes(core) && missesWrap(core, remainders, program),
  );
  if (wait !== undefined) {
    const text = `Assumed: a remainder of the time gets past a stored one (${placeTextOf(wait.span)}). A real one starts again at 0, so it never passes its last value. Compare the times without %, or wait until the two differ`;
    return [note('short-clock', text)];
  }
  const [test] = tests;
  if (test === undefined) return [];
  const text = `Assumed: the test at ${placeTextOf(test.span)} still works when a remainder of the time starts again at 0. Check with a small divisor, and a clock that runs past it`;
  return [note('scope', text)];
}

function remaindersOf(times: DataFlow, program: CheckedProgram): DataFlow {
  return new DataFlow(program, {
    decide(core, flow) {
      if (operatorOf(core) === '%') return times.carries(operandsOf(core)[0] as Core);
      if (!isSum(core)) return undefined;
      // `clock - (clock % 60)` is a rounded time, which never starts again.
      const terms = termsOf(core, 1).map((term) => term.core);
      return terms.some((term) => flow.carries(term)) && !terms.some((term) => times.carries(term));
    },
  });
}

/** True for a test of which of two remainders is larger, whatever it adds to them. */
function ordersRemainders(core: Core, times: DataFlow, remainders: DataFlow): boolean {
  if (!isOrdering(core)) return false;
  const terms = termsOfComparison(core);
  const others = terms.filter((term) => !remainders.carries(term.core));
  return terms.length - others.length === 2 && !others.some((term) => times.carries(term.core));
}

/** The conjuncts of the `await`s that no `either` can avoid. */
function conditionsOfWaits({ steps }: CheckedProgram): readonly Core[] {
  const inBranches = new Set(stepsWithin(steps.filter(({ kind }) => kind === 'either')));
  return steps
    .filter((step) => !inBranches.has(step))
    .flatMap((step) => (step.kind === 'await' ? conjunctsOf(step.condition) : []));
}

/** True if the wait needs a remainder to get past a stored one, which may be the last of its round. */
function missesWrap(core: Core, remainders: DataFlow, program: CheckedProgram): boolean {
  const terms = termsOfComparison(core);
  const compared = terms.filter((term) => remainders.carries(term.core));
  return compared.some(({ core: operand, sign }) => {
    if (!onlyFollowsRemainder(operand, core, remainders, program)) return false;
    // `Minute(clock) >= last` holds again in the next round. It does not if the wait or an assignment adds to `last`.
    const isStrict = operatorOf(core) === '<' || operatorOf(core) === '>';
    const awaited = compared.find((term) => term.core !== operand) as Term;
    const leadOver = (value: Core): number => (sign < 0 ? leadOf(awaited.core, value, program) : 0);
    return valuesOf(operand, program)
      .map((value) => offsetOf([...terms, ...termsOf(value, sign)], remainders, program) + leadOver(value))
      .some((offset) => offset < 0 || (isStrict && offset === 0));
  });
}

/** The sum of the terms that are no remainders. One whose value is not known counts as 1. */
function offsetOf(terms: readonly Term[], remainders: DataFlow, { model }: CheckedProgram): number {
  return terms
    .filter(({ core }) => !remainders.carries(core))
    .reduce((sum, { core, sign }) => sum + sign * Number(constantOf(model.spec, core) ?? 1), 0);
}

/** How much larger one remainder can get than another: 58 for `clock % 60` and `clock % 2`. It is 0 if that is not known. */
function leadOf(one: Core, other: Core, { model: { spec } }: CheckedProgram): number {
  const [divisor, otherDivisor] = [one, other].map((core) => {
    const remainders = nodesBehind(spec, [core]).filter((node) => operatorOf(node) === '%');
    return remainders.length === 1
      ? constantOf(spec, operandsOf(remainders[0] as Core)[1] as Core)
      : undefined;
  });
  return typeof divisor === 'number' && typeof otherDivisor === 'number' ? divisor - otherDivisor : 0;
}

/** True if the steps set a local or a part of one, but only to a plain remainder, and compare it only in the wait. Anything else may handle the wrap. */
function onlyFollowsRemainder(
  stored: Core,
  wait: Core,
  remainders: DataFlow,
  program: CheckedProgram,
): boolean {
  const local = localOf(stored);
  const values = valuesOf(stored, program);
  const isPlain = (value: Core): boolean =>
    remainders.carries(value) && !nodesBehind(program.model.spec, [value]).some(isComparison);
  const testsLocal = (node: CoreArgument): boolean =>
    isComparison(node) && anyCore(node as Core, (part) => part.kind === 'name' && part.symbol === local);
  return (
    values.length > 0 &&
    values.every(isPlain) &&
    !program.expressions.some((node) => node !== wait && testsLocal(node))
  );
}

/** The name in `last`, `last.minute` or `last[job]`. */
function localOf(stored: Core): object | undefined {
  if (stored.kind === 'field') return localOf(stored.record);
  if (stored.kind === 'functionApplication') return localOf(stored.function);
  return stored.kind === 'name' ? stored.symbol : undefined;
}

/** What the steps put into such a place. */
function valuesOf(stored: Core, program: CheckedProgram): readonly Core[] {
  const local = localOf(stored);
  const wholes = program.steps.flatMap((step) =>
    step.kind === 'set' && step.target === local ? [step.value] : [],
  );
  if (stored.kind === 'name') return wholes;
  if (stored.kind !== 'field') return wholes.flatMap(newElementsOf);
  const fields = nodesBehind(program.model.spec, wholes).filter(isExpression).flatMap(fieldsSetBy);
  return fields.flatMap(([name, value]) => (name === stored.name ? [value] : []));
}

function newElementsOf(table: Core): readonly Core[] {
  if (table.kind === 'except') return table.updates.map(({ value }) => value);
  return [table.kind === 'function' ? table.body : table];
}
