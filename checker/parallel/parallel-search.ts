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
  saveAtEnd,
  statisticsOf,
  supervise,
} from '../search/index.ts';
import type {
  Checkpoint,
  CheckpointHead,
  CheckpointPieces,
  GraphMonitor,
  SearchOutcome,
  SearchStatistics,
  Snapshot,
  StateGraph,
  Supervision,
  Verdict,
} from '../search/index.ts';
import { reservableBytes } from './address-space.ts';
import { Control, newControlMemory } from './control.ts';
import type { Members } from './main-share.ts';
import { MainShare } from './main-share.ts';
import { MemoryGuard } from './memory-guard.ts';
import type { DoneMessage, SpillPlan } from './messages.ts';
import { JoinedGraph } from './graph-share.ts';
import { Numbering } from './numbering.ts';
import type { ModelRecipe } from './recipe.ts';
import { savedByMany } from './saving.ts';
import { Searcher } from './searcher.ts';
import { aloneMillisecondsFor } from './starting.ts';
import { WorkerPool } from './worker-pool.ts';

/** After a stop, joining the graph may take this long. The snapshots so far can be checked without it. */
const JOIN_GRACE_MILLISECONDS = 750;

export interface ParallelOptions {
  /** The number of threads, including this one. */
  readonly workers: number;
  /** The depth limit. Initial states have depth 1. */
  readonly maximumDepth?: number;
  /** Returns the state graph too. Its ids are in no particular order. */
  readonly recordGraph?: boolean;
  /** Examines the graph during the search. Once it has found a violation, the outcome has no graph. */
  readonly monitor?: GraphMonitor | undefined;
  /** Storage for the frontier when memory runs low. */
  readonly spill?: SpillPlan;
  /** The delay before the other threads start, so that small searches finish without them. */
  readonly aloneMilliseconds?: number;
  /** Threads that are already running. They are used if their number matches. */
  readonly pool?: WorkerPool;
  /** Delays the search until all threads are ready. */
  readonly waitsForAll?: boolean;
  /** Saves the search, or resumes a saved search. */
  readonly checkpoint?: Checkpoint;
}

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
  const visitedMemory = newFingerprintMemory(recordsGraph, {
    mostBytes: reservableBytes(options.workers - 1),
  });
  const visited = new FingerprintSet({ memory: visitedMemory, numbered: recordsGraph });
  if (assumption !== undefined) {
    const statistics = statisticsOf(new Counters(model.steps.length), visited, 0, 0, false);
    return { verdict: { kind: 'assumption', ...assumption }, statistics, graph: undefined };
  }
  const maximumDepth = options.maximumDepth ?? Infinity;
  const mode = modeOf('breadth-first', maximumDepth, recordsGraph);
  const { checkpoint, monitor } = options;
  const earlier = new Ancestry();
  const head = checkpoint && restoreFirst(model, checkpoint, mode, visited, earlier);
  const controlMemory = newControlMemory(options.workers, head?.depth);
  const control = new Control(controlMemory, 0);
  const spawned = options.pool?.isFreeFor(options.workers) === true ? options.pool : undefined;
  const pool = spawned ?? new WorkerPool(options.workers);
  pool.assign({
    recipe,
    print: model.context?.hooks.output,
    onRead: checkpoint?.inputs?.add,
    control: controlMemory,
    visited: visitedMemory,
    ledger: model.ledger?.memory,
    maximumDepth,
    recordsGraph,
    firstNumber: earlier.size,
    spill: options.spill,
    profile: model.profiler?.memory,
  });
  const spill = options.spill && new MemoryGuard(options.spill);
  try {
    const searcher = new Searcher(model, pool.taskOf(0), spill);
    control.join();
    if (spawned !== undefined || options.waitsForAll === true) pool.start();
    if (options.waitsForAll === true) await assemble(pool, control, supervision);
    if (head === undefined) searcher.begin();
    else searcher.resume(head, checkpoint?.resumed as Iterator<Uint8Array>);
    const numbering = new Numbering(earlier.size, options.workers);
    const share = new MainShare(
      searcher,
      pool,
      control,
      visited,
      options.aloneMilliseconds ?? aloneMillisecondsFor(recipe),
    );
    const saved = (members: Members): CheckpointPieces =>
      savedByMany({
        identity: checkpoint?.identity ?? '',
        inputs: checkpoint?.inputs?.saved(),
        mode,
        ledger: model.ledger?.saved(),
        hasGraph: recordsGraph,
        level: control.level,
        numbering,
        visited,
        ancestry: earlier,
        members,
      });
    const statisticsAt = (members: Members, isMeasured: boolean): SearchStatistics => {
      const done = members.filter((member) => member !== undefined);
      // The model of this thread learns the late reads of the others, for the report.
      const counters = new Counters(model.steps.length, new Set(), model.lateReads);
      for (const { counters: counted } of done) counters.add(counted);
      const ancestryBytes = done.reduce((sum, message) => sum + message.ancestryBytes, earlier.bytes);
      const hasInitial = head !== undefined || done.some((message) => message.hasInitial);
      const depth = hasInitial ? control.level + (done.some(({ isLevelBegun }) => isLevelBegun) ? 1 : 0) : 0;
      return statisticsOf(counters, visited, depth, ancestryBytes, isMeasured);
    };
    const joined = new JoinedGraph(model, searcher.graph, numbering, earlier.parents);
    let shortage: string | undefined;
    const join = (stopped: Members, guard: MemoryGuard | undefined): Promise<StateGraph | undefined> => {
      let joinsUntil = Infinity;
      return joined.join(stopped, async (bytes) => {
        await supervision.pause();
        if (supervision.stopIsRequested?.() === true)
          joinsUntil = Math.min(joinsUntil, supervision.now() + JOIN_GRACE_MILLISECONDS);
        shortage = guard?.shortage(undefined, bytes);
        return shortage === undefined && supervision.now() < joinsUntil;
      });
    };
    const snapshotAt = async (stopped: Members): Promise<Snapshot | undefined> => {
      const graph = await join(stopped, spill);
      return graph && { statistics: statisticsAt(stopped, false), graph };
    };
    const members = await supervise(
      share,
      supervision,
      {
        intervalSeconds: checkpoint?.intervalSeconds,
        save: () => share.interrupt(supervision, async (stopped) => checkpoint?.save?.(saved(stopped), true)),
      },
      monitor && {
        monitor,
        collecting: searcher.collecting,
        snapshot: () => share.interrupt(supervision, snapshotAt),
      },
    );
    const done = members.filter((member) => member !== undefined);
    const trace: Trace = (id) => ordinalsTo({ earlier, own: searcher.ancestry, pool, numbering }, id);
    const ended = await verdictOf(model, trace, done, control.isStopped, visited.size);
    const found: Verdict =
      shortage === undefined || 'path' in ended ? ended : { kind: 'incomplete', reason: 'stopped', shortage };
    const isStopped = found.kind === 'incomplete' && found.reason === 'stopped';
    const verdict = isStopped ? { ...found, growing: share.growing() } : found;
    const statistics = statisticsAt(members, verdict.kind === 'ok');
    if (monitor?.hasFound === true) return { verdict, statistics, graph: undefined };
    if (checkpoint !== undefined) await saveAtEnd(checkpoint, verdict, recordsGraph, () => saved(members));
    const graph = recordsGraph ? await join(members, isShortage(verdict) ? spill : undefined) : undefined;
    return { verdict, statistics, graph };
  } finally {
    control.stop();
    await pool.end();
    spill?.close();
  }
}

/** Restores everything except the frontier. Returns undefined if there is no checkpoint to resume. */
function restoreFirst(
  model: Model,
  { identity, inputs, resumed }: Checkpoint,
  mode: string,
  visited: FingerprintSet,
  ancestry: Ancestry,
): CheckpointHead | undefined {
  if (resumed === undefined) return undefined;
  const head = readHead(resumed, identity, mode, model, inputs);
  restoreFound(resumed, { visited, ancestry });
  return head;
}

async function assemble(pool: WorkerPool, control: Control, supervision: Supervision): Promise<void> {
  while (control.joined < control.workers) {
    await supervision.pause();
    pool.throwIfFailed();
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
