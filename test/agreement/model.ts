/** Asks the checker about a system, with the settings of its program. */
import { checkModel, parseSettings, prepareModel, SpecProblem } from '../../checker/index.ts';
import type { CheckReport, PreparedModel } from '../../checker/index.ts';
import { awaitsCrash, ownStepCount, StepFailure } from '../../checker/model/index.ts';
import type { Model, State } from '../../checker/model/index.ts';
import { assumedNotes } from '../../checker/report/assumed/index.ts';
import { Source } from '../../compiler/index.ts';
import { applyFunction, toTlaString } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { expectReplay } from '../checker/reduction/compare.ts';
import type { Verdict } from './excuses.ts';
import { kinds } from './grammar/kinds.ts';
import { settingsText } from './grammar/settings.ts';
import { idsText, localText, specText, twinsText } from './grammar/spec-text.ts';
import { idsOf } from './grammar/system.ts';
import type { Claim, System } from './grammar/system.ts';
import type { Facts } from './running/ending.ts';

const tla = String.raw;
const mostStates = 2500;

type Settings = Awaited<ReturnType<typeof parseSettings>>;

/** The subject of a check. */
export interface Question {
  /** A part of the configuration, such as `INVARIANT Safe`. */
  readonly claims: string;
  readonly definitions?: string;
  /** Values for the constants that widen the model, and for `Twins`. */
  readonly constants?: Readonly<Record<string, number | string>>;
  /** Those of the program, which the check then finds in its settings. */
  readonly realConstants?: Readonly<Record<string, number>>;
}

const ownClaims: Readonly<Record<Claim['kind'], string>> = {
  'no deadlock': 'CHECK_DEADLOCK TRUE',
  termination: 'PROPERTY Claimed CHECK_DEADLOCK FALSE',
  invariant: 'INVARIANT Claimed CHECK_DEADLOCK FALSE',
};

interface StateSpace {
  /** `fails` means that an assertion or an expression does. */
  readonly extent: 'whole' | 'fails' | 'too large';
  readonly states: readonly State[];
  /** The states that no fair process can change. */
  readonly resting: readonly State[];
}

export class SystemModel {
  readonly ownQuestion: Question;
  readonly extent: StateSpace['extent'];
  private readonly system: System;
  private readonly settings: Settings;
  private readonly own: PreparedModel;
  /** The values of the models' states are only valid until a search begins, so this has copies. */
  private readonly values: Record<'states' | 'resting', readonly (readonly Value[])[]>;
  private readonly expressions = new Map<string, ReturnType<Model['traceExpression']>>();
  private readonly reports = new Map<string, Promise<CheckReport | undefined>>();

  /**
   * Gives undefined if the checker refuses the spec with these settings.
   * @param mayNameModule If false, the settings name no module, even if the system needs one.
   */
  static async of(system: System, mayNameModule = true): Promise<SystemModel | undefined> {
    try {
      const settings = await settingsOf(system);
      return new SystemModel(system, mayNameModule ? settings : { ...settings, modulePlace: undefined });
    } catch (error) {
      if (error instanceof SpecProblem) return undefined;
      throw error;
    }
  }

  private constructor(system: System, settings: Settings) {
    this.system = system;
    this.settings = settings;
    this.ownQuestion = { claims: ownClaims[system.claim.kind] };
    this.own = this.prepare(this.ownQuestion);
    const { model } = this.own;
    const { extent, states, resting } = stateSpaceOf(model);
    const copies = (some: readonly State[]): Value[][] =>
      extent === 'whole' ? some.map((state) => [...model.valuesOf(state)]) : [];
    this.extent = extent;
    this.values = { states: copies(states), resting: copies(resting) };
  }

  get nodes(): number {
    return this.own.model.placement?.nodes.length ?? 1;
  }

  /** True if there is no initial state. The check fails then, and validation refuses every run. */
  get isEmpty(): boolean {
    return this.extent === 'whole' && this.values.states.length === 0;
  }

  /** The doubts that the text of the spec raises. They count for validation too, which needs no search. */
  get assumed(): Verdict {
    const noSteps = { depth: 1, generated: 1, isReduced: false };
    return { result: 'ok', noteDetails: assumedNotes(this.own.model, noSteps) };
  }

  /** Gives undefined if the model is too large. */
  check(question: Question): Promise<CheckReport | undefined> {
    const key = JSON.stringify(question);
    const report = this.reports.get(key) ?? this.answer(question);
    this.reports.set(key, report);
    return report;
  }

  /** The verdicts of the own check with `--reduce`. Also expects that each counterexample replays. */
  async reducedVerdicts(): Promise<readonly CheckReport[]> {
    const { processes, variables } = this.system;
    const models = [this.own];
    if (processes.some(({ hasTwin }) => hasTwin) && !variables.some(({ kind }) => kinds[kind].hasIndex))
      models.push(
        this.prepare({
          claims: `${this.ownQuestion.claims} SYMMETRY Swaps`,
          definitions: 'Swaps == Permutations(Twins)',
          constants: { Twins: '{one, two}' },
        }),
      );
    const reports: CheckReport[] = [];
    for (const model of models) {
      const { report } = await checkModel(model, { reduce: true });
      expectReplay(model, report);
      reports.push(report);
    }
    return reports;
  }

  /** The strongest invariant on the locals a and b of all processes. It reads them as the bits of one number. */
  strongestInvariant(): string {
    const locals = this.system.processes.flatMap((process) =>
      idsOf(process).flatMap((self) => [...'ab'].map((local) => localText(process, local, self))),
    );
    const readers = locals.map((local) => this.readerOf(local));
    const numbers = this.values.states.map((values) =>
      readers.reduce((sum, read, place) => sum + 2 ** place * Number(read(values)), 0),
    );
    const sum = locals.map((local, place) => `${2 ** place} * ${local}`).join(' + ');
    return tla`${sum} \in {${[...new Set(numbers)].sort((one, other) => one - other).join(', ')}}`;
  }

  /** Tells whether a state has the facts, and whether the model can stay there. That spares most runs a check. */
  lookUp(facts: Facts): 'resting' | 'reachable' | 'unreachable' {
    const tests = [...facts.values].map(([expression, seen]) => ({ read: this.readerOf(expression), seen }));
    const fits = (values: readonly Value[]): boolean =>
      tests.every(({ read, seen }) => seen.has(toTlaString(read(values))));
    if (this.values.resting.some(fits)) return 'resting';
    return this.values.states.some(fits) ? 'reachable' : 'unreachable';
  }

  /** A variable or its element is read from the slots, because compiling an expression takes far longer. */
  private readerOf(expression: string): (values: readonly Value[]) => Value {
    const { model } = this.own;
    const [, name, index] = /^(\w+)(?:\[(\d+)\])?$/.exec(expression) ?? [];
    const slot = model.slots.findIndex(
      ({ variable, process }) =>
        variable === name &&
        (index === undefined || process === undefined || model.processes[process]?.self === Number(index)),
    );
    const isElement = index !== undefined && model.slots[slot]?.process === undefined;
    if (slot >= 0)
      return (values) =>
        isElement ? applyFunction(values[slot] as Value, Number(index)) : (values[slot] as Value);
    return (values) => {
      const state = model.stateOf(values);
      const evaluate = this.expressions.get(expression) ?? model.traceExpression(expression);
      this.expressions.set(expression, evaluate);
      return evaluate(state, state);
    };
  }

  private async answer(question: Question): Promise<CheckReport | undefined> {
    const isOwn = question === this.ownQuestion;
    const { realConstants } = question;
    const settings = realConstants && (await settingsOf(this.system, realConstants));
    const model = isOwn ? this.own : this.prepare(question, settings);
    const { extent } = isOwn ? this : stateSpaceOf(model.model);
    return extent === 'too large' ? undefined : (await checkModel(model)).report;
  }

  private prepare({ claims, definitions, constants }: Question, settings = this.settings): PreparedModel {
    const { system } = this;
    const { processes, restarts, rounds } = system;
    const defaults = {
      Twins: twinsText(system),
      Rounds: rounds,
      Origin: 0,
      Unit: 1,
      Pause: 0,
      Slack: 0,
      Overtime: 0,
    };
    const values = Object.entries({ ...defaults, ...constants }).map((pair) => pair.join(' = '));
    const fragile = processes.filter(({ isSpared }) => isSpared !== true);
    const { value, diagnostics } = prepareModel({
      source: new Source('Spec.tla', specText(system, definitions)),
      findModule: () => undefined,
      config: new Source('Spec.cfg', `SPECIFICATION Spec CONSTANTS ${values.join(' ')} ${claims}`),
      settings,
      ...(restarts > 0 &&
        fragile.length > 0 && { restarts, assumptions: { restarts: { mayCrash: idsText(fragile) } } }),
    });
    if (value === undefined) throw new SpecProblem(diagnostics);
    return value;
  }
}

/** Only a module can bind a nested archetype, so the settings of a system with one name a module. */
async function settingsOf(system: System, constants?: Question['realConstants']): Promise<Settings> {
  const settings = await parseSettings('settings.yaml', settingsText(system, constants));
  const hasModule = system.variables.some(({ kind }) => kind === 'Nested');
  return hasModule ? { ...settings, modulePlace: 'settings.yaml:1' } : settings;
}

/** The checker has no limit on the number of states, so this counts them first. */
function stateSpaceOf(model: Model): StateSpace {
  const states = new Map<string, State>();
  const resting: State[] = [];
  const print = { low: 0, high: 0 };
  const ownSteps = ownStepCount(model);
  const fairSteps = new Set(model.fairness.flatMap(({ steps }) => [...steps]));
  const visit = (state: State): string => {
    model.fingerprint(state, print);
    const key = `${print.low} ${print.high}`;
    if (!states.has(key)) states.set(key, state.slice());
    return key;
  };
  try {
    model.initialStates(visit);
    for (const [key, state] of states) {
      if (states.size > mostStates) return { extent: 'too large', states: [], resting: [] };
      let rests = !awaitsCrash(model, state);
      model.successors(state, (next, step) => {
        if (visit(next) !== key && step < ownSteps && fairSteps.has(step)) rests = false;
      });
      if (rests) resting.push(state);
    }
  } catch (error) {
    if (error instanceof StepFailure) return { extent: 'fails', states: [], resting: [] };
    throw error;
  }
  return { extent: 'whole', states: [...states.values()], resting };
}
