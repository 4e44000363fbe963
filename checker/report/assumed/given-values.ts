/**
 * A check keeps the model's small constants, while the settings give the program its real ones. This file tells which
 * expressions of the archetypes that concerns, and evaluates the simple ones as the program would.
 */
import { definitionUsedBy, isExpression, spanText } from '../../../compiler/internals.ts';
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import type { ProgramSettings } from '../../config/index.ts';
import { arithmetic } from '../../model/plan/time-uses.ts';
import { assignmentsOf } from './assignments.ts';
import type { Holder } from './assignments.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, operandsOf, operatorOf } from './data-flow.ts';

const knownValues = new WeakMap<CheckedProgram, GivenValues>();

export function givenValuesOf(program: CheckedProgram, settings: ProgramSettings): GivenValues {
  const values = knownValues.get(program) ?? new GivenValues(program, settings);
  knownValues.set(program, values);
  return values;
}

export class GivenValues {
  private readonly program: CheckedProgram;
  private readonly settings: ProgramSettings;
  /** The value parameters of the archetypes, each with a name such as `ABatch.size`. */
  private readonly parameters = new Map<object, string>();
  private readonly dependents: DataFlow;

  constructor(program: CheckedProgram, settings: ProgramSettings) {
    this.program = program;
    this.settings = settings;
    for (const { body } of program.model.spec.layout.declarations)
      for (const parameter of body.params)
        if (!parameter.ref) this.parameters.set(parameter, `${body.name}.${parameter.name}`);
    this.dependents = new DataFlow(program, {
      decide: (core, flow) => {
        if (this.givenNameOf(core) !== undefined) return true;
        return operandsOf(core).some((operand) => flow.carries(operand)) || undefined;
      },
    });
  }

  /** True if the expression may depend on a value of the settings, also by way of variables and messages. */
  mayChange(expression: Core): boolean {
    return this.dependents.carries(expression);
  }

  /**
   * The program's value of an integer expression. It knows arithmetic, the sizes of given sets and sequences, and names
   * that get only one value. Undefined for anything else.
   * @param around The names whose values are being worked out.
   */
  integerOf(core: Core, around: readonly Holder[] = []): number | undefined {
    if (core.kind === 'integer') return Number(core.value);
    if (this.givenNameOf(core) !== undefined) return this.sizeOf(core);
    if (core.kind === 'name' && core.symbol.kind === 'constant') {
      const value = this.program.model.spec.bound.values.get(core.symbol);
      return typeof value === 'number' ? value : undefined;
    }

    const holder = holderOf(core);
    if (holder !== undefined) {
      const value = around.includes(holder) ? undefined : this.onlyValueOf(holder);
      return value && this.integerOf(value, [...around, holder]);
    }

    const operator = operatorOf(core) ?? '';
    const operands = operandsOf(core);
    if (operator === 'Cardinality' || operator === 'Len') return this.sizeOf(operands[0] as Core);
    const operate = arithmetic.get(operator);
    if (operate === undefined) return undefined;
    const [a, b] = operands.map((operand) => this.integerOf(operand, around));
    return a === undefined || b === undefined ? undefined : operate(a, b);
  }

  /** The largest integer that it can evaluate within a test, such as `Window` in `sent < got + Window`. At least 0. */
  largestIn(node: CoreArgument): number {
    const own = isExpression(node) ? this.integerOf(node) : undefined;
    return Math.max(
      0,
      ...(own === undefined ? operandsOf(node).map((operand) => this.largestIn(operand)) : [own]),
    );
  }

  /**
   * Such as `Batch` or `Limits.batch` for a constant of the settings. Each value parameter has one too, since its argument
   * may have such a constant.
   */
  private givenNameOf(core: Core): string | undefined {
    if (core.kind === 'field') {
      const record = this.givenNameOf(core.record);
      return record && `${record}.${core.name}`;
    }
    if (core.kind === 'name' && core.symbol.kind !== 'constant') return this.parameters.get(core.symbol);
    if (core.kind !== 'name' && core.kind !== 'apply') return undefined;
    // After `Batch <- Small` in the configuration, only the text of a use still has the constant's name.
    const name = core.kind === 'name' ? core.symbol.name : spanText(core.span);
    return this.settings.constants.find((constant) => constant.name === name)?.name;
  }

  /** Undefined for a value parameter that the code changes. */
  private sizeOf(given: Core): number | undefined {
    if (given.kind === 'name' && assignmentsOf(this.program).to(given.symbol).length > 0) return undefined;
    const wanted = this.givenNameOf(given);
    return this.settings.rehearsal?.sizes?.find(({ name }) => name === wanted)?.largest;
  }

  private onlyValueOf(holder: Holder): Core | undefined {
    const assignments = assignmentsOf(this.program).to(holder);
    if (assignments.some(([, , part]) => part === 'element')) return undefined;
    const [value, ...others] = new Set(assignments.map(([, one]) => one));
    return others.length === 0 ? value : undefined;
  }
}

function holderOf(core: Core): Holder | undefined {
  if (core.kind === 'name') return core.symbol;
  return core.kind === 'temporary' ? core.temporary : definitionUsedBy(core);
}
