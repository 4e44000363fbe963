/**
 * The states that a chain of earlier releases can leave behind.
 *
 * Each release is a stage. Its behaviours begin in its own initial states, or with a deployment from any stage before
 * it: an instance that was stopped for a whole release meets the next `migrate` in its old form.
 */
import type { Work } from '../liveness/index.ts';
import type { BuiltModel, ModelStep, State } from '../model/index.ts';
import { withChanges } from '../model/index.ts';
import type { SlotValues } from '../model/internals.ts';
import { OUTSIDE } from '../search/index.ts';
import type { StateGraph } from '../search/index.ts';
import type { Path } from '../trace/index.ts';
import { Refusal, failureOf } from './failures.ts';
import type { Release } from './release.ts';
import { DeploymentStep } from './step.ts';
import type { Departure } from './step.ts';
import { writtenIn } from './stored-copies.ts';
import { storedAfterStep } from './stored-parameters.ts';

/** Numbered states of an earlier model. */
export interface Behaviours extends Pick<StateGraph, 'initialStates' | 'stateAt'> {
  movesFrom(id: number): readonly (readonly [step: number, target: number])[];
  /** True if a deployment may happen in this state. */
  mayEndAt(id: number): boolean;
  /** False if they begin only with a deployment. */
  readonly hasOwnStarts: boolean;
}

export function behavioursIn(graph: StateGraph): Behaviours {
  return {
    initialStates: graph.initialStates,
    stateAt: (id) => graph.stateAt(id),
    movesFrom: (id) =>
      Array.from({ length: graph.edgeCount[id] ?? 0 }, (_, at) => (graph.firstEdge[id] as number) + at)
        .map((edge) => [graph.edgeSteps[edge] as number, graph.edgeTargets[edge] as number] as const)
        .filter(([, target]) => target !== OUTSIDE),
    mayEndAt: () => true,
    hasOwnStarts: true,
  };
}

export function behavioursOn({ states, steps }: Path, hasOwnStarts: boolean): Behaviours {
  return {
    initialStates: [0],
    stateAt: (id) => states[id] as State,
    movesFrom: (id) => steps.slice(id, id + 1).map((step) => [step, id + 1]),
    mayEndAt: (id) => id === steps.length,
    hasOwnStarts,
  };
}

export interface Stage {
  readonly release: Release;
  readonly behaviours: Behaviours;
  /** In breadth-first order. */
  readonly positions: readonly Position[];
  /** Those of them that need no deployment. */
  readonly starts: readonly Position[];
}

/** A state of a stage, with the parts of its past that decide what is stored. */
export interface Position extends Omit<Departure, 'values'> {
  readonly stage: Stage;
  readonly id: number;
  /** `by` is a step of the stage's model, or a deployment of a later stage. */
  readonly moves: { readonly by: number | DeploymentStep; readonly target: Position }[];
}

/** A state in which a deployment starts a stage. */
export interface Entry extends Departure {
  readonly origin: Position;
  readonly step: DeploymentStep;
}

export function departureAt({ stage, id, first, sites, written, parameters }: Position): Departure {
  const values = stage.release.model.valuesOf(stage.behaviours.stateAt(id));
  return { values, first, sites, written, parameters };
}

/** Lets the step learn how `migrate` converts the inputs of tasks in this stage. */
export function* studyInputs(step: DeploymentStep, { positions }: Stage): Work<void> {
  if (!step.inputs.hasTasks) return;
  for (const position of positions) {
    const before = departureAt(position);
    for (const { by, target } of position.moves)
      if (typeof by === 'number') yield* step.inputs.study(before, by, () => departureAt(target));
    yield;
  }
}

export class History {
  readonly stages: Stage[] = [];
  /** The reasons for which states may be missing. */
  readonly gaps = new Set<string>();

  /** Deploys the release in every state of these stages. Throws DeploymentProblem. */
  *entriesOf(release: Release, stages: readonly Stage[], fromVersion?: number): Work<Entry[]> {
    const entries: Entry[] = [];
    for (const stage of stages) {
      const step = new DeploymentStep(stage.release, release, { fromVersion });
      yield* studyInputs(step, stage);
      for (const origin of stage.positions) {
        if (stage.behaviours.mayEndAt(origin.id)) entries.push(...this.entriesFrom(origin, step));
        yield;
      }
    }
    return entries;
  }

  private entriesFrom(origin: Position, step: DeploymentStep): readonly Entry[] {
    try {
      const departure = departureAt(origin);
      return step.successorsOf(departure, step.resumed(departure)).map((each) => ({ ...each, origin, step }));
    } catch (thrown) {
      const error = failureOf(thrown);
      // A refused state stays as it is, and a later release meets it there.
      if (!(error instanceof Refusal))
        this.gaps.add(`The evaluation fails in the deployment of ${step.later.name}: ${error.message}`);
      return [];
    }
  }

  /** Appends a stage. `behaviours` are those of `modelWithEntries`. */
  *add(release: Release, behaviours: Behaviours, entries: readonly Entry[]): Work<Stage> {
    const { model, initial, firstSites, fewestSites, copies } = release;
    const positions: Position[] = [];
    const starts: Position[] = [];
    const stage: Stage = { release, behaviours, positions, starts };
    const known = new Map<string, Position>();
    const numbers = new Map(initial.map((first, number) => [first, number]));
    const positionAt = (id: number, past: Omit<Departure, 'values'>): Position => {
      const { first, sites, written, parameters } = past;
      const key = `${id} ${numbers.get(first)} ${JSON.stringify(sites)} ${written.join()} ${parameters.join()}`;
      let position = known.get(key);
      if (position === undefined) {
        position = { stage, id, first, sites, written, parameters, moves: [] };
        known.set(key, position);
        positions.push(position);
      }
      return position;
    };
    const ids = new Map(
      Array.from(behaviours.initialStates, (id) => [release.keyOf(behaviours.stateAt(id)), id]),
    );
    const idOf = (values: SlotValues): number | undefined => ids.get(release.keyOf(model.stateOf(values)));
    for (const first of behaviours.hasOwnStarts ? initial : []) {
      const id = idOf(first);
      if (id === undefined) continue;
      const written = writtenIn(copies, [], first, () => first);
      starts.push(
        ...new Set(
          [firstSites, fewestSites].map((sites) => positionAt(id, { first, sites, written, parameters: [] })),
        ),
      );
    }
    for (const entry of entries) {
      const id = idOf(entry.values);
      if (id === undefined) this.gaps.add(`Some stored states were not resumed by ${release.name}`);
      else entry.origin.moves.push({ by: entry.step, target: positionAt(id, entry) });
      yield;
    }
    for (const position of positions) {
      for (const [by, id] of behaviours.movesFrom(position.id)) {
        const values = (): SlotValues => model.valuesOf(behaviours.stateAt(id));
        const sites = release.sitesAfter(position.sites, model.steps[by] as ModelStep, values);
        const written = writtenIn(copies, position.written, position.first, values);
        const parameters = storedAfterStep(release, position.parameters, position.first, values);
        position.moves.push({
          by,
          target: positionAt(id, { first: position.first, sites, written, parameters }),
        });
      }
      yield;
    }
    this.stages.push(stage);
    return stage;
  }
}

/** The release's model, which also starts in the states after these deployments. */
export function modelWithEntries(
  { model, initial }: Release,
  entries: readonly Entry[],
  hasOwnStarts = true,
): BuiltModel {
  if (entries.length === 0 && hasOwnStarts) return model;
  const initialStates: BuiltModel['initialStates'] = (visit) => {
    for (const values of hasOwnStarts ? initial : []) visit(model.stateOf(values));
    for (const { values } of entries) visit(model.stateOf(values));
  };
  return withChanges(model, { initialStates });
}
