import { OutOfMemory } from '../search/memory.ts';
import type { StateGraph } from '../search/state-graph.ts';
import { OUTSIDE, isIdle } from '../search/state-graph.ts';
import { Automaton } from './automaton.ts';
import type { Branch, Conjunction, Limits } from './branches.ts';
import { branchesOf, conjoined } from './branches.ts';
import type { CheckedModel } from './checked-model.ts';
import { FairComponents } from './components.ts';
import type { FairComponent } from './components.ts';
import { conditionsOfAutomaton, conditionsOfLimits, FairnessTable } from './conditions.ts';
import type { Condition } from './conditions.ts';
import type { Counterexample } from './counterexample.ts';
import { finiteBehaviour, infiniteBehaviour } from './counterexample.ts';
import { FairChoices } from './fair-choices.ts';
import { shortLasso } from './lasso.ts';
import { ProductBuilder } from './product.ts';
import type { MemoryWatch, Product } from './product.ts';
import { Evaluations, LeafFailure, Propositions, STUTTER } from './propositions.ts';
import { ShortestPaths } from './shortest-paths.ts';
import { termOf } from './term-of.ts';
import type { Term, TermTable } from './terms.ts';
import { inRounds } from './work.ts';
import type { Work } from './work.ts';

interface Built {
  /** Identifies the obligations of the automaton, and where they start. */
  readonly key: string;
  readonly automaton: Automaton;
  readonly product: Product;
}

/** The fair components of a branch's product. */
interface Found {
  readonly product: Product;
  readonly conditions: readonly Condition[];
  readonly components: FairComponents;
  readonly fair: readonly FairComponent[];
}

/** After the first branch with a behaviour, further ones are searched for a shorter one, up to so many states in all. */
const FURTHER_STATES = 200_000;
/** Setting up a branch costs as much as this many states. */
const LEAST_STATES = 5000;

/** The parts of a check that outlive it. Checks of one growing graph may share them. */
export interface Knowledge {
  readonly evaluations: Evaluations;
  readonly choices: FairChoices | undefined;
  /** Set once a check has a counterexample, and only looks for a shorter one. */
  hasBehaviour: boolean;
}

export function newKnowledge(model: CheckedModel): Knowledge {
  const evaluations = new Evaluations();
  return {
    evaluations,
    hasBehaviour: false,
    choices: model.hasFairChoices === true ? new FairChoices(model, evaluations) : undefined,
  };
}

/**
 * Decides whether a state graph has a behaviour that satisfies a formula, and finds one. Only behaviours that satisfy the
 * model's fairness and assumed formulas count.
 */
export class Emptiness {
  readonly graph: StateGraph;
  readonly table: TermTable;
  readonly propositions: Propositions;
  readonly paths: ShortestPaths;
  readonly model: CheckedModel;
  /** True if the model assumes no more than the fairness of steps. */
  readonly assumesNothing: boolean;
  private readonly assumed: Conjunction;
  private readonly isIncomplete: boolean;
  private fairness: readonly Condition[] | undefined;
  private readonly conditionsByLimits = new WeakMap<Limits, readonly Condition[]>();
  private readonly knowledge: Knowledge;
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
    knowledge: Knowledge = newKnowledge(model),
  ) {
    this.graph = graph;
    this.table = table;
    this.propositions = new Propositions(graph, model, knowledge.evaluations);
    this.builder = new ProductBuilder(graph, this.propositions, watch);
    this.paths = new ShortestPaths(graph);
    this.model = model;
    this.isIncomplete = isIncomplete;
    this.knowledge = knowledge;
    const assumed = table.and(model.assumedFormulas.map((each) => termOf(table, each)));
    this.assumesNothing = assumed === table.true;
    this.assumed = conjoined(table, assumed);
  }

  /** A behaviour that satisfies the formula; undefined if there is none. Throws LeafFailure. `maxBranches`: see branchesOf. */
  *behaviourOf(formula: Term, maxBranches?: number): Work<Counterexample | undefined> {
    let best: Counterexample | undefined;
    let further = 0;
    try {
      for (const branch of this.branchesOf(formula, maxBranches)) {
        if (best !== undefined) further += Math.max(this.graph.stateCount, LEAST_STATES);
        if (further > FURTHER_STATES) break;
        const found = yield* this.find(branch, Infinity);
        const behaviour = found.fair.length === 0 ? undefined : this.behaviourIn(found);
        if (behaviour !== undefined && behaviour.states.length < (best?.states.length ?? Infinity))
          best = behaviour;
      }
    } catch (error) {
      // The answer is known without the part that failed.
      if (best === undefined || !(error instanceof LeafFailure || error instanceof OutOfMemory)) throw error;
    }
    return best;
  }

  /** For a formula without `[]`: a finite behaviour that satisfies it, whatever follows. */
  *finiteBehaviourOf(formula: Term): Work<Counterexample | undefined> {
    for (const branch of this.branchesOf(formula)) {
      const found = yield* this.find(branch, Infinity);
      if (found.fair.length === 0) continue;
      const { start, prefix } = this.lassoIn(found);
      const steps = prefix.filter((edge) => edge !== STUTTER);
      return finiteBehaviour(this.graph, start, steps);
    }
    return undefined;
  }

  /** Like `behaviourOf`, but ends at the first fair component. */
  *isSatisfiable(formula: Term): Work<boolean> {
    for (const branch of this.branchesOf(formula))
      if ((yield* this.find(branch, 1)).fair.length > 0) return true;
    return false;
  }

  /** The edges from a state that change it and stay inside the constraints. */
  *stepsFrom(state: number): Generator<number> {
    const { firstEdge, edgeCount, edgeTargets } = this.graph;
    const from = firstEdge[state] ?? 0;
    const to = from + (edgeCount[state] ?? 0);
    for (let edge = from; edge < to; edge += 1) {
      if (edgeTargets[edge] !== OUTSIDE && !isIdle(this.graph, state, edge)) yield edge;
    }
  }

  private branchesOf(formula: Term, maxBranches?: number): Iterable<Branch> {
    return branchesOf(this.table, conjoined(this.table, formula, this.assumed), maxBranches);
  }

  private behaviourIn(found: Found): Counterexample {
    this.knowledge.hasBehaviour = true;
    const { start, prefix, cycle } = this.lassoIn(found);
    return infiniteBehaviour(this.graph, start, prefix, cycle);
  }

  /** A short way from an initial state into a fair component, and a cycle there, as edges of the graph. */
  private lassoIn({ product, conditions, components, fair }: Found): {
    readonly start: number;
    readonly prefix: readonly number[];
    readonly cycle: readonly number[];
  } {
    const { paths } = this;
    const lasso = shortLasso(product, conditions, components, fair, (state) => paths.depthOf(state));
    const before = paths.pathTo(product.states[lasso.start] ?? 0);
    const stepsOf = (edges: readonly number[]): number[] => edges.map((edge) => product.edgeSteps[edge] ?? 0);
    return {
      start: before.start,
      prefix: [...before.edges, ...stepsOf(lasso.prefix)],
      cycle: stepsOf(lasso.cycle),
    };
  }

  private *productOf({ obligations, startsAnywhere }: Branch): Work<Built> {
    const key = [startsAnywhere, ...obligations.map(({ id }) => id)].join();
    if (this.latest?.key === key) return this.latest;
    this.latest = undefined;
    const automaton = new Automaton(this.table, obligations);
    const starts = startsAnywhere ? this.paths.order : Uint32Array.from(this.graph.initialStates);
    const ignoresStuttering = obligations.every(({ isStateLevel }) => isStateLevel);
    const product = yield* this.builder.build(automaton, starts, ignoresStuttering);
    return (this.latest = { key, automaton, product });
  }

  private conditionsOf(limits: Limits): readonly Condition[] {
    const conditions = this.conditionsByLimits.get(limits) ?? conditionsOfLimits(limits, this.propositions);
    this.conditionsByLimits.set(limits, conditions);
    return conditions;
  }

  private *find(branch: Branch, most: number): Work<Found> {
    const { graph } = this;
    const { choices } = this.knowledge;
    this.fairness ??= (yield* FairnessTable.of(graph, this.model, this.isIncomplete)).conditions();
    const { automaton, product } = yield* this.productOf(branch);
    const ofLimits = branch.limits.map((each) => this.conditionsOf(each));
    let conditions = conditionsOfAutomaton(automaton).concat(...ofLimits, this.fairness);
    const dead = yield* this.edgesAgainst(branch.persisting, product);
    let components = new FairComponents(graph, product, conditions, dead);
    let fair = yield* components.find(choices === undefined ? most : Infinity);
    if (choices !== undefined && fair.length > 0) {
      conditions = conditions.concat(yield* choices.conditionsOn(graph, product, components, fair));
      components = new FairComponents(graph, product, conditions, dead);
      fair = yield* components.find(most);
    }
    return { product, conditions, components, fair };
  }

  /** Marks the edges of a product on which a propositional term is false. */
  private *edgesAgainst(term: Term, { states, edgeStart, edgeSteps }: Product): Work<Uint8Array> {
    const { propositions } = this;
    const marks = new Uint8Array(edgeSteps.length);
    if (term === this.table.true) return marks;
    yield* inRounds(states, (node) => {
      const state = states[node] as number;
      const from = edgeStart[node] as number;
      const to = edgeStart[node + 1] as number;
      const isFalse = term.isStateLevel && from < to && !propositions.holdsInState(term, state);
      for (let edge = from; edge < to; edge += 1)
        if (term.isStateLevel ? isFalse : !propositions.holdsOnStep(term, state, edgeSteps[edge] as number))
          marks[edge] = 1;
    });
    return marks;
  }
}
