import type { StateCollector, Model, State } from '../model/index.ts';
import { collectorOf, recordOfState, uses } from '../model/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { fail } from '../../runtime/tla/index.ts';
import { readsStatistics, isExitRequested, setsRegisters } from '../model/tlc-statistics.ts';
import { Ancestry, NumberList } from './ancestry.ts';
import type { CheckpointHead, CheckpointInputs, FoundParts } from './checkpoint.ts';
import {
  foundPieces,
  lastPiece,
  modeOf,
  readHead,
  restoreFound,
  restoreGraph,
  restoreWaiting,
  waitingPieces,
} from './checkpoint.ts';
import { pathOfFinding } from './counterexample.ts';
import { Explorer } from './explorer.ts';
import { FingerprintSet } from './fingerprint-set.ts';
import { GrowthWatch } from './growth.ts';
import type { GrowingVariable } from './growth.ts';
import { GraphBuilder } from './graph-builder.ts';
import { isShortage, shortageOf } from './memory.ts';
import type {
  IncompleteReason,
  SearchOutcome,
  SearchProgress,
  SearchStatistics,
  Snapshot,
  Verdict,
} from './outcome.ts';
import { Remaining } from './remaining.ts';
import type { SafetyChecks } from './safety.ts';
import { safetyChecksOf } from './safety.ts';
import type { Spill } from './state-deque.ts';
import { StateDeque } from './state-deque.ts';
import { NO_PARENT } from './state-graph.ts';
import type { StateGraph } from './state-graph.ts';
import { statisticsOf } from './statistics.ts';

export interface SearchOptions {
  /** Breadth-first, the default, finds shortest counterexamples. */
  readonly order?: 'breadth-first' | 'depth-first';
  /** The depth limit, at least 1. Initial states have depth 1. */
  readonly maximumDepth?: number;
  /** Includes the state graph in the outcome. This keeps all states in memory. */
  readonly recordGraph?: boolean;
  /** Storage for the frontier when memory runs low. Without it, the frontier stays in memory. */
  readonly spill?: Spill;
}

/**
 * A single-threaded search. Call `advance` until it returns true, then call `outcome`. Between calls, the caller may
 * read the progress or stop the search. The comment on `Explorer` shows the whole loop.
 */
export class Search {
  readonly model: Model;
  readonly checks: SafetyChecks;
  readonly collecting: StateCollector;
  readonly #visited: FingerprintSet;
  readonly #ancestry = new Ancestry();
  readonly #queue: StateDeque;
  readonly #spill: Spill | undefined;
  readonly #graph: GraphBuilder | undefined;
  /** Depth-first search only. */
  readonly #depths: NumberList | undefined;
  readonly #explorer: Explorer;
  readonly #growth: GrowthWatch;
  readonly #maximumDepth: number;
  /** Only for a breadth-first search with no graph to process afterwards. */
  readonly #remaining: Remaining | undefined;
  #depth = 0;
  #level = 0;
  /** Breadth-first search only: the number of unexpanded states on the current level. */
  #leftInLevel = 0;
  #wasCut = false;
  /** Set early if an assumption fails, there is no initial state, or the search is stopped. */
  #verdict: Verdict | undefined;
  #isFinished = false;
  #begun = false;
  readonly #mode: string;
  readonly #usesRegisters: boolean;
  /** The expanded states by number, if the spec uses `Trace`. */
  readonly #records: Map<number, Value> | undefined;
  #expanding = NO_PARENT;

  constructor(model: Model, options: SearchOptions = {}) {
    this.model = model;
    this.#growth = new GrowthWatch(model);
    this.#maximumDepth = options.maximumDepth ?? Infinity;
    const isDepthFirst = options.order === 'depth-first';
    const revisits = isDepthFirst && this.#maximumDepth < Infinity;
    this.#mode = modeOf(options.order ?? 'breadth-first', this.#maximumDepth, options.recordGraph);
    this.#usesRegisters = readsStatistics(model) || setsRegisters(model);
    this.#records = uses(model, 'Trace') ? new Map() : undefined;
    this.checks = safetyChecksOf(model);
    this.#graph = options.recordGraph === true ? new GraphBuilder() : undefined;
    this.#depths = isDepthFirst ? new NumberList() : undefined;
    this.#remaining =
      isDepthFirst || this.#graph !== undefined ? undefined : new Remaining(this.#maximumDepth);
    this.#visited = new FingerprintSet({ numbered: this.#graph !== undefined || revisits });
    this.#spill = options.spill;
    this.#queue = new StateDeque(model, options.spill);
    this.collecting = collectorOf(model, (visit) => {
      this.#queue.forEachInMemory(visit);
      this.#graph?.forEachState(visit);
    });
    this.#explorer = new Explorer(model, {
      visited: this.#visited,
      ancestry: this.#ancestry,
      frontier: this.#queue,
      checks: this.checks,
      graph: this.#graph,
      depths: this.#depths,
      revisits,
    });
  }

  get progress(): SearchProgress {
    return {
      distinct: this.#visited.size,
      generated: this.#explorer.counters.generated,
      depth: this.#deepest,
      queued: this.#queue.length,
      left: this.#remaining?.estimate(this.#leftInLevel),
    };
  }

  /** Empty if the end of the search is in sight. */
  growing(): readonly GrowingVariable[] {
    return this.#remaining?.estimate(this.#leftInLevel) === undefined ? this.#growth.growing() : [];
  }

  /** The depth of the deepest state found. As in TLC, a violating state counts even though it is not expanded. */
  get #deepest(): number {
    const isBreadthFirst = this.#depths === undefined;
    return isBreadthFirst && this.#queue.length > this.#leftInLevel ? this.#depth + 1 : this.#depth;
  }

  /** The depth of the state being expanded, or 0 while initial states are visited. */
  get level(): number {
    return this.#level;
  }

  /** The records of the states from an initial state to the one being expanded. */
  path(): readonly Value[] {
    const path: Value[] = [];
    for (let id = this.#expanding; id !== NO_PARENT; id = this.#ancestry.parents.get(id))
      path.push(this.#records?.get(id) ?? fail('unknown-register', 'Trace has no value in a resumed search'));
    return path.reverse();
  }

  /**
   * Expands up to `count` states, stopping early after `generated` successors. The first call also visits the initial
   * states. Returns true when the search is finished.
   */
  advance(count: number, generated = Infinity): boolean {
    return this.#isFinished || this.collecting(() => this.#slice(count, generated));
  }

  #slice(count: number, generated: number): boolean {
    if (!this.#begun) this.#begin();
    const { counters } = this.#explorer;
    const most = counters.generated + generated;
    for (let i = 0; i < count && !this.#isFinished && counters.generated < most; i++) this.#expandNext();
    const shortage = shortageOf(this.#spill, this.#visited, this.#graph?.edgeBytes ?? 0);
    if (shortage !== undefined) this.stop(shortage);
    return this.#isFinished;
  }

  /** Stops the search with an incomplete outcome. */
  stop(shortage?: string): void {
    if (this.#isFinished) return;
    this.#verdict = { kind: 'incomplete', reason: 'stopped', shortage, growing: this.growing() };
    this.#isFinished = true;
  }

  /** Serialises the search between two calls of `advance`. `identity` identifies the spec and its configuration. */
  *save(identity: string, inputs?: CheckpointInputs): Generator<Uint8Array> {
    const head: CheckpointHead = {
      identity,
      inputs: inputs?.saved(),
      mode: this.#mode,
      ledger: this.model.ledger?.saved(),
      depth: this.#depth,
      leftInLevel: this.#leftInLevel,
      wasCut: this.#wasCut,
      counters: this.#explorer.counters.toData(),
    };
    yield* foundPieces(head, this.#found());
    yield* waitingPieces(this.model, this.#queue, this.collecting);
    yield lastPiece();
    if (this.#graph === undefined) return;
    yield* waitingPieces(this.model, this.#graph, this.collecting);
    yield lastPiece();
    yield* this.#graph.edgePieces();
    yield lastPiece();
  }

  /**
   * Resumes a search that was saved with the same options. Call it before the first `advance`.
   * @throws CheckpointMismatch, DamagedCheckpoint
   */
  resume(pieces: Iterator<Uint8Array>, identity: string, inputs?: CheckpointInputs): void {
    if (this.#begun) throw new Error('the search has begun');
    const head = readHead(pieces, identity, this.#mode, this.model, inputs);
    restoreFound(pieces, this.#found());
    restoreWaiting(pieces, this.model, this.collecting, this.#queue);
    if (this.#graph !== undefined)
      restoreGraph(pieces, this.model, this.collecting, this.#graph, this.#ancestry.parents);
    this.#begun = true;
    this.#depth = head.depth;
    this.#leftInLevel = head.leftInLevel;
    this.#wasCut = head.wasCut;
    this.#explorer.counters.add(head.counters);
  }

  #found(): FoundParts {
    return { visited: this.#visited, ancestry: this.#ancestry, depths: this.#depths };
  }

  /** Throws unless the search is finished. */
  outcome(): SearchOutcome {
    if (!this.#isFinished) throw new Error('the search is not finished');
    const { finding } = this.#explorer;
    const verdict =
      finding === undefined
        ? this.#verdictWithoutFinding()
        : pathOfFinding(this.model, finding, (id) => this.#ancestry.ordinalsTo(id));
    // A graph copies the parent and three more numbers of each state.
    const hasRoom =
      !isShortage(verdict) || this.#spill?.shortage?.(undefined, 13 * this.#visited.size) === undefined;
    const graph = hasRoom ? this.#graphSoFar() : undefined;
    return { verdict, statistics: this.#statistics(verdict.kind === 'ok'), graph };
  }

  /** Call it between two calls of `advance`. Undefined without `recordGraph`. */
  snapshot(): Snapshot | undefined {
    const graph = this.#graphSoFar();
    return graph && { statistics: this.#statistics(false), graph };
  }

  #graphSoFar(): StateGraph | undefined {
    return this.#graph?.build(this.#ancestry.parents.toArray());
  }

  #statistics(isMeasured: boolean): SearchStatistics {
    return statisticsOf(
      this.#explorer.counters,
      this.#visited,
      this.#deepest,
      this.#ancestry.bytes,
      isMeasured,
    );
  }

  #begin(): void {
    this.#begun = true;
    const assumption = this.model.violatedAssumption();
    if (assumption !== undefined) {
      this.#verdict = { kind: 'assumption', ...assumption };
      this.#isFinished = true;
      return;
    }
    const hasInitial = this.#explorer.begin();
    if (this.#queue.length === 0) {
      const reason: IncompleteReason = hasInitial ? 'constrained-away' : 'no-initial-state';
      this.#verdict = { kind: 'incomplete', reason };
      this.#isFinished = true;
    }
    if (this.#explorer.finding !== undefined) this.#isFinished = true;
    this.#depth = hasInitial ? 1 : 0;
    this.#leftInLevel = this.#queue.length;
    this.#remaining?.begin(this.#depth, this.#leftInLevel);
  }

  #expandNext(): void {
    if (this.#queue.length === 0) {
      this.#isFinished = true;
      return;
    }
    if (this.#depths !== undefined) this.#expandNewest(this.#depths);
    else this.#expandOldest();
    if (this.#explorer.finding !== undefined) this.#isFinished = true;
  }

  #expand(state: State): void {
    const { id } = this.#queue;
    this.#records?.set(id, recordOfState(this.model, state));
    this.#expanding = id;
    this.#growth.see(state);
    this.#explorer.expand(state, id);
    if (!this.#usesRegisters) return;
    this.#graph?.noteStatistics(id, this.#queue.length, this.#level);
    if (isExitRequested(this.model)) this.stop();
  }

  #expandOldest(): void {
    if (this.#leftInLevel === 0) {
      this.#depth++;
      this.#leftInLevel = this.#queue.length;
      this.#remaining?.begin(this.#depth, this.#leftInLevel);
    }
    this.#leftInLevel--;
    this.#level = this.#depth;
    const state = this.#queue.shift() as State;
    if (this.#depth < this.#maximumDepth) this.#expand(state);
    else this.#wasCut = true;
  }

  #expandNewest(depths: NumberList): void {
    const state = this.#queue.pop() as State;
    const depth = depths.get(this.#queue.id);
    this.#level = depth;
    this.#depth = Math.max(this.#depth, depth);
    const waiting = this.#queue.length;
    if (depth < this.#maximumDepth) this.#expand(state);
    else this.#wasCut = true;
    if (this.#queue.length > waiting) this.#depth = Math.max(this.#depth, depth + 1);
  }

  #verdictWithoutFinding(): Verdict {
    if (this.#verdict !== undefined) return this.#verdict;
    return this.#wasCut ? { kind: 'incomplete', reason: 'depth-bound' } : { kind: 'ok' };
  }
}

/** Runs a search to completion without pausing. */
export function search(model: Model, options: SearchOptions = {}): SearchOutcome {
  const running = new Search(model, options);
  while (!running.advance(Infinity));
  return running.outcome();
}
