/**
 * A remainder of the time starts again at 0, but the short clock of a model never gets that far. This wait ends in the
 * model, and hangs in the program once `last` is 59:
 *
 *     await Minute(clock) > last; last := Minute(clock)
 *
 * The same test in an `if`, or beside `\/`, may be the spec's way to notice the wrap. So only the conjuncts of an `await` count.
 */
import type { Core } from '../../../compiler/internals.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, operandsOf, operatorOf } from './data-flow.ts';
import { timesFrom } from './times.ts';

export function wrappingTimeNotes(program: CheckedProgram): readonly Note[] {
  const clocks = program.parametersWith('Clock');
  if (clocks.length === 0) return [];
  const waits = program.steps
    .flatMap((step) => (step.kind === 'await' ? conjunctsIn(step.condition) : []))
    .filter((core) => operatorOf(core) === '<' || operatorOf(core) === '>');
  if (waits.length === 0) return [];

  const times = timesFrom(program, clocks, { inAnyUnit: true });
  const remainders = new DataFlow(program, {
    decide: (core) => (operatorOf(core) === '%' ? times.carries(operandsOf(core)[0] as Core) : undefined),
  });
  const wait = waits.find((core) => {
    const operands = operandsOf(core);
    return operands.every((one) => remainders.carries(one)) && operands.some(({ kind }) => kind === 'name');
  });
  if (wait === undefined) return [];
  const text = `Assumed: a remainder of the time gets past a stored one (${placeTextOf(wait.span)}). A real one starts again at 0, so it never passes its last value. Compare the times without %, or wait until the two differ`;
  return [note('short-clock', text)];
}

function conjunctsIn(core: Core): readonly Core[] {
  return operatorOf(core) === '/\\' ? operandsOf(core).flatMap(conjunctsIn) : [core];
}
