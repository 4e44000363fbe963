/**
 * Evaluates the invariants and safety properties of a configuration on the states of a run.
 *
 * A check covers only a small model, so a real run is further evidence. Properties count as far as one state or step
 * can refute them: their conjuncts `P`, `[]P` and `[][A]_v`.
 *
 * A false formula is not always the program's fault, because the spec's state may be incomplete:
 *
 * - After a start from stored data, the variables that record the past start empty (`skipIfUndetermined`).
 * - Between a lost output and the restart of its node, the variable lacks that output (`suspend`).
 *
 * In both cases the formula runs again on a state that watches its reads. It is skipped only if it reads such a
 * variable, and a note names it.
 */
import type { Value } from '../../runtime/tla/index.ts';
import { TlaEvaluationError, asBoolean, toTlaString } from '../../runtime/tla/index.ts';
import type { Config } from '../config/index.ts';
import { ExpressionProblem } from '../model/index.ts';
import type { CompiledSafety, CompiledSpec, SlotValues } from '../model/internals.ts';
import { Reasons } from '../model/internals.ts';
import { quoted, shortened } from './report/reasons.ts';
import type { Reason, Violation } from './report/report.ts';
import type { Warnings } from './report/warnings.ts';

/** Compiles formulas for the states of one spec. Its methods throw ExpressionProblem. */
interface FormulaCompiler {
  expression(text: string): (state: SlotValues) => Value;
  safety(text: string): CompiledSafety;
}

/** A formula that is false, or that cannot be evaluated. */
interface Fault {
  /** `the invariant Safe` */
  readonly subject: string;
  readonly name: string;
  readonly place: Parameters<Reasons['whyFalse']>[0];
  readonly error?: TlaEvaluationError;
}

/** Invariants that scan a growing state can take far longer than the search. A mere warning is not worth that. */
const lenientSeconds = 5;

/** The methods take a state and the one before it. For an initial state, `before` is undefined. */
export class Invariants {
  /** The invariants. Empty if they do not compile. */
  private names: readonly string[];
  private spec: CompiledSpec;
  private compiler: FormulaCompiler;
  /** Gives the index of the first false invariant, or "none". */
  private evaluate: ((state: SlotValues) => Value) | undefined;
  private properties: readonly (CompiledSafety & { readonly name: string })[];
  /** The formulas that are left out now, in the current group. */
  private readonly skipped = new Set<string>();
  /** The formulas that `skipIfUndetermined` has left out in any group. */
  private readonly everSkipped = new Set<string>();
  /** Those of `skipped` that count again after the next restart. */
  private readonly suspended = new Set<string>();
  /** The formulas that were still suspended at the end of a run. */
  private readonly unresolved = new Set<string>();
  private readonly config: Config;
  private readonly warnings: Warnings;
  /** The time left for evaluation. Once it is used up, `hold` is always true. */
  private millisecondsLeft: number;

  /** Throws LogProblem. */
  constructor(config: Config, spec: CompiledSpec, compiler: FormulaCompiler, warnings: Warnings) {
    this.config = config;
    this.warnings = warnings;
    this.millisecondsLeft = warnings.isStrict ? Infinity : 1000 * lenientSeconds;
    this.spec = spec;
    this.compiler = compiler;
    this.names = config.invariants.map(({ text }) => text);
    this.evaluate = this.compiled('The invariants', () => this.firstFalse());
    if (this.evaluate === undefined) this.names = [];
    this.properties = config.properties.flatMap(
      ({ text: name }) =>
        this.compiled(`The property ${name}`, () => ({ ...compiler.safety(name), name })) ?? [],
    );
  }

  /** Switches to the next group of a run: the same spec with other processes. */
  use(spec: CompiledSpec, compiler: FormulaCompiler): void {
    this.spec = spec;
    this.compiler = compiler;
    this.skipped.clear();
    this.evaluate = this.firstFalse();
    this.properties = this.properties.map(({ name }) => ({ ...compiler.safety(name), name }));
  }

  /** Stops all evaluation, because one violation is enough for a run. */
  stop(): void {
    this.millisecondsLeft = 0;
  }

  /** Leaves out the formula for which `hold` is false, if it reads a slot outside `known`. Returns true if it did. */
  skipIfUndetermined(state: SlotValues, before: SlotValues | undefined, known: ReadonlySet<number>): boolean {
    return this.skip(state, before, (slot) => !known.has(slot), this.everSkipped);
  }

  /**
   * Like `skipIfUndetermined`, but only until `resume`, and for a formula that reads a variable with unsent writes. As
   * in the checker, a formula on states may assume that an output arrives with its step, unless its node has crashed.
   */
  suspend(state: SlotValues, before: SlotValues | undefined, unsent: readonly number[]): boolean {
    return (
      unsent.length > 0 &&
      this.faultIn(state, before)?.place !== 'step' &&
      this.skip(state, before, (slot) => unsent.includes(slot), this.suspended)
    );
  }

  /**
   * Judges the suspended formulas again.
   * @param isFinal The run has ended, so they stay without a verdict.
   */
  resume(isFinal = false): void {
    if (this.suspended.size === 0) return;
    for (const name of this.suspended) {
      this.skipped.delete(name);
      if (isFinal) this.unresolved.add(name);
    }
    this.suspended.clear();
    this.evaluate = this.firstFalse();
  }

  /**
   * Finds the first false formula. If it has read a slot for which `isOpen` holds, adds it to `skipped` and to `names`.
   */
  private skip(
    state: SlotValues,
    before: SlotValues | undefined,
    isOpen: (slot: number) => boolean,
    names: Set<string>,
  ): boolean {
    let isUnknown = false;
    const watched = (values: SlotValues): SlotValues =>
      new Proxy(values, {
        get: (target, key) => {
          if (typeof key === 'string' && /^\d+$/.test(key) && isOpen(Number(key))) isUnknown = true;
          return Reflect.get(target, key) as unknown;
        },
      });
    const after = watched(state);
    const earlier = before && watched(before);
    const fails = (name: string): boolean => {
      isUnknown = false;
      try {
        const property = this.properties.find((each) => each.name === name);
        if (property !== undefined) return falsePart(property, after, earlier) !== undefined;
        return !asBoolean(this.compiler.expression(name)(after));
      } catch (error) {
        if (error instanceof TlaEvaluationError) return true;
        throw error;
      }
    };
    const name = this.judged.find((each) => !this.skipped.has(each) && fails(each));
    if (name === undefined || !isUnknown) return false;
    this.skipped.add(name);
    names.add(name);
    this.evaluate = this.firstFalse();
    return true;
  }

  /**
   * Compiles all invariants into one CASE that gives the index of the first false one. Each expression costs a
   * compilation of the spec.
   */
  private firstFalse(): ((state: SlotValues) => Value) | undefined {
    const arms = this.names.flatMap((name, index) => (this.skipped.has(name) ? [] : `~${name} -> ${index}`));
    return arms.length === 0
      ? undefined
      : this.compiler.expression(`CASE ${arms.join(' [] ')} [] OTHER -> "none"`);
  }

  /** True if there is nothing to check. */
  get isEmpty(): boolean {
    return this.judged.length === 0;
  }

  private get judged(): readonly string[] {
    return [...this.names, ...this.properties.flatMap(({ name, parts }) => (parts.length > 0 ? name : []))];
  }

  /**
   * Names the formulas of the configuration that are not judged. If `wereKept`, it also names those that the run
   * satisfies.
   */
  notes(wereKept: boolean): readonly string[] {
    const { constraints, actionConstraints, postconditions, possible } = this.config;
    const open = this.properties.filter(({ isWhole }) => !isWhole);
    const whole = this.judged.filter(
      (name) =>
        !this.everSkipped.has(name) &&
        !this.unresolved.has(name) &&
        open.every((property) => property.name !== name),
    );
    const unjudged = open.map(({ name, parts }) => (parts.length > 0 ? `a part of ${name}` : name));
    const ignored = [...constraints, ...actionConstraints, ...postconditions, ...possible].map(
      ({ text }) => text,
    );
    return [
      wereKept && this.millisecondsLeft > 0 && whole.length > 0 && `The run satisfies ${whole.join(', ')}.`,
      unjudged.length > 0 &&
        `Not judged: ${unjudged.join(', ')}. Validation tests only properties of the forms P, []P and [][A]_v.`,
      this.everSkipped.size > 0 &&
        `Not judged: ${[...this.everSkipped].join(', ')}. Such a formula was false after a start from stored data, but it reads a part of the state that the logs do not determine.`,
      this.unresolved.size > 0 &&
        `Not judged: ${[...this.unresolved].join(', ')}. Such a formula was false after an output was lost, but the logs end before its node restarts.`,
      ignored.length > 0 && `Ignored, because only a search of the model uses them: ${ignored.join(', ')}.`,
    ].filter((note) => note !== false);
  }

  /** True if no formula that is being judged is false in the state, or in the step to it. */
  hold(state: SlotValues, before: SlotValues | undefined): boolean {
    if (this.millisecondsLeft <= 0) return true;
    const begin = performance.now();
    if (this.faultIn(state, before) !== undefined) return false;
    this.millisecondsLeft -= performance.now() - begin;
    if (this.millisecondsLeft <= 0)
      this.warnings.add(
        this.judged.join(', '),
        `The invariants were checked only for ${lenientSeconds} seconds. --strict checks them on the whole run.`,
      );
    return true;
  }

  /** Explains a state or a step for which `hold` is false. */
  failure(state: SlotValues, before: SlotValues | undefined): Pick<Violation, 'summary' | 'reasons'> {
    const { subject, name, place: when, error } = this.faultIn(state, before) as Fault;
    const base = { place: undefined, condition: undefined, choices: [] };
    if (error !== undefined)
      return {
        summary: `${subject} cannot be evaluated after this event`,
        reasons: [{ ...base, message: error.message.replace(/\s+/g, ' ') }],
      };
    const from = when === 'step' ? (before as SlotValues) : state;
    const part = Reasons.of(this.spec, { formula: name })?.whyFalse(when, from, state);
    let reason: Reason = { ...base, message: `${name} is FALSE` };
    if (part !== undefined) {
      const { text, place } = quoted(part.span);
      const values = part.values.map(({ name, value }) => `${name} = ${shortened(toTlaString(value))}`);
      const where = values.length === 0 ? '' : ` where ${values.join(', ')}`;
      reason = { ...base, place, message: `${text} is ${toTlaString(part.value)}${where}` };
    }
    return { summary: `the run violates ${subject}`, reasons: [reason] };
  }

  private faultIn(state: SlotValues, before: SlotValues | undefined): Fault | undefined {
    let subject = 'an invariant';
    try {
      const name = this.names[this.evaluate?.(state) as number];
      if (name !== undefined) return { subject: `the invariant ${name}`, name, place: 'initial' };
      for (const property of this.properties) {
        const { name } = property;
        subject = `the property ${name}`;
        const kind = this.skipped.has(name) ? undefined : falsePart(property, state, before);
        if (kind !== undefined)
          return {
            subject,
            name,
            place: kind === 'step' ? kind : before === undefined ? 'initial' : 'later',
          };
      }
      return undefined;
    } catch (error) {
      if (error instanceof TlaEvaluationError) return { subject, name: '', place: 'initial', error };
      throw error;
    }
  }

  private compiled<T>(subject: string, compile: () => T): T | undefined {
    try {
      return compile();
    } catch (error) {
      if (!(error instanceof ExpressionProblem)) throw error;
      const causes = error.diagnostics.map(({ message }) => message).join(' ');
      this.warnings.add(
        this.config.source?.name ?? 'configuration',
        `${subject} cannot be checked. ${causes}`,
      );
      return undefined;
    }
  }
}

/** The kind of the first part of a property that is false. */
function falsePart(
  { parts }: CompiledSafety,
  state: SlotValues,
  before: SlotValues | undefined,
): CompiledSafety['parts'][number]['kind'] | undefined {
  return parts.find(
    ({ kind, evaluate }) =>
      kind !== (before === undefined ? 'step' : 'initially') &&
      !asBoolean(evaluate(kind === 'step' ? (before as SlotValues) : state, state)),
  )?.kind;
}
