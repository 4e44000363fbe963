/** Puts the instances of a model on the nodes that `run` would start. catalogue/placement.ts has the rule of both. */
import type { Holding, Member, ModelLayout, Tie } from '../../../compiler/internals.ts';
import { listingOf, nodesOf, staysOnOneNode, tiesAmong } from '../../../compiler/internals.ts';
import { nameOf } from '../../../runtime/launch/json.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { TlaEvaluationError, asEvaluationError, elements, toTlaString } from '../../../runtime/tla/index.ts';
import type { ProgramSettings, SettingsName } from '../../config/index.ts';
import type { PlannedParameter, ProgramPlan } from '../plan/program-plan.ts';
import { isLeftOut } from '../plan/program-plan.ts';
import { optionSpan } from '../plan/restart-plan.ts';
import { Evaluator } from './evaluator.ts';
import type { Machine, ProcessPlace } from './machine.ts';
import type { Program } from './program.ts';
import { RestartProblem } from './restart-problem.ts';

/** Evaluates a constant expression of the program, for one process. */
export type Evaluate = (index: number, self?: Value) => Value;

export function constantEvaluator(machine: Machine, program: Program): Evaluate {
  const evaluator = new Evaluator(machine, program);
  return (index, self = false) => {
    machine.self = self;
    return evaluator.evaluate(index, [], []);
  };
}

/** A `ref` parameter of one process. */
export interface Resource {
  readonly process: number;
  readonly parameter: PlannedParameter;
  /** The first indices that the process uses, or the mailboxes that it reads. Undefined stands for all. */
  readonly indices: readonly Value[] | undefined;
}

export interface Placement extends ProgramPlan {
  /** The processes of each node, in ascending order. Those that do not run are on none. */
  readonly nodes: readonly (readonly number[])[];
  /** The name of each of those in the settings. */
  readonly nodeNames: readonly (string | undefined)[];
  readonly ties: readonly Tie<number>[];
  readonly resources: readonly Resource[];
  /** The names under `nodes` in the settings that stand for no process of the model. */
  readonly strangers: readonly SettingsName[];
}

interface Instance extends Member {
  readonly process: number;
  readonly self: Value;
  readonly title: string;
  readonly parameters: readonly PlannedParameter[];
}

/** Throws RestartProblem. */
export function placeProgram(
  plan: ProgramPlan,
  layout: ModelLayout,
  places: readonly ProcessPlace[],
  evaluate: Evaluate,
): Placement {
  const { settings } = plan;
  const all = places.flatMap(({ declaration, self = false }, process): Instance[] => {
    const { instance } = layout.declarations[declaration] ?? {};
    if (instance === undefined || isLeftOut(instance.name, settings)) return [];
    const title = `${instance.archetype}(${toTlaString(self)})`;
    const parameters = plan.parameters.filter((one) => one.declaration === declaration);
    return [{ id: nameOf(self), declaration: instance.name, process, self, title, parameters }];
  });
  const resources: Resource[] = [];
  const holdings: Holding<Instance>[] = [];
  for (const one of all)
    for (const parameter of one.parameters) {
      const indices = indicesOf(parameter, one.self, evaluate);
      resources.push({ process: one.process, parameter, indices });
      if (!staysOnOneNode(parameter.mapping, indices !== undefined)) continue;
      const texts = indices?.map((index) => toTlaString(index));
      holdings.push({ process: one, variable: parameter.variable.name, elements: texts });
    }
  const ties = tiesAmong(holdings);
  const listing = listingOf(all, settings?.nodes ?? []);
  if (settings !== undefined && listing.conflict !== undefined) {
    const { process, first, second } = listing.conflict;
    throw new RestartProblem(
      optionSpan('--settings', settings.file),
      `${second.place}: ${process.title} is on the nodes ${first} and ${second.name}.`,
      'Remove it from one.',
    );
  }
  const strangers = listing.strangers.map(({ name, node }) => ({ name, place: node.place }));
  const homes = nodesOf(all, listing.homes, ties);
  const parted = ties.find(({ first, second }) => homes.get(first) !== homes.get(second));
  if (settings !== undefined && parted !== undefined) throw partedProblem(settings, parted, homes, strangers);
  const nodes = new Map<string | undefined, number[]>();
  for (const one of all) nodes.set(homes.get(one), [...(nodes.get(homes.get(one)) ?? []), one.process]);
  return {
    ...plan,
    nodes: [...nodes.values()],
    nodeNames: [...nodes.keys()],
    ties: ties.map(({ first, second, variable }) => ({
      first: first.process,
      second: second.process,
      variable,
    })),
    resources,
    strangers,
  };
}

function indicesOf(parameter: PlannedParameter, self: Value, evaluate: Evaluate): Resource['indices'] {
  if (parameter.mapping.isOwnElement === true) return [self];
  try {
    return parameter.elements?.flatMap((set) => elements(evaluate(set, self)));
  } catch (error) {
    // This process may never reach the access. If it does, the search reports the error.
    if (asEvaluationError(error) instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}

function partedProblem(
  { file, nodes }: ProgramSettings,
  { first, second, variable }: Tie<Instance>,
  homes: ReadonlyMap<Instance, string>,
  [stranger]: readonly SettingsName[],
): RestartProblem {
  const place = nodes.find(({ name }) => name === homes.get(second))?.place ?? file;
  const doubt =
    stranger === undefined
      ? ''
      : ` The model has no process ${stranger.name}, so its other ids may differ from the program's too.`;
  return new RestartProblem(
    optionSpan('--settings', file),
    `${place}: ${first.title} and ${second.title} share ${variable}, but are on the nodes ${homes.get(first)} and ${homes.get(second)}.${doubt}`,
    'List at most one of them under nodes. The other then joins its node.',
  );
}
