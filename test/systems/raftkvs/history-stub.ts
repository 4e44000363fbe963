import { Feed } from '../../../systems/raftkvs/client/feed.ts';
import type { Change, KeyRange, Operations, ResultOf } from '../../../systems/raftkvs/protocol/operations.ts';

const noPair = { key: '', value: '', created: 0, modified: 0, version: 0, lease: '' };

export function isInRange(key: string, range: KeyRange): boolean {
  const [end] = range.end;
  return end === undefined ? key === range.key : key >= range.key && (end === '' || key < end);
}

interface Request {
  readonly range: KeyRange;
  readonly isUrgent: boolean;
  readonly isLean: boolean;
  start: number;
  isHeld: boolean;
  /** Set while the answer is on its way. */
  answer: ResultOf<'changes' | 'history'> | undefined;
  readonly resolve: (answer: ResultOf<'changes' | 'history'>) => void;
}

/** A leader that answers polls as RaftWatches.tla does, and a feed on it. The test decides when each message arrives. */
export class HistoryStub implements Operations {
  readonly ended = new AbortController();
  readonly feed = new Feed(this, this.ended.signal);
  /** All changes, also those before `oldest`. */
  readonly log: Change[] = [];
  readonly requests = new Set<Request>();
  revision = 1;
  oldest = 1;
  sent = 0;
  /** If set, the history lacks only the changes of this key. */
  swept: string | undefined = undefined;
  /** An answer covers at most this many revisions. */
  span = Infinity;
  /** Gives each answer its own copy of a value. */
  receive = (value: string): string => value;

  /** Puts a value under several keys, at one revision. */
  write(keys: readonly string[], value = ''): void {
    const revision = ++this.revision;
    for (const key of keys) {
      const pair = { ...noPair, key, value, created: revision, modified: revision, version: 1 };
      this.log.push({ offset: 0, revision, before: noPair, pair });
    }
    for (const request of this.requests) if (request.isHeld) this.consider(request);
  }

  execute(): Promise<ResultOf<'history'>> {
    return Promise.resolve({ kind: 'history', revision: this.revision, first: this.oldest });
  }

  changes(
    range: KeyRange,
    start: number,
    signal: AbortSignal,
    isUrgent = false,
    isLean = false,
  ): ReturnType<Operations['changes']> {
    this.sent += 1;
    let abort: () => void;
    return new Promise<ResultOf<'changes' | 'history'>>((resolve, reject) => {
      const request = { range, start, isUrgent, isLean, isHeld: false, answer: undefined, resolve };
      this.requests.add(request);
      abort = () => {
        this.requests.delete(request);
        reject(signal.reason as Error);
      };
      signal.addEventListener('abort', abort);
    }).finally(() => signal.removeEventListener('abort', abort));
  }

  /** Lets a request or its answer arrive. A held request is answered only if its client `repeats` it. */
  advance(request: Request, repeats = false): void {
    if (request.answer === undefined) return this.consider(request, repeats && request.isHeld);
    this.requests.delete(request);
    request.resolve(request.answer);
  }

  /** Delivers messages until only held requests are left. */
  async settle(): Promise<void> {
    do {
      for (const request of [...this.requests]) if (!request.isHeld) this.advance(request);
      await new Promise(setImmediate);
    } while ([...this.requests].some(({ isHeld }) => !isHeld));
  }

  private consider(request: Request, isReleased = false): void {
    const { range, start } = request;
    const revision = Math.min(this.revision, start + this.span - 1);
    const changes = this.log
      .filter(
        (change) =>
          change.revision >= start && change.revision <= revision && isInRange(change.pair.key, range),
      )
      .map((change) => ({ ...change, pair: { ...change.pair, value: this.receive(change.pair.value) } }));
    const isDue =
      isReleased || changes.length > 0 || revision < this.revision || (request.isUrgent && start <= revision);
    if (start < this.oldest && (this.swept === undefined || isInRange(this.swept, range)))
      request.answer = { kind: 'history', revision: this.revision, first: this.oldest };
    else if (isDue) request.answer = { kind: 'changes', revision, changes };
    else request.start = Math.max(start, revision + 1);
    request.isHeld = request.answer === undefined;
  }
}
