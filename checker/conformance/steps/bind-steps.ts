/**
 * Resolves the names in a line of a step log against the model.
 *
 *   {"process": 1, "label": "enter", "vars": {"hasLock[1]": true}}
 *
 * The process and the label give a `StepKind`: the steps of the model that the line may stand for. Each key of "vars"
 * gives an `Observation`, which is compared with the state after the step. Lines repeat the same names, so both are
 * cached.
 *
 * A label may also name an action inside a step, such as `OnAdd` in `Receive(m) == OnAdd(m) \/ OnClear(m)`. The model
 * reports the actions and arguments that each branch passes through, and only the matching branches count.
 */
import { levelOf } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { KnownDifference } from '../../config/assumptions.ts';
import { suggestion } from '../../config/assumptions.ts';
import type { BuiltModel, Model, ModelProcess, ModelStep } from '../../model/index.ts';
import type { Branch, SlotValues, ValueModel } from '../../model/internals.ts';
import type { LoggedStep } from '../logs/log.ts';
import { LogProblem, splitName } from '../logs/log.ts';
import type { ValidationOptions } from '../options.ts';
import { counted } from '../report/report.ts';
import { Exemptions } from '../binding/exemptions.ts';
import { elementAt, keyText, matchesJson, pathOf } from './json-values.ts';
import { kindKeyOf } from './streams.ts';

/** One logged variable or element. */
export interface Observation {
  readonly name: string;
  readonly json: unknown;
  readonly known: KnownDifference | undefined;
  readonly valueIn: (state: SlotValues) => Value | undefined;
}

/** The meaning of a process and a label. */
export interface StepKind {
  /** Undefined if the line or the spec names no process. */
  readonly process: number | undefined;
  /** The steps of the model that the line may stand for. */
  readonly steps: readonly number[];
  /** The label names an action inside those steps, so only some of their branches count. */
  readonly isInner: boolean;
  /** The label names the initial predicate. */
  readonly isInitial: boolean;
  /** The names of the parameters, if the label names a definition. */
  readonly parameters: readonly string[] | undefined;
}

export interface BoundStep {
  readonly logged: LoggedStep;
  readonly kind: StepKind;
  readonly observations: readonly Observation[];
}

const mostCached = 100_000;

export function processName({ name, self }: ModelProcess): string {
  return self === undefined ? name : `${name}(${toTlaString(self)})`;
}

/** The observations that a state contradicts. */
export function contradicted({ observations, logged }: BoundStep, state: SlotValues): readonly Observation[] {
  return observations.filter((observation) => {
    const value = observation.valueIn(state);
    return value === undefined || !matchesJson(value, observation.json, logged.place);
  });
}

/** Resolves the names of step logs in a model. Its methods throw LogProblem. */
export class StepBinder {
  readonly model: BuiltModel;
  readonly values: ValueModel;
  private readonly initialName: string;
  private readonly exemptions: Exemptions;
  private readonly kinds = new Map<string, StepKind>();
  private readonly readers = new Map<string, Observation['valueIn']>();

  constructor(model: BuiltModel, initialName: string, options: ValidationOptions) {
    this.model = model;
    this.values = model.newValueModel();
    this.initialName = initialName;
    this.exemptions = new Exemptions(options, model.variables, this.labelsOf(model.steps));
  }

  readonly bind = (logged: LoggedStep): BoundStep => {
    const { variables, label = '', place } = logged;
    const kind = this.kindOf(logged);
    if (logged.args !== undefined) checkArguments(logged.args, kind, logged);
    const observations = Object.keys(variables).map((name): Observation => {
      const json = variables[name];
      const valueIn = cached(this.readers, `${kind.process} ${name}`, () =>
        this.readerOf(name, logged, kind),
      );
      const known = this.exemptions.hasKnown
        ? this.exemptions.knownDifference([pathOf(name, place).variable], splitName(label)[1], (declared) =>
            matchesJson(declared, json, place),
          )
        : undefined;
      return { name, json, known, valueIn };
    });
    return { logged, kind, observations };
  };

  kindOf(logged: LoggedStep): StepKind {
    return cached(this.kinds, kindKeyOf(logged), () => this.newKind(logged));
  }

  /** The labels of steps, and the names of all actions. */
  labelsOf(steps: readonly ModelStep[]): readonly string[] {
    const { operators, levels } = this.model.spec;
    const actions = operators.filter(({ symbol }) => levels.ofDefinition(symbol) === levelOf.action);
    return [...steps.map(({ label }) => label), ...actions.map(({ symbol }) => symbol.name)];
  }

  /** The arguments of each call of the line's action in a branch. For a label, they are `self` and its choices. */
  argumentsIn(
    { logged, kind }: BoundStep,
    step: number,
    branch: Branch,
  ): readonly ReadonlyMap<string, Value>[] {
    const { parameters } = kind;
    if (parameters !== undefined)
      return branch.calls
        .filter(({ name }) => name === logged.label)
        .map(({ args }) => new Map(args.map((value, position) => [parameters[position] as string, value])));
    return [this.values.labelArguments(step, Array.isArray(logged.args) ? [] : branch.choices)];
  }

  /** True if a branch of a step is the action of a line, with its arguments. */
  isAction(line: BoundStep, step: number, branch: Branch): boolean {
    const { args, place } = line.logged;
    if (args === undefined && !line.kind.isInner) return true;
    return this.argumentsIn(line, step, branch).some((found) =>
      Object.entries(args ?? []).every(([key, json]) => {
        const value = Array.isArray(args) ? [...found.values()][Number(key)] : found.get(key);
        return value !== undefined && matchesJson(value, json, place);
      }),
    );
  }

  private newKind(logged: LoggedStep): StepKind {
    const { model } = this;
    const { label: wanted, place } = logged;
    const process = processOf(logged, model);
    const own = [...model.steps.keys()].filter(
      (step) => process === undefined || model.steps[step]?.process === process,
    );
    const named = own.filter((step) => {
      const { owner, label } = model.steps[step] as ModelStep;
      return wanted === undefined || wanted === label || wanted === `${owner}.${label}`;
    });
    const through =
      wanted === undefined ? [] : this.values.stepsThrough(wanted).filter((step) => own.includes(step));
    const isInner = named.length === 0;
    const steps = isInner ? through : named;
    const isInitial = steps.length === 0 && wanted === this.initialName;
    if (steps.length === 0 && wanted !== undefined && !isInitial) {
      const subject =
        process === undefined ? model.name : processName(model.processes[process] as ModelProcess);
      const labels = this.labelsOf(own.map((step) => model.steps[step] as ModelStep));
      throw new LogProblem(
        place,
        labels.includes(wanted)
          ? `${wanted} is not part of the next-state relation of ${subject}. Check the configuration.`
          : `${subject} has no label or action ${wanted}. ${suggestion(wanted, labels)}`,
      );
    }
    const definition = model.spec.operators.find(
      ({ symbol }) => through.length > 0 && symbol.name === wanted,
    );
    return { process, steps, isInner, isInitial, parameters: definition?.params.map(({ name }) => name) };
  }

  private readerOf(name: string, { place }: LoggedStep, { process }: StepKind): Observation['valueIn'] {
    const { model } = this;
    const { variable, indices } = pathOf(name, place);
    if (!model.variables.includes(variable))
      throw new LogProblem(
        place,
        `${model.name} has no variable ${variable}. ${suggestion(variable, model.variables)}`,
      );
    const local = model.slots.findIndex(
      (slot) => process !== undefined && slot.variable === variable && slot.process === process,
    );
    const read = local < 0 ? this.values.reader(variable) : (state: SlotValues) => state[local] as Value;
    return (state) => elementAt(read(state), indices);
  }
}

function cached<T>(cache: Map<string, T>, key: string, make: () => T): T {
  let value = cache.get(key);
  if (value === undefined) {
    if (cache.size >= mostCached) cache.clear();
    cache.set(key, (value = make()));
  }
  return value;
}

function checkArguments(args: object, { parameters }: StepKind, { label, place }: LoggedStep): void {
  if (Array.isArray(args) && args.length > 1 && parameters === undefined)
    throw new LogProblem(
      place,
      `The only argument of the label ${label} is its process. Name other values as "with" does: "args": {"x": 1}.`,
    );
  if (parameters === undefined) return;
  if (Array.isArray(args) && args.length !== parameters.length)
    throw new LogProblem(
      place,
      `${label} takes ${counted(parameters.length, 'argument')}, but "args" has ${args.length}.`,
    );
  const unknown = Array.isArray(args)
    ? undefined
    : Object.keys(args).find((key) => !parameters.includes(key));
  if (unknown !== undefined)
    throw new LogProblem(place, `${label} has no parameter ${unknown}. ${suggestion(unknown, parameters)}`);
}

/** The process that a line names: -1 if there is no such process, and undefined if the line or the spec has none. */
export function findProcess(
  { process: given, place }: LoggedStep,
  { processes, steps }: Model,
): number | undefined {
  if (given === undefined || processes.every(({ self }) => self === undefined)) return undefined;
  const byId = processes.findIndex(
    ({ self }) => self !== undefined && (matchesJson(self, given, place) || keyText(self) === given),
  );
  if (byId >= 0) return byId;
  const byName = [...processes.entries()].filter(([number, process]) =>
    [process.name, ...steps.filter((step) => step.process === number).map(({ owner }) => owner)].some(
      (owner) => given === owner || given === processName({ name: owner, self: process.self }),
    ),
  );
  return byName.length === 1 ? byName[0]?.[0] : -1;
}

function processOf(logged: LoggedStep, model: Model): number | undefined {
  const process = findProcess(logged, model);
  if (process !== -1) return process;
  throw new LogProblem(
    logged.place,
    `${JSON.stringify(logged.process)} does not name one process of ${model.name} under this configuration. ${suggestion('', model.processes.map(processName))} For ids that the program chooses, pass --ids CONSTANT.`,
  );
}
