import type { Core, ModelProgram, Span } from '../../../compiler/internals.ts';
import { isOfLibrary } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { TlaEvaluationError, asEvaluationError } from '../../../runtime/tla/index.ts';
import type { CompiledSpec, LoadedProgram, Processes } from '../compiled-spec.ts';
import type { Compile, FormulaPlace } from './explainer.ts';
import { Explainer, emptyScope } from './explainer.ts';
import type {
  BlockedAccess,
  DecisivePart,
  NamedValue,
  Wait,
  WaitingProcess,
} from '../machine/explanation.ts';
import { populationOf } from '../machine/processes.ts';
import type { Machine } from '../machine/machine.ts';
import type { SlotValues } from '../model.ts';
import { StepFailure } from '../model.ts';

/** A formula from the configuration or the command line, or an assumption identified by its position. */
export type Explicable =
  | { readonly formula: string; readonly isProperty?: boolean }
  | { readonly assumption: { readonly file: string; readonly line: number; readonly column: number } };

/** A run of a mapping macro, with the value that it found in its resource. */
interface Access {
  readonly name: string;
  readonly verb: BlockedAccess['verb'];
  readonly before: Value | undefined;
}

/** A run of a step that has blocked. If it did so in a mapping macro, it has the last two fields. */
interface Attempt {
  readonly number: number;
  readonly wait: Wait;
  /** Its accesses to the resource that it used last. */
  readonly accesses: readonly Access[];
  variable?: NamedValue;
  refusal?: Span | undefined;
}

/**
 * Explains the violation in a single state. It recompiles the spec with instrumentation, so it is used only after a
 * check has failed. States are passed as slot values, which are the same in every model of the same source.
 */
export class Reasons {
  private readonly spec: CompiledSpec;
  /** Its steps report the conditions that block them. */
  private readonly processes: Processes & LoadedProgram;
  private readonly formula: Core | undefined;

  private constructor(spec: CompiledSpec, processes: Processes & LoadedProgram, formula: Core | undefined) {
    this.spec = spec;
    this.processes = processes;
    this.formula = formula;
  }

  /** `checked` is the spec of a model. Throws ExpressionProblem for an invalid formula. */
  static of(checked: CompiledSpec, wanted?: Explicable): Reasons | undefined {
    const { spec, core } =
      wanted !== undefined && 'formula' in wanted
        ? checked.withExpression(wanted.formula, wanted.isProperty === true ? '--prop' : '--inv')
        : {
            spec: checked,
            core: checked.bound.spec.assumptions.find(({ span }) => wanted && isAt(span, wanted.assumption)),
          };
    const loaded = spec.program({ notesChoices: true, notesRefusals: true }).value;
    const population = loaded && populationOf(spec, loaded.program).value;
    return loaded && population && new Reasons(spec, { ...loaded, population }, core);
  }

  /**
   * The subformula that makes the formula FALSE in a state, or on its step to `next`. Undefined if that part is
   * temporal.
   */
  whyFalse(place: FormulaPlace, state: SlotValues, next: SlotValues = state): DecisivePart | undefined {
    const { formula } = this;
    if (formula === undefined) return undefined;
    const machine = this.spec.newMachine(this.processes);
    machine.state = state;
    machine.next = next as Value[];
    return this.explainer(machine, place).explain(formula, false);
  }

  /** Lists what each unfinished process waits for in a state without successors. */
  waitingIn(state: SlotValues): readonly WaitingProcess[] {
    const machine = this.spec.newMachine(this.processes);
    const runner = this.spec.newRunner(this.processes, machine);
    return runner.pcSlots.flatMap((slot, process): readonly WaitingProcess[] => {
      const step = runner.stepAt(process, String(state[slot]));
      if (step === undefined) return [];
      const attempts = this.watch(machine);
      let canHappen = false;
      try {
        runner.successorsOf(state, step, () => {
          canHappen = true;
        });
      } catch (error) {
        if (!(error instanceof StepFailure)) throw error;
      }
      return [{ step, waits: canHappen ? [] : this.waitsOf(attempts) }];
    });
  }

  /** Collects the blocked attempts of the step that the machine takes next. */
  private watch(machine: Machine): readonly Attempt[] {
    const attempts: Attempt[] = [];
    const explained = new Map<number, Wait>();
    let accesses: Access[] = [];
    /** The attempt that has just blocked. */
    let last: Attempt | undefined;
    machine.onAccess = (name, part, _, isWrite) => {
      accesses.push({
        name,
        verb: isWrite ? 'write' : 'read',
        before: valueOr(undefined, () => part.get(machine)),
      });
      return undefined;
    };
    machine.onWait = (number, values) => {
      const noted = this.processes.waits[number] as ModelProgram['waits'][number];
      // An explanation compiles code, so only the first attempt gets one, and the first that repeats no access.
      const own = accesses.filter(({ name }) => name === accesses.at(-1)?.name);
      const key = own.length > 1 ? -1 - number : number;
      const wait = explained.get(key) ?? this.explained(noted, values, machine);
      explained.set(key, wait);
      attempts.push((last = { number, wait, accesses: own }));
      accesses = [];
    };
    machine.onBlocked = (variable) => {
      if (last !== undefined) last.variable = variable;
    };
    machine.onRefusal = (number) => {
      if (last?.variable !== undefined) last.refusal ??= this.processes.refusals[number];
    };
    return attempts;
  }

  /** The inside of a macro explains nothing if it is built in, or if it sees what this step has left of the resource. */
  private waitsOf(attempts: readonly Attempt[]): readonly Wait[] {
    const found = new Map<unknown, Wait>();
    for (const { number, wait, accesses, variable, refusal } of attempts) {
      let key: unknown = number;
      let shown = variable === undefined ? wait : { ...wait, values: [variable, ...wait.values] };
      if (
        variable !== undefined &&
        refusal !== undefined &&
        (accesses.length > 1 ||
          isOfLibrary(this.processes.waits[number]?.expression.span.source ?? wait.span.source))
      ) {
        const earlier = accesses.map(({ verb }) => verb);
        const access = { verb: earlier.pop() ?? 'read', earlier };
        const values = [{ name: variable.name, value: accesses[0]?.before ?? variable.value }];
        key = refusal;
        shown = { ...wait, span: refusal, value: false, values, access };
      }
      const known = found.get(key);
      found.set(key, known === undefined ? shown : { ...known, attempts: known.attempts + 1 });
    }
    return [...found.values()];
  }

  private explained(
    { kind, expression, reads, assigned }: ModelProgram['waits'][number],
    values: readonly unknown[],
    machine: Machine,
  ): Wait {
    const explainer = this.explainer(machine);
    const scope = { ...emptyScope, names: reads, values: values.map(evaluated) };
    const part = (kind === 'await' ? explainer.explain(expression, false, scope) : undefined) ?? {
      span: expression.span,
      value: false,
      values: explainer.valuesIn(expression, scope),
    };
    return { ...part, kind, attempts: 1, ...(assigned.length > 0 && { assigned }) };
  }

  /** An explainer for the machine's current state. */
  private explainer(outer: Machine, place?: FormulaPlace): Explainer {
    const { state, self, base } = outer;
    const next = [...outer.next];
    const compile: Compile = (expressions) => {
      const program = this.spec.program({ expressions, withBodies: false }).value?.program;
      // Each program needs its own machine, in which it caches the values of its definitions.
      const machine = this.spec.newMachine(this.processes);
      machine.self = self;
      machine.base = base;
      return (bound) => {
        machine.bound = bound as readonly Value[];
        return expressions.map((_, index) => {
          const code = program?.expressions[index];
          return code && valueOr(undefined, () => machine.evaluate(code, state, next));
        });
      };
    };
    return new Explainer(compile, this.spec, place);
  }
}

function isAt(
  { source, start }: Span,
  { file, line, column }: Extract<Explicable, { assumption: unknown }>['assumption'],
): boolean {
  const position = source.positionAt(start);
  return source.name === file && position.line === line && position.column === column;
}

/** Forces a lazy binding, which is stored as a function. */
function evaluated(value: unknown): unknown {
  return typeof value === 'function' ? valueOr(undefined, value as () => unknown) : value;
}

function valueOr<T>(otherwise: T, evaluate: () => T): T {
  try {
    return evaluate();
  } catch (error) {
    if (asEvaluationError(error) instanceof TlaEvaluationError) return otherwise;
    throw error;
  }
}
