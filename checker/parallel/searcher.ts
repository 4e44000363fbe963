import { receiveMessageOnPort } from 'node:worker_threads';
import type { StateCollector, Model, State } from '../model/index.ts';
import { Phase, collectorOf, during } from '../model/index.ts';
import {
  Ancestry,
  Explorer,
  FingerprintSet,
  GrowthWatch,
  NO_PARENT,
  NumberList,
  StateDeque,
  restoreGraph,
  restoreWaiting,
  safetyChecksOf,
  shortageOf,
  waitingPieces,
} from '../search/index.ts';
import type { CheckpointHead, Spill } from '../search/index.ts';
import type { Awaited } from './control.ts';
import { Control } from './control.ts';
import type { DoneMessage, StateBlock, WorkerTask } from './messages.ts';
import { GraphShare } from './graph-share.ts';
import { Numbering } from './numbering.ts';
import type { SharePart } from './saving.ts';

/** A worker shares its level only if expanding it would take this long. Less is not worth a message. */
const LEAST_SHARED_MILLISECONDS = 0.4;
const MOST_GIVEN = 4096;

/**
 * One worker's share of a search. It expands its states level by level, in step with the other workers. New states stay
 * with the worker that found them, unless another runs out.
 */
export class Searcher {
  readonly ancestry = new Ancestry();
  /** Empty unless the task records the graph. */
  readonly graph: GraphShare;
  readonly collecting: StateCollector;
  /** Only the main thread has one. Its states are a fair sample of all. */
  readonly growth: GrowthWatch | undefined;
  readonly #model: Model;
  readonly #task: WorkerTask;
  readonly #spill: Spill | undefined;
  readonly #control: Control;
  readonly #visited: FingerprintSet;
  readonly #explorer: Explorer;
  #level: StateDeque;
  #nextLevel: StateDeque;
  /** Set while the worker is waiting. */
  #awaited: Awaited | undefined;
  #isEnded = false;
  /** The recent cost of an expansion. */
  #millisecondsPerState = LEAST_SHARED_MILLISECONDS;
  #findingAt: number | undefined;
  #hasInitial = false;
  #wasCut = false;
  #shortage: string | undefined;

  constructor(model: Model, task: WorkerTask, spill: Spill | undefined) {
    this.#model = model;
    this.#task = task;
    this.#spill = spill;
    this.#control = new Control(task.control, task.worker);
    this.#visited = new FingerprintSet({
      memory: task.visited,
      exclusion: this.#control,
      numbered: task.recordsGraph,
    });
    this.graph = new GraphShare(model);
    this.growth = task.worker === 0 ? new GrowthWatch(model) : undefined;
    this.#level = new StateDeque(model, spill);
    this.#nextLevel = new StateDeque(model, spill);
    this.collecting = collectorOf(model, (visit) => {
      this.#level.forEachInMemory(visit);
      this.#nextLevel.forEachInMemory(visit);
      this.graph.states.forEachInMemory(visit);
    });
    this.#explorer = new Explorer(model, {
      visited: this.#visited,
      ancestry: this.ancestry,
      frontier: { push: (state, id) => this.#nextLevel.push(state, id) },
      graph: task.recordsGraph ? this.graph : undefined,
      checks: safetyChecksOf(model),
      numbering: new Numbering(task.firstNumber, task.control.workers).of(task.worker),
    });
  }

  /** Visits the initial states. Exactly one worker calls this, before its first `advance`. */
  begin(): void {
    this.#hasInitial = this.collecting(() => this.#explorer.begin());
    this.#swapLevels();
    if (this.#explorer.finding !== undefined) this.#report(NO_PARENT);
  }

  /** Restores the counters, frontier and graph of a checkpoint. Exactly one worker calls this, instead of `begin`. */
  resume(head: CheckpointHead, pieces: Iterator<Uint8Array>): void {
    let leftInLevel = head.leftInLevel;
    restoreWaiting(pieces, this.#model, this.collecting, {
      push: (state, id) => {
        (leftInLevel > 0 ? this.#level : this.#nextLevel).push(state, id);
        leftInLevel--;
      },
    });
    // A share does not ask which states are initial, so it needs no parents.
    if (this.#task.recordsGraph)
      restoreGraph(pieces, this.#model, this.collecting, this.graph, new NumberList());
    this.#explorer.counters.add(head.counters);
    this.#hasInitial = true;
    this.#wasCut = head.wasCut;
  }

  /** Continues after `Control.restart`. */
  restart(): void {
    this.#isEnded = false;
    this.#visited.refresh();
  }

  /** Serialises one part for a checkpoint or the graph. The worker must have ended. */
  part(part: SharePart, from = 0): Generator<Uint8Array<ArrayBuffer>> {
    switch (part) {
      case 'parents':
        return this.ancestry.parents.parts(from);
      case 'ordinals':
        return this.ancestry.ordinals.parts();
      case 'states':
        return this.graph.statePieces(from);
      case 'savedStates':
        return waitingPieces(this.#model, this.graph.states, this.collecting);
      case 'edges':
        return this.graph.edges.parts(from);
      case 'level':
        return waitingPieces(this.#model, this.#level, this.collecting);
      case 'nextLevel':
        return waitingPieces(this.#model, this.#nextLevel, this.collecting);
    }
  }

  /**
   * Expands up to `count` states, stopping early after `generated` successors. Or else waits for other workers, for at
   * most `patienceMilliseconds`, which may be Infinity. Returns true when the search is finished or stopped.
   */
  advance(count: number, generated: number, patienceMilliseconds: number): boolean {
    return this.collecting(() => this.#slice(count, generated, patienceMilliseconds));
  }

  #slice(count: number, generated: number, patienceMilliseconds: number): boolean {
    if (this.#awaited !== undefined) this.#await(this.#awaited, patienceMilliseconds);
    else if (!this.#isEnded && this.#prepare()) {
      const start = performance.now();
      const expanded = this.#expand(count, generated);
      this.#millisecondsPerState = (this.#millisecondsPerState + (performance.now() - start) / expanded) / 2;
      if (this.#explorer.finding !== undefined) this.#report(this.#level.id);
      this.publish();
    }
    return this.#isEnded;
  }

  /** The worker must have ended. */
  result(): DoneMessage {
    return {
      kind: 'done',
      counters: this.#explorer.counters.toData(),
      numbered: this.ancestry.size,
      leftInLevel: this.#level.length,
      isLevelBegun: this.#nextLevel.length > 0,
      ancestryBytes: this.ancestry.bytes,
      hasInitial: this.#hasInitial,
      wasCut: this.#wasCut,
      findingAt: this.#findingAt,
      shortage: this.#shortage,
    };
  }

  /** Publishes this worker's progress. */
  publish(): void {
    this.#visited.publish();
    this.#control.publish(this.#explorer.counters.generated, this.#level.length + this.#nextLevel.length);
  }

  #end(): void {
    this.publish();
    this.#visited.publishGap();
    this.#control.leave();
    this.#isEnded = true;
  }

  #await(awaited: Awaited, patienceMilliseconds: number): void {
    const move = during(this.#model.profiler, Phase.waiting, () =>
      this.#control.waitFor(awaited, patienceMilliseconds),
    );
    if (move === undefined) return;
    this.#awaited = undefined;
    this.#visited.refresh();
    if (move === 'end') this.#end();
    else if (move === 'level') this.#swapLevels();
    else if (move === 'take') this.#take();
  }

  #report(id: number): void {
    this.#findingAt = id;
    this.#control.stop();
  }

  #swapLevels(): void {
    const level = this.#level;
    this.#level = this.#nextLevel;
    this.#nextLevel = level;
  }

  /**
   * Expands at least one state, and returns how many. Rare events are left to `#prepare`, because V8 compiles a function
   * again whenever it takes a new branch.
   */
  #expand(count: number, generated: number): number {
    const explorer = this.#explorer;
    const control = this.#control;
    const { wantsAttention } = control;
    const most = explorer.counters.generated + generated;
    let expanded = 0;
    do {
      const state = this.#level.shift() as State;
      this.growth?.see(state);
      explorer.expand(state, this.#level.id);
    } while (
      ++expanded < count &&
      explorer.counters.generated < most &&
      explorer.finding === undefined &&
      control.wantsAttention === wantsAttention &&
      !this.#visited.isCrowded &&
      (this.#level.length > 0 || this.#descendAlone())
    );
    return expanded;
  }

  /** Starts a level that is too small to share, if no other worker has states. A deep search may have millions of these. */
  #descendAlone(): boolean {
    const { length } = this.#nextLevel;
    if (length === 0 || this.#isWorthSharing(length) || !this.#control.descendAlone(this.#task.maximumDepth))
      return false;
    this.#swapLevels();
    return true;
  }

  #isWorthSharing(states: number): boolean {
    return states > 1 && states * this.#millisecondsPerState >= LEAST_SHARED_MILLISECONDS;
  }

  /** Serves the other workers and the visited set. Returns true if this worker can then expand a state. */
  #prepare(): boolean {
    const control = this.#control;
    this.#shortage ??= shortageOf(this.#spill, this.#visited, this.graph.edges.bytes * control.workers);
    if (this.#shortage !== undefined) control.stop();
    if (control.isStopped) this.#end();
    else if (control.isSetWanted) this.#awaited = control.standingAside();
    else if (this.#visited.isCrowded) this.#awaited = control.haveSetAlone(() => this.#visited.relieve());
    else if (this.#level.length === 0 && !this.#descendAlone())
      this.#awaited = control.waitingForWork(this.#nextLevel.length);
    else if (control.level >= this.#task.maximumDepth) {
      this.#wasCut = true;
      while (this.#level.length > 0) this.#level.shift();
    } else {
      const { hungry } = control;
      if (hungry > 0 && this.#isWorthSharing(this.#level.length)) this.#give(hungry);
      return true;
    }
    return false;
  }

  #give(hungry: number): void {
    const receiver = this.#control.promise();
    if (receiver < 0) return;
    const count = Math.min(MOST_GIVEN, Math.floor(this.#level.length / (hungry + 1)) || 1);
    const ids = new Uint32Array(count);
    const sender = this.#model.newSender();
    for (let index = 0; index < count; index++) {
      sender.add(this.#level.pop() as State);
      ids[index] = this.#level.id;
    }
    const block: StateBlock = { ids, states: sender.message() };
    // The buffers are copied. After a transfer, V8 discards all code that uses typed arrays and makes slower code.
    this.#task.channels[receiver]?.postMessage(block);
    this.#control.fulfil(receiver);
  }

  #take(): void {
    for (const channel of this.#task.channels) {
      const received = channel && (receiveMessageOnPort(channel) as { message: StateBlock } | undefined);
      if (received === undefined) continue;
      const { ids, states } = received.message;
      let index = 0;
      this.#model.newReceiver().receive(states, (state) => {
        this.#level.push(state, ids[index++] as number);
      });
      return;
    }
    throw new Error('states that were promised did not come');
  }
}
