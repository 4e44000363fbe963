/** The watches of one stream. It takes changes from the feed only while its client reads. */
import { messageOf } from '../../shared/text.ts';
import { isEmptyRange } from '../client/feed-index.ts';
import { CompactedError } from '../client/feed.ts';
import type { Feed, Watcher } from '../client/feed.ts';
import type { Change, ResultOf } from '../protocol/operations.ts';
import type { WatchCreateRequest, WatchRequest, WatchResponse } from './messages.ts';
import type { Draft } from './protobuf.ts';
import { keyRangeOf } from './service.ts';
import type { Stream } from './service.ts';
import { ownError } from './statuses.ts';
import { EventView } from './watch-events.ts';
import { watchFormats } from './watch-formats.ts';
import type { Batch, WatchFormat } from './watch-formats.ts';
import type { QuietProofs } from './watch-proofs.ts';
import { ResumingWatcher } from './watch-resume.ts';
import type { WatchRoom } from './watch-room.ts';

/** A write ends with the response at which it reaches this size. */
const writeBytes = 64 * 1024;

/** The id in a response that belongs to no watch. */
const noWatch = -1n;

/** The service, as a stream sees it. */
export interface WatchHost {
  readonly room: WatchRoom;
  readonly proofs: QuietProofs;
  readonly progressMilliseconds: number;
  /** The encoded header of a response. */
  headOf(revision: number, format: WatchFormat): Buffer;
  /** The revision of this server's own state. */
  appliedRevision(): number;
}

/** A linearizable read that began after a request had arrived, and the feed that made it. */
export type Present = ResultOf<'history'> & { readonly feed: Feed };

interface Watch {
  readonly id: bigint;
  readonly encodedId: Buffer;
  readonly view: EventView;
  readonly keyCharacters: number;
  readonly createdAt: number;
  readonly feed: Feed;
  /** Its client would resume it after this revision. No progress may be below that. */
  heard: number;
  /** Undefined once the history has left it behind. As in etcd, its id is in use until the client cancels it. */
  watcher: Watcher | undefined;
  /** It is `quiet` if it has had no event in this period, and `due` for a notification at the end of that. */
  progress: 'unwanted' | 'busy' | 'quiet' | 'due';
}

/** A request for progress. Later changes wait until all watches have reached its revision. */
interface Barrier {
  readonly revision: number;
  readonly lagging: Watch[];
  readonly lift: () => void;
}

export class WatchStream {
  private readonly host: WatchHost;
  private readonly stream: Stream<WatchRequest, WatchResponse>;
  private readonly watches = new Map<bigint, Watch>();
  /** The watches that may have something to send. They take turns. */
  private readonly ready = new Set<Watch>();
  /** The watches whose next changes wait for memory. */
  private readonly postponed = new Set<Watch>();
  private readonly format: WatchFormat;
  private readonly batch: Batch;
  private state: 'idle' | 'scheduled' | 'writing' = 'idle';
  private onRoom: (() => void) | undefined = undefined;
  private nextId = 0n;
  /** The latest revision in a response. */
  private announced = 0;
  private barrier: Barrier | undefined = undefined;
  private ticker: NodeJS.Timeout | undefined = undefined;
  /** The watches that get a last notification from a stopping server, once they have reached `lastRevision`. */
  private readonly owed = new Set<Watch>();
  private lastRevision = 0;
  private stopHurrying: (() => void) | undefined = undefined;
  private onPaid: (() => void) | undefined = undefined;

  constructor(host: WatchHost, stream: Stream<WatchRequest, WatchResponse>) {
    this.host = host;
    this.stream = stream;
    this.format = watchFormats[stream.dialectName];
    this.batch = this.format.newBatch();
  }

  /** Handles a request. The next one must wait for the result. */
  async handle({ createRequest, cancelRequest }: WatchRequest, present: Present): Promise<void> {
    while (this.batch.bytes >= writeBytes && !this.stream.isOver)
      await new Promise<void>((resolve) => (this.onRoom = resolve));
    if (this.stream.isOver) return;
    if (createRequest !== undefined) this.create(createRequest, present);
    else if (cancelRequest !== undefined) this.cancel(cancelRequest.watchId, present);
    else await this.reportProgress(present);
  }

  /** Gives a last notification to the watches that take them, and resolves when those are on their way. */
  takeLeave(): Promise<void> {
    this.lastRevision = this.host.appliedRevision();
    for (const watch of this.watches.values())
      if (watch.progress !== 'unwanted' && watch.watcher !== undefined) this.owed.add(watch);
    const wakeOwed = (): void => this.owed.forEach((watch) => this.wake(watch));
    const [first] = this.owed;
    this.stopHurrying = first?.feed.hurry(this.lastRevision, wakeOwed);
    wakeOwed();
    this.schedule();
    return new Promise((resolve) => (this.onPaid = resolve));
  }

  /** Call when the stream is over. */
  close(): void {
    for (const watch of this.watches.values()) this.remove(watch);
    clearInterval(this.ticker);
    this.host.room.stopWaiting(this.retry);
    this.stopHurrying?.();
    this.barrier?.lift();
    this.onRoom?.();
  }

  private create(request: WatchCreateRequest, { revision, first, feed }: Present): void {
    const range = keyRangeOf({ ...request, key: request.key === '' ? '\0' : request.key });
    const keyCharacters = request.key.length + request.rangeEnd.length;
    const refuse = (cancelReason: string): void =>
      this.respond(revision, { watchId: noWatch, created: true, canceled: true, cancelReason });
    if (isEmptyRange(range)) return refuse('mvcc: watcher range is empty');
    if (request.watchId !== 0n && this.watches.has(request.watchId))
      return refuse('mvcc: duplicate watch ID provided on the WatchStream');
    if (!this.host.room.enter(keyCharacters))
      return refuse('raftkvs: this server has too many watches; watch a prefix, or use another server');
    const id = request.watchId === 0n ? this.freeId() : request.watchId;
    const start = request.startRevision === 0 ? revision + 1 : request.startRevision;
    const view = EventView.of(request, this.format);
    const watch: Watch = {
      id,
      encodedId: this.format.fields({ watchId: id }),
      view,
      keyCharacters,
      createdAt: revision,
      feed,
      watcher: undefined,
      heard: start - 1,
      progress: request.progressNotify ? 'quiet' : 'unwanted',
    };
    this.watches.set(id, watch);
    this.respond(revision, { watchId: id, created: true });
    if (request.progressNotify)
      this.ticker ??= setInterval(() => this.tick(), this.host.progressMilliseconds);
    try {
      const subject = { range, hasPuts: view.hasPuts, hasPrevious: view.hasPrevious };
      const wake = (): void => this.wake(watch);
      watch.watcher = new ResumingWatcher(feed, this.host.proofs, subject, start, { revision, first }, wake);
      wake();
    } catch (cause) {
      this.end(watch, cause);
    }
  }

  private freeId(): bigint {
    while (this.watches.has(this.nextId)) this.nextId += 1n;
    return this.nextId++;
  }

  private cancel(watchId: bigint, { revision }: Present): void {
    const watch = this.watches.get(watchId);
    if (watch === undefined) return;
    this.remove(watch);
    this.respond(revision, { watchId, canceled: true });
  }

  private remove(watch: Watch): void {
    watch.watcher?.close();
    watch.watcher = undefined;
    this.owed.delete(watch);
    this.watches.delete(watch.id);
    this.ready.delete(watch);
    this.postponed.delete(watch);
    this.host.room.leave(watch.keyCharacters);
  }

  private end(watch: Watch, cause: unknown): void {
    watch.watcher?.close();
    watch.watcher = undefined;
    this.owed.delete(watch);
    if (cause instanceof CompactedError)
      this.respond(0, { watchId: watch.id, canceled: true, compactRevision: cause.first });
    // This status makes a client continue at another server.
    else this.stream.fail(ownError('UNAVAILABLE', `this server has lost its cluster: ${messageOf(cause)}`));
  }

  /** A client resumes all its watches after this revision, so it must be neither ahead of an event nor behind one. */
  private async reportProgress(present: Present): Promise<void> {
    const revision = Math.max(present.revision, this.announced);
    const stopHurrying = present.feed.hurry(revision, () => this.schedule());
    await new Promise<void>((lift) => {
      this.barrier = { revision, lagging: [...this.watches.values()], lift };
      this.schedule();
    });
    stopHurrying();
  }

  private passBarrier({ revision, lagging, lift }: Barrier): void {
    while (lagging.length > 0 && (lagging.at(-1)?.watcher?.position ?? revision) >= revision) lagging.pop();
    if (lagging.length > 0) return;
    this.barrier = undefined;
    const live = [...this.watches.values()].filter(({ watcher }) => watcher !== undefined);
    // A client applies the common answer to all watches, even to one that starts later.
    const isCommon = live.every(({ heard }) => heard <= revision);
    if (isCommon) this.respond(revision, { watchId: noWatch });
    for (const watch of live) {
      if (isCommon) watch.heard = revision;
      else this.notify(watch, revision);
      this.wake(watch);
    }
    lift();
  }

  private notify(watch: Watch, revision: number): void {
    if (revision < watch.heard) return;
    watch.heard = revision;
    this.batch.add(this.headOf(revision), watch.encodedId, []);
  }

  private tick(): void {
    for (const watch of this.watches.values()) {
      if (watch.progress === 'busy') watch.progress = 'quiet';
      else if (watch.progress === 'quiet') watch.progress = 'due';
      if (watch.progress === 'due') this.wake(watch);
    }
  }

  private respond(revision: number, fields: Draft<WatchResponse>): void {
    this.batch.add(this.headOf(revision), this.format.fields(fields), []);
    this.schedule();
  }

  private headOf(revision: number): Buffer {
    this.announced = Math.max(this.announced, revision);
    return this.host.headOf(revision, this.format);
  }

  private wake(watch: Watch): void {
    this.ready.add(watch);
    this.schedule();
  }

  private schedule(): void {
    if (this.state !== 'idle') return;
    this.state = 'scheduled';
    void Promise.resolve().then(this.flush);
  }

  private readonly flush = (): void => {
    if (this.stream.isOver) return;
    this.state = 'writing';
    for (const watch of this.ready) {
      if (this.batch.bytes >= writeBytes) break;
      this.ready.delete(watch);
      try {
        this.serve(watch);
      } catch (cause) {
        this.end(watch, cause);
      }
    }
    if (this.barrier !== undefined) this.passBarrier(this.barrier);
    if (this.batch.bytes > 0) this.write();
    else this.state = 'idle';
    if (this.owed.size > 0) return;
    this.stopHurrying?.();
    this.onPaid?.();
  };

  private write(): void {
    const { stream, host } = this;
    const writes = this.batch.take();
    host.room.hold(stream, writes.flat());
    const onSent = (): void => {
      host.room.release(stream);
      this.flush();
    };
    for (const parts of writes) stream.write(parts, parts === writes.at(-1) ? onSent : undefined);
    this.onRoom?.();
  }

  /** Leaves a watch's changes in the feed until the server has memory for them. */
  private postpone(watch: Watch): void {
    this.postponed.add(watch);
    this.host.room.wait(this.retry);
  }

  /** Writes at once, so that the room can count that before it calls the next stream. */
  private readonly retry = (): void => {
    for (const watch of this.postponed) this.ready.add(watch);
    this.postponed.clear();
    if (this.state === 'idle') this.flush();
  };

  /** Adds the next response of a watch to the batch. */
  private serve(watch: Watch): void {
    const { watcher, encodedId, createdAt } = watch;
    if (watcher === undefined) return;
    if (!this.host.room.admits(watcher.nextWeight)) return this.postpone(watch);
    const changes = watcher.take(this.barrier?.revision);
    if (changes !== undefined) {
      // Some clients resume after the header's revision, so it never passes an event that is still to come.
      const last = (changes.at(-1) as Change).revision;
      const head = this.headOf(last > createdAt ? last : Math.min(watcher.position, createdAt));
      for (const events of watch.view.responsesOf(changes)) {
        this.batch.add(head, encodedId, events);
        watch.heard = last;
        if (watch.progress !== 'unwanted') watch.progress = 'busy';
      }
      this.ready.add(watch);
    } else if (this.barrier === undefined && (watch.progress === 'due' || this.owed.has(watch)))
      this.serveProgress(watch, Math.min(watcher.position, watch.feed.revision));
  }

  private serveProgress(watch: Watch, revision: number): void {
    const owed = this.owed.has(watch) ? this.lastRevision : 0;
    const isDue = watch.progress === 'due';
    if (isDue) watch.progress = 'quiet';
    if ((isDue && revision >= watch.createdAt) || (watch.heard < owed && revision >= owed))
      this.notify(watch, revision);
    if (watch.heard >= owed) this.owed.delete(watch);
  }
}
