import type { Model, State } from '../model/index.ts';
import { StepFailure, withHooks } from '../model/index.ts';
import type { StateGraph } from '../search/state-graph.ts';
import { stateAfter } from '../search/state-graph.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { Leaf, Term } from './terms.ts';

/** A pseudo-edge for the stuttering step from a state to itself. */
export const STUTTER = -1;

/**
 * A predicate in a formula failed to evaluate. `edge` is an edge index or STUTTER for an action, and undefined for a
 * state predicate.
 */
export class LeafFailure extends Error {
  readonly leaf: Leaf;
  readonly state: number;
  readonly edge: number | undefined;
  override readonly cause: TlaEvaluationError;

  constructor(leaf: Leaf, state: number, edge: number | undefined, cause: TlaEvaluationError) {
    super(cause.message);
    this.name = 'LeafFailure';
    this.leaf = leaf;
    this.state = state;
    this.edge = edge;
    this.cause = cause;
  }
}

const UNKNOWN = 0;
const NO = 1;
const YES = 2;

/** A cache of truth values, with two bits per entry. */
class Verdicts {
  private words = new Int32Array(0);

  /** Makes room for `size` entries. */
  holding(size: number): this {
    const { words } = this;
    const length = Math.ceil(size / 16);
    if (length > words.length) (this.words = new Int32Array(length)).set(words);
    return this;
  }

  /** UNKNOWN, NO or YES. */
  get(at: number): number {
    return ((this.words[at >>> 4] as number) >>> ((at & 15) << 1)) & 3;
  }

  set(at: number, value: boolean): void {
    (this.words[at >>> 4] as number) |= (value ? YES : NO) << ((at & 15) << 1);
  }
}

/** The results of running the spec on a graph. They stay valid while that graph grows, so later checks share them. */
export class Evaluations {
  /** The number of times that a check has run the spec. */
  count = 0;
  private readonly verdicts = { states: new Map<Leaf, Verdicts>(), edges: new Map<Leaf, Verdicts>() };

  of(leaf: Leaf, where: 'states' | 'edges'): Verdicts {
    const verdicts = this.verdicts[where].get(leaf) ?? new Verdicts();
    this.verdicts[where].set(leaf, verdicts);
    return verdicts;
  }
}

/** Evaluates propositional terms on a state graph. Each leaf runs at most once per state or step. Throws LeafFailure. */
export class Propositions {
  private readonly graph: StateGraph;
  private readonly model: Pick<Model, 'context'>;
  private readonly evaluations: Evaluations;
  private readonly ofStates: (Verdicts | undefined)[] = [];
  private readonly ofEdges: (Verdicts | undefined)[] = [];
  private readonly before: Value[] = [];
  private readonly after: Value[] = [];
  private lastId = -1;
  private lastState: State = [];

  constructor(graph: StateGraph, model: Pick<Model, 'context'>, evaluations: Evaluations) {
    this.evaluations = evaluations;
    this.model = model;
    this.graph = graph;
  }

  /** The term must be state-level. */
  holdsInState(term: Term, state: number): boolean {
    return this.holdsOnStep(term, state, STUTTER);
  }

  /** Evaluates a term on the step from `state` along `edge`, which is an edge index or STUTTER. */
  holdsOnStep(term: Term, state: number, edge: number): boolean {
    if (term.kind !== 'leaf') return this.holdsAsCompound(term, state, edge);
    const isOfState = term.isStateLevel || edge === STUTTER;
    const verdicts = (isOfState ? this.ofStates : this.ofEdges)[term.index];
    const known = verdicts === undefined ? UNKNOWN : verdicts.get(isOfState ? state : edge);
    const value =
      known === UNKNOWN
        ? this.learn(term.leaf, term.index, state, isOfState ? STUTTER : edge)
        : known === YES;
    return value === term.positive;
  }

  private holdsAsCompound(term: Term, state: number, edge: number): boolean {
    if (term.kind === 'constant') return term.value;
    if (term.kind !== 'and' && term.kind !== 'or') throw new Error(`${term.kind} is not propositional`);
    const { operands } = term;
    const decisive = term.kind === 'or';
    for (let index = 0; index < operands.length; index += 1)
      if (this.holdsOnStep(operands[index] as Term, state, edge) === decisive) return decisive;
    return !decisive;
  }

  /** With STUTTER, it evaluates a state predicate in the state, or an action on the state's stuttering step. */
  private learn(leaf: Leaf, index: number, id: number, edge: number): boolean {
    const { graph, evaluations } = this;
    const verdicts =
      edge === STUTTER
        ? (this.ofStates[index] ??= evaluations.of(leaf, 'states').holding(graph.stateCount))
        : (this.ofEdges[index] ??= evaluations.of(leaf, 'edges').holding(graph.edgeTargets.length));
    const at = edge === STUTTER ? id : edge;
    if (edge === STUTTER && leaf.kind === 'action' && leaf.onStuttering !== undefined)
      verdicts.set(at, leaf.onStuttering);
    // An earlier check may know it.
    if (verdicts.get(at) !== UNKNOWN) return verdicts.get(at) === YES;
    evaluations.count += 1;
    const before = this.stateAt(id);
    const after = edge === STUTTER ? before : stateAfter(graph, id, edge, this.after);
    let value: boolean;
    try {
      value = this.evaluate(leaf, id, before, after);
    } catch (error) {
      throw failure(leaf, id, leaf.kind === 'state' ? undefined : edge, error);
    }
    verdicts.set(at, value);
    return value;
  }

  private evaluate(leaf: Leaf, id: number, before: State, after: State): boolean {
    const { figures } = this.graph;
    if (figures === undefined) return leaf.holds(before, after);
    return withHooks(this.model, { statistics: (name) => figures.get(name)?.[id] }, () =>
      leaf.holds(before, after),
    );
  }

  /** Caches the last state, because consecutive calls usually need the same one. */
  private stateAt(id: number): State {
    if (id !== this.lastId) {
      this.lastState = this.graph.stateAt(id, this.before);
      this.lastId = id;
    }
    return this.lastState;
  }
}

/** Wraps an evaluation error. Any other error is a bug and is returned unchanged. */
function failure(leaf: Leaf, state: number, edge: number | undefined, error: unknown): unknown {
  // A fairness condition runs steps, even in a state that the search has not expanded.
  const cause = error instanceof StepFailure ? error.cause : error;
  return cause instanceof TlaEvaluationError ? new LeafFailure(leaf, state, edge, cause) : error;
}
