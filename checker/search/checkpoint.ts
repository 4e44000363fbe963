import { CheckerError } from '../errors.ts';
import type { Model, StateCollector } from '../model/index.ts';
import type { Ancestry, NumberList } from './ancestry.ts';
import type { Frontier } from './explorer.ts';
import type { FingerprintSet } from './fingerprint-set.ts';
import type { GraphRecorder } from './graph-builder.ts';
import { addEdges } from './graph-builder.ts';
import type { Verdict } from './outcome.ts';
import { DamagedCheckpoint, nextPiece, wordsOf } from './pieces.ts';
import { decodeStates, encodeStates } from './state-blocks.ts';
import type { StateDeque } from './state-deque.ts';
import { NO_PARENT } from './state-graph.ts';
import type { CounterData } from './statistics.ts';

/** Increase this when the format or the fingerprint function changes, because checkpoints store fingerprints. */
const VERSION = 6;
/**
 * These versions differ only in their crashes, and in their graphs under an action constraint, which may lead a step that
 * changes nothing OUTSIDE.
 */
const PREVIOUS_VERSIONS: readonly number[] = [4, 5];
/** These versions differ only in their crashes, their graphs, and their fingerprints under a symmetry or a view. */
const SIMILAR_VERSIONS: readonly number[] = [2, 3];

/** Ends the identity of a search without optimisations. */
export const UNOPTIMIZED = ' unoptimized';

/** The byte arrays of a saved search, in order. A parallel search collects them asynchronously from its threads. */
export type CheckpointPieces = Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/** A digest of each file and environment variable that the spec has read. */
export type InputDigests = Readonly<Record<string, string>>;

/** Keeps a saved search from being resumed on other inputs. */
export interface CheckpointInputs {
  saved(): InputDigests;
  /** Throws CheckpointMismatch. Checkpoints of earlier versions have no digests. */
  resume(saved: InputDigests | undefined): void;
  /** Records a read of another thread. */
  readonly add: (input: string, digest: string) => void;
}

/** Options for saving a search and resuming it. */
export interface Checkpoint {
  /** Identifies the spec and its configuration. */
  readonly identity: string;
  readonly inputs?: CheckpointInputs | undefined;
  /** Stores the checkpoint when the search is stopped. If `isPeriodic`, the search waits and then continues. */
  readonly save: ((pieces: CheckpointPieces, isPeriodic?: boolean) => Promise<void>) | undefined;
  /** Also saves this often, unless that would take more than a tenth of the time. Default: never. */
  readonly intervalSeconds?: number | undefined;
  /** The checkpoint to resume from. */
  readonly resumed: Iterator<Uint8Array> | undefined;
}

/**
 * Saves a search that was stopped. One that is saved regularly and keeps its graph is also saved once it has all its
 * states, because the search for cycles can be stopped but not saved.
 */
export async function saveAtEnd(
  { save, intervalSeconds }: Checkpoint,
  verdict: Verdict,
  hasGraph: boolean,
  pieces: () => CheckpointPieces,
): Promise<void> {
  const end = verdict.kind === 'incomplete' ? verdict.reason : verdict.kind;
  if (end === 'stopped') await save?.(pieces());
  else if ((end === 'ok' || end === 'depth-bound') && hasGraph && intervalSeconds !== undefined)
    await save?.(pieces(), true);
}

/** The checkpoint belongs to another specification, configuration or kind of search. */
export class CheckpointMismatch extends CheckerError {
  constructor(what: string) {
    super('CHECKPOINT_MISMATCH', `the checkpoint does not fit: ${what}`);
  }
}

/** The header of a checkpoint. */
export interface CheckpointHead {
  /** Identifies the source text of the spec and its configuration. */
  readonly identity: string;
  readonly inputs?: InputDigests | undefined;
  /** The options that change which states are visited, or how they are kept. */
  readonly mode: string;
  /** Present if the search is reduced. */
  readonly ledger?: readonly number[] | undefined;
  readonly depth: number;
  readonly leftInLevel: number;
  readonly wasCut: boolean;
  readonly counters: CounterData;
}

const KEEPS_GRAPH = ' that keeps its graph';

/** The value of `CheckpointHead.mode` for these options. */
export function modeOf(
  order: 'breadth-first' | 'depth-first',
  maximumDepth: number,
  hasGraph = false,
): string {
  return `${order} to depth ${maximumDepth}${hasGraph ? KEEPS_GRAPH : ''}`;
}

/** The data that a search keeps about visited states. */
export interface FoundParts {
  readonly visited: FingerprintSet;
  readonly ancestry: Ancestry;
  readonly depths?: NumberList | undefined;
}

type Translator = Pick<Model, 'stateOf' | 'valuesOf'>;

/**
 * Serialises the header and the visited states. A checkpoint continues with `waitingPieces` and `lastPiece`. If the
 * search keeps its graph, all states follow in the same form, then the edges and `lastPiece`.
 */
export function* foundPieces(
  head: CheckpointHead,
  parts: Pick<FoundParts, 'visited'> & Partial<FoundParts>,
  renumber?: (id: number) => number,
): Generator<Uint8Array> {
  yield new TextEncoder().encode(JSON.stringify({ version: VERSION, ...head }));
  yield* parts.visited.pieces(renumber);
  for (const list of [parts.ancestry?.parents, parts.ancestry?.ordinals, parts.depths])
    if (list !== undefined) yield* list.pieces();
}

/**
 * Serialises the frontier, oldest first. Each block gives two pieces: its 32-bit ids, then its states. A spilled
 * frontier may not fit in memory, so garbage is collected between blocks.
 */
export function* waitingPieces(
  model: Translator,
  queue: Pick<StateDeque, 'blocks'>,
  collecting: StateCollector,
): Generator<Uint8Array<ArrayBuffer>> {
  const blocks = queue.blocks();
  for (;;) {
    const pieces = collecting(() => {
      const { done, value } = blocks.next();
      if (done === true) return undefined;
      const { states, ids } = value;
      if (states.length === 0) return [];
      return [
        new Uint8Array(Uint32Array.from(ids).buffer),
        encodeStates(states.map((state) => model.valuesOf(state))).slice(),
      ];
    });
    if (pieces === undefined) return;
    yield* pieces;
  }
}

export const lastPiece = (): Uint8Array => new Uint8Array(0);

function headOf(piece: Uint8Array): CheckpointHead & { readonly version: number } {
  try {
    return JSON.parse(new TextDecoder().decode(piece)) as CheckpointHead & { version: number };
  } catch {
    throw new DamagedCheckpoint('its beginning is not what it should be');
  }
}

/**
 * Reads the header of a checkpoint. The other arguments describe the search that resumes it.
 * @throws CheckpointMismatch if they differ from the header, DamagedCheckpoint if it is unreadable
 */
export function readHead(
  pieces: Iterator<Uint8Array>,
  identity: string,
  mode: string,
  model: Pick<Model, 'hasSymmetry' | 'hasView' | 'actionConstraints' | 'ledger' | 'mostRestarts'>,
  inputs?: CheckpointInputs,
): CheckpointHead {
  const head = headOf(nextPiece(pieces));
  const { hasSymmetry, hasView, actionConstraints, ledger, mostRestarts = 0 } = model;
  const hasGraph = mode.endsWith(KEEPS_GRAPH);
  const hasSameStates =
    (PREVIOUS_VERSIONS.includes(head.version) && (!hasGraph || actionConstraints.length === 0)) ||
    (SIMILAR_VERSIONS.includes(head.version) && !hasGraph && !hasSymmetry && !hasView);
  const isReadable = head.version === VERSION || (hasSameStates && mostRestarts === 0);
  if (!isReadable) throw new CheckpointMismatch('another version wrote it');
  if (head.identity === identity + UNOPTIMIZED || head.identity + UNOPTIMIZED === identity)
    throw new CheckpointMismatch('only one of the two searches has --no-optimize');
  if (head.identity !== identity)
    throw new CheckpointMismatch('the specification or its configuration was changed');
  if (head.mode !== mode) throw new CheckpointMismatch(`it is of a search ${head.mode}, this one is ${mode}`);
  if ((head.ledger === undefined) !== (ledger === undefined))
    throw new CheckpointMismatch(`it is of a search ${ledger === undefined ? 'with' : 'without'} --reduce`);
  inputs?.resume(head.inputs);
  ledger?.resume(head.ledger ?? []);
  return head;
}

/**
 * Reads the visited states, which follow the header, into empty `parts`.
 * @throws DamagedCheckpoint if pieces are missing
 */
export function restoreFound(pieces: Iterator<Uint8Array>, parts: FoundParts): void {
  parts.visited.restore(pieces);
  parts.ancestry.parents.restore(pieces);
  parts.ancestry.ordinals.restore(pieces);
  parts.depths?.restore(pieces);
}

/**
 * Reads the output of `waitingPieces` into the frontier, oldest state first.
 * @throws DamagedCheckpoint if pieces are missing
 */
export function restoreWaiting(
  pieces: Iterator<Uint8Array>,
  model: Translator,
  collecting: StateCollector,
  frontier: Frontier,
): void {
  for (;;) {
    const idBytes = nextPiece(pieces);
    if (idBytes.byteLength === 0) return;
    const ids = wordsOf(idBytes);
    const states = decodeStates(nextPiece(pieces), ids.length);
    collecting(() =>
      states.forEach((values, index) => frontier.push(model.stateOf(values), ids[index] as number)),
    );
  }
}

/**
 * Reads the states and edges at the end of a checkpoint.
 * @throws DamagedCheckpoint if pieces are missing
 */
export function restoreGraph(
  pieces: Iterator<Uint8Array>,
  model: Translator,
  collecting: StateCollector,
  graph: GraphRecorder,
  parents: NumberList,
): void {
  let count = 0;
  restoreWaiting(pieces, model, collecting, {
    push: (state) => graph.addState(state, parents.get(count++) === NO_PARENT),
  });
  for (let piece = nextPiece(pieces); piece.byteLength > 0; piece = nextPiece(pieces))
    addEdges(graph, wordsOf(piece));
}
