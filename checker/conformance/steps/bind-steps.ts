import type { Value } from '../../../runtime/tla/index.ts';
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { Model, ModelProcess, State } from '../../model/index.ts';
import type { KnownDifference } from '../../config/assumptions.ts';
import { suggestion } from '../../config/assumptions.ts';
import { Exemptions } from '../search/exemptions.ts';
import { valueIn } from '../logs/formats/fields.ts';
import { elementOf } from '../search/locals.ts';
import type { Log, LoggedStep } from '../logs/log.ts';
import { LogProblem, splitName } from '../logs/log.ts';
import type { ValidationOptions } from '../options.ts';
import { keyText, matchesJson } from './json-values.ts';

/** One logged variable or element. */
export interface Observation {
  readonly name: string;
  readonly json: unknown;
  readonly known: KnownDifference | undefined;
  valueIn(state: State): Value | undefined;
}

export interface BoundStep {
  readonly logged: LoggedStep;
  readonly process: number | undefined;
  /** The steps of the model that the line may stand for. */
  readonly steps: readonly number[];
  readonly observations: readonly Observation[];
  /** The first sequence number in the file from this line on, or Infinity if there is none. */
  readonly nextSequence: number;
}

export interface BoundSteps {
  /** The lines of each file. */
  readonly lanes: readonly (readonly BoundStep[])[];
  /** The steps of the model that may happen without a line. */
  readonly unlogged: readonly number[];
}

export function processName({ name, self }: ModelProcess): string {
  return self === undefined ? name : `${name}(${toTlaString(self)})`;
}

/** The observations that a state contradicts. */
export function contradicted({ observations, logged }: BoundStep, state: State): readonly Observation[] {
  return observations.filter((observation) => {
    const value = observation.valueIn(state);
    return value === undefined || !matchesJson(value, observation.json, logged.place);
  });
}

/** Resolves the names of step logs in a model. Throws LogProblem. */
export function bindSteps(logs: readonly Log[], model: Model, options: ValidationOptions): BoundSteps {
  const labels = model.steps.map(({ label }) => label);
  const exemptions = new Exemptions(options, model.variables, labels);
  const meanings = new Map<string, Pick<BoundStep, 'process' | 'steps'>>();
  const lanes = logs.map(({ steps }) => {
    const sequences = nextSequences(steps);
    return steps.map((logged, position): BoundStep => {
      const key = JSON.stringify([logged.process, logged.label]);
      const meaning = meanings.get(key) ?? meaningOf(logged, model);
      meanings.set(key, meaning);
      const observations = Object.keys(logged.variables).map((name) =>
        observationOf(name, logged, meaning.process, model, exemptions),
      );
      return { logged, ...meaning, observations, nextSequence: sequences[position] as number };
    });
  });
  const { unlogged: optional = [] } = options;
  for (const label of optional)
    if (label !== '*' && !labels.includes(label))
      throw new LogProblem(
        '--unlogged',
        `${model.name} has no label or action ${label}. ${suggestion(label, labels)}`,
      );
  const labelled = lanes.flat().filter(({ logged }) => logged.label !== undefined);
  const lines = labelled.length > 0 ? labelled : lanes.flat();
  const loggedSteps = [...new Set(lines.flatMap(({ steps }) => steps))].flatMap(
    (step) => model.steps[step] ?? [],
  );
  const unlogged = model.steps.flatMap(({ process, owner, label }, step) => {
    const isLogged =
      loggedSteps.some((other) => other.process === process) &&
      loggedSteps.some((other) => other.owner === owner && other.label === label);
    return isLogged && !optional.includes(label) && !optional.includes('*') ? [] : [step];
  });
  return { lanes, unlogged };
}

/** Computes `BoundStep.nextSequence` for each line of a file. Throws LogProblem if the numbers go backwards. */
function nextSequences(steps: readonly LoggedStep[]): readonly number[] {
  const sequences: number[] = [];
  for (const [position, { sequence, place }] of steps.entries()) {
    if (sequence === undefined) continue;
    const previous = sequences.at(-1) ?? -Infinity;
    if (sequence < previous)
      throw new LogProblem(
        place,
        `"seq" goes backwards, from ${previous} to ${sequence}. Sort the lines by it.`,
      );
    while (sequences.length <= position) sequences.push(sequence);
  }
  return steps.map((_, position) => sequences[position] ?? Infinity);
}

function meaningOf(logged: LoggedStep, model: Model): Pick<BoundStep, 'process' | 'steps'> {
  const process = processOf(logged, model);
  const own = [...model.steps.entries()].filter(
    ([, step]) => process === undefined || step.process === process,
  );
  const wanted = logged.label;
  const steps = own.filter(
    ([, { owner, label }]) => wanted === undefined || wanted === label || wanted === `${owner}.${label}`,
  );
  if (steps.length > 0 || wanted === undefined) return { process, steps: steps.map(([step]) => step) };
  const subject = process === undefined ? model.name : processName(model.processes[process] as ModelProcess);
  throw new LogProblem(
    logged.place,
    `${subject} has no label or action ${wanted}. ${suggestion(
      wanted,
      own.map(([, { label }]) => label),
    )}`,
  );
}

/** Undefined if the line names no process, or the spec has none. */
function processOf(
  { process: given, place }: LoggedStep,
  { name, processes, steps }: Model,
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
  if (byName.length === 1) return byName[0]?.[0];
  throw new LogProblem(
    place,
    `${JSON.stringify(given)} does not name one process of ${name} under this configuration. ${suggestion('', processes.map(processName))}`,
  );
}

function observationOf(
  name: string,
  logged: LoggedStep,
  process: number | undefined,
  model: Model,
  exemptions: Exemptions,
): Observation {
  const { place, label = '' } = logged;
  const [, variable = name, path = ''] = /^(\w+)((?:\[[^\]]+\]|\.\w+)*)$/.exec(name) ?? [];
  if (!model.variables.includes(variable))
    throw new LogProblem(
      place,
      `${model.name} has no variable ${variable}. ${suggestion(variable, model.variables)}`,
    );
  const indices = [...path.matchAll(/\[([^\]]+)\]|\.(\w+)/g)].map(
    ([, index, field]) => field ?? valueIn(index, name, place),
  );
  const local =
    process === undefined
      ? -1
      : model.slots.findIndex((slot) => slot.variable === variable && slot.process === process);
  const json = logged.variables[name];
  return {
    name,
    json,
    known: exemptions.knownDifference([variable], splitName(label)[1], (listed) =>
      matchesJson(listed, json, place),
    ),
    valueIn: (state) =>
      elementOf(
        local < 0 ? model.variableValue(state, variable) : (model.valuesOf(state)[local] as Value),
        indices,
      ),
  };
}
