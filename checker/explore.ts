import { grouped } from '../compiler/internals.ts';
import { CheckerError } from './errors.ts';
import type { TlcStatistics, Model, TemporalProperty } from './model/index.ts';
import { readsStatistics, statisticOf, prints, setsRegisters } from './model/index.ts';
import type { WorkerPool, ModelRecipe, ParallelOptions } from './parallel/index.ts';
import { parallelSearch, pause } from './host.ts';
import { note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import type { Finding } from './report/report.ts';
import { findingOf } from './report/report.ts';
import type {
  Checkpoint,
  GraphMonitor,
  Guard,
  SearchOptions,
  SearchOutcome,
  StateGraph,
  Supervision,
  TimedProgress,
} from './search/index.ts';
import { Search, safetyChecksOf, saveAtEnd, supervise, describingOutOfMemory } from './search/index.ts';
import { TemporalCheck } from './temporal-check.ts';

export interface ExploreOptions {
  readonly order: 'breadth-first' | 'depth-first';
  readonly maximumDepth: number | undefined;
  readonly spill: SearchOptions['spill'] | undefined;
  /** The number of search threads. Each builds its model from `recipe`, and uses `workerSpill` when memory runs low. */
  readonly workers: number;
  readonly recipe: ModelRecipe;
  readonly workerSpill: ParallelOptions['spill'];
  /** Threads that are already running. */
  readonly pool: WorkerPool | undefined;
  /** Returns the state graph to the caller. */
  readonly keepGraph: boolean;
  /** Stops the search; its result is then `incomplete`. */
  readonly signal: AbortSignal | undefined;
  readonly guard?: Guard | undefined;
  readonly onProgress: ((progress: TimedProgress) => void) | undefined;
  readonly checkpoint: Checkpoint | undefined;
  /** The number of generated states at which temporal properties are first checked. */
  readonly firstLivenessCheck?: number | undefined;
}

/** A search cannot be saved or resumed if it has temporal properties and its spec uses TLCGet or TLCSet. */
export class NotSaveable extends CheckerError {
  constructor(properties: readonly string[]) {
    super(
      'CHECKPOINT_UNSUPPORTED',
      `a search that uses TLCGet or TLCSet cannot be saved or resumed with the properties ${properties.join(', ')}`,
    );
  }
}

export interface Exploration {
  readonly finding: Finding;
  readonly outcome: SearchOutcome;
  readonly graph: StateGraph | undefined;
  /** The number of threads actually used. */
  readonly workers: number;
  readonly notes: readonly Note[];
  /** True if the temporal properties were tested on at least one behaviour. */
  readonly hasSeenCycles: boolean;
  /** Present if a reduction was asked for. */
  readonly isReduced?: boolean;
  /** Present if a second search without the VIEW or the SYMMETRY has decided. Its outcome has a graph. */
  readonly unreduced?: { readonly model: Model; readonly outcome: SearchOutcome };
}

/**
 * Explores the states, and checks the temporal properties on the state graph. If a VIEW or a SYMMETRY leaves them
 * undecided, a search without it may decide them. The statistics remain those of the first search.
 */
export async function explore(model: Model, options: ExploreOptions): Promise<Exploration> {
  const { temporal } = safetyChecksOf(model);
  const recordGraph = options.keepGraph || temporal.length > 0;
  if (
    options.checkpoint !== undefined &&
    temporal.length > 0 &&
    (readsStatistics(model) || setsRegisters(model))
  )
    throw new NotSaveable(temporal.map(({ name }) => name));
  const reason = options.workers > 1 ? whyOneThread(model, options) : undefined;
  const workers = reason === undefined ? options.workers : 1;
  const check =
    temporal.length === 0
      ? undefined
      : new TemporalCheck(model, temporal, supervisionOf(model, options), options);
  // The caller wants every state of a graph. A formula that runs early would see other figures, or change registers.
  const monitor = options.keepGraph || readsStatistics(model) || setsRegisters(model) ? undefined : check;
  const outcome = await describingOutOfMemory(
    () => 'the visited states',
    () => (workers > 1 ? searchByThreads : searchAlone)(model, options, recordGraph, monitor),
  );
  const ownNotes = reason === undefined ? [] : [note('search', `One thread searched: ${reason}`)];
  if (check === undefined) {
    const finding = findingOf(model, outcome.verdict);
    return { finding, outcome, graph: outcome.graph, workers, notes: ownNotes, hasSeenCycles: false };
  }
  supplyStatistics(model, () => statisticsAfter(outcome, options.order, workers, undefined));
  const checked = await describingOutOfMemory(
    () => `the liveness check of ${outcome.statistics.distinct} states`,
    () => check.conclude(outcome),
  );
  // A second search would invalidate the states of the graph, and would write the registers twice.
  const unreduced = options.keepGraph || setsRegisters(model) ? undefined : checked.secondSearch;
  if (unreduced === undefined) {
    const { finding, notes, hasSeenCycles } = checked;
    const { graph } = checked.outcome;
    return {
      finding,
      outcome: checked.outcome,
      hasSeenCycles,
      graph,
      workers,
      notes: [...ownNotes, ...notes],
    };
  }
  // Other threads would build the model with its VIEW and SYMMETRY, and a checkpoint belongs to the first search.
  const second = await explore(unreduced, { ...options, workers: 1, checkpoint: undefined });
  const dropped = [
    ...(model.hasSymmetry === unreduced.hasSymmetry ? [] : ['SYMMETRY']),
    ...(model.hasView === unreduced.hasView ? [] : ['VIEW']),
  ];
  const text = `Liveness could not be decided with ${dropped.join(' and ')}, so a second search without ${dropped.length === 1 ? 'it' : 'them'} visited ${grouped(second.outcome.statistics.distinct)} states`;
  return {
    unreduced: { model: unreduced, outcome: second.outcome },
    ...second,
    outcome: { verdict: second.outcome.verdict, statistics: outcome.statistics, graph: undefined },
    graph: undefined,
    workers,
    notes: [...ownNotes, note('search', text), ...second.notes],
  };
}

/** Checks temporal properties on the graph of a search that has ended. */
export async function checkOnGraph(
  model: Model,
  properties: readonly TemporalProperty[],
  outcome: SearchOutcome,
  options: ExploreOptions,
): Promise<Finding> {
  const check = new TemporalCheck(model, properties, supervisionOf(model, options), options);
  return (await check.conclude(outcome)).finding;
}

/** The values of TLCGet once a search has ended. */
export function statisticsAfter(
  { statistics }: SearchOutcome,
  order: ExploreOptions['order'],
  workers: number,
  seconds: number | undefined,
): TlcStatistics {
  const { distinct, generated, depth, initial } = statistics;
  const mode = order === 'depth-first' ? 'dfs' : 'bfs';
  return {
    mode,
    distinct,
    generated,
    initial,
    diameter: depth,
    level: depth,
    queue: 0,
    traces: 0,
    workers,
    seconds,
  };
}

/** The reason that the search cannot run in parallel, or undefined if it can. */
function whyOneThread(model: Model, options: ExploreOptions): string | undefined {
  if (readsStatistics(model)) return 'TLCGet would return different values in each thread.';
  if (setsRegisters(model)) return 'TLCSet writes registers, and each thread would have its own.';
  if (prints(model)) return 'the printed output of several threads would be interleaved.';
  if (options.order === 'depth-first') return 'only a breadth-first search can use several.';
  return options.keepGraph
    ? 'several would number the states of the graph differently in each run.'
    : undefined;
}

export function supervisionOf({ ledger }: Model, { signal, guard, onProgress }: ExploreOptions): Supervision {
  return {
    now: () => performance.now(),
    pause,
    guard,
    stopIsRequested: () => signal?.aborted === true || ledger?.isContradicted === true,
    ...(onProgress === undefined ? {} : { onProgress }),
  };
}

/** Lets TLCGet read `figures` for the rest of the run. */
function supplyStatistics(model: Model, figures: () => TlcStatistics): void {
  if (model.context !== undefined)
    model.context.hooks.statistics = (name) => statisticOf(model, figures(), name);
}

function figuresDuring(search: Search, order: ExploreOptions['order']): () => TlcStatistics {
  const begin = performance.now();
  return () => {
    const { distinct, generated, depth, queued } = search.progress;
    return {
      mode: order === 'depth-first' ? 'dfs' : 'bfs',
      distinct,
      generated,
      queue: queued,
      diameter: depth,
      seconds: (performance.now() - begin) / 1000,
      workers: 1,
      traces: 0,
      level: search.level,
      path: () => search.path(),
    };
  };
}

async function searchByThreads(
  model: Model,
  options: ExploreOptions,
  recordGraph: boolean,
  monitor: GraphMonitor | undefined,
): Promise<SearchOutcome> {
  const { checkpoint, pool, maximumDepth, workerSpill, workers, recipe } = options;
  // Only assumptions can call TLCGet here, and they run before the search starts.
  const nothing = { distinct: 0, generated: 0, queue: 0, diameter: 0, traces: 0, level: 0, seconds: 0 };
  supplyStatistics(model, () => ({ ...nothing, mode: 'bfs', workers }));
  return parallelSearch(
    model,
    recipe,
    {
      workers,
      recordGraph,
      monitor,
      ...(maximumDepth === undefined ? {} : { maximumDepth }),
      ...(workerSpill === undefined ? {} : { spill: workerSpill }),
      ...(pool === undefined ? {} : { pool }),
      ...(checkpoint === undefined ? {} : { checkpoint }),
    },
    supervisionOf(model, options),
  );
}

async function searchAlone(
  model: Model,
  options: ExploreOptions,
  recordGraph: boolean,
  monitor: GraphMonitor | undefined,
): Promise<SearchOutcome> {
  const { checkpoint, maximumDepth, order, spill } = options;
  const search = new Search(model, {
    order,
    recordGraph,
    ...(maximumDepth === undefined ? {} : { maximumDepth }),
    ...(spill === undefined ? {} : { spill }),
  });
  if (checkpoint?.resumed !== undefined)
    search.resume(checkpoint.resumed, checkpoint.identity, checkpoint.inputs);
  supplyStatistics(model, figuresDuring(search, order));
  const outcome = await supervise(
    search,
    supervisionOf(model, options),
    {
      intervalSeconds: checkpoint?.intervalSeconds,
      save: async () => checkpoint?.save?.(search.save(checkpoint.identity, checkpoint.inputs), true),
    },
    monitor && { monitor, collecting: search.collecting, snapshot: () => search.snapshot() },
  );
  if (checkpoint !== undefined && monitor?.hasFound !== true)
    await saveAtEnd(checkpoint, outcome.verdict, recordGraph, () =>
      search.save(checkpoint.identity, checkpoint.inputs),
    );
  return outcome;
}
