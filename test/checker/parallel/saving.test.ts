import { Readable } from 'node:stream';
import { MessageChannel } from 'node:worker_threads';
import type { MessagePort } from 'node:worker_threads';
import { describe, expect, it } from 'vitest';
import { Control, newControlMemory } from '../../../checker/parallel/control.ts';
import { parallelSearch } from '../../../checker/parallel/index.ts';
import { Numbering } from '../../../checker/parallel/numbering.ts';
import type { Member } from '../../../checker/parallel/saving.ts';
import { savedByMany } from '../../../checker/parallel/saving.ts';
import { Searcher } from '../../../checker/parallel/searcher.ts';
import {
  Ancestry,
  CheckpointMismatch,
  DamagedCheckpoint,
  FingerprintSet,
  NumberList,
  Search,
  modeOf,
  newFingerprintMemory,
  readHead,
  restoreFound,
  search,
} from '../../../checker/search/index.ts';
import type { BlockStore, SearchOutcome } from '../../../checker/search/index.ts';
import { sized } from '../../bulk.ts';
import { seededRandom } from '../../seeded-random.ts';
import { namedToyModel } from '../toy-models.ts';
import { toyRecipe } from './toy-recipe.ts';

type ToyName = readonly [string, ...number[]];
type Pieces = readonly Uint8Array[];

const mode = modeOf('breadth-first', Infinity);

function channelsOf(workers: number): (MessagePort | undefined)[][] {
  const channels = Array.from({ length: workers }, () =>
    Array<MessagePort | undefined>(workers).fill(undefined),
  );
  for (let a = 0; a < workers; a++)
    for (let b = a + 1; b < workers; b++) {
      const { port1, port2 } = new MessageChannel();
      (channels[a] as (MessagePort | undefined)[])[b] = port1;
      (channels[b] as (MessagePort | undefined)[])[a] = port2;
    }
  return channels;
}

function storeInMemory(): BlockStore {
  const kept = new Map<number, Uint8Array>();
  return {
    write: (bytes) => {
      kept.set(kept.size, bytes);
      return kept.size - 1;
    },
    take: (handle) => kept.get(handle) as Uint8Array,
  };
}

/**
 * Runs several workers for a number of turns and saves the search. Returns undefined if they finish first. They take
 * turns on one thread, in a seeded order, so the run is deterministic.
 */
async function interrupted(
  toy: ToyName,
  workers: number,
  turns: number,
  seed: number,
  resumed?: Pieces,
): Promise<Pieces | undefined> {
  const random = seededRandom(seed);
  const memory = newFingerprintMemory(false);
  const visited = new FingerprintSet({ memory });
  const ancestry = new Ancestry();
  const pieces = resumed?.[Symbol.iterator]();
  const head =
    pieces &&
    readHead(pieces, 'the text', mode, { hasSymmetry: false, hasView: false, actionConstraints: [] });
  if (pieces !== undefined) restoreFound(pieces, { visited, ancestry });
  const controlMemory = newControlMemory(workers, head?.depth);
  const numbering = new Numbering(ancestry.size, workers);
  const channels = channelsOf(workers);
  const searchers = channels.map(
    (own, worker) =>
      new Searcher(
        namedToyModel(toy),
        {
          worker,
          control: controlMemory,
          visited: memory,
          maximumDepth: Infinity,
          recordsGraph: false,
          firstNumber: numbering.before,
          spill: undefined,
          channels: own,
        },
        // Odd seeds spill the frontier.
        seed % 2 === 0 ? undefined : { store: storeInMemory(), memoryIsShort: () => true, blockLength: 4 },
      ),
  );
  const controls = searchers.map((_, worker) => new Control(controlMemory, worker));
  const first = searchers[0] as Searcher;
  controls[0]?.join();
  if (head === undefined || pieces === undefined) first.begin();
  else first.resume(head, pieces);
  const isEnded = searchers.map(() => false);
  const turn = (): void => {
    const worker = Math.floor(random() * workers);
    const control = controls[worker] as Control;
    if (!control.hasJoined(worker)) control.join();
    else if (isEnded[worker] !== true)
      isEnded[worker] = (searchers[worker] as Searcher).advance(1 + Math.floor(random() * 40), Infinity, 0);
  };
  const joinedHaveEnded = (): boolean =>
    isEnded.every((ended, worker) => ended || controls[0]?.hasJoined(worker) === false);
  for (let i = 0; i < turns && !joinedHaveEnded(); i++) turn();
  const hasCome = joinedHaveEnded();
  controls[0]?.stop();
  while (!joinedHaveEnded()) turn();
  for (const port of channels.flat()) port?.close();
  const results = searchers.map((searcher) => searcher.result());
  if (hasCome || results.some(({ findingAt }) => findingAt !== undefined)) return undefined;
  const members = searchers.map((searcher, worker): Member | undefined =>
    controls[0]?.hasJoined(worker) === true
      ? { ...searcher.result(), part: (part) => searcher.part(part) }
      : undefined,
  );
  const level = controls[0]?.level ?? 0;
  const saved: Uint8Array[] = [];
  visited.refresh();
  for await (const piece of savedByMany({
    identity: 'the text',
    mode,
    level,
    numbering,
    visited,
    ancestry,
    members,
  }))
    saved.push(piece.slice());
  return saved;
}

function endedByOne(toy: ToyName, saved: Pieces): SearchOutcome {
  const resumed = new Search(namedToyModel(toy));
  resumed.resume(saved[Symbol.iterator](), 'the text');
  while (!resumed.advance(Infinity));
  return resumed.outcome();
}

/** Resumes with several workers, of which only the first starts. State ids still have gaps. */
function endedByMany(toy: ToyName, saved: Pieces, workers: number): Promise<SearchOutcome> {
  return parallelSearch(
    namedToyModel(toy),
    toyRecipe(...(toy as [string, ...number[]])),
    {
      workers,
      aloneMilliseconds: Infinity,
      checkpoint: { identity: 'the text', save: undefined, resumed: saved[Symbol.iterator]() },
    },
    { now: () => 0, pause: () => Promise.resolve() },
  );
}

/** The results that do not depend on the expansion order within a level. */
function figuresOf({ verdict, statistics }: SearchOutcome): unknown {
  if ('path' in verdict) return { kind: verdict.kind, length: verdict.path.states.length };
  const { distinct, generated, depth, initial, coverage, collisionProbability } = statistics;
  const taken = coverage.map((step) => step.taken);
  return { kind: verdict.kind, distinct, generated, depth, initial, taken, collisionProbability };
}

const toys: readonly ToyName[] = [
  ['lattice', 4, 5],
  ['dieHard'],
  ['dining', 5],
  ['failing', 40],
  ['random', 7, 400, 3, 0.003],
  ['random', 11, 400, 3, 0.003],
];

describe('checkpoints of a parallel search', () => {
  it.each(toys)('any number of workers resumes to the same outcome: %s %j', async (...name) => {
    const toy = name as unknown as ToyName;
    const expected = figuresOf(search(namedToyModel(toy)));
    let interruptions = 0;
    for (const workers of [1, 2, 3])
      for (let seed = 1; seed <= 12; seed += sized(5, 1)) {
        const saved = await interrupted(toy, workers, seed * 3, seed);
        if (saved === undefined) continue;
        interruptions++;
        expect(figuresOf(endedByOne(toy, saved))).toEqual(expected);
        expect(figuresOf(await endedByMany(toy, saved, 1 + (seed % 3)))).toEqual(expected);
      }
    expect(interruptions).toBeGreaterThan(0);
  });

  it('a search can be saved repeatedly, by any number of workers', async () => {
    const toy: ToyName = ['lattice', 4, 5];
    const expected = figuresOf(search(namedToyModel(toy)));
    for (let seed = 1; seed <= sized(2, 6); seed++) {
      let saved: Pieces | undefined;
      let last: Pieces | undefined;
      for (let round = 0; round < 40; round++) {
        saved = await interrupted(toy, 1 + ((seed + round) % 3), 12, seed * 100 + round, saved);
        if (saved === undefined) break;
        last = saved;
      }
      if (last === undefined) throw new Error('it was never saved');
      expect(figuresOf(endedByOne(toy, last))).toEqual(expected);
      expect(figuresOf(await endedByMany(toy, last, 2))).toEqual(expected);
    }
  });

  it('a counterexample spans states from before and after the checkpoint', async () => {
    const saved = await interrupted(['dieHard'], 3, 12, 5);
    if (saved === undefined) throw new Error('it was not saved');
    const { verdict } = await endedByMany(['dieHard'], saved, 2);
    if (verdict.kind !== 'invariant') throw new Error(verdict.kind);
    expect(verdict.path.states[6]).toEqual([3, 4]);
  });

  it('saved state ids are contiguous', async () => {
    const saved = await interrupted(['lattice', 4, 5], 3, 60, 3);
    if (saved === undefined) throw new Error('it was not saved');
    const visited = new FingerprintSet();
    const ancestry = new Ancestry();
    const pieces = saved[Symbol.iterator]();
    readHead(pieces, 'the text', mode, { hasSymmetry: false, hasView: false, actionConstraints: [] });
    restoreFound(pieces, { visited, ancestry });
    expect(ancestry.size).toBe(visited.size);
    expect(Math.max(...ancestry.parents.toArray().filter((parent) => parent !== 0xffffffff))).toBeLessThan(
      ancestry.size,
    );
  });

  it('a truncated checkpoint is rejected', async () => {
    const toy: ToyName = ['lattice', 4, 5];
    const saved = await interrupted(toy, 2, 40, 1);
    if (saved === undefined) throw new Error('it was not saved');
    for (let count = 0; count < saved.length; count++)
      await expect(endedByMany(toy, saved.slice(0, count), 2)).rejects.toThrow(DamagedCheckpoint);
  });

  it('a checkpoint of a different spec or search mode is rejected', async () => {
    const toy: ToyName = ['lattice', 4, 5];
    const saved = await interrupted(toy, 2, 40, 1);
    if (saved === undefined) throw new Error('it was not saved');
    const depthFirst = new Search(namedToyModel(toy), { order: 'depth-first' });
    expect(() => {
      depthFirst.resume(saved[Symbol.iterator](), 'the text');
    }).toThrow(CheckpointMismatch);
    const options = {
      workers: 2,
      checkpoint: { identity: 'another text', save: undefined, resumed: saved[Symbol.iterator]() },
    };
    const supervision = { now: () => 0, pause: () => Promise.resolve() };
    await expect(
      parallelSearch(namedToyModel(toy), toyRecipe('lattice', 4, 5), options, supervision),
    ).rejects.toThrow(CheckpointMismatch);
  });
});

describe('checkpoints with real threads', () => {
  it('the states of all threads are saved and resumed in parallel', async () => {
    const toy = ['lattice', 5, 6] as const;
    const model = namedToyModel(toy);
    let saved: Uint8Array[] = [];
    let reports = 0;
    const inThreads = (
      checkpoint: { resumed: Iterator<Uint8Array> | undefined },
      stopIsRequested: () => boolean,
    ): Promise<SearchOutcome> =>
      parallelSearch(
        model,
        toyRecipe(...toy),
        {
          workers: 2,
          waitsForAll: true,
          checkpoint: {
            identity: 'the text',
            ...checkpoint,
            save: async (pieces) => {
              saved = [];
              for await (const piece of pieces) saved.push(piece.slice());
            },
          },
        },
        // The clock advances on every read, so every slice checks for a stop.
        {
          now: () => (reports += 1) * 100,
          pause: () => new Promise((resolve) => setImmediate(resolve)),
          stopIsRequested,
        },
      );
    let slices = 0;
    const first = await inThreads({ resumed: undefined }, () => ++slices > 20);
    expect(first.verdict).toMatchObject({ kind: 'incomplete', reason: 'stopped' });
    expect(first.statistics.distinct).toBeLessThan(7 ** 5);
    const last = await inThreads({ resumed: saved[Symbol.iterator]() }, () => false);
    expect(figuresOf(last)).toEqual(figuresOf(search(model)));
  });

  it.each(sized([true], [false, true]))(
    'threads continue after each periodic save (with the graph: %s)',
    async (recordGraph) => {
      const toy = ['lattice', 4, 6] as const;
      const saved: Uint8Array[][] = [];
      let time = 0;
      const inThreads = (resumed?: Pieces): Promise<SearchOutcome> =>
        parallelSearch(
          namedToyModel(toy),
          toyRecipe(...toy),
          {
            workers: 3,
            recordGraph,
            waitsForAll: resumed === undefined,
            checkpoint: {
              identity: 'the text',
              resumed: resumed?.[Symbol.iterator](),
              intervalSeconds: resumed === undefined ? 0 : undefined,
              save: async (pieces) => {
                const copy: Uint8Array[] = [];
                for await (const piece of pieces) copy.push(piece.slice());
                saved.push(copy);
              },
            },
          },
          { now: () => (time += 20), pause: () => new Promise((resolve) => setImmediate(resolve)) },
        );
      const resultOf = (outcome: SearchOutcome): unknown => [figuresOf(outcome), edgesOf(outcome)];
      const expected = resultOf(search(namedToyModel(toy), { recordGraph }));
      expect(resultOf(await inThreads())).toEqual(expected);
      expect(saved.length).toBeGreaterThan(0);
      for (const pieces of saved.slice(-1)) {
        const alone = new Search(namedToyModel(toy), { recordGraph });
        alone.resume(pieces[Symbol.iterator](), 'the text');
        alone.advance(200);
        const again = [...alone.save('the text')];
        while (!alone.advance(Infinity));
        expect(resultOf(alone.outcome())).toEqual(expected);
        expect(resultOf(await inThreads(again))).toEqual(expected);
      }
    },
  );
});

/** The initial states and edges of the graph as text, independent of the numbering. */
function edgesOf({ graph }: SearchOutcome): string | undefined {
  if (graph === undefined) return undefined;
  const text = (id: number | undefined): string => JSON.stringify(graph.stateAt(id as number));
  const lines = graph.initialStates.map(text);
  for (let id = 0; id < graph.stateCount; id++) {
    const first = graph.firstEdge[id] as number;
    for (let edge = first; edge < first + (graph.edgeCount[id] as number); edge++)
      lines.push(`${text(id)} ${graph.edgeSteps[edge]} ${text(graph.edgeTargets[edge])}`);
  }
  return lines.sort().join();
}

it('a list that is saved in parts of any size has the pieces of the whole list', async () => {
  const whole = new NumberList();
  for (let number = 0; number < 140_000; number++) whole.push(number);
  const cuts = [0, 0, 1, 65_536, 65_540, 135_000, whole.length];
  const parts = cuts.slice(1).map((end, index) => whole.toArray().subarray(cuts[index], end));
  const pieces: Uint8Array[] = [];
  for await (const piece of NumberList.piecesOf(whole.length, Readable.from(parts))) pieces.push(piece);
  expect(pieces).toHaveLength(4);
  expect(Buffer.concat(pieces).equals(Buffer.concat([...whole.pieces()]))).toBe(true);
});
