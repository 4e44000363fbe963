/**
 * A check keeps the model's small constants, while the settings give the program its real ones. This file tells which
 * expressions of the archetypes that concerns, and evaluates the simple ones as the program would.
 */
import type { Core, NameSymbol } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { ProgramSettings } from '../../config/index.ts';
import { constantOf } from '../../model/plan/time-uses.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, operandsOf } from './data-flow.ts';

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
        if (core.kind === 'name' && this.isGiven(core.symbol)) return true;
        return operandsOf(core).some((operand) => flow.carries(operand)) || undefined;
      },
    });
  }

  /** True if the expression may depend on a value of the settings, also by way of variables and messages. */
  mayChange(expression: Core): boolean {
    return this.dependents.carries(expression);
  }

  /** The program's value of arithmetic on integers, constants and value parameters. Undefined for any other expression. */
  integerOf(expression: Core): number | undefined {
    const value = constantOf(this.program.model.spec, expression, (symbol) => this.valueOf(symbol));
    return typeof value === 'number' ? value : undefined;
  }

  /** Each value parameter counts, since its argument may have a constant. */
  private isGiven(symbol: NameSymbol): boolean {
    if (symbol.kind !== 'constant') return this.parameters.has(symbol);
    return this.valueOf(symbol) !== this.program.model.spec.bound.values.get(symbol);
  }

  private valueOf(symbol: NameSymbol): Value | undefined {
    if (symbol.kind !== 'constant') return this.rehearsed(this.parameters.get(symbol));
    const isInSettings = this.settings.constants.some(({ name }) => name === symbol.name);
    const ofModel = isInSettings ? undefined : this.program.model.spec.bound.values.get(symbol);
    return this.rehearsed(symbol.name) ?? ofModel;
  }

  /** The largest, if processes differ in a value parameter. */
  private rehearsed(wanted: string | undefined): number | undefined {
    return this.settings.rehearsal?.integers?.find(({ name }) => name === wanted)?.largest;
  }
}
