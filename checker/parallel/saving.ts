import type { Ancestry, CheckpointHead, CounterData, FingerprintSet, InputDigests } from '../search/index.ts';
import { Counters, NumberList, foundPieces, lastPiece, wordsOf } from '../search/index.ts';
import type { Numbering } from './numbering.ts';

/** The parts of a worker's share of a search: its ancestry, its frontier on two levels, and its piece of the graph. */
export type SharePart = 'parents' | 'ordinals' | 'level' | 'nextLevel' | 'states' | 'savedStates' | 'edges';

/** A worker whose search has been stopped. */
export interface Member {
  readonly counters: CounterData;
  readonly wasCut: boolean;
  /** The number of states that it discovered. */
  readonly numbered: number;
  /** The number of its unexpanded states on the current level. */
  readonly leftInLevel: number;
  /**
   * Ancestry pieces hold 32-bit integers. Frontier pieces alternate between ids and states. The parents, states and edges
   * can be read `from` an index on.
   */
  part(part: SharePart, from?: number): Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
}

/** A parallel search that was stopped. */
export interface StoppedSearch {
  readonly identity: string;
  readonly inputs?: InputDigests | undefined;
  readonly mode: string;
  readonly ledger?: CheckpointHead['ledger'];
  readonly hasGraph?: boolean;
  readonly level: number;
  readonly numbering: Numbering;
  readonly visited: FingerprintSet;
  /** The ancestry from the resumed checkpoint. The workers' entries follow it. */
  readonly ancestry: Ancestry;
  /** One entry per worker, undefined if the worker never joined. */
  readonly members: readonly (Member | undefined)[];
}

/**
 * Serialises the search in the single-threaded format, with contiguous ids, so that any number of workers can resume
 * it.
 */
export async function* savedByMany(search: StoppedSearch): AsyncGenerator<Uint8Array> {
  const { ancestry, members, numbering, visited } = search;
  const renumber = numbering.withoutGaps(members.map((member) => member?.numbered ?? 0));
  const present = members.filter((member) => member !== undefined);
  yield* foundPieces(headOf(search, present), { visited }, renumber);
  // The lists are joined on their way to the file, because memory may be short.
  const length = present.reduce((sum, { numbered }) => sum + numbered, ancestry.size);
  const joined = async function* (part: 'parents' | 'ordinals'): AsyncGenerator<Uint32Array> {
    for (const piece of ancestry[part].parts()) yield wordsOf(piece);
    for (const member of present)
      for await (const piece of member.part(part))
        yield part === 'parents' ? wordsOf(piece).map(renumber) : wordsOf(piece);
  };
  yield* NumberList.piecesOf(length, joined('parents'));
  yield* NumberList.piecesOf(length, joined('ordinals'));
  for (const level of ['level', 'nextLevel'] as const)
    for (const member of present) {
      let areNumbers = true;
      for await (const piece of member.part(level)) {
        yield areNumbers ? new Uint8Array(wordsOf(piece).map(renumber).buffer) : piece;
        areNumbers = !areNumbers;
      }
    }
  yield lastPiece();
  if (search.hasGraph !== true) return;
  for (const member of present) yield* member.part('savedStates');
  yield lastPiece();
  for (const member of present)
    for await (const pairs of edgesOf(member, renumber)) yield new Uint8Array(pairs.buffer);
  yield lastPiece();
}

/** The edges that a worker has recorded, with contiguous ids. */
export async function* edgesOf(
  member: Member,
  renumber: (id: number) => number,
  from = 0,
): AsyncGenerator<Uint32Array> {
  for await (const piece of member.part('edges', from)) {
    const pairs = wordsOf(piece);
    for (let at = 0; at < pairs.length; at += 2) pairs[at] = renumber(pairs[at] as number);
    yield pairs;
  }
}

function headOf(
  { identity, inputs, mode, ledger, level }: StoppedSearch,
  members: readonly Member[],
): CheckpointHead {
  const counters = new Counters(members[0]?.counters.taken.length ?? 0);
  for (const member of members) counters.add(member.counters);
  return {
    identity,
    inputs,
    mode,
    ledger,
    depth: level,
    leftInLevel: members.reduce((sum, { leftInLevel }) => sum + leftInLevel, 0),
    wasCut: members.some(({ wasCut }) => wasCut),
    counters: counters.toData(),
  };
}
