/**
 * Serves all watchers of a connection with a few polls (RaftWatches.tla). Each watcher knows the next revision that it
 * needs, so it does not matter which server answers, or how often.
 *
 * Watchers that are up to date share long polls. The others are behind: they started in the past, or lost their queue
 * because memory was short. When their consumers ask for more, they read the history together, and then join a poll.
 */
import { compare } from 'mpcal-ts/runtime';
import { RaftkvsError } from '../errors.ts';
import type { Change, KeyRange, Operations, ResultOf } from '../protocol/operations.ts';
import { allKeys, covers, hullOf, RangeIndex, shortened, widened } from './feed-index.ts';
import type { Topic } from './feed-index.ts';
import { ChangeQueue, Parcel } from './feed-queue.ts';
import type { Load } from './feed-queue.ts';
import { requireResult } from './pairs.ts';

/** The first polls have the range of a watcher. Further ones cover a prefix, and the last one all keys. */
const mostExactPolls = 4;
const mostPolls = 8;

/** Each long poll may be hurried, and one request reads the history. */
export const mostFeedRequests = 2 * mostPolls + 1;

/** The weight of all queues together, before an answer is added. */
export const mostQueuedWeight = 16 * 1024 * 1024;

/** The history begins after the revision that a watcher needs. */
export class CompactedError extends RaftkvsError {
  /** The earliest revision at which a watch may start. */
  readonly first: number;
  /** True if the revision is gone because the cluster was recovered. */
  readonly isRecovery: boolean;

  constructor(needed: number, first: number, isRecovery = false) {
    const cause = isRecovery
      ? `the cluster was recovered and may have lost writes, so it skips the revisions before ${first}`
      : `the watch needs revision ${needed}, but the history begins at ${first}`;
    super('RAFTKVS_COMPACTED', `${cause}: read the present state, and watch from its revision on`);
    this.first = first;
    this.isRecovery = isRecovery;
  }
}

/** A consumer's end of the feed. */
export interface Watcher {
  /** Every change up to this revision has been taken. */
  readonly position: number;
  /** About the bytes of the changes that `take` would return. */
  readonly nextWeight: number;
  /**
   * Returns the next changes up to the revision `last`, in whole revisions, or undefined if none has arrived. Throws the
   * cause once the watcher has ended.
   */
  take(last?: number): readonly Change[] | undefined;
  close(): void;
}

/** A watcher as the feed sees it. */
interface Member {
  readonly range: KeyRange;
  readonly queue: ChangeQueue;
  readonly onNews: () => void;
  readonly needsPrevious: boolean;
  /** Set if it may share a request for the history only with these members. */
  party: readonly Member[] | undefined;
  /** Earlier revisions are queued or taken. Its poll may be further, since quiet members are not updated. */
  next: number;
  poll: Poll | undefined;
  failure: { readonly cause: unknown } | undefined;
}

/** Watchers that share requests. They have all changes before `next`. */
class Poll {
  readonly members = new RangeIndex<Member>();
  readonly stop = new AbortController();
  range: KeyRange;
  next: number;
  /** The range shrinks to fit when no more than this many topics are left. */
  refitAt = Infinity;
  isHurried = false;
  readonly needsPrevious: boolean;

  constructor(range: KeyRange, next: number, needsPrevious = true) {
    this.needsPrevious = needsPrevious;
    this.range = range;
    this.next = next;
  }
}

export class Feed {
  private readonly operations: Operations;
  private readonly members = new Set<Member>();
  private readonly polls = new Set<Poll>();
  /** Members that are behind, and whose consumers wait. The first has waited longest. */
  private readonly hungry = new Set<Member>();
  private readonly load: Load = { weight: 0 };
  private readonly listeners = new Set<() => void>();
  private readonly ended: AbortSignal;
  private isCatchingUp = false;
  private turns = 0;
  private latest = 0;
  /** Polls are hurried until they have passed this revision. */
  private wanted = 0;

  constructor(operations: Operations, ended: AbortSignal) {
    this.operations = operations;
    this.ended = ended;
    ended.addEventListener('abort', () => {
      for (const member of this.members) this.drop(member);
      this.fail([...this.members], () => ended.reason);
    });
  }

  /** The latest revision that this connection has seen. */
  get revision(): number {
    return this.latest;
  }

  /** A linearizable read of the store's revision, and of the start of its history. */
  async history(): Promise<ResultOf<'history'>> {
    const history = requireResult(await this.operations.execute({ op: 'history' }), 'history');
    this.latest = Math.max(this.latest, history.revision);
    return history;
  }

  /**
   * Adds a watcher of the changes from the revision `start` on.
   * @param known A recent revision of the store, at which a new poll can begin, and the start of its history.
   * @param onNews Called when `take` or `position` may have news, but never from within a method of the watcher.
   * @param needsPrevious If false, a change may lack its previous pair.
   */
  watch(
    range: KeyRange,
    start: number,
    known: Omit<ResultOf<'history'>, 'kind'>,
    onNews: () => void,
    needsPrevious = true,
  ): Watcher {
    this.ended.throwIfAborted();
    if (start < known.first) throw new CompactedError(start, known.first);
    this.latest = Math.max(this.latest, known.revision);
    const queue = new ChangeQueue(this.load);
    const member: Member = {
      range,
      queue,
      onNews,
      needsPrevious,
      next: start,
      party: undefined,
      poll: undefined,
      failure: undefined,
    };
    this.members.add(member);
    this.place(member);
    return {
      get position() {
        return (queue.firstRevision ?? nextOf(member)) - 1;
      },
      get nextWeight() {
        return queue.firstWeight;
      },
      take: (last = Infinity) => this.take(member, last),
      close: () => {
        this.drop(member);
        member.failure = { cause: new RaftkvsError('RAFTKVS_CLOSED', 'the watch was closed') };
        this.members.delete(member);
      },
    };
  }

  /**
   * A leader keeps quiet watchers waiting, so their positions lag. This brings them to a revision from `history` soon.
   * It calls `onAdvance` after each answer, until the caller calls the result.
   */
  hurry(revision: number, onAdvance: () => void): () => void {
    this.wanted = Math.max(this.wanted, revision);
    this.listeners.add(onAdvance);
    for (const poll of this.polls) void this.hurryUp(poll);
    return () => void this.listeners.delete(onAdvance);
  }

  private take(member: Member, last: number): readonly Change[] | undefined {
    if (member.queue.firstRevision !== undefined) return member.queue.take(last);
    if (member.failure !== undefined) throw member.failure.cause;
    if (member.poll === undefined && !this.place(member)) {
      this.hungry.add(member);
      void this.catchUp();
    }
    return undefined;
  }

  /** Adds a member to a long poll. Returns false if it is behind. */
  private place(member: Member): boolean {
    const poll = this.covering(member) ?? (member.next > this.latest && this.open(member));
    if (poll === false) return false;
    member.party = undefined;
    this.join(member, poll);
    return true;
  }

  private covering(inner: Member | Poll): Poll | undefined {
    for (const poll of this.polls) {
      const suits = poll !== inner && (poll.needsPrevious || !inner.needsPrevious);
      if (suits && poll.next <= inner.next && covers(poll.range, inner.range)) return poll;
    }
    return undefined;
  }

  /**
   * A poll is never restarted with a wider range. Only the leader knows how far it has been quiet, and the history may
   * have left its start behind.
   */
  private open({ range, needsPrevious }: Member): Poll {
    const others = [...this.polls].map((poll) => poll.range);
    const wide = others.length < mostExactPolls ? range : widened(range, others);
    const isLast = others.length >= mostPolls - 1;
    const poll = new Poll(isLast ? allKeys : wide, this.latest + 1, isLast || needsPrevious);
    this.polls.add(poll);
    void this.follow(poll);
    return poll;
  }

  private join(member: Member, poll: Poll): void {
    this.leave(member);
    member.poll = poll;
    poll.members.add(member);
    if (poll.refitAt < poll.members.size / 2) poll.refitAt = poll.members.size / 2;
  }

  private leave(member: Member): void {
    const { poll } = member;
    this.hungry.delete(member);
    if (poll === undefined) return;
    member.next = nextOf(member);
    member.poll = undefined;
    poll.members.delete(member);
    if (poll.members.size > 0) return;
    this.polls.delete(poll);
    poll.stop.abort();
  }

  /** Empties a member's queue, so that it falls behind. */
  private drop(member: Member): void {
    this.leave(member);
    member.next = member.queue.firstRevision ?? member.next;
    member.queue.clear();
  }

  private fail(members: readonly Member[], causeOf: (member: Member) => unknown): void {
    for (const member of members) {
      this.leave(member);
      member.failure ??= { cause: causeOf(member) };
    }
    for (const member of members) member.onNews();
  }

  private async follow(poll: Poll): Promise<void> {
    while (this.polls.has(poll)) {
      await this.ask(poll, 'held');
      if (poll.members.size === 0) return;
      // The poll of all keys must stay as long as no other can be opened.
      if (poll.members.size <= poll.refitAt && this.polls.size < mostPolls) {
        poll.range = hullOf(poll.members.topics().map(({ range }) => range));
        poll.refitAt = poll.members.size / 2;
      }
      const wider = this.covering(poll);
      if (wider === undefined) continue;
      for (const member of poll.members.items()) this.join(member, wider);
      void this.hurryUp(wider);
    }
  }

  private async hurryUp(poll: Poll): Promise<void> {
    if (poll.isHurried) return;
    poll.isHurried = true;
    for (let hasAdvanced = true; hasAdvanced && this.polls.has(poll) && poll.next <= this.wanted;)
      hasAdvanced = await this.ask(poll, 'hurried');
    poll.isHurried = false;
  }

  /** Serves the member that is furthest behind, and the one that has waited longest, in turns. Later ones ride along. */
  private async catchUp(): Promise<void> {
    if (this.isCatchingUp) return;
    this.isCatchingUp = true;
    // Consumers that ask in the same turn share the first request.
    await Promise.resolve();
    while (this.hungry.size > 0) {
      const party = this.hungry.values().next().value?.party;
      const hungry = (party ?? [...this.hungry]).filter((one) => one.party === party && this.hungry.has(one));
      const candidates = this.turns++ % 2 === 0 ? hungry : hungry.slice(0, 1);
      const start = candidates.reduce((least, { next }) => Math.min(least, next), Infinity);
      const riders = hungry.filter(({ next }) => next >= start);
      const poll = new Poll(hullOf(riders.map(({ range }) => range)), start);
      for (const member of riders) this.join(member, poll);
      await this.ask(poll, 'catching up');
      const served = riders.filter((member) => member.poll === poll);
      for (const member of served) {
        this.leave(member);
        this.place(member);
      }
      for (const member of served) member.onNews();
    }
    this.isCatchingUp = false;
  }

  /** Sends one request for a poll, and hands out the answer. Returns true if it had changes or progress. */
  private async ask(poll: Poll, manner: 'held' | 'hurried' | 'catching up'): Promise<boolean> {
    const { range, next: start, stop } = poll;
    let answer: ResultOf<'changes' | 'history'>;
    try {
      answer = await this.operations.changes(
        shortened(range),
        start,
        stop.signal,
        manner !== 'held',
        !poll.needsPrevious,
      );
    } catch (cause) {
      this.fail(poll.members.items(), () => cause);
      return false;
    }
    this.latest = Math.max(this.latest, answer.revision);
    if (answer.kind === 'changes') this.distribute(poll, answer);
    // The held request may know that the lost changes were in other ranges. So may a hurried one that came first.
    else if (manner !== 'hurried' && poll.next === start) this.skipTo(poll, answer);
    for (const listener of [...this.listeners]) listener();
    return answer.kind === 'changes';
  }

  private distribute(poll: Poll, { changes, revision }: ResultOf<'changes'>): void {
    const dropped = this.load.weight > mostQueuedWeight ? this.shed() : [];
    const parcels = new Map<Topic<Member>, Parcel>();
    for (const change of changes) {
      if (change.revision < poll.next) continue;
      poll.members.around(change.pair.key, (topic) => {
        if (!parcels.has(topic)) parcels.set(topic, new Parcel());
        parcels.get(topic)?.add(change);
      });
    }
    poll.next = Math.max(poll.next, revision + 1);
    const served: Member[] = [];
    for (const [{ items }, parcel] of parcels)
      for (const member of items) if (member.queue.push(parcel, member.next)) served.push(member);
    for (const member of served) member.onNews();
    for (const member of dropped) member.onNews();
  }

  /** Drops the heaviest queues, until half of the room is free. */
  private shed(): readonly Member[] {
    const loaded = [...this.members].filter(({ queue }) => queue.weight > 0);
    return loaded
      .sort((a, b) => b.queue.weight - a.queue.weight)
      .filter((member) => {
        const isDropped = this.load.weight > mostQueuedWeight / 2;
        if (isDropped) this.drop(member);
        return isDropped;
      });
  }

  /**
   * Ends the members that need a revision before `first`. After a large delete, the leader still serves the ranges that
   * it left alone. So those that shared a wider range ask again, in two parties.
   */
  private skipTo(poll: Poll, { first, revision }: ResultOf<'history'>): void {
    const lost = poll.members.items().filter((member) => nextOf(member) < first);
    for (const member of lost) this.leave(member);
    poll.next = Math.max(poll.next, first);
    // See `FoundGap` in the spec.
    const isRecovery = first > revision + 1;
    const isJudged = ({ range }: Member): boolean => isRecovery || covers(range, poll.range);
    const doubtful = lost
      .filter((member) => !isJudged(member))
      .sort((a, b) => compare(a.range.key, b.range.key));
    const middle = doubtful.length >> 1;
    for (const party of [doubtful.slice(0, middle), doubtful.slice(middle)])
      for (const member of party) member.party = party;
    this.fail(lost.filter(isJudged), ({ next }) => new CompactedError(next, first, isRecovery));
    for (const member of doubtful) member.onNews();
  }
}

function nextOf({ next, poll }: Member): number {
  return Math.max(next, poll?.next ?? 0);
}
