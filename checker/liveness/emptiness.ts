import type { StateGraph } from '../search/state-graph.ts';
import { OUTSIDE } from '../search/state-graph.ts';
import { Automaton } from './automaton.ts';
import type { Branch } from './branches.ts';
import { branchesOf } from './branches.ts';
import type { CheckedModel } from './checked-model.ts';
import { FairComponents } from './components.ts';
import { conditionsOfBranch, FairnessTable, holdsOnEdge } from './conditions.ts';
import type { Counterexample } from './counterexample.ts';
import { infiniteBehaviour } from './counterexample.ts';
import { FairChoices } from './fair-choices.ts';
import { shortLasso } from './lasso.ts';
import { ProductBuilder } from './product.ts';
import type { MemoryWatch, Product } from './product.ts';
import { Evaluations, Propositions } from './propositions.ts';
import { ShortestPaths } from './shortest-paths.ts';
import type { Term, TermTable } from './terms.ts';
import { inRounds } from './work.ts';
import type { Work } from './work.ts';

interface Built {
  /** Identifies the obligations of the automaton, and where they start. */
  readonly key: string;
  readonly automaton: Automaton;
  readonly product: Product;
}

/** The parts of a check that outlive it. Checks of one growing graph may share them. */
export interface Knowledge {
  readonly evaluations: Evaluations;
  readonly choices: FairChoices | undefined;
}

/** `now` is a clock in milliseconds, which times the evaluations. */
export function newKnowledge(model: CheckedModel, now?: () => number): Knowledge {
  const evaluations = new Evaluations(now);
  return {
    evaluations,
    choices: model.hasFairChoices === true ? new FairChoices(model, evaluations) : undefined,
  };
}

/** Decides whether a state graph has a behaviour that satisfies a formula under fairness, and finds one. */
export class Emptiness {
  readonly graph: StateGraph;
  readonly table: TermTable;
  readonly propositions: Propositions;
  readonly paths: ShortestPaths;
  readonly model: CheckedModel;
  private readonly isIncomplete: boolean;
  private fairness: FairnessTable | undefined;
  private readonly choices: FairChoices | undefined;
  private readonly builder: ProductBuilder;
  /** The latest product. Successive branches often share it, since limits need no automaton. */
  private latest: Built | undefined;

  /** With `isIncomplete`, a state without edges may simply not have been expanded. */
  constructor(
    graph: StateGraph,
    table: TermTable,
    model: CheckedModel,
    isIncomplete: boolean,
    watch?: MemoryWatch,
    { evaluations, choices }: Knowledge = newKnowledge(model),
  ) {
    this.graph = graph;
    this.table = table;
    this.propositions = new Propositions(graph, model, evaluations);
    this.builder = new ProductBuilder(graph, this.propositions, watch);
    this.paths = new ShortestPaths(graph);
    this.model = model;
    this.isIncomplete = isIncomplete;
    this.choices = choices;
  }

  /** A fair behaviour that satisfies the formula; undefined if there is none. Throws LeafFailure. `maxBranches`: see branchesOf. */
  *behaviourOf(formula: Term, maxBranches?: number): Work<Counterexample | undefined> {
    for (const branch of branchesOf(this.table, formula, maxBranches)) {
      const found = yield* this.behaviourOfBranch(branch);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** The edges from a state that change it and stay inside the constraints. */
  *stepsFrom(state: number): Generator<number> {
    const { firstEdge, edgeCount, edgeTargets } = this.graph;
    const from = firstEdge[state] ?? 0;
    const to = from + (edgeCount[state] ?? 0);
    for (let edge = from; edge < to; edge += 1) {
      if (edgeTargets[edge] !== OUTSIDE && edgeTargets[edge] !== state) yield edge;
    }
  }

  private *productOf({ obligations, startsAnywhere }: Branch): Work<Built> {
    const key = [startsAnywhere, ...obligations.map(({ id }) => id)].join();
    if (this.latest?.key === key) return this.latest;
    this.latest = undefined;
    const automaton = new Automaton(this.table, obligations);
    const starts = startsAnywhere ? this.paths.order : Uint32Array.from(this.graph.initialStates);
    return (this.latest = { key, automaton, product: yield* this.builder.build(automaton, starts) });
  }

  private *behaviourOfBranch(branch: Branch): Work<Counterexample | undefined> {
    const { graph, paths, propositions } = this;
    this.fairness ??= yield* FairnessTable.of(graph, this.model, this.isIncomplete);
    const { automaton, product } = yield* this.productOf(branch);
    const conditions = [
      ...conditionsOfBranch(branch, automaton.eventualityCount, product, propositions),
      ...this.fairness.conditionsOn(product),
    ];
    const dead = new Uint8Array(product.edgeTargets.length);
    if (branch.persisting !== this.table.true) {
      const holds = holdsOnEdge(product, propositions);
      yield* inRounds(dead, (edge) => (dead[edge] = holds(branch.persisting, edge) ? 0 : 1));
    }
    let components = new FairComponents(product, conditions, dead);
    let fair = yield* components.find();
    if (this.choices !== undefined && fair.length > 0) {
      conditions.push(...(yield* this.choices.conditionsOn(graph, product, components, fair)));
      components = new FairComponents(product, conditions, dead);
      fair = yield* components.find();
    }
    if (fair.length === 0) return undefined;
    const lasso = shortLasso(product, conditions, components, fair, (state) => paths.depthOf(state));
    const before = paths.pathTo(product.states[lasso.start] ?? 0);
    const stepsOf = (edges: readonly number[]): number[] => edges.map((edge) => product.edgeSteps[edge] ?? 0);
    return infiniteBehaviour(
      graph,
      before.start,
      [...before.edges, ...stepsOf(lasso.prefix)],
      stepsOf(lasso.cycle),
    );
  }
}
