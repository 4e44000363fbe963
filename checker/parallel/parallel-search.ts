import type { Model, State } from '../model/index.ts';
import {
  Ancestry,
  Counters,
  Explorer,
  FingerprintSet,
  NO_PARENT,
  NondeterministicModel,
  isShortage,
  modeOf,
  newFingerprintMemory,
  pathOfFinding,
  pathTo,
  readHead,
  restoreFound,
  safetyChecksOf,
  statisticsOf,
} from '../search/index.ts';
import type { Checkpoint, CheckpointHead, SearchOutcome, Supervision, Verdict } from '../search/index.ts';
import { Control, newControlMemory } from './control.ts';
import { MemoryGuard } from './memory-guard.ts';
import type { DoneMessage, SpillPlan } from './messages.ts';
import { joinedGraph } from './graph-share.ts';
import { Numbering } from './numbering.ts';
import type { ModelRecipe } from './recipe.ts';
import type { Member } from './saving.ts';
import { savedByMany } from './saving.ts';
import { Searcher } from './searcher.ts';
import { aloneMillisecondsFor, startPolicy } from './starting.ts';
import { WorkerPool } from './worker-pool.ts';

export interface ParallelOptions {
  /** The number of threads, including this one. */
  readonly workers: number;
  /** The depth limit. Initial states have depth 1. */
  readonly maximumDepth?: number;
  /** Returns the state graph too. Its ids are in no particular order. Such a search cannot be saved. */
  readonly recordGraph?: boolean;
  /** Storage for the frontier when memory runs low. */
  readonly spill?: SpillPlan;
  /** The heap limit of each worker thread. Default: Node's own. */
  readonly heapMegabytesPerWorker?: number;
  /** The delay before the other threads start, so that small searches finish without them. */
  readonly aloneMilliseconds?: number;
  /** Threads that are already running. They are used if their number matches. */
  readonly pool?: WorkerPool;
  /** Delays the search until all threads are ready. */
  readonly waitsForAll?: boolean;
  /** Saves the search when it is stopped, or resumes a saved search. */
  readonly checkpoint?: Checkpoint;
}

/** As in `supervise`. */
const SLICE_STATES = 64;
const SLICE_GENERATED = 256;
const SLICE_MILLISECONDS = 20;
/** The longest that the main thread may block on other workers, since it must handle signals. */
const PATIENCE_MILLISECONDS = 20;

/**
 * Searches breadth-first on several threads. This thread uses `model`, and the others build theirs from `recipe`. The
 * verdict, counts and counterexample length match a single-threaded search, but the choice among shortest
 * counterexamples may differ.
 * @throws WorkerFailure, CheckpointMismatch, DamagedCheckpoint, or an unexpected error from the model
 */
export async function parallelSearch(
  model: Model,
  recipe: ModelRecipe,
  options: ParallelOptions,
  supervision: Supervision,
): Promise<SearchOutcome> {
  const assumption = model.violatedAssumption();
  const recordsGraph = options.recordGraph === true;
  const visitedMemory = newFingerprintMemory(recordsGraph);
  const visited = new FingerprintSet({ memory: visitedMemory, numbered: recordsGraph });
  if (assumption !== undefined) {
    const statistics = statisticsOf(new Counters(model.steps.length), visited, 0, 0, false);
    return { verdict: { kind: 'assumption', ...assumption }, statistics, graph: undefined };
  }
  const maximumDepth = options.maximumDepth ?? Infinity;
  const mode = modeOf('breadth-first', maximumDepth);
  const { checkpoint } = options;
  const earlier = new Ancestry();
  const head = checkpoint && restoreFirst(checkpoint, mode, visited, earlier);
  const controlMemory = newControlMemory(options.workers, head?.depth);
  const control = new Control(controlMemory, 0);
  const spawned = options.pool?.isFreeFor(options.workers) === true ? options.pool : undefined;
  const pool = spawned ?? new WorkerPool(options.workers);
  pool.assign({
    recipe,
    print: model.context?.hooks.output,
    control: controlMemory,
    visited: visitedMemory,
    maximumDepth,
    recordsGraph,
    firstNumber: earlier.size,
    spill: options.spill,
    heapMegabytesPerWorker: options.heapMegabytesPerWorker,
  });
  const spill = options.spill && new MemoryGuard(options.spill);
  try {
    const searcher = new Searcher(model, pool.taskOf(0), spill);
    const begin = (): void => {
      if (head === undefined) searcher.begin();
      else searcher.resume(head, checkpoint?.resumed as Iterator<Uint8Array>);
    };
    control.join();
    if (spawned !== undefined || options.waitsForAll === true) pool.start();
    if (options.waitsForAll === true) await assemble(pool, control, supervision);
    const others = await searchHere(
      { searcher, begin, pool, control, visited },
      options.aloneMilliseconds ?? aloneMillisecondsFor(recipe),
      supervision,
    );
    const results = [searcher.result(), ...others];
    const done = results.filter((result) => result !== undefined);
    visited.refresh();
    const numbering = new Numbering(earlier.size, options.workers);
    const trace: Trace = (id) => ordinalsTo({ earlier, own: searcher.ancestry, pool, numbering }, id);
    const verdict = await verdictOf(model, trace, done, control.isStopped, visited.size);
    const counters = new Counters(model.steps.length);
    for (const { counters: counted } of done) counters.add(counted);
    const ancestryBytes = done.reduce((sum, message) => sum + message.ancestryBytes, earlier.bytes);
    const hasInitial = head !== undefined || done.some((message) => message.hasInitial);
    const depth = hasInitial ? control.level + (done.some(({ isLevelBegun }) => isLevelBegun) ? 1 : 0) : 0;
    const statistics = statisticsOf(counters, visited, depth, ancestryBytes, verdict.kind === 'ok');
    const members: (Member | undefined)[] = results.map(
      (result, worker) =>
        result && {
          ...result,
          part: (part) => (worker === 0 ? searcher.part(part) : pool.part(worker, part)),
        },
    );
    if (checkpoint?.save !== undefined && verdict.kind === 'incomplete' && verdict.reason === 'stopped') {
      const { identity } = checkpoint;
      const { level } = control;
      await checkpoint.save(
        savedByMany({ identity, mode, level, numbering, visited, ancestry: earlier, members }),
      );
    }
    const graph =
      recordsGraph && !isShortage(verdict)
        ? await joinedGraph(model, searcher.graph, members, numbering)
        : undefined;
    return { verdict, statistics, graph };
  } finally {
    control.stop();
    await pool.end();
    spill?.close();
  }
}

/** Restores everything except the frontier. Returns undefined if there is no checkpoint to resume. */
function restoreFirst(
  { identity, resumed }: Checkpoint,
  mode: string,
  visited: FingerprintSet,
  ancestry: Ancestry,
): CheckpointHead | undefined {
  if (resumed === undefined) return undefined;
  const head = readHead(resumed, identity, mode);
  restoreFound(resumed, { visited, ancestry });
  return head;
}

async function assemble(pool: WorkerPool, control: Control, supervision: Supervision): Promise<void> {
  while (control.joined < control.workers) {
    await supervision.pause();
    pool.throwIfFailed();
  }
}

/**
 * Runs the main thread's share of the search in slices. Between slices it starts workers, reports progress and forwards
 * a stop request. Returns the results of the other workers.
 */
async function searchHere(
  search: {
    readonly searcher: Searcher;
    readonly begin: () => void;
    readonly pool: WorkerPool;
    readonly control: Control;
    readonly visited: FingerprintSet;
  },
  aloneMilliseconds: number,
  supervision: Supervision,
): Promise<readonly (DoneMessage | undefined)[]> {
  const { searcher, begin, pool, control, visited } = search;
  const interval = supervision.progressIntervalMilliseconds ?? 1000;
  const needsHelp = startPolicy(aloneMilliseconds);
  const start = supervision.now();
  // The first slice ends with a pause, so that a search stops even if it was interrupted before it began.
  let pausedAt = Number.NEGATIVE_INFINITY;
  let reportedAt = start;
  let generatedBefore = 0;
  const report = (now: number): void => {
    searcher.publish();
    const { generated, queued } = control.published();
    const generatedPerSecond = ((generated - generatedBefore) * 1000) / (now - reportedAt);
    const figures = { distinct: visited.size, generated, depth: control.level, queued };
    supervision.onProgress?.({ ...figures, generatedPerSecond, elapsedMilliseconds: now - start });
    reportedAt = now;
    generatedBefore = generated;
  };
  try {
    begin();
    searcher.publish();
    generatedBefore = control.published().generated;
    while (!searcher.advance(SLICE_STATES, SLICE_GENERATED, PATIENCE_MILLISECONDS)) {
      const now = supervision.now();
      if (now - pausedAt < SLICE_MILLISECONDS) continue;
      if (!pool.isStarted && needsHelp(now - start, control.published().queued)) pool.start();
      if (now - reportedAt >= interval) report(now);
      await supervision.pause();
      pool.throwIfFailed();
      if (supervision.stopIsRequested?.() === true) control.stop();
      pausedAt = supervision.now();
    }
    return await pool.results(control);
  } catch (error) {
    report(supervision.now());
    throw error;
  }
}

/** Returns the ordinals from an initial state to the state with this id. */
type Trace = (id: number) => Promise<readonly number[]>;

interface Origins {
  /** The ancestry from the resumed checkpoint. `own` is that of this thread. */
  readonly earlier: Ancestry;
  readonly own: Ancestry;
  readonly pool: WorkerPool;
  readonly numbering: Numbering;
}

/** Collects the ordinals from the workers that discovered each state on the path. Worker 0 is this thread. */
async function ordinalsTo({ earlier, own, pool, numbering }: Origins, id: number): Promise<number[]> {
  const ordinals: number[] = [];
  for (let at = id; at !== NO_PARENT;) {
    const isEarlier = numbering.isEarlier(at);
    const worker = numbering.workerOf(at);
    const index = isEarlier ? at : numbering.placeOf(at);
    const origin =
      isEarlier || worker === 0
        ? (isEarlier ? earlier : own).originOf(index)
        : await pool.origin(worker, index);
    ordinals.push(origin.ordinal);
    at = origin.parent;
  }
  return ordinals.reverse();
}

/** Reproduces a worker's finding by expanding its state again on this thread, because errors cannot cross threads. */
async function findingVerdict(model: Model, trace: Trace, id: number): Promise<Verdict> {
  const explorer = new Explorer(model, {
    visited: new FingerprintSet(),
    ancestry: new Ancestry(),
    frontier: { push: () => undefined },
    checks: safetyChecksOf(model),
  });
  let ordinals: readonly number[] = [];
  if (id === NO_PARENT) explorer.begin();
  else {
    ordinals = await trace(id);
    const { states } = pathTo(model, ordinals);
    explorer.expand(states[states.length - 1] as State, id);
  }
  if (explorer.finding === undefined)
    throw new NondeterministicModel('what a worker found is not found again');
  return pathOfFinding(model, explorer.finding, () => ordinals);
}

const lengthOf = (verdict: Verdict): number => ('path' in verdict ? verdict.path.states.length : 0);

async function verdictOf(
  model: Model,
  trace: Trace,
  done: readonly DoneMessage[],
  wasStopped: boolean,
  distinct: number,
): Promise<Verdict> {
  let shortest: Verdict | undefined;
  for (const { findingAt } of done) {
    if (findingAt === undefined) continue;
    const verdict = await findingVerdict(model, trace, findingAt);
    if (shortest === undefined || lengthOf(verdict) < lengthOf(shortest)) shortest = verdict;
  }
  if (shortest !== undefined) return shortest;
  if (distinct === 0) {
    const hasInitial = done.some((message) => message.hasInitial);
    return { kind: 'incomplete', reason: hasInitial ? 'constrained-away' : 'no-initial-state' };
  }
  const shortage = done.find((message) => message.shortage !== undefined)?.shortage;
  if (wasStopped) return { kind: 'incomplete', reason: 'stopped', shortage };
  return done.some(({ wasCut }) => wasCut) ? { kind: 'incomplete', reason: 'depth-bound' } : { kind: 'ok' };
}
