/** The model's clock starts at 0, and is the same on all nodes. A real one counts the milliseconds since 1970, on each machine. */
import { anyCore, stepExpressions } from '../../../compiler/internals.ts';
import type { Core, CoreArgument, Span, Step } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { constantOf, nodesBehind } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { allStepsOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { isOrdering, operandsOf, operatorOf } from './data-flow.ts';
import type { DataFlow } from './data-flow.ts';
import { timesFrom } from './times.ts';

const acrossNodes: readonly unknown[] = ['TcpMailbox', 'RelaxedMailbox', 'Replicated', 'Crdt'];
const divisions: readonly unknown[] = ['\\div', '%'];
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
    const times = timesFrom(program, own);
    const sending = sendingOfTime(program, own, times);
    const agreement = sending === undefined ? agreedTime(program, own, times) : undefined;
    const place = sending ?? agreement;
    if (place === undefined) return [];
    const use = sending === undefined ? 'several act at a fixed time' : 'one sends it to another';
    const remedy = sending === undefined ? 'Let one node tell the others' : 'Send durations instead';
    const text = `Assumed: all nodes read the same time from ${variable.name}, and ${use} (${placeTextOf(place)}). The clocks of real machines differ. ${remedy}, or pass NewClock(...) to each instance to check any difference`;
    return [note('clock-skew', text)];
  });
}

/** The number of nodes that run one of the processes. */
function nodesWith({ model }: CheckedProgram, processes: readonly number[]): number {
  return (model.placement?.nodes ?? []).filter((node) => node.some((one) => processes.includes(one))).length;
}

function sendingOfTime(
  program: CheckedProgram,
  clocks: readonly ProgramParameter[],
  times: DataFlow,
): Span | undefined {
  const crossesNodes = (step: Step, declaration: number): boolean =>
    program.writtenBy([step], declaration).some(({ model }) => acrossNodes.includes(model));
  return clocks
    .flatMap(({ declaration }) =>
      program
        .bodiesOf(declaration)
        .flatMap(allStepsOf)
        .filter((step) => step.kind === 'write')
        .filter((step) => crossesNodes(step, declaration)),
    )
    .find(({ value }) => times.carries(value) || times.carriesInField(value))?.span;
}

/** The place of an expression such as `clock >= Noon` or `clock \div Slot`, if several nodes evaluate one. */
function agreedTime(
  program: CheckedProgram,
  clocks: readonly ProgramParameter[],
  times: DataFlow,
): Span | undefined {
  const { spec } = program.model;
  const isFixed = (core: Core): boolean => {
    const isConstant = !anyCore(core, mayChange);
    // No real time is 0 or less, so such a number stands for "never".
    const isNever = Number(constantOf(spec, core)) <= 0;
    return isConstant && !isNever;
  };
  const usesAbsoluteTime = (node: CoreArgument): boolean => {
    const operands = operandsOf(node);
    if (!operands.some((operand) => times.carries(operand))) return false;
    return divisions.includes(operatorOf(node)) || (isOrdering(node) && operands.some(isFixed));
  };
  const uses = clocks.flatMap(({ declaration }) => {
    const expressions = program.bodiesOf(declaration).flatMap(allStepsOf).flatMap(stepExpressions);
    const use = nodesBehind(spec, expressions).find(usesAbsoluteTime);
    return use === undefined ? [] : [{ declaration, span: use.span }];
  });
  const processes = uses.flatMap(({ declaration }) => program.processesOf(declaration));
  return nodesWith(program, processes) < 2 ? undefined : uses[0]?.span;
}

function mayChange(node: CoreArgument): boolean {
  if (node.kind === 'name') return node.symbol.kind !== 'constant' && node.symbol.kind !== 'self';
  return node.kind === 'temporary' || node.kind === 'nestedRead';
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
