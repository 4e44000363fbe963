/** The model's clock starts at 0, and is the same on all nodes. A real one counts the milliseconds since 1970, on each machine. */
import { anyCore, hasBehaviour, stepExpressions } from '../../../compiler/internals.ts';
import type { Core, CoreArgument, LoweredArchetype, Span, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { constantOf } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { allStepsOf, initialExpressionsOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, isComparison, isOrdering, operandsOf, operatorOf } from './data-flow.ts';
import { termsOf, termsOfComparison } from './sums.ts';
import type { Term } from './sums.ts';
import { timesFrom } from './times.ts';

const divisions: readonly unknown[] = ['\\div', '%'];
const arithmetic: readonly unknown[] = ['+', '-', '*', '\\div', '..'];
/** Times this, a time of this century exceeds the largest integer, 2^53. */
const overflowingFactor = 5000;

/**
 * A difference between the clocks of two nodes shows if a time travels from one to the other, for example as a deadline in a
 * message, or if both act at an agreed time. A process that measures only durations on its own clock cannot notice it.
 */
export function clockSkewNotes(program: CheckedProgram): readonly Note[] {
  const clocks = program.parametersWith('Clock');
  return [...new Set(clocks.map(({ variable }) => variable))].flatMap((variable) => {
    const own = clocks.filter((one) => one.variable === variable);
    if (nodesWith(program, program.usersOf(own[0] as ProgramParameter)) < 2) return [];
    const assumption = (use: string, place: Span, remedy: string): string =>
      `Assumed: all nodes read the same time from ${variable.name}, and ${use} (${placeTextOf(place)}). The clocks of real machines differ. ${remedy}, or pass NewClock(...) to each instance to check any difference`;

    const stamps = stampsFrom(program, own);
    const sending = sendingOfTime(program, stamps);
    if (sending !== undefined)
      return [note('clock-skew', assumption('one sends it to another', sending, 'Send durations instead'))];

    const remedy = 'Let one node tell the others';
    const fixed = placeOnSeveralNodes(program, own, fixedTimeTest(program, own));
    if (fixed !== undefined)
      return [note('clock-skew', assumption('several act at a fixed time', fixed, remedy))];

    // Each node may well be given times of its own, and released checks of such specs must still pass.
    const kind = program.hasSettings ? 'clock-skew' : 'scope';
    const given = placeOnSeveralNodes(program, own, givenTimeTest(program, stamps));
    if (given === undefined) return [];
    return [note(kind, assumption('several act at a time that they are given', given, remedy))];
  });
}

/** The number of nodes that run one of the processes. */
function nodesWith({ model }: CheckedProgram, processes: readonly number[]): number {
  return (model.placement?.nodes ?? []).filter((node) => node.some((one) => processes.includes(one))).length;
}

/** Finds the values that tell a time: in any unit, or rounded as in `(clock \div 60) * 60`. */
function stampsFrom(program: CheckedProgram, clocks: readonly ProgramParameter[]): DataFlow {
  const times = timesFrom(program, clocks, { inAnyUnit: true });
  return new DataFlow(program, {
    resources: clocks,
    decide(core, stamps) {
      const operator = operatorOf(core);
      if (operator === '-' || operator === '\\div') return times.carries(core);
      if (operator !== '+' && operator !== '*') return undefined;
      return operandsOf(core).some((operand) => stamps.carries(operand));
    },
  });
}

/** The sender may have the time from another process of its node, and no clock itself. */
function sendingOfTime(program: CheckedProgram, times: DataFlow): Span | undefined {
  const crossesNodes = (step: Step, declaration: number): boolean =>
    program.writtenBy([step], declaration).some(({ model }) => hasBehaviour(model, 'crossesNodes'));
  return [...new Set(program.parameters.map(({ declaration }) => declaration))]
    .flatMap((declaration) =>
      program
        .bodiesOf(declaration)
        .flatMap(allStepsOf)
        .filter((step) => step.kind === 'write')
        .filter((step) => crossesNodes(step, declaration)),
    )
    .find(({ value }) => times.carries(value) || times.carriesInKey(value) || times.carriesInField(value))
    ?.span;
}

type ExpressionTest = (node: CoreArgument) => boolean;

/** The place of such an expression, if the users of the clock evaluate one on several nodes. */
function placeOnSeveralNodes(
  program: CheckedProgram,
  clocks: readonly ProgramParameter[],
  isWanted: ExpressionTest,
): Span | undefined {
  const uses = clocks.flatMap(({ declaration }) => {
    const expressions = program
      .bodiesOf(declaration)
      .flatMap((body) => [...allStepsOf(body).flatMap(stepExpressions), ...initialExpressionsOf(body)]);
    const use = program.unfoldings.nodesBehind(expressions).find(isWanted);
    return use === undefined ? [] : [{ declaration, span: use.span }];
  });
  const processes = uses.flatMap(({ declaration }) => program.processesOf(declaration));
  return nodesWith(program, processes) < 2 ? undefined : uses[0]?.span;
}

/**
 * Finds a test such as `clock >= call.request.until`, and the time left as in `call.request.until - clock`. The times of the
 * node's own clock do not cancel out in these. In `clock >= start + call.request.pause` they do, so that is a duration.
 */
function givenTimeTest(program: CheckedProgram, stamps: DataFlow): ExpressionTest {
  const given = givenValuesOf(program, stamps);
  const ownTimesIn = (terms: readonly Term[]): number =>
    terms
      .filter(({ core }) => stamps.carries(core) && !given.carries(core))
      .reduce((sum, { sign }) => sum + sign, 0);
  return (node) => {
    if (isComparison(node)) {
      const terms = termsOfComparison(node as Core);
      return ownTimesIn(terms) !== 0 && terms.some(({ core }) => given.carries(core));
    }
    const terms = operatorOf(node) === '-' ? termsOf(node as Core, 1) : [];
    return ownTimesIn(terms) < 0 && terms.some(({ core, sign }) => sign > 0 && given.carries(core));
  };
}

/** Finds the values that come from a resource, and in which no time of the clock has a part. A local may get both kinds. */
function givenValuesOf(program: CheckedProgram, stamps: DataFlow): DataFlow {
  return new DataFlow(program, {
    resources: program.parameters.filter(
      ({ model, variable }) => model !== 'Clock' && !stamps.reaches(variable),
    ),
    decide(core, given) {
      if (core.kind === 'field')
        return stamps.carries(core) ? false : given.carries(core.record) || undefined;
      if (!arithmetic.includes(operatorOf(core))) return undefined;
      const operands = operandsOf(core);
      return operands.some(
        (one) => given.carries(one) && operands.every((other) => other === one || !stamps.carries(other)),
      );
    },
  });
}

/** Finds a test such as `clock >= Noon` or `(clock \div Slot) % 2 = self`. */
function fixedTimeTest(program: CheckedProgram, clocks: readonly ProgramParameter[]): ExpressionTest {
  const { spec } = program.model;
  const times = timesFrom(program, clocks);
  const unchanging = unchangingVariables(program, clocks);
  const isFixed = (core: Core): boolean => {
    const isConstant = !anyCore(core, (node) => mayChange(node, unchanging));
    // No real time is 0 or less, so such a number stands for "never".
    const isNever = Number(constantOf(spec, core)) <= 0;
    return isConstant && !isNever;
  };
  const slots = slotsFrom(program, times);
  const isDuration = (core: Core): boolean =>
    operatorOf(core) === '-' && operandsOf(core).every((operand) => times.carries(operand));
  return (node) => {
    const operands = operandsOf(node);
    if (operands.some((operand) => times.carries(operand))) return isOrdering(node) && operands.some(isFixed);
    // In `clock - start >= pause`, the pause may well come from a remainder of the time.
    if (operands.some(isDuration)) return false;
    // Two slots are compared as two times are, for example in seconds.
    return isComparison(node) && operands.filter((operand) => slots.carries(operand)).length === 1;
  };
}

/** Finds the quotients and remainders of a time, and what they select, as in `Leaders[(clock \div Slot) % 2 + 1]`. */
function slotsFrom(program: CheckedProgram, times: DataFlow): DataFlow {
  return new DataFlow(program, {
    decide(core, slots) {
      if (core.kind === 'functionApplication')
        return core.args.some((one) => slots.carries(one)) || undefined;
      const operands = operandsOf(core);
      if (operatorOf(core) === '+') return operands.some((one) => slots.carries(one));
      if (!divisions.includes(operatorOf(core))) return undefined;
      return operands.some((one) => times.carries(one) || slots.carries(one));
    },
  });
}

/** The value parameters and locals that keep their first value, such as `until` in `instance ADay(ref time, Noon)`. */
function unchangingVariables(
  program: CheckedProgram,
  clocks: readonly ProgramParameter[],
): ReadonlySet<object> {
  const symbols = new Set<object>();
  for (const { declaration } of clocks) {
    const [{ params, variables }] = program.bodiesOf(declaration) as [LoweredArchetype];
    for (const parameter of params) if (!parameter.ref) symbols.add(parameter);
    for (const { symbol, initial } of variables)
      if (initial !== undefined && !anyCore(initial.value, (node) => mayChange(node, symbols)))
        symbols.add(symbol);
  }
  for (const step of program.steps) {
    if (step.kind === 'set') symbols.delete(step.target);
    if (step.kind !== 'call') continue;
    for (const argument of step.args) if (argument.kind === 'variable') symbols.delete(argument.variable);
  }
  return symbols;
}

function mayChange(node: CoreArgument, unchanging: ReadonlySet<object>): boolean {
  if (node.kind === 'name')
    return node.symbol.kind !== 'constant' && node.symbol.kind !== 'self' && !unchanging.has(node.symbol);
  return node.kind === 'temporary' || node.kind === 'nestedRead';
}

/**
 * A step on a replicated variable reads the time, and takes effect once the replicas have agreed. The step of another node
 * may read a later time meanwhile, and still come first. With one clock for both, the model has no such behaviour.
 */
export function lateDecisionNotes(program: CheckedProgram): readonly Note[] {
  const shared = program
    .parametersWith('Clock')
    .filter((one) => nodesWith(program, program.usersOf(one)) > 1);
  for (const clock of shared) {
    const { declaration } = clock;
    for (const { body, span } of program.bodiesOf(declaration).flatMap(({ sections }) => sections)) {
      const used = [...program.readBy(body, declaration), ...program.writtenBy(body, declaration)];
      const replicated = used.find(({ model }) => model === 'Replicated');
      if (replicated === undefined || !used.includes(clock)) continue;
      const text = `Assumed: the steps on ${replicated.variable.name} take effect in the order of the times that they read from ${clock.variable.name} (${placeTextOf(span)}). A real step waits for the replicas, and a later one may overtake it. Pass NewClock(...) to each instance to check that`;
      return [note('late-decision', text)];
    }
  }
  return [];
}

/** `clock * 1000000` is small in the model, and an error in the program. */
export function largeTimeNotes(program: CheckedProgram): readonly Note[] {
  const clocks = program.parametersWith('Clock');
  if (clocks.length === 0) return [];
  const products = program.expressions.filter(
    (node) =>
      operatorOf(node) === '*' &&
      operandsOf(node).some((factor) => Number(constantOf(program.model.spec, factor)) >= overflowingFactor),
  );
  const times = products.length === 0 ? undefined : timesFrom(program, clocks);
  const product = products.find((node) => operandsOf(node).some((factor) => times?.carries(factor)));
  if (product === undefined) return [];
  const text = `Assumed: a time is small enough to be multiplied (${placeTextOf(product.span)}). A real one counts the milliseconds since 1970, so the product exceeds 2^53. Use a tuple, or multiply a duration`;
  return [note('short-clock', text)];
}
