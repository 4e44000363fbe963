import type { MessagePort } from 'node:worker_threads';
import type { Site } from '../../runtime/tla/index.ts';
import type { CheckerErrorCode } from '../errors.ts';
import type { ProfileMemory, StateMessage } from '../model/index.ts';
import type { CounterData, FingerprintMemory } from '../search/index.ts';
import type { ControlMemory } from './control.ts';
import type { SharePart } from './saving.ts';

/** The parameters of one worker's search. */
export interface WorkerTask {
  readonly worker: number;
  readonly control: ControlMemory;
  readonly visited: FingerprintMemory;
  /** Present if the model is to be reduced. */
  readonly ledger?: SharedArrayBuffer | undefined;
  readonly maximumDepth: number;
  readonly recordsGraph: boolean;
  /** The first free state id. Lower ids belong to the resumed checkpoint. */
  readonly firstNumber: number;
  readonly spill: SpillPlan | undefined;
  readonly profile?: ProfileMemory | undefined;
  /** A port to each worker, for donating states. The worker's own entry is undefined. */
  readonly channels: readonly (MessagePort | undefined)[];
}

/** A worker spills its frontier to `directory` once its heap exceeds `heapBytesPerWorker`. */
export interface SpillPlan {
  readonly directory: string;
  readonly heapBytesPerWorker: number;
  /**
   * It also spills once the whole process uses more than this, and stops if the disk is full. By default, it spills
   * once the frontier takes a quarter of the memory, and continues in memory if the disk is full.
   */
  readonly processBytes?: number | undefined;
  /** The disk counts as full when less than this is free. */
  readonly leavesDiskBytes?: number;
}

/** States that one worker donates to another. */
export interface StateBlock {
  readonly ids: Uint32Array<ArrayBuffer>;
  readonly states: StateMessage;
}

/** The result of one worker's search. */
export interface DoneMessage {
  readonly kind: 'done';
  readonly counters: CounterData;
  /** The number of states that this worker discovered. */
  readonly numbered: number;
  /** The number of its unexpanded states on the current level. Non-zero only after a stop. */
  readonly leftInLevel: number;
  /** True if it holds states of the next level, which happens only after a stop. */
  readonly isLevelBegun: boolean;
  readonly ancestryBytes: number;
  /** True if this worker visited an initial state, even one outside the constraints. */
  readonly hasInitial: boolean;
  /** States at the depth limit were not expanded. */
  readonly wasCut: boolean;
  /** The id of the state whose expansion found a violation, or NO_PARENT for a violation in an initial state. */
  readonly findingAt: number | undefined;
  /** Set if this worker stopped the search because memory or disk ran out. */
  readonly shortage: string | undefined;
}

/** The id of a state's parent, and the state's index among the parent's successors. */
export interface Origin {
  readonly parent: number;
  readonly ordinal: number;
}

/** The reply to a WorkerQuestion. `piece` is undefined after the last piece. */
export type WorkerAnswer =
  ({ readonly kind: 'origin' } & Origin) | { readonly kind: 'piece'; readonly piece: Uint8Array | undefined };

/** A message from a worker thread to the main thread. */
export type WorkerMessage =
  | DoneMessage
  | WorkerAnswer
  | { readonly kind: 'printed'; readonly line: string }
  | { readonly kind: 'read'; readonly input: string; readonly digest: string }
  | { readonly kind: 'warned'; readonly message: string; readonly at: Site | undefined }
  | {
      readonly kind: 'failed';
      readonly name: string;
      readonly message: string;
      readonly stack: string;
      readonly code: CheckerErrorCode;
    };

/** Starts a worker's search. */
export interface TaskMessage {
  readonly kind: 'task';
  readonly task: WorkerTask;
  /** See `encodeRecipe`. */
  readonly recipe: Uint8Array;
}

/** A request to a finished worker: look up an index in its ancestry, send its next checkpoint piece, or search on. */
export type WorkerQuestion =
  | { readonly kind: 'origin'; readonly index: number }
  | { readonly kind: 'piece'; readonly part: SharePart; readonly from: number }
  | { readonly kind: 'restart' };
