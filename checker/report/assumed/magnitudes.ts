/**
 * Estimates how large the numbers of a program get. Like a flow of data, it ignores the order of statements: a variable is as
 * large as anything that some statement gives it. A collection is as large as its largest number, or as its size.
 *
 * The estimate is no bound. It follows a loop such as `x := x * 2` only once, and knows nothing about real inputs.
 */
import { definitionUsedBy } from '../../../compiler/internals.ts';
import type { Core } from '../../../compiler/internals.ts';
import { largestNumberIn } from '../../config/index.ts';
import type { RealValue } from '../../config/index.ts';
import { assignmentsOf } from './assignments.ts';
import type { Holder } from './assignments.ts';
import type { CheckedProgram } from './checked-program.ts';
import { countersIn } from './counters.ts';
import { isComparison, operandsOf, operatorOf, partsOfResult } from './data-flow.ts';
import { realTime } from './times.ts';

/** The size of a result, from those of its operands. A difference of two times is one, since the second may still be 0. */
const arithmetic = new Map<string | undefined, (left: number, right: number) => number>([
  ['+', (left, right) => left + right],
  ['-', Math.max],
  ['*', (left, right) => left * right],
  ['\\div', (left, right) => left / Math.max(right, 1)],
  ['%', Math.min],
  ['^', (left, right) => left ** right],
]);

export function isArithmetic(core: Core): boolean {
  return arithmetic.has(operatorOf(core));
}

export class Magnitudes {
  private readonly program: CheckedProgram;
  private readonly realValues: readonly RealValue[];
  private readonly sources: ReadonlyMap<Holder, readonly Source[]>;
  private readonly known = new Map<Holder, number>();

  /** @param realValues These replace the model's values. The clock is always a real one. */
  constructor(program: CheckedProgram, realValues: readonly RealValue[]) {
    this.program = program;
    this.realValues = realValues;
    const assignments = assignmentsOf(program);
    const sources = [...assignments.initial(), ...assignments.all, ...limitsOfCounters(program)];
    this.sources = Map.groupBy(sources, ([holder]) => holder);

    for (const { variable } of program.parametersWith('Clock')) this.known.set(variable, realTime);
    const { bound, layout } = program.model.spec;
    for (const [constant, value] of bound.values) this.known.set(constant, largestNumberIn(value));
    for (const { body } of layout.declarations)
      for (const parameter of body.params) {
        const real = this.realSizeOf(`${body.name}.${parameter.name}`);
        if (real !== undefined) this.known.set(parameter, real);
      }
  }

  of(core: Core): number {
    if (this.program.unfoldings.of(core) !== undefined) return this.ofHolder(core);
    switch (core.kind) {
      case 'integer':
        return Number(core.value);
      case 'name':
        return (
          (core.symbol.kind === 'constant' ? this.realSizeOf(core.symbol.name) : undefined) ??
          this.ofHolder(core.symbol)
        );
      case 'temporary':
        return this.ofHolder(core.temporary);
      case 'nestedRead':
        return largest(
          assignmentsOf(this.program)
            .behind(core.parameter)
            .map((holder) => this.ofHolder(holder)),
        );
      // The holder of a field is its name, so only a constant has its fields inside it.
      case 'record':
        return 1;
      case 'field':
        return Math.max(this.ofHolder(core.name), this.of(core.record));
      case 'functionApplication':
        return this.of(core.function);
      case 'if':
      case 'case':
      case 'let':
        return this.largestOf(partsOfResult(core));
      default:
        return this.ofOperation(core);
    }
  }

  private ofOperation(core: Core): number {
    const operands = operandsOf(core);
    const [left, right] = operands;
    const compute = arithmetic.get(operatorOf(core));
    if (compute !== undefined && left !== undefined && right !== undefined)
      return Math.max(compute(this.of(left), this.of(right)), this.ofHolder(core));
    if (isComparison(core)) return 1;
    if (operatorOf(core) === 'Min' && left?.kind === 'set' && left.elements.length > 0)
      return Math.min(...left.elements.map((element) => this.of(element)));
    const used = definitionUsedBy(core);
    return used === undefined ? this.largestOf(operands) : this.ofHolder(used);
  }

  private ofHolder(holder: Holder): number {
    const known = this.known.get(holder);
    if (known !== undefined) return known;
    // This ends a loop of assignments.
    this.known.set(holder, 1);
    const size = this.largestOf((this.sources.get(holder) ?? []).map(([, value]) => value));
    this.known.set(holder, size);
    return size;
  }

  private largestOf(cores: readonly Core[]): number {
    return largest(cores.map((core) => this.of(core)));
  }

  /** @param name Such as `Rate`, or `ABucket.rate` for a value parameter. Each process may have its own. */
  private realSizeOf(name: string): number | undefined {
    const sizes = this.realValues.filter((value) => value.name === name).map((value) => value.largest);
    return sizes.length === 0 ? undefined : largest(sizes);
  }
}

type Source = readonly [holder: Holder, value: Core, ...rest: unknown[]];

/** The sum `tries + 1` grows up to whatever the counter is compared with, as in `tries < MaxTries`. It is its own holder. */
function limitsOfCounters(program: CheckedProgram): readonly Source[] {
  const comparisons = program.expressions.filter(isComparison).map(operandsOf);
  return [...countersIn(program)].flatMap(([sum, flow]) =>
    comparisons
      .filter((operands) => operands.some((operand) => flow.carries(operand)))
      .flatMap((operands) => operands.filter((operand) => !flow.carries(operand)))
      .map((limit): Source => [sum, limit]),
  );
}

function largest(sizes: readonly number[]): number {
  return sizes.reduce((most, size) => Math.max(most, size), 1);
}
