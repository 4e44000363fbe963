import type { Value } from '../../../runtime/tla/index.ts';
import type { Machine } from './machine.ts';
import type { Program } from './program.ts';

/** Shared by all expressions without bound names, to avoid an allocation per state. */
const nothingBound: readonly Value[] = [];

/** Evaluates the expressions of a loaded program on slot values. */
export class Evaluator {
  private readonly machine: Machine;
  private readonly program: Program;

  constructor(machine: Machine, program: Program) {
    this.machine = machine;
    this.program = program;
  }

  /** For a state predicate, `after` is `before`. For a constant, both are empty. */
  evaluate(
    index: number,
    before: readonly Value[],
    after: readonly Value[],
    bound: readonly Value[] = nothingBound,
  ): Value {
    const code = this.program.expressions[index];
    if (code === undefined) throw new Error('model: an expression that was not compiled');
    const { machine } = this;
    if (bound.length === 0) return machine.evaluate(code, before, after);
    const boundBefore = machine.bound;
    machine.bound = bound;
    try {
      return machine.evaluate(code, before, after);
    } finally {
      machine.bound = boundBefore;
    }
  }
}
