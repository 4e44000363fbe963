import type { Value } from '../../runtime/tla/index.ts';
import { TlaEvaluationError, toTlaString } from '../../runtime/tla/index.ts';
import type { Config } from '../config/index.ts';
import { ExpressionProblem } from '../model/index.ts';
import type { CompiledSpec, SlotValues } from '../model/internals.ts';
import { Reasons } from '../model/internals.ts';
import { quoted, shortened } from './report/reasons.ts';
import type { Reason } from './report/report.ts';
import type { Violation, Warnings } from './report/warnings.ts';

/** Compiles a state function. Throws ExpressionProblem. */
type Compile = (text: string) => (state: SlotValues) => Value;

/** Invariants that scan a growing state can take far longer than the search. A mere warning is not worth that. */
const lenientSeconds = 5;

/** The invariants of a configuration, for the states of a behaviour that explains a run. */
export class Invariants {
  private readonly names: readonly string[];
  private readonly spec: CompiledSpec;
  /** Gives the index of the first false invariant, or "none". */
  private readonly evaluate: (state: SlotValues) => Value;
  private readonly warnings: Warnings;
  private millisecondsLeft: number;

  private constructor(names: readonly string[], spec: CompiledSpec, compile: Compile, warnings: Warnings) {
    this.warnings = warnings;
    this.millisecondsLeft = warnings.isStrict ? Infinity : 1000 * lenientSeconds;
    this.names = names;
    this.spec = spec;
    // Each expression costs a compilation of the spec, so there is only one.
    const arms = names.map((name, index) => `~${name} -> ${index}`);
    this.evaluate = compile(`CASE ${arms.join(' [] ')} [] OTHER -> "none"`);
  }

  /** Undefined if there are none to check. Throws LogProblem. */
  static of(
    config: Config,
    spec: CompiledSpec,
    compile: Compile,
    warnings: Warnings,
  ): Invariants | undefined {
    const names = config.invariants.map(({ text }) => text);
    try {
      return names.length === 0 ? undefined : new Invariants(names, spec, compile, warnings);
    } catch (error) {
      if (!(error instanceof ExpressionProblem)) throw error;
      const causes = error.diagnostics.map(({ message }) => message).join(' ');
      warnings.add(config.source?.name ?? 'INVARIANTS', `The invariants cannot be checked. ${causes}`);
      return undefined;
    }
  }

  hold(state: SlotValues): boolean {
    if (this.millisecondsLeft <= 0) return true;
    const begin = performance.now();
    if (this.outcome(state) !== 'none') return false;
    this.millisecondsLeft -= performance.now() - begin;
    if (this.millisecondsLeft <= 0)
      this.warnings.add(
        this.names.join(', '),
        `The invariants were checked only for ${lenientSeconds} seconds. --strict checks them on the whole run.`,
      );
    return true;
  }

  /** Explains a state in which the invariants do not hold. */
  failure(state: SlotValues): Pick<Violation, 'summary' | 'reasons'> {
    const outcome = this.outcome(state);
    const base = { place: undefined, condition: undefined, choices: [] };
    if (outcome instanceof TlaEvaluationError)
      return {
        summary: 'an invariant cannot be evaluated after this event',
        reasons: [{ ...base, message: outcome.message.replace(/\s+/g, ' ') }],
      };
    const name = this.names[outcome as number] as string;
    const part = Reasons.of(this.spec, { formula: name })?.whyFalse('initial', state);
    let reason: Reason = { ...base, message: `${name} is FALSE` };
    if (part !== undefined) {
      const { text, place } = quoted(part.span);
      const values = part.values.map(({ name, value }) => `${name} = ${shortened(toTlaString(value))}`);
      const where = values.length === 0 ? '' : ` where ${values.join(', ')}`;
      reason = { ...base, place, message: `${text} is ${toTlaString(part.value)}${where}` };
    }
    return { summary: `the run violates the invariant ${name}`, reasons: [reason] };
  }

  private outcome(state: SlotValues): Value | TlaEvaluationError {
    try {
      return this.evaluate(state);
    } catch (error) {
      if (error instanceof TlaEvaluationError) return error;
      throw error;
    }
  }
}
