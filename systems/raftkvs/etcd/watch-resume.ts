import { Parcel } from '../client/feed-queue.ts';
import { CompactedError } from '../client/feed.ts';
import type { Feed, Watcher } from '../client/feed.ts';
import type { Change } from '../protocol/operations.ts';
import type { Proof, QuietProofs, Subject } from './watch-proofs.ts';

type State =
  | { readonly kind: 'following'; readonly watcher: Watcher }
  | { readonly kind: 'behind'; readonly cause: CompactedError }
  | { readonly kind: 'proving'; readonly stop: AbortController }
  | { readonly kind: 'proven'; readonly proof: Proof; readonly weight: number }
  | { readonly kind: 'ended'; readonly cause: unknown };

/** A watcher of the feed that outlasts the history while its keys are quiet. */
export class ResumingWatcher implements Watcher {
  private readonly feed: Feed;
  private readonly proofs: QuietProofs;
  private readonly subject: Subject;
  private readonly onNews: () => void;
  private state: State;
  /** The next revision, unless the watcher is following the feed. */
  private start: number;

  /** The parameters and errors are those of `Feed.watch`. */
  constructor(
    feed: Feed,
    proofs: QuietProofs,
    subject: Subject,
    start: number,
    known: { readonly revision: number; readonly first: number },
    onNews: () => void,
  ) {
    this.feed = feed;
    this.proofs = proofs;
    this.subject = subject;
    this.start = start;
    this.onNews = onNews;
    try {
      this.state = this.follow(start, known);
    } catch (cause) {
      this.state = this.fallBehind(cause);
    }
  }

  get position(): number {
    return this.state.kind === 'following' ? this.state.watcher.position : this.start - 1;
  }

  get nextWeight(): number {
    const { state } = this;
    if (state.kind === 'following') return state.watcher.nextWeight;
    return state.kind === 'proven' ? state.weight : 0;
  }

  take(last = Infinity): readonly Change[] | undefined {
    const { state } = this;
    if (state.kind === 'ended') throw state.cause;
    if (state.kind === 'following') {
      try {
        return state.watcher.take(last);
      } catch (cause) {
        this.start = state.watcher.position + 1;
        state.watcher.close();
        this.state = this.fallBehind(cause);
      }
    }
    if (state.kind === 'proven' && this.start <= last) {
      this.state = this.followAfter(state.proof);
      return state.proof.changes;
    }
    if (this.state.kind === 'behind') void this.prove(this.state.cause);
    return undefined;
  }

  close(): void {
    const { state } = this;
    if (state.kind === 'proving') state.stop.abort();
    if (state.kind === 'following') state.watcher.close();
    this.state = { kind: 'ended', cause: new Error('the watch was closed') };
  }

  private follow(start: number, known: { readonly revision: number; readonly first: number }): State {
    const { range, hasPrevious } = this.subject;
    return { kind: 'following', watcher: this.feed.watch(range, start, known, this.onNews, hasPrevious) };
  }

  private followAfter({ next }: Proof): State {
    return this.follow(next, { revision: this.feed.revision, first: next });
  }

  /** Throws the cause again if no proof can help. */
  private fallBehind(cause: unknown): State {
    if (cause instanceof CompactedError && !cause.isRecovery && this.proofs.allows(this.start))
      return { kind: 'behind', cause };
    throw cause;
  }

  private async prove(compacted: CompactedError): Promise<void> {
    const stop = new AbortController();
    this.state = { kind: 'proving', stop };
    try {
      const proof = await this.proofs.prove(this.subject, this.start, compacted.first, stop.signal);
      if (stop.signal.aborted) return;
      if (proof === undefined) throw compacted;
      this.state = proof.changes.length === 0 ? this.followAfter(proof) : this.offer(proof, compacted);
    } catch (cause) {
      this.state = { kind: 'ended', cause };
    }
    if (!stop.signal.aborted) this.onNews();
  }

  /** Nothing bounds the memory of rebuilt changes. So a consumer that does not take them in this turn must ask again. */
  private offer(proof: Proof, cause: CompactedError): State {
    const parcel = new Parcel();
    for (const change of proof.changes) parcel.add(change);
    setImmediate(() => {
      if (this.state.kind === 'proven') this.state = { kind: 'behind', cause };
    });
    return { kind: 'proven', proof, weight: parcel.weight };
  }
}
