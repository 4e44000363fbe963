/**
 * A search computes with the model's small constants, and a program with those of the settings:
 *
 *     tokens := (clock - last) * Rate      \* overflows with `Rate: 12500` while `last` is 0, but not with `Rate = 1`
 *
 * This rule estimates the size of each arithmetic expression twice, with the model's values and with the real ones. It doubts
 * those that only the real ones may take beyond 2^53. A check with the real value ends the doubt, since its searches then decide.
 */
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import { constantOf } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, operandsOf, operatorOf } from './data-flow.ts';
import { differingValues } from './load-sources.ts';
import { realTime } from './times.ts';

/** A value of the settings that is larger than the model's. */
interface LargerValue {
  /** Such as `Rate = 12500`. */
  readonly text: string;
  readonly inModel: number;
  readonly inProgram: number;
  readonly flow: DataFlow;
}

/** The largest result, from the largest operands. Their signs are unknown. */
const growths = new Map<string | undefined, (left: number, right: number) => number>([
  ['+', (left, right) => left + right],
  ['-', (left, right) => left + right],
  ['*', (left, right) => left * right],
  ['\\div', (left, right) => left / Math.max(right, 1)],
  ['^', (left, right) => left ** right],
]);

export function realMagnitudeNotes(program: CheckedProgram): readonly Note[] {
  const values = largerValuesOf(program);
  if (values.length === 0) return [];
  const times = new DataFlow(program, {
    resources: program.parametersWith('Clock'),
    decide: throughArithmetic,
  });

  const sizeOf = (core: Core, where: 'inModel' | 'inProgram'): number => {
    const grow = growths.get(operatorOf(core));
    const [left, right] = operandsOf(core);
    if (grow !== undefined && left !== undefined && right !== undefined)
      return grow(sizeOf(left, where), sizeOf(right, where));
    const constant = constantOf(program.model.spec, core);
    return Math.max(
      typeof constant === 'number' ? Math.abs(constant) : 1,
      times.carries(core) ? realTime : 0,
      ...values.filter(({ flow }) => flow.carries(core)).map((value) => value[where]),
    );
  };
  const overflows = (core: Core, where: 'inModel' | 'inProgram'): boolean =>
    sizeOf(core, where) > Number.MAX_SAFE_INTEGER;

  const risky = program.expressions
    .filter(isGrowth)
    .find((core) => overflows(core, 'inProgram') && !overflows(core, 'inModel'));
  if (risky === undefined) return [];
  const causes = values.filter(({ flow }) => flow.carries(risky)).map(({ text }) => text);
  const text = `Assumed: the arithmetic at ${placeTextOf(risky.span)} stays below 2^53 with ${causes.join(' and ')}, although the model has less. Check with the real value`;
  return [note('overflow', text)];
}

function isGrowth(node: CoreArgument): node is Core {
  return growths.has(operatorOf(node));
}

function largerValuesOf(program: CheckedProgram): readonly LargerValue[] {
  return differingValues(program).flatMap(({ name, text, largest, checked }) => {
    const inModel = typeof checked === 'number' ? Math.abs(checked) : 1;
    if (largest <= inModel) return [];
    const decide = (core: Core, flow: DataFlow): boolean | undefined =>
      isNameOf(name, core, program) || throughArithmetic(core, flow);
    return [
      { text: `${name} = ${text}`, inModel, inProgram: largest, flow: new DataFlow(program, { decide }) },
    ];
  });
}

/** @param name Such as `Rate`, or `ABucket.rate` for a value parameter. */
function isNameOf(name: string, core: Core, { model }: CheckedProgram): boolean {
  if (core.kind !== 'name') return false;
  const { symbol } = core;
  if (symbol.kind === 'constant') return symbol.name === name;
  return model.spec.layout.declarations.some(
    ({ body }) => `${body.name}.${symbol.name}` === name && body.params.some((one) => one === symbol),
  );
}

function throughArithmetic(core: Core, flow: DataFlow): boolean | undefined {
  return isGrowth(core) ? operandsOf(core).some((operand) => flow.carries(operand)) : undefined;
}
