import type { Model, State } from '../model/index.ts';
import { withHooks } from '../model/index.ts';
import type { StateGraph } from '../search/state-graph.ts';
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

/** A cache of truth values, with two bits per entry. */
class Verdicts {
  private known = new Uint32Array(0);
  private values = new Uint32Array(0);

  /** Makes room for `size` entries. */
  holding(size: number): this {
    const length = (size + 31) >>> 5;
    if (length <= this.known.length) return this;
    const { known, values } = this;
    (this.known = new Uint32Array(length)).set(known);
    (this.values = new Uint32Array(length)).set(values);
    return this;
  }

  get(at: number): boolean | undefined {
    const word = at >>> 5;
    const bit = 1 << (at & 31);
    if (((this.known[word] ?? 0) & bit) === 0) return undefined;
    return ((this.values[word] ?? 0) & bit) !== 0;
  }

  set(at: number, value: boolean): void {
    const word = at >>> 5;
    const bit = 1 << (at & 31);
    this.known[word] = (this.known[word] ?? 0) | bit;
    if (value) this.values[word] = (this.values[word] ?? 0) | bit;
  }
}

/** The clock is read for one evaluation in so many. */
const TIMED_ONE_IN = 16;

/** The results of running the spec on a graph. They stay valid while that graph grows, so later checks share them. */
export class Evaluations {
  /** An estimate of the time that they took. */
  milliseconds = 0;
  private readonly now: () => number;
  private readonly verdicts = { states: new Map<Leaf, Verdicts>(), edges: new Map<Leaf, Verdicts>() };
  private count = 0;

  constructor(now = (): number => 0) {
    this.now = now;
  }

  of(leaf: Leaf, where: 'states' | 'edges'): Verdicts {
    const verdicts = this.verdicts[where].get(leaf) ?? new Verdicts();
    this.verdicts[where].set(leaf, verdicts);
    return verdicts;
  }

  /** Pass the result to `end` after the evaluation. */
  begin(): number | undefined {
    return ++this.count % TIMED_ONE_IN === 0 ? this.now() : undefined;
  }

  end(begin: number | undefined): void {
    if (begin !== undefined) this.milliseconds += (this.now() - begin) * TIMED_ONE_IN;
  }
}

/** Evaluates propositional terms on a state graph. Each leaf runs at most once per state or step. Throws LeafFailure. */
export class Propositions {
  private readonly graph: StateGraph;
  private readonly model: Pick<Model, 'context'>;
  private readonly evaluations: Evaluations;
  private readonly ofStates: Verdicts[] = [];
  private readonly ofEdges: Verdicts[] = [];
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
    switch (term.kind) {
      case 'constant':
        return term.value;
      case 'leaf': {
        const { leaf, index } = term;
        const value =
          leaf.kind === 'state' || edge === STUTTER
            ? this.ofState(leaf, index, state)
            : this.ofEdge(leaf, index, state, edge);
        return value === term.positive;
      }
      case 'and':
        for (const each of term.operands) if (!this.holdsOnStep(each, state, edge)) return false;
        return true;
      case 'or':
        for (const each of term.operands) if (this.holdsOnStep(each, state, edge)) return true;
        return false;
      default:
        throw new Error(`${term.kind} is not propositional`);
    }
  }

  /** Evaluates a state predicate in a state, or an action on the state's stuttering step. */
  private ofState(leaf: Leaf, index: number, id: number): boolean {
    const verdicts = (this.ofStates[index] ??= this.evaluations
      .of(leaf, 'states')
      .holding(this.graph.stateCount));
    const known = verdicts.get(id);
    if (known !== undefined) return known;
    const begin = this.evaluations.begin();
    const state = this.stateAt(id);
    let value: boolean;
    try {
      value = this.evaluate(leaf, id, state, state);
    } catch (error) {
      throw failure(leaf, id, leaf.kind === 'state' ? undefined : STUTTER, error);
    }
    verdicts.set(id, value);
    this.evaluations.end(begin);
    return value;
  }

  private ofEdge(leaf: Extract<Leaf, { kind: 'action' }>, index: number, id: number, edge: number): boolean {
    const verdicts = (this.ofEdges[index] ??= this.evaluations
      .of(leaf, 'edges')
      .holding(this.graph.edgeTargets.length));
    const known = verdicts.get(edge);
    if (known !== undefined) return known;
    const begin = this.evaluations.begin();
    const before = this.stateAt(id);
    const after = this.graph.stateAt(this.graph.edgeTargets[edge] ?? 0, this.after);
    let value: boolean;
    try {
      value = this.evaluate(leaf, id, before, after);
    } catch (error) {
      throw failure(leaf, id, edge, error);
    }
    verdicts.set(edge, value);
    this.evaluations.end(begin);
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
  return error instanceof TlaEvaluationError ? new LeafFailure(leaf, state, edge, error) : error;
}
