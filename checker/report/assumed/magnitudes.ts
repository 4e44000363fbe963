/**
 * Estimates how large the numbers of a program get. Like a flow of data, it ignores the order of statements: a variable is as
 * large as anything that some statement gives it. A collection is as large as its largest element. Keys do not count.
 *
 * The estimate is no bound. It follows a loop such as `x := x * 2` for three rounds, and knows nothing about real inputs.
 */
import { coreNodes, definitionUsedBy } from '../../../compiler/internals.ts';
import type { Core, CoreArgument, CoreExcept } from '../../../compiler/internals.ts';
import { largestNumberIn, largestNumbersByField } from '../../config/index.ts';
import type { RealValue } from '../../config/index.ts';
import { assignmentsOf } from './assignments.ts';
import type { Holder } from './assignments.ts';
import type { CheckedProgram } from './checked-program.ts';
import { countersIn } from './counters.ts';
import { DataFlow, isComparison, operandsOf, operatorOf, partsOfResult } from './data-flow.ts';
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

/** For each holder, the expressions whose sizes it may get. */
export type Sources = ReadonlyMap<Holder, readonly Core[]>;

export function sourcesOf(program: CheckedProgram): Sources {
  const assignments = assignmentsOf(program);
  const all = [
    ...assignments.initial(),
    ...assignments.all,
    ...oldValuesOf(program),
    ...limitsOfCounters(program),
  ];
  const groups = Map.groupBy(all, ([holder]): Holder => holder);
  return new Map([...groups].map(([holder, group]) => [holder, group.map(([, value]) => value)]));
}

/** Each `@` is its own holder, and is as large as the field or the table that it comes from. */
function oldValuesOf(program: CheckedProgram): readonly (readonly [old: Core, source: Core])[] {
  return program.expressions.flatMap((node) => {
    if (node.kind !== 'except') return [];
    const { base, updates, span } = node;
    return updates.flatMap(({ path, value }) => {
      const last = path.at(-1);
      const source: Core =
        last?.kind === 'string' ? { kind: 'field', record: base, name: last.value, span } : base;
      return coreNodes([value]).flatMap((one) => (one.kind === 'atSign' ? [[one, source] as const] : []));
    });
  });
}

/** The sum `tries + 1` grows up to whatever limits its counter, as in `tries < MaxTries`. It is its own holder. */
function limitsOfCounters(program: CheckedProgram): readonly (readonly [sum: Core, limit: Core])[] {
  const groups = program.expressions.map(comparedOperandsOf);
  return [...countersIn(program).keys()].flatMap((sum) => {
    // `tries + 1` still counts as the counter. Any other value that is computed from it, such as a deadline, has other limits.
    const counter = new DataFlow(program, {
      decide: (core, flow) =>
        core === sum || (isShift(core) && operandsOf(core).some((one) => flow.carries(one))) || undefined,
    });
    return groups
      .filter((operands) => operands.some((operand) => counter.carries(operand)))
      .flatMap((operands) => operands.filter((operand) => !counter.carries(operand)))
      .map((limit) => [sum, limit] as const);
  });
}

/** The two sides of a comparison, with `x` and `b` for `x \in a..b`, or the operands of a minimum. */
function comparedOperandsOf(node: CoreArgument): readonly Core[] {
  if (!isComparison(node)) return operandsOfMinimum(node);
  const [left, right] = operandsOf(node) as readonly [Core, Core];
  if (!['\\in', '\\notin'].includes(operatorOf(node) ?? '')) return [left, right];
  return operatorOf(right) === '..' ? [left, ...operandsOf(right).slice(1)] : [];
}

/** True for a sum or a difference with a literal. */
function isShift(core: Core): boolean {
  return (
    ['+', '-'].includes(operatorOf(core) ?? '') && operandsOf(core).some(({ kind }) => kind === 'integer')
  );
}

/** Empty unless the node is such as `Min({a, b})`. */
function operandsOfMinimum(node: CoreArgument): readonly Core[] {
  const [set] = operatorOf(node) === 'Min' ? operandsOf(node) : [];
  return set?.kind === 'set' ? set.elements : [];
}

export class Magnitudes {
  private readonly program: CheckedProgram;
  private readonly sources: Sources;
  private readonly realValues: readonly RealValue[];
  private known = new Map<Holder, number>();
  /** The sizes of the pass before. They stand in for a holder that depends on itself. */
  private earlier: ReadonlyMap<Holder, number> = new Map();

  /** @param realValues These replace the model's values. The clock is always a real one. */
  constructor(program: CheckedProgram, sources: Sources, realValues: readonly RealValue[]) {
    this.program = program;
    this.sources = sources;
    this.realValues = realValues;
    // In a loop of assignments, the first pass has not yet given each holder what enters the loop elsewhere.
    this.known = this.givenSizes();
    for (const holder of sources.keys()) this.ofHolder(holder);
    this.earlier = this.known;
    this.known = this.givenSizes();
  }

  of(core: Core): number {
    if (this.program.unfoldings.of(core) !== undefined) return this.ofHolder(core);
    switch (core.kind) {
      case 'integer':
        return Number(core.value);
      case 'name':
        return this.ofHolder(core.symbol);
      case 'temporary':
        return this.ofHolder(core.temporary);
      case 'nestedRead': {
        const holders = assignmentsOf(this.program).behind(core.parameter);
        return largest(holders.map((holder) => this.ofHolder(holder)));
      }
      // The holder of a field is its name, so only a constant has its fields inside it.
      case 'record':
        return 1;
      case 'field':
        return (
          this.ofConstantField(core.record, core.name) ??
          Math.max(this.ofHolder(core.name), this.of(core.record))
        );
      case 'function':
        return this.of(core.body);
      case 'functionApplication':
        return this.of(core.function);
      case 'except':
        return this.ofUpdate(core);
      case 'atSign':
        return this.ofHolder(core);
      case 'if':
      case 'case':
      case 'let':
        return this.largestOf(partsOfResult(core));
      default:
        return this.ofOperation(core);
    }
  }

  /** Those of the clocks, the constants, and the value parameters that the settings give. */
  private givenSizes(): Map<Holder, number> {
    const sizes = new Map<Holder, number>();
    const { bound, layout } = this.program.model.spec;
    for (const { variable } of this.program.parametersWith('Clock')) sizes.set(variable, realTime);
    for (const [constant, value] of bound.values)
      sizes.set(constant, this.realSizeOf(constant.name) ?? largestNumberIn(value));
    for (const { body } of layout.declarations)
      for (const parameter of body.params) {
        const real = this.realSizeOf(`${body.name}.${parameter.name}`);
        if (real !== undefined) sizes.set(parameter, real);
      }
    return sizes;
  }

  private ofOperation(core: Core): number {
    const operator = operatorOf(core);
    const operands = operandsOf(core);
    const [left, right] = operands;
    const compute = arithmetic.get(operator);
    if (compute !== undefined && left !== undefined && right !== undefined) {
      // Arithmetic on infinities can give NaN.
      const size = Math.min(compute(this.of(left), this.of(right)), Number.MAX_VALUE);
      return Math.max(size, this.ofHolder(core));
    }
    if (isComparison(core) || operator === 'Len' || operator === 'Cardinality') return 1;
    if (operator === ':>' && right !== undefined) return this.of(right);
    const capped = operandsOfMinimum(core);
    if (capped.length > 0) return Math.min(...capped.map((operand) => this.of(operand)));
    const used = definitionUsedBy(core);
    return used === undefined ? this.largestOf(operands) : this.ofHolder(used);
  }

  private ofUpdate({ base, updates }: CoreExcept): number {
    const ofElements = updates.filter(({ path }) => path.at(-1)?.kind !== 'string');
    return this.largestOf([base, ...ofElements.map(({ value }) => value)]);
  }

  private ofConstantField(record: Core, field: string): number | undefined {
    if (record.kind !== 'name' || record.symbol.kind !== 'constant') return undefined;
    const real = this.realValues.find(({ name }) => name === record.symbol.name);
    if (real !== undefined) return real.largestByField[field];
    const checked = this.program.model.spec.bound.values.get(record.symbol);
    return checked === undefined ? undefined : largestNumbersByField(checked)[field];
  }

  private ofHolder(holder: Holder): number {
    const known = this.known.get(holder);
    if (known !== undefined) return known;
    this.known.set(holder, this.earlier.get(holder) ?? 1);
    const size = this.largestOf(this.sources.get(holder) ?? []);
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

function largest(sizes: readonly number[]): number {
  return sizes.reduce((most, size) => Math.max(most, size), 1);
}
