/** The model's clock starts at 0, and is the same on all nodes. A real one counts the milliseconds since 1970, on each machine. */
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { constantOf } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { allStepsOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { operandsOf, operatorOf } from './data-flow.ts';
import { timesFrom } from './times.ts';

const acrossNodes: readonly unknown[] = ['TcpMailbox', 'RelaxedMailbox', 'Replicated', 'Crdt'];
/** Times this, a time of this century exceeds the largest integer, 2^53. */
const overflowingFactor = 5000;

/**
 * A difference between the clocks of two nodes shows if a time travels from one to the other, for example as a deadline in a
 * message. A process that measures only durations on its own clock cannot notice it.
 */
export function clockSkewNotes(program: CheckedProgram): readonly Note[] {
  const clocks = program.parametersWith('Clock');
  return [...new Set(clocks.map(({ variable }) => variable))].flatMap((variable) => {
    const own = clocks.filter((one) => one.variable === variable);
    const readers = program.usersOf(own[0] as ProgramParameter);
    const nodes = program.model.placement?.nodes.filter((node) => node.some((one) => readers.includes(one)));
    if ((nodes?.length ?? 0) < 2) return [];
    const times = timesFrom(program, own);
    const sending = own
      .flatMap(({ declaration }) =>
        program
          .bodiesOf(declaration)
          .flatMap(allStepsOf)
          .filter((step) => step.kind === 'write')
          .filter((step) =>
            program.writtenBy([step], declaration).some(({ model }) => acrossNodes.includes(model)),
          ),
      )
      .find(({ value }) => times.carries(value) || times.carriesInField(value));
    if (sending === undefined) return [];
    const text = `Assumed: all nodes read the same time from ${variable.name}, and one sends it to another (${placeTextOf(sending.span)}). The clocks of real machines differ. Send durations instead, or pass NewClock(...) to each instance to check any difference`;
    return [note('clock-skew', text)];
  });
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
